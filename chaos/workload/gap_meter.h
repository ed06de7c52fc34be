// chaos/workload/gap_meter.h
//
// GapMeter: how long partitions stand still, and what was broken when they did. A gap is a stretch
// of kLeast or more in which records of a partition wait for an acknowledgement and none comes:
//
//   sent  acknowledged   sent  [ gap      )  acknowledged
//
// It is put down to the latest failure at the moment when it became one, to kCalm if there was
// none.
//
// Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "checking/record_name.h"

namespace quorate::sim {

// What one kind of failure came to.
struct FailureGaps {
  std::string kind;
  size_t failures = 0;  // how often it happened
  size_t gaps = 0;      // 0: the lengths below are 0, too
  Millis p50{0};
  Millis p99{0};
  Millis longest{0};
};

class GapMeter {
 public:
  static constexpr Micros kLeast = std::chrono::milliseconds(100);
  static constexpr char kCalm[] = "before any failure";

  // One gap of one partition.
  struct Gap {
    PartitionName partition;
    MonoTime begin;
    Micros length;
  };

  // The times of all calls together do not go back.
  void OnFailure(const std::string& kind, MonoTime now);
  void OnSend(const PartitionName& partition, MonoTime now);
  void OnAck(const PartitionName& partition, MonoTime now);

  // By kind, in the order in which they first happened; what still lasts counts up to `now`.
  std::vector<FailureGaps> Summary(MonoTime now) const;
  std::vector<Gap> All(MonoTime now) const;

 private:
  struct Partition {
    uint64_t waiting = 0;  // records
    MonoTime since;        // the last acknowledgement, or when the first of them was sent
  };

  const std::string& CauseOf(const Gap& gap) const;

  std::map<PartitionName, Partition> partitions_;
  std::vector<Gap> gaps_;
  std::vector<std::pair<MonoTime, std::string>> failures_;  // in order of time
};

}  // namespace quorate::sim
