// broker/replica/wal/wal_policy.h
//
// WalPolicy decides whether an append becomes durable through the write-ahead log, or by a sync of
// its own segment. The WAL writes records twice, which pays only if it saves syncs: when small
// appends go to many logs at once.
//
// Pure.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/clock.h"

namespace quorate {

// The recent appends of one log directory.
class WalPolicy {
 public:
  // Disks write so much in about the time of a sync.
  static constexpr int64_t kMaxAppendBytes = 256 << 10;
  // So many logs can sync side by side on the pool.
  static constexpr size_t kFewLogs = 4;
  // More than kFewLogs within this time count as many, and then keep counting so for kLinger.
  static constexpr Micros kWindow = std::chrono::milliseconds(100);
  static constexpr Micros kLinger = std::chrono::seconds(1);

  // Notes an append that must be durable. `log` only identifies its log.
  bool UsesWal(const void* log, int64_t bytes, MonoTime now) {
    if (bytes > kMaxAppendBytes) return false;
    auto* slot = std::ranges::find(recent_, log, &Recent::log);
    if (slot == recent_.end()) {
      slot = std::ranges::min_element(recent_, {}, &Recent::until);
      if (now < slot->until) many_until_ = now + kLinger;
    }
    *slot = {log, now + kWindow};
    return now < many_until_;
  }

 private:
  // A log that was appended to.
  struct Recent {
    const void* log = nullptr;
    MonoTime until;
  };

  std::array<Recent, kFewLogs> recent_;
  MonoTime many_until_;
};

}  // namespace quorate
