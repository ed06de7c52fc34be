// broker/replica/partition_table.h
//
// PartitionTable owns the partitions of a broker: in order for whoever visits them all, and hashed
// for the lookup that each appended or fetched batch needs.
//
// Thread-compatible: owned by AssignedReplicas.
#pragma once

#include <map>
#include <memory>

#include "absl/container/flat_hash_map.h"
#include "base/ids.h"
#include "broker/replica/weak_ref.h"

namespace quorate {

class Partition;

// For tasks and jobs that may end after the partition is gone.
using PartitionRef = WeakRef<Partition>;

// Invariant: both maps have the same partitions.
class PartitionTable {
 public:
  using Map = std::map<TopicPartition, std::unique_ptr<Partition>>;

  const Map& all() const { return ordered_; }
  // Null if there is none.
  Partition* Find(const TopicPartition& id) const {
    const auto found = hashed_.find(id);
    return found == hashed_.end() ? nullptr : found->second;
  }

  // REQUIRES: there is none of its id.
  void Put(std::unique_ptr<Partition> partition);
  // Null if there is none.
  std::unique_ptr<Partition> Take(const TopicPartition& id);
  Map TakeAll();

 private:
  Map ordered_;
  absl::flat_hash_map<TopicPartition, Partition*> hashed_;
};

}  // namespace quorate
