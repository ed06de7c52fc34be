// broker/replica/wal/wal_tails.h
//
// WalTails bounds the memory of the deferred writes of one directory. The logs take turns to have
// their tails written out, which frees the arena's older blocks. Each sweep takes as many logs as
// the appends since the last one have earned, so the disk sees no burst. It syncs nothing, and
// appends go on meanwhile.
//
// A tail whose write lacks space stays, until a flush of its log succeeds. While the arena is at
// its limit, appends write through.
//
// Thread-compatible: owned by a WriteAheadLog.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>

#include "broker/replica/wal/wal_member.h"
#include "storage/tail_buffer.h"
#include "storage/wal/wal_arena.h"

namespace quorate {

class LogDirectory;

// The tails of one directory, and their arena.
class WalTails {
 public:
  // The WAL's unsynced groups may take the arena beyond this.
  static constexpr int64_t kMaxHeldBytes = 96 << 20;

  // `directory` outlives this.
  explicit WalTails(LogDirectory* directory) : directory_(directory) {}

  // For an entry of the WAL.
  WalArena::Space Take(size_t bytes);
  // Whether a further write may be deferred.
  bool HasRoom() const;
  // The tail of `member` gets the batches of the latest entry.
  void OnDeferred(const std::shared_ptr<WalMember>& member);
  // Begins a sweep if enough has gathered, or else one of some logs if `is_due`, unless one is
  // running.
  void MaybeSweep(bool is_due);
  // All logs are flushed, and nothing is appended for now.
  void Shrink();

 private:
  // A log whose tail has grown since its last turn.
  struct Waiting {
    std::shared_ptr<WalMember> member;
    int64_t since = 0;  // `taken_bytes_` then
  };

  std::shared_ptr<TailBuffer> TakeNext();

  LogDirectory* const directory_;
  WalArena arena_;
  std::deque<Waiting> waiting_;
  int64_t taken_bytes_ = 0;
  int64_t swept_at_ = 0;  // `taken_bytes_` when the last sweep began
  bool is_sweeping_ = false;
};

}  // namespace quorate
