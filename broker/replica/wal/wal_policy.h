// broker/replica/wal/wal_policy.h
//
// WalPolicy decides whether an append becomes durable through the write-ahead log, or by a sync of
// its own segment. The WAL writes records twice, which pays only if it saves syncs. So the measure
// is what one sync of the log would cover: its bytes that are not durable yet. They grow with the
// log's rate and with the disk's latency, and a log that streams is written once.
//
//   up to 32 KB    the WAL, unless such appends are rare
//   up to 256 KB   the WAL, if so many such logs are busy that their syncs would queue
//   more           the log's own sync
//
// Pure.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/clock.h"

namespace quorate {

// The recent appends of one log directory.
class WalPolicy {
 public:
  static constexpr int64_t kSmallBytes = 32 << 10;
  // Disks write so much in about the time of a sync.
  static constexpr int64_t kMaxBytes = 256 << 10;
  // Each busy log raises the limit between those two by so much.
  static constexpr int64_t kBytesPerLog = 16 << 10;
  // So many logs can sync side by side on the pool.
  static constexpr int kFewLogs = 4;
  // Small appends are rare if at most kFewLogs have one within this time, or one log has some more.
  static constexpr Micros kWindow = std::chrono::milliseconds(100);
  // Otherwise they use the WAL for so long.
  static constexpr Micros kLinger = std::chrono::seconds(1);

  // Notes an append after which `log` has `bytes` that are not durable. `log` only identifies it.
  bool UsesWal(const void* log, int64_t bytes, MonoTime now) {
    if (bytes <= kSmallBytes) return AreFrequent(log, now);
    return bytes <= kMaxBytes && bytes <= kBytesPerLog * CountBusy(log, now);
  }

 private:
  // A log that had an append that was not small.
  struct Busy {
    const void* log = nullptr;
    MonoTime until;
  };

  bool AreFrequent(const void* log, MonoTime now) {
    if (now >= window_end_) {
      window_end_ = now + kWindow;
      weight_ = 0;
    }
    weight_ += std::exchange(last_log_, log) == log ? 1 : kFewLogs;
    if (weight_ > kFewLogs * kFewLogs) frequent_until_ = now + kLinger;
    return now < frequent_until_;
  }

  int64_t CountBusy(const void* log, MonoTime now) {
    auto* slot = std::ranges::find(busy_, log, &Busy::log);
    if (slot == busy_.end()) slot = std::ranges::min_element(busy_, {}, &Busy::until);
    *slot = {log, now + kWindow};
    return std::ranges::count_if(busy_, [now](const Busy& one) { return now < one.until; });
  }

  const void* last_log_ = nullptr;
  int64_t weight_ = 0;  // of the small appends in the window
  MonoTime window_end_;
  MonoTime frequent_until_;
  std::array<Busy, kMaxBytes / kBytesPerLog> busy_;
};

}  // namespace quorate
