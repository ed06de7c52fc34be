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
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "broker/replica/log_dirs/checkpointed_offsets.h"
#include "broker/replica/log_dirs/disk_jobs.h"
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
    virtual void OnCheckpointsWritten() = 0;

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
  // Fails it, because its disk does not respond, and ends the wait for its jobs (DiskJobs).
  void Hang(const absl::Status& why);
  bool hangs() const { return health_ == Health::kHanging; }
  // The same before Load, which then only reads. Nobody is told.
  void HangFromStart() {
    health_ = Health::kHanging;
    is_unrecovered_ = true;
    jobs_.Hang();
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
  DiskJobs& jobs() { return jobs_; }
  // See DiskJobs::Submit.
  template <typename Work, typename Done>
  void Submit(DiskJob kind, Work work, Done done, LogDirectory* other = nullptr) {
    jobs_.Submit(kind, std::move(work), std::move(done),
                 other == nullptr ? nullptr : &other->jobs_);
  }
  bool has_jobs() const { return !jobs_.empty(); }
  // Of a log that has left its place. Tries again while resources are short.
  void RemoveTree(const std::string& name);
  // The broker stops: nothing is tried again.
  void StopRetrying() { is_closing_ = true; }
  bool is_closing() const { return is_closing_; }

 private:
  enum class Health : uint8_t { kWell, kFailed, kHanging };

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
  DiskJobs jobs_;
  Guard guard_;
};

// How long an operation waits that failed for want of space or of file descriptors.
inline constexpr Micros kRemoveAgain = std::chrono::seconds(1);

}  // namespace quorate
