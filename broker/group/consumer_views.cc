#include "broker/group/consumer_views.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"

namespace quorate {

std::string_view StateOf(const ConsumerGroup& group) {
  if (group.members().empty()) return "Empty";
  if (group.epoch() > group.target().epoch) return "Assigning";
  const bool is_stable = std::ranges::all_of(group.members(), [&group](const auto& entry) {
    const MemberProgress& progress = entry.second.progress;
    return progress.state == MemberProgress::State::kStable &&
           progress.epoch == group.target().epoch;
  });
  return is_stable ? "Stable" : "Reconciling";
}

GroupListing ListingOf(const ConsumerGroup& group) {
  return {group.id(), "consumer", std::string(StateOf(group)), "consumer"};
}

ConsumerGroupDescription DescriptionOf(const ConsumerGroup& group,
                                       const ConsumerGroupOptions& options) {
  return {{},
          std::string(StateOf(group)),
          group.epoch(),
          group.target().epoch,
          group.Assignor(options),
          {group.members().begin(), group.members().end()}};
}

std::optional<std::set<std::string>> SubscribedTopicsOf(const ConsumerGroup& group) {
  std::set<std::string> topics;
  std::set<PatternUse> seen;
  for (const auto& [id, member] : group.members()) {
    topics.insert(member.profile->topics.begin(), member.profile->topics.end());
    if (member.pattern.pattern.empty() || !seen.insert(member.pattern).second) continue;
    const auto matches = group.patterns().Find(member.pattern);
    if (matches == nullptr) return std::nullopt;
    topics.insert(matches->topics.begin(), matches->topics.end());
  }
  return topics;
}

std::vector<PendingRevocation> RevocationsIn(const ConsumerGroup& group) {
  std::vector<PendingRevocation> revocations;
  for (const auto& [id, member] : group.members()) {
    if (member.step_deadline == MonoTime::Max()) continue;
    PartitionSet partitions = IdsOf(member.progress.revoking);
    // A classic member that does not rejoin blocks partitions that are still assigned to it.
    for (const HeldPartition& held : member.progress.assigned) {
      if (!std::ranges::binary_search(*member.target, held.id)) partitions.push_back(held.id);
    }
    if (!partitions.empty())
      revocations.push_back(
          {group.id(), id, member.profile, SortedSet(std::move(partitions)), member.step_since});
  }
  return revocations;
}

std::string DumpOf(const ConsumerGroup& group) {
  std::string text = absl::StrFormat("  epoch %d target %d\n", group.epoch(), group.target().epoch);
  for (const auto& [id, member] : group.members()) {
    std::vector<LogRecord> records;
    AddMemberRecords(group.id(), id, &member, &records);
    text += "  member " + id;
    for (const LogRecord& record : records)
      text += " " + absl::BytesToHexString(record.value.value_or(""));
    text += "\n";
  }
  return text;
}

}  // namespace quorate
