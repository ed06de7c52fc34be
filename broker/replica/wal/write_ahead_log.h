// broker/replica/wal/write_ahead_log.h
//
// WriteAheadLog makes the small appends to many logs of one directory durable with one sync. Each
// group has whatever arrived during the sync of the one before; no timer delays it, and the WAL's
// thread takes it without the loop.
//
//   Add, Add --> [ write, fdatasync ] --> WalClient::OnLogged
//   a generation is large, old or idle --> the next one begins --> WalCheckpoint --> Release
//
// The batches of an entry may stand in for the write to their segment (WalTails).
//
// While the WAL is full, appends wait before they enter their logs' queues, where they would block
// the checkpoint. If it cannot make room, as without space, Add declines, and logs sync their own
// segments.
//
// Thread-compatible: owned by a LogDirectory. Files are written on its threads (storage/wal/).
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/mutex.h"
#include "base/task.h"
#include "broker/replica/timer.h"
#include "broker/replica/wal/wal_checkpoint.h"
#include "broker/replica/wal/wal_member.h"
#include "broker/replica/wal/wal_policy.h"
#include "broker/replica/wal/wal_tails.h"
#include "storage/log/log_state.h"
#include "storage/wal/wal_writer.h"

namespace quorate {

class LogDirectory;

// The group commits and checkpoints of one log directory.
class WriteAheadLog {
 public:
  // The bound of each of the two files.
  static constexpr int64_t kMaxGenerationBytes = 256 << 20;
  // It counts as full from here on. The rest is for the appends that are being written.
  static constexpr int64_t kFullGenerationBytes = 232 << 20;
  static constexpr int64_t kMaxUnsyncedBytes = 24 << 20;
  // Without an append for so long, a checkpoint empties the WAL.
  static constexpr Micros kIdleAfter = std::chrono::milliseconds(500);

  // `loop` and `directory` outlive this.
  WriteAheadLog(EventLoop* loop, LogDirectory* directory, std::shared_ptr<WalWriter> writer);

  // For the pool, which voids entries before it truncates, renames or reopens a log.
  const std::shared_ptr<WalWriter>& writer() const { return writer_; }

  // Whether an append should be added, after which the log of `client` has `bytes` that are not
  // durable.
  bool Wants(const WalClient* client, int64_t bytes);
  // Adds the latest write to the active segment of `log`; OnLogged follows, unless the directory
  // fails. Returns the entry's copy of the batches; nullopt if there is no room.
  std::optional<SharedBytes> Add(const std::shared_ptr<WalMember>& member, const LogState& log,
                                 const SegmentWrite& write);
  WalTails& tails() { return tails_; }
  // The first offset of `member` that a replay may write; the largest offset if there is none.
  Offset FirstLogged(WalMember& member) const;

  // Whether new appends should wait, because work that is under way will make room.
  bool IsFull() const;
  // Runs `task` in a later turn, once that is over. Each log has a bounded number of them.
  void WhenRoom(Task task);
  // For how long appends have been waiting.
  Micros Delay() const;

 private:
  // Entries that are written together. Only `mu` and what it guards are shared with the thread.
  struct Group {
    // Returns its entries. It gets no further ones.
    std::vector<SharedBytes> Take();

    int64_t number = 0;
    int64_t generation = 0;
    int64_t bytes = 0;  // with its header, once it has an entry
    std::vector<std::pair<std::shared_ptr<WalMember>, Offset>> ends;
    Mutex mu;
    bool is_taken ABSL_GUARDED_BY(mu) = false;
    std::vector<SharedBytes> entries ABSL_GUARDED_BY(mu);  // in runs
  };
  // The generation that gets new entries.
  struct Generation {
    int64_t number = 0;
    int64_t full_bytes = kFullGenerationBytes;
    int64_t bytes = 0;
    MonoTime began;  // with its first entry
    std::vector<std::shared_ptr<WalMember>> members = {};
  };

  // False if the group is taken, full, or of the generation before.
  bool TryAppend(Group& group, const WalArena::Space& entry);
  void BeginGroup();
  void Submit(const std::shared_ptr<Group>& group);
  void OnWritten(const std::shared_ptr<Group>& group, const absl::Status& status);
  void RemoveGroup(const std::shared_ptr<Group>& group);
  void MaybeResumeAppends();
  // How near the generation is to its end, by size or age, if it has so many logs; 1: it is due.
  double Progress(int64_t logs) const;
  bool IsIdle() const { return loop_->Now() - last_group_at_ >= kIdleAfter; }
  // Ends the generation if it is large or old, or else if `is_due`, and no checkpoint is running.
  void MaybeBeginCheckpoint(bool is_due);
  void OnCheckpointStopped();
  void MaybeRelease();
  bool MayUseDirectory() const;
  void ArmTick();
  void OnTick();

  EventLoop* const loop_;
  LogDirectory* const directory_;
  const std::shared_ptr<WalWriter> writer_;
  WalPolicy policy_;
  Generation current_;
  std::deque<std::shared_ptr<Group>> groups_;  // not written yet, oldest first
  WalTails tails_{directory_};
  int64_t last_group_ = 0;
  MonoTime last_group_at_;
  int64_t unsynced_bytes_ = 0;
  std::vector<Task> awaiting_room_;
  MonoTime awaiting_since_;
  bool is_stuck_ = false;     // the checkpoint or its release has failed, until it is released
  bool lacks_space_ = false;  // until the next tick
  bool is_releasing_ = false;
  std::unique_ptr<WalCheckpoint> checkpoint_;  // of the generation before; null: it is released
  Timer tick_{loop_};
  Guard guard_;
};

}  // namespace quorate
