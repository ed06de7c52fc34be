// broker/share/log_history.h
//
// Which log the offsets of a share partition's state refer to. After an unclean election, another
// log can have other records at the same offsets.
//
//   stored history   | epoch 0 | epoch 2 ..
//   new leader's log | epoch 0 | epoch 1      | epoch 3 ..
//                              ^ common end
//
// Pure. Source: KIP-279, in which a follower compares its epochs with the leader's in this way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/ids.h"

namespace quorate {

// A leader epoch of a log, and the offset after its last record.
struct EpochSpan {
  LeaderEpoch epoch = kNoLeaderEpoch;
  int64_t end = INT64_MAX;  // the default: it had not ended
  bool operator==(const EpochSpan&) const = default;
};

// The last epochs of a log, newest first.
using LogHistory = std::vector<EpochSpan>;
inline constexpr size_t kMaxHistorySpans = 8;

// The newest epoch of a log that is at most the given one, as OffsetForLeaderEpoch returns it.
using SpanLookup = absl::FunctionRef<EpochSpan(LeaderEpoch)>;

// The history of a log whose leader is in epoch `current`.
LogHistory HistoryOf(LeaderEpoch current, SpanLookup log);

// The offset up to which `log` has the records of the log with that history. If the two have no
// epoch of the history in common, they may already differ before it. REQUIRES: !history.empty().
int64_t CommonEnd(const LogHistory& history, SpanLookup log);

}  // namespace quorate
