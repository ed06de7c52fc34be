// broker/replica/wal/write_ahead_log.h
//
// WriteAheadLog makes the small appends to many logs of one directory durable with one sync. Each
// group has whatever arrived during the sync of the one before; no timer delays it.
//
//   Add, Add --> [ write, fdatasync ] --> WalClient::OnLogged
//   a generation is large, old or idle --> the next one begins --> WalCheckpoint --> Release
//
// When the WAL is full or lacks space, Add declines, and logs sync their own segments.
//
// Thread-compatible: owned by a LogDirectory. Files are written on its pool (storage/wal/).
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/replica/timer.h"
#include "broker/replica/wal/wal_checkpoint.h"
#include "broker/replica/wal/wal_member.h"
#include "broker/replica/wal/wal_policy.h"
#include "storage/log/log_state.h"
#include "storage/wal/wal_writer.h"

namespace quorate {

class LogDirectory;

// The group commits and checkpoints of one log directory.
class WriteAheadLog {
 public:
  // The bound of each of the two files.
  static constexpr int64_t kMaxGenerationBytes = 128 << 20;
  static constexpr Micros kMaxGenerationAge = std::chrono::seconds(10);
  // Without an append for so long, a checkpoint empties the WAL.
  static constexpr Micros kIdleAfter = std::chrono::milliseconds(500);

  // `loop` and `directory` outlive this.
  WriteAheadLog(EventLoop* loop, LogDirectory* directory, std::shared_ptr<WalWriter> writer);

  // For the pool, which voids entries before it truncates, renames or reopens a log.
  const std::shared_ptr<WalWriter>& writer() const { return writer_; }

  // Whether an append of `bytes` to the log that `client` owns should be added.
  bool Wants(const WalClient* client, int64_t bytes);
  // Adds the latest write to the active segment of `log`; OnLogged follows, unless the directory
  // fails. Returns false if there is no room.
  bool Add(const std::shared_ptr<WalMember>& member, const LogState& log,
           const SegmentWrite& write);
  // The first offset of `member` that a replay may write; the largest offset if there is none.
  Offset FirstLogged(WalMember& member) const;

 private:
  // Entries that are written together.
  struct Group {
    int64_t generation = 0;
    std::string bytes;
    std::vector<std::pair<std::shared_ptr<WalMember>, Offset>> ends;
  };
  // The generation that gets new entries.
  struct Generation {
    int64_t number = 0;
    int64_t bytes = 0;  // without the pending group
    MonoTime began;     // with its first entry
    std::vector<std::shared_ptr<WalMember>> members = {};
  };

  void MaybeWrite();
  void OnWritten(Group group, const absl::Status& status);
  // Ends the generation if it is large, or else if `is_due`, and no checkpoint is running.
  void MaybeBeginCheckpoint(bool is_due);
  void MaybeRelease();
  bool MayUseDirectory() const;
  void ArmTick();
  void OnTick();

  EventLoop* const loop_;
  LogDirectory* const directory_;
  const std::shared_ptr<WalWriter> writer_;
  WalPolicy policy_;
  Generation current_;
  Group pending_;
  std::string spare_;         // the buffer of the last group
  int64_t groups_ = 0;        // the number of the pending one
  int64_t writing_ = -1;      // the generation of the group on the pool; -1: none
  bool is_posted_ = false;    // MaybeWrite
  bool lacks_space_ = false;  // until the next tick
  bool was_used_ = false;     // since the last tick
  bool is_releasing_ = false;
  std::unique_ptr<WalCheckpoint> checkpoint_;  // of the generation before; null: it is released
  Timer tick_{loop_};
  Guard guard_;
};

}  // namespace quorate
