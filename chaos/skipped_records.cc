#include "chaos/skipped_records.h"

#include <algorithm>
#include <ranges>

namespace quorate::chaos {

bool HasCommitted(const GroupEvidence& group, const PartitionKey& partition, MonoTime by) {
  const auto commits = group.commits.find(partition);
  return commits != group.commits.end() && !commits->second.empty() &&
         commits->second.front().at <= by;
}

bool BeganAnew(const Evidence& evidence, const GroupEvidence& group, const PartitionKey& partition,
               MonoTime at) {
  return !HasCommitted(group, partition, at) &&
         std::ranges::any_of(evidence.failures, [at](const Failure& one) {
           return one.what == kProgramKilled && one.at <= at;
         });
}

Remedy RemedyForReset(const Evidence& evidence, const std::string& group,
                      const PartitionKey& partition) {
  const auto lookup = evidence.first_end_lookups.find(partition);
  if (lookup == evidence.first_end_lookups.end()) return Remedy::kNoSeek;
  if (!evidence.groups.contains(group)) return Remedy::kEarliest;
  const GroupEvidence& known = evidence.groups.at(group);
  const bool began_without_lookup =
      known.owners.contains(partition) && known.owners.at(partition).front().from < lookup->second;
  const bool resets_to_start = std::ranges::any_of(known.begun, [&evidence](const auto& one) {
    return evidence.start_lookups.contains(one.first) && !evidence.end_lookups.contains(one.first);
  });
  return began_without_lookup || resets_to_start ? Remedy::kNoSeek : Remedy::kEarliest;
}

bool IsUnintended(const Evidence& evidence, const Jump& jump) {
  const auto group = evidence.groups.find(jump.reader);
  return jump.out_of_range || (group != evidence.groups.end() &&
                               BeganAnew(evidence, group->second, jump.partition, jump.at));
}

bool IsViolationExcused(const Evidence& evidence, const Work& work) {
  // To restore a changelog again does no harm.
  const auto rereads_inputs = [](const GroupEvidence& group) {
    return std::ranges::any_of(
        group.rewound, [&group](const auto& one) { return group.commits.contains(one.first); });
  };
  return !work.violation.empty() &&
         std::ranges::any_of(evidence.groups | std::views::values, rereads_inputs);
}

}  // namespace quorate::chaos
