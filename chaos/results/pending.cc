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

void AddUnacknowledged(const std::string& name, const GroupEvidence& group,
                       const Evidence& evidence, const FinalLogs& logs,
                       std::vector<PendingRecords>* all) {
  for (const auto& [partition, delivered] : group.deliveries) {
    PendingRecords pending{name, partition, 0, 0, evidence.sent.contains(partition)};
    const auto take = [&](int64_t offset) {
      if (group.AcknowledgementOf(pending.partition, offset) != nullptr) return;
      if (pending.records++ == 0) pending.first = offset;
    };
    if (const auto log = logs.find(partition); log != logs.end()) {
      const int64_t start = delivered.empty() ? 0 : delivered.begin()->first;
      const std::vector<int64_t>& offsets = log->second.offsets;
      std::for_each(std::ranges::lower_bound(offsets, start), offsets.end(), take);
    } else {
      for (const auto& [offset, acknowledgement] : delivered) take(offset);
    }
    if (pending.records > 0) all->push_back(pending);
  }
}

}  // namespace

bool IsChangelog(const Evidence& evidence, const FinalLogs& logs, const std::string& group,
                 const std::string& topic) {
  const auto is_of_topic = [&topic](const auto& one) { return one.first.first == topic; };
  const auto is_own_seek = [&](const Jump& one) {
    return one.reader == group && one.partition.first == topic && !one.out_of_range;
  };
  const auto log = std::ranges::find_if(logs, is_of_topic);
  return std::ranges::any_of(evidence.sent, is_of_topic) &&
         (!evidence.groups.contains(group) ||
          std::ranges::none_of(evidence.groups.at(group).commits, is_of_topic)) &&
         ((log != logs.end() && log->second.is_compacted) ||
          std::ranges::any_of(evidence.jumps, is_own_seek));
}

std::vector<PendingRecords> FindPending(const Evidence& evidence, const FinalLogs& logs) {
  std::vector<PendingRecords> all;
  for (const auto& [name, group] : evidence.groups) {
    if (group.is_share) {
      AddUnacknowledged(name, group, evidence, logs, &all);
      continue;
    }
    std::set<std::string> topics;
    for (const auto& [partition, offset] : group.begun) topics.insert(partition.first);
    std::erase_if(topics, [&, &name = name](const std::string& topic) {
      return IsChangelog(evidence, logs, name, topic);
    });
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
