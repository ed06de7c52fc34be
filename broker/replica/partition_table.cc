#include "broker/replica/partition_table.h"

#include <utility>

#include "base/check.h"
#include "broker/replica/partition/partition.h"

namespace quorate {

void PartitionTable::Put(std::unique_ptr<Partition> partition) {
  const TopicPartition id = partition->id();
  const bool is_new = hashed_.emplace(id, partition.get()).second;
  QCHECK(is_new);
  ordered_[id] = std::move(partition);
}

std::unique_ptr<Partition> PartitionTable::Take(const TopicPartition& id) {
  hashed_.erase(id);
  auto node = ordered_.extract(id);
  QCHECK_EQ(hashed_.size(), ordered_.size());
  return node.empty() ? nullptr : std::move(node.mapped());
}

PartitionTable::Map PartitionTable::TakeAll() {
  hashed_.clear();
  return std::exchange(ordered_, {});
}

}  // namespace quorate
