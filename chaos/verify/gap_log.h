// chaos/verify/gap_log.h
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
#include <string>
#include <utility>
#include <vector>

#include "chaos/verify/client_trouble.h"
#include "chaos/verify/observation.h"

namespace quorate::verify {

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

  // Those that have ended.
  const std::vector<PartitionGap>& gaps() const { return gaps_; }
  int64_t count() const { return std::ssize(gaps_) + omitted_; }
  // Also of those that have not.
  Micros Longest(MonoTime now) const;
  // Fills in the gaps, and the least length.
  void Describe(MonoTime now, Observation* observation) const;

 private:
  // Sets the gap's length, and returns whether it counts.
  bool Measure(MonoTime now, PartitionGap* gap) const;

  MonoTime begin_ = MonoTime::Max();
  MonoTime end_ = MonoTime::Max();
  Micros least_{0};
  Micros longest_{0};
  std::map<Key, PartitionGap> waiting_;
  std::map<Key, MonoTime> throttled_until_;
  std::vector<PartitionGap> gaps_;
  int64_t omitted_ = 0;
};

}  // namespace quorate::verify
