#include "diagnosis/offset_changes.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "diagnosis/kafka_checks.h"
#include "history/moment.h"
#include "history/past_answers.h"

namespace quorate {
namespace {

std::string OffsetChangeNote(const pb::NodeEvent& event) {
  return absl::StrFormat("at %s, %s %s", TimeText(event.time_ms()), AuthorOf(event.offset_change()),
                         OffsetChangeText(event.offset_change()));
}

}  // namespace

Partial<OffsetChanges> ReadOffsetChanges(BrokerClients& clients, const std::string& group,
                                         const std::string& topic) {
  pb::NodeQuestion question;
  question.mutable_read_offset_changes()->set_group(group);
  question.mutable_read_offset_changes()->set_topic(topic);
  Gaps gaps;
  OffsetChanges changes;
  for (const auto& [id, one] : AskQuorateBrokers(clients, question, "offset changes").Take(&gaps))
    changes.insert(changes.end(), one.events().events().rbegin(), one.events().events().rend());
  std::ranges::stable_sort(changes, std::greater(), &pb::NodeEvent::time_ms);
  return {std::move(changes), std::move(gaps)};
}

std::string OffsetChangeText(const pb::OffsetChange& change) {
  using Change = pb::OffsetChange;
  std::vector<std::string> parts;
  for (const Change::Partition& one : change.partitions()) {
    std::string& text = parts.emplace_back(absl::StrFormat("%s/%d", change.topic(), one.index()));
    if (change.kind() == Change::RESET) {
      text += one.before() < -1 ? " to " : ": " + ToString(PartValue(one.before())) + " -> ";
      text += std::to_string(one.after());
    }
    if (change.kind() == Change::RECORDS_DELETED)
      text += absl::StrFormat(" before offset %d", one.after());
  }
  if (change.kind() == Change::GROUP_DELETED) return "deleted group " + change.group();
  if (change.kind() == Change::RECORDS_DELETED) return "deleted the records of " + SomeOf(parts);
  return absl::StrFormat("%s the offsets of group %s in %s",
                         change.kind() == Change::OFFSETS_DELETED ? "deleted" : "reset",
                         change.group(), SomeOf(parts));
}

std::string AuthorOf(const pb::OffsetChange& change) {
  return WhoInShort({.principal = change.principal(),
                     .client_id = change.client_id().empty() ? "-" : change.client_id(),
                     .client_host = change.client_host()});
}

std::vector<std::string> OffsetChangeNotes(const OffsetChanges& changes) {
  constexpr size_t kMaxNotes = 5;
  std::vector<std::string> notes;
  for (const pb::NodeEvent& event : changes) {
    if (notes.size() == kMaxNotes) break;
    notes.push_back(OffsetChangeNote(event));
  }
  return notes;
}

void ExplainTrims(const OffsetChanges& changes, WhyFindings* findings) {
  for (WhyFinding& finding : *findings) {
    if (finding.problem != Problem::kGroupRecordsGone) continue;
    const PartitionName& name = finding.scope.partitions.front();
    const auto is_cause = [&](const pb::NodeEvent& event) {
      const pb::OffsetChange& change = event.offset_change();
      return change.kind() == pb::OffsetChange::RECORDS_DELETED && change.topic() == name.first &&
             std::ranges::any_of(change.partitions(), [&](const auto& one) {
               return one.index() == name.second && one.after() == finding.Number("log_start");
             });
    };
    // The oldest, because a repeated request deletes nothing.
    const auto cause = std::find_if(changes.rbegin(), changes.rend(), is_cause);
    if (cause == changes.rend()) continue;
    finding.Explain(Because::kRecordsDeleted, {{"cause", OffsetChangeNote(*cause)}});
  }
}

}  // namespace quorate
