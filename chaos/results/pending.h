// chaos/results/pending.h
//
// A record at or beyond its group's committed offset is pending: the application will still process
// it, so it is not lost. In a share group, a record is pending until it is accepted or rejected.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/evidence.h"

namespace quorate::chaos {

// The pending records of one group in one partition.
struct PendingRecords {
  std::string group;
  PartitionKey partition;
  int64_t first = 0;  // offset
  int64_t records = 0;
  bool is_own = false;  // the application has written to the partition, as to a retry topic
};

// In partitions that are not among `logs`, only records that have been fetched count.
std::vector<PendingRecords> FindPending(const Evidence& evidence, const FinalLogs& logs);

// Whether the group reads the topic only to restore its state: the application writes it, commits
// no offsets for it, and it is compacted or read from an offset of the application's own choice.
bool IsChangelog(const Evidence& evidence, const FinalLogs& logs, const std::string& group,
                 const std::string& topic);

}  // namespace quorate::chaos
