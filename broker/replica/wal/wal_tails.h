// broker/replica/wal/wal_tails.h
//
// WalTails bounds the memory and the age of the deferred writes of one directory. A sweep writes
// out the tails of all logs that have grown since the last one began, and so frees the arena's
// older blocks. It syncs nothing, and appends go on meanwhile.
//
// A tail whose write lacks space stays, until a flush of its log succeeds. While the arena is at
// its limit, appends write through.
//
// Thread-compatible: owned by a WriteAheadLog.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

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
  void OnDeferred(WalMember& member);
  // Begins a sweep if enough has gathered, or else if `is_due`, unless one is running.
  void MaybeSweep(bool is_due);
  // Nothing is appended for now.
  void Shrink() { arena_.Close(); }

 private:
  LogDirectory* const directory_;
  WalArena arena_;
  std::vector<std::shared_ptr<TailBuffer>> grown_;
  int64_t taken_bytes_ = 0;  // since the last sweep began
  int64_t sweep_ = 0;        // the number of the next one
  bool is_sweeping_ = false;
};

}  // namespace quorate
