// broker/replica/log_dirs/departures.h
//
// Departures has the partitions that are leaving this broker, until no job runs on their logs.
// Partitions that need the same place on the disk have to wait: a topic that is created again under
// the old name needs the directory, and a topic that is restored under another name needs the log
// itself.
//
//   Begin(old) -> MayOpen(new)? no -> End(old) -> {new}: MayOpen(new)? yes
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/replica/partition/partition.h"

namespace quorate {

class Departures {
 public:
  // The partition begins to leave, and no longer waits for others.
  void Begin(Partition* partition);
  // The partition has left. REQUIRES: Begin was called for it.
  void End(Partition* partition);
  // The partitions that waited for `left`, which has left. Each may have to wait for another one.
  std::vector<Partition*> TakeWaiting(const Partition& left);

  // False if another partition has to leave first: then `partition` waits.
  bool MayOpen(Partition* partition);
  // Drops the waiting partitions: none of them will open.
  void DropWaiting();

  bool empty() const { return leaving_.empty(); }
  // Those that are leaving.
  std::vector<Partition*> All() const;

 private:
  // By the name of the log's directory.
  std::multimap<std::string, Partition*> leaving_;
  std::map<std::string, PartitionRef> wait_for_name_;
  // The same by id.
  std::multiset<TopicPartition> leaving_ids_;
  std::map<TopicPartition, PartitionRef> wait_for_id_;
};

}  // namespace quorate
