#include "chaos/results/pending.h"

#include <algorithm>
#include <set>

namespace quorate::chaos {
namespace {

int64_t NextOffsetOf(const GroupEvidence& group, const PartitionKey& partition) {
  const auto commits = group.commits.find(partition);
  if (commits != group.commits.end() && !commits->second.empty())
    return commits->second.back().next;
  const auto begun = group.begun.find(partition);
  return begun == group.begun.end() ? 0 : begun->second;
}

}  // namespace

std::vector<PendingRecords> FindPending(const Evidence& evidence, const FinalLogs& logs) {
  std::vector<PendingRecords> all;
  for (const auto& [name, group] : evidence.groups) {
    std::set<std::string> topics;
    for (const auto& [partition, offset] : group.begun) topics.insert(partition.first);
    for (const auto& [partition, log] : logs) {
      const auto first = std::ranges::lower_bound(log.offsets, NextOffsetOf(group, partition));
      if (!topics.contains(partition.first) || first == log.offsets.end()) continue;
      all.push_back(
          {name, partition, *first, log.offsets.end() - first, evidence.sent.contains(partition)});
    }
    for (const auto& [partition, end] : evidence.fetched) {
      const int64_t next = NextOffsetOf(group, partition);
      if (group.begun.contains(partition) && !logs.contains(partition) && end > next)
        all.push_back({name, partition, next, end - next, false});
    }
  }
  return all;
}

}  // namespace quorate::chaos
