// broker/replica/log_dirs/log_directory.h
//
// LogDirectory is one of log.dirs. It owns that disk's checkpoints, its failure state and its
// I/O queues.
//
// Thread-compatible: owned by the data loop. On disk: broker/replica/FORMAT.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/pool_share.h"
#include "broker/replica/log_dirs/checkpointed_offsets.h"
#include "broker/replica/log_dirs/hang_waiters.h"
#include "broker/replica/log_dirs/log_dirs_env.h"
#include "broker/replica/log_dirs/write_queue.h"
#include "broker/replica/wal/write_ahead_log.h"

namespace quorate {

// The file that marks a data directory as cleanly shut down.
inline constexpr char kCleanMarkName[] = ".kafka_cleanshutdown";

// One log directory.
class LogDirectory {
 public:
  // Whoever owns the directories.
  class Owner {
   public:
    // Whether checkpoint writes are to look at the free space, and report a shortage.
    virtual bool WatchesSpace() const = 0;
    virtual void OnNearlyFull() = 0;
    // A job of RunThen has ended.
    virtual void OnJobEnded() = 0;

   protected:
    ~Owner() = default;
  };

  // `env` and `owner` outlive this. `id` may be zero. The broker has `count` directories.
  LogDirectory(const LogDirsEnv& env, Owner* owner, std::string path, const Uuid& id, int count);

  const std::string& path() const { return path_; }
  const Uuid& id() const { return id_; }

  // --- The start ---

  // What Load has found.
  struct Loaded {
    BrokerEpoch epoch = kNoBrokerEpoch;  // of a clean shutdown
    bool has_checkpoints = false;        // none of them was unreadable
  };
  // Reads the checkpoints, and removes the clean-shutdown mark. `names`: the directory's entries.
  // BLOCKS.
  Loaded Load(const std::vector<std::string>& names);
  // The process that the directory's note named at the start; zero: none.
  const Uuid& noted_by() const { return noted_by_; }
  // Whether the logs that were found here need no recovery.
  bool is_clean() const { return is_clean_; }
  // Whether, besides, the log start offsets are those of that shutdown.
  bool has_exact_starts() const { return is_clean_ && names_starts_; }
  void MarkUnclean() { is_clean_ = false; }

  // --- Failure ---

  // From now on the directory is not used: no log opens here, and no checkpoint is written.
  void Fail(const absl::Status& why);
  bool has_failed() const { return health_ != Health::kWell; }
  // Fails it, because its disk does not respond. Nothing may wait for its jobs from now on.
  void Hang(const absl::Status& why);
  // For operations that hold up work on other directories, such as those that have a name's queue.
  HangWaiters& hang_waiters() { return hang_waiters_; }
  bool hangs() const { return health_ == Health::kHanging; }
  // The same before Load, which then only reads. Nobody is told.
  void HangFromStart() {
    health_ = Health::kHanging;
    is_unrecovered_ = true;
  }
  // The start could not replay the write-ahead log. If space or file descriptors were short, the
  // directory counts as hanging from the start, and may return. Otherwise it fails.
  void FailReplay(const absl::Status& why);
  // OK unless FailReplay was called, and the directory has not returned.
  const absl::Status& replay_failure() const { return replay_failure_; }
  bool awaits_replay() const { return may_return() && !replay_failure_.ok(); }
  // Whether it may still have the write-ahead log of an earlier process.
  bool is_unrecovered() const { return is_unrecovered_; }
  // True if it has only hung, and has never reported an error.
  bool may_return() const { return hangs() && !has_error_; }
  // It is used again. REQUIRES: may_return(), and no jobs.
  void Return();

  // --- Checkpoints ---

  CheckpointedOffsets& offsets() { return offsets_; }
  const CheckpointedOffsets& offsets() const { return offsets_; }
  // `done` runs once the present offsets are durable, or could not be written.
  using Done = absl::AnyInvocable<void(const absl::Status&)>;
  void WriteCheckpoints(Done done);
  // For a log that is about to leave: the next log of its name would seem to have lost what was
  // flushed of this one. If the new recovery points cannot be written, the old ones are deleted.
  void ForgetRecoveryPoint(const LogName& name, Done done);
  bool is_writing() const { return is_writing_; }
  // Whether the files may differ from the last offsets that were to be written.
  bool may_be_stale() const { return is_writing_ || is_stale_; }
  // Returns a function for the pool that updates the directory's note, which has to name the
  // metadata before a new log begins here.
  std::function<absl::Status()> NoteWriter() const;

  // --- I/O ---

  WriteQueue& writes() { return writes_; }
  WriteAheadLog& wal() { return wal_; }
  // Its parts of the pools, so that a stalled disk leaves threads to the others.
  BlockingPool* pool() { return pool_share_ ? &*pool_share_ : env_.pool; }
  BlockingPool* read_pool();
  // Counts a job until the returned function, which calls `done`, has run on the loop.
  template <typename Then>
  auto AsJob(Then done) {
    ++jobs_;
    return [this, watch = guard_.watch(), done = std::move(done)](auto result) mutable {
      // The broker has closed its other directories without waiting for this one.
      if (watch.gone() || (hangs() && is_closing_)) return;
      done(std::move(result));
      if (!watch.gone()) EndJob();
    };
  }
  // Runs `work()` on pool(), and then `done(result)` on the loop, unless this is gone.
  template <typename Work, typename Then>
  void RunThen(Work work, Then done) {
    pool()->RunThen(env_.loop, std::move(work), AsJob(std::move(done)));
  }
  bool has_jobs() const { return jobs_ > 0; }
  // Of a log that has left its place. Tries again while resources are short.
  void RemoveTree(const std::string& name);
  // The broker stops: nothing is tried again.
  void StopRetrying() { is_closing_ = true; }
  bool is_closing() const { return is_closing_; }

 private:
  enum class Health : uint8_t { kWell, kFailed, kHanging };

  void EndJob();
  void StopUsing(const absl::Status& why);
  BrokerEpoch ClaimCleanMark(const OffsetCheckpointFile::Offsets& recovery_points,
                             const OffsetCheckpointFile::Offsets& log_starts);
  void StartWrite();

  const LogDirsEnv& env_;
  Owner* const owner_;
  const std::string path_;
  const Uuid id_;
  Uuid noted_by_;
  bool is_clean_ = false;
  bool names_starts_ = false;  // the clean-shutdown mark did
  Health health_ = Health::kWell;
  bool is_closing_ = false;
  bool has_error_ = false;
  bool is_unrecovered_ = false;
  absl::Status replay_failure_;
  CheckpointedOffsets offsets_;
  bool is_writing_ = false;
  bool is_stale_ = false;     // the last write failed
  bool must_forget_ = false;  // by ForgetRecoveryPoint
  std::vector<Done> after_next_write_;
  WriteQueue writes_;
  WriteAheadLog wal_;
  std::optional<PoolShare> pool_share_;  // with several directories
  std::optional<PoolShare> read_share_;
  int64_t jobs_ = 0;
  HangWaiters hang_waiters_;
  Guard guard_;
};

// How long an operation waits that failed for want of space or of file descriptors.
inline constexpr Micros kRemoveAgain = std::chrono::seconds(1);

}  // namespace quorate
