#include "diagnosis/stall_probes.h"

#include <algorithm>
#include <map>

#include "admin/topics.h"
#include "admin/unread_records.h"
#include "diagnosis/finding/links.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

constexpr size_t kMaxProbedPartitions = 500;  // of a group

// The members that commit, and may not have got to their other partitions yet: clients process all
// that one partition gave them before the next. One that is at newer records everywhere has.
std::set<const GroupMemberView*> BusyMembers(const WatchedGroup& group) {
  std::set<const GroupMemberView*> busy;
  std::map<const GroupMemberView*, bool> is_at_new_records;
  for (const auto& [name, position] : group.after.positions) {
    const auto was = group.before.positions.find(name);
    if (was == group.before.positions.end() || was->second.committed == position.committed)
      continue;
    const GroupMemberView* const owner = group.after.ReaderOf(name);
    if (position.committed < was->second.end) busy.insert(owner);
    is_at_new_records[owner] |= position.committed > was->second.end;
  }
  for (const auto& [owner, is_new] : is_at_new_records) {
    if (!is_new) busy.insert(owner);
  }
  return busy;
}

void SkipUnreadableEnds(BrokerClients& clients, const std::vector<PartitionName>& standing,
                        WatchedGroup* group) {
  const auto metadata = MetadataOf(clients, FindingScope{.partitions = standing}.AllTopics());
  if (!metadata.ok()) return;
  for (const auto& topic : metadata->topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name(topic.name.value_or(""), partition.partition_index);
      if (!std::ranges::binary_search(standing, name) || partition.leader_id < 0) continue;
      GroupPlace& position = group->after.positions.at(name);
      const int64_t end = position.stable_end < 0 ? position.end : position.stable_end;
      if (position.committed < 0 || position.committed >= end) continue;
      const auto next =
          NextReadableOffset(clients.At(partition.leader_id), name, position.committed, end);
      if (next.ok() && *next == end)
        position.committed = group->before.positions.at(name).committed = end;
    }
  }
}

}  // namespace

std::vector<PartitionName> StandingPartitions(const WatchedGroup& group) {
  const std::set<const GroupMemberView*> busy = BusyMembers(group);
  std::vector<PartitionName> standing;
  for (const auto& [name, position] : group.after.positions) {
    const auto was = group.before.positions.find(name);
    if (was != group.before.positions.end() && position.lag() > 0 && was->second.lag() > 0 &&
        position.lost() == 0 && position.committed == was->second.committed &&
        IsRead(group.after, name.first) && !busy.contains(group.after.ReaderOf(name)))
      standing.push_back(name);
  }
  return standing;
}

void AddLeaderless(BrokerClients& clients, const WatchedGroup& group, WhyFindings* findings) {
  const GroupView& view = group.after;
  FindingScope unknown;
  for (const auto& [name, position] : view.positions) {
    if (position.end < 0 && !group.ignored.contains(name) && view.ReaderOf(name) != nullptr)
      unknown.partitions.push_back(name);
  }
  if (unknown.partitions.empty()) return;
  const auto metadata = MetadataOf(clients, unknown.AllTopics());
  if (!metadata.ok()) return;
  FindingScope scope = {.group = view.id};
  for (const auto& topic : metadata->topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name(topic.name.value_or(""), partition.partition_index);
      if (partition.leader_id >= 0 || !std::ranges::binary_search(unknown.partitions, name))
        continue;
      scope.partitions.push_back(name);
      scope.clients.insert({view.ReaderOf(name)->client_id, view.ReaderOf(name)->host});
    }
  }
  if (!scope.partitions.empty()) findings->emplace_back(Problem::kGroupLacksLeaders, scope);
}

void ProbeStalls(BrokerClients& clients, WatchedGroup* group) {
  std::vector<PartitionName> standing = StandingPartitions(*group);
  std::erase_if(standing,
                [group](const PartitionName& name) { return group->ignored.contains(name); });
  if (standing.empty()) return;
  standing.resize(std::min(standing.size(), kMaxProbedPartitions));
  SkipUnreadableEnds(clients, standing, group);
  group->pending =
      PendingOffsets(clients, group->after, standing).value_or(std::set<PartitionName>());
  if (group->pending.empty()) return;
  if (const auto offsets = MetadataOfTopic(clients, std::string(kOffsetsTopic)); offsets.ok())
    group->offsets_partition = OffsetsPartitionOf(group->after.id, std::ssize(offsets->partitions));
}

}  // namespace quorate
