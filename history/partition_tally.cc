#include "history/partition_tally.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/printable.h"
#include "history/bookkeeping.h"

namespace quorate {
namespace {

bool HasBrokerOutside(const PartValue& list, const PartValue& other) {
  const auto& others = std::get<std::vector<int32_t>>(other);
  return std::ranges::any_of(std::get<std::vector<int32_t>>(list),
                             [&others](int32_t id) { return std::ranges::count(others, id) == 0; });
}

bool ListsBrokers(const FieldChange* field) {
  return field != nullptr && !std::get<std::vector<int32_t>>(field->now.value).empty();
}

}  // namespace

bool IsPartitionUpdate(const PartChange& change) {
  const std::vector<std::string>& parts = change.path.parts();
  return parts[0] == "topics" && parts.size() == 3 && change.kind == PartChange::Kind::kChanged;
}

void PartitionTally::Add(const PartChange& change) {
  QCHECK(IsPartitionUpdate(change));
  const std::string& topic = change.path.parts()[1];
  topics_.emplace(topic.starts_with('_'), topic);
  const Counts before = counts_;
  if (const FieldChange* const leader = FindField(change, "leader")) {
    const bool has_leader = std::get<int64_t>(leader->now.value) >= 0;
    ++(has_leader ? counts_.elected : counts_.offline);
  }
  if (const FieldChange* const isr = FindField(change, "isr")) {
    if (HasBrokerOutside(*isr->before, isr->now.value)) ++counts_.shrunk;
    if (HasBrokerOutside(isr->now.value, *isr->before)) ++counts_.expanded;
  }
  const FieldChange* const adding = FindField(change, "adding");
  const FieldChange* const removing = FindField(change, "removing");
  if (ListsBrokers(adding) || ListsBrokers(removing)) {
    ++counts_.reassignments_started;
  } else if (adding != nullptr || removing != nullptr) {
    ++counts_.reassignments_ended;
  } else if (FindField(change, "directories") != nullptr && HasOnlyMinorFields(change) &&
             !IsEpochOnlyChange(change)) {
    ++counts_.other_disk;
  }
  if (counts_ == before) ++counts_.other;
}

ChangePhrase PartitionTally::Phrase() const {
  QCHECK(!empty());
  std::vector<std::string> effects;
  const auto add = [&effects](std::string_view verb, int64_t count, std::string_view thing,
                              std::string_view tail = "") {
    if (count > 0) effects.push_back(absl::StrFormat("%s %s%s", verb, Counted(count, thing), tail));
  };
  add("took", counts_.offline, "partition", " offline");
  add("elected", counts_.elected, "leader");
  add("started", counts_.reassignments_started, "reassignment");
  add("ended", counts_.reassignments_ended, "reassignment");
  add("shrank", counts_.shrunk, "ISR");
  add("expanded", counts_.expanded, "ISR");
  add("moved", counts_.other_disk, "replica", " between disks");
  add("updated", counts_.other, "partition");
  const std::string& first = topics_.begin()->second;
  std::string others;
  if (topics_.size() == 2) others = " and " + topics_.rbegin()->second;
  if (topics_.size() > 2) others = " and " + Counted(std::ssize(topics_) - 1, "other topic");
  return {absl::StrJoin(effects, ", ") + " in ", first, others, StatePath({"topics", first})};
}

}  // namespace quorate
