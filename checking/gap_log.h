// checking/gap_log.h
//
// GapLog measures for how long each partition's writes and reads make no progress:
//
//   Await ... OnError ... OnError ... OnProgress      a gap, if that took long enough
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "checking/client_trouble.h"
#include "checking/record_name.h"

namespace quorate::sim {

// A time in which one partition made no progress.
struct PartitionGap {
  enum class Kind { kWrites, kReads };
  Kind kind = Kind::kWrites;
  PartitionName partition;
  MonoTime begin;
  Micros length{0};
  bool is_open = false;               // it had not ended when the test did
  std::set<std::string> errors = {};  // what the requests got meanwhile
  bool is_throttled = false;
  bool began_rejected = false;  // Its first error was none that a failover causes.

  MonoTime end() const { return begin + length; }
};

// See the top of this file.
class GapLog {
 public:
  using Key = std::pair<PartitionGap::Kind, PartitionName>;
  // Beyond this, it keeps the longer half.
  static constexpr size_t kMaxGaps = 20'000;

  // Only waits between these two calls count. Those that have begun are followed to their end.
  void Begin(MonoTime now, Micros least);
  void End(MonoTime now) { end_ = now; }

  // No effect if it is waiting already.
  void Await(const Key& key, MonoTime now);
  void OnError(const Key& key, const ClientTrouble& error);
  // A broker holds back the next request for so long.
  void OnThrottle(const Key& key, MonoTime until) { throttled_until_[key] = until; }
  void OnProgress(const Key& key, MonoTime now);

  int64_t count() const { return std::ssize(gaps_) + omitted_; }  // of those that have ended
  int64_t omitted() const { return omitted_; }
  Micros least() const { return least_; }
  // These two include the gaps that have not ended. Without a gap, the longest has the length 0.
  PartitionGap Longest(MonoTime now) const;
  std::vector<PartitionGap> All(MonoTime now) const;

 private:
  // Sets the gap's length, and returns whether it counts.
  bool Measure(MonoTime now, PartitionGap* gap) const;

  MonoTime begin_ = MonoTime::Max();
  MonoTime end_ = MonoTime::Max();
  Micros least_{0};
  PartitionGap longest_;
  std::map<Key, PartitionGap> waiting_;
  std::map<Key, MonoTime> throttled_until_;
  std::vector<PartitionGap> gaps_;
  int64_t omitted_ = 0;
};

}  // namespace quorate::sim
