// broker/replica/partition/log_handle.h
//
// LogHandle has the log of one replica, and the one queue in which its users wait for it. They use
// it for writes and for jobs. One write runs at a time, on the directory's writer: an append,
// retention, or the beginning or end of a flush. Readers go on meanwhile. One job runs at a time,
// on the pool:
//
//   job        the log                                          log()    writes
//   kOpen      is read from the disk                            null     wait
//   kTruncate  is with the pool, which truncates or saves it    null     wait
//   kMove      is closed, and changes its disk                  null     wait
//   kFlush     is here; the pool syncs its files                valid    go on
//   kSwap      is here; the pool replaces segments              valid    go on
//
// A write or job that has begun cannot be cancelled. It owns the log, continues when the replica
// goes offline or leaves, and waits for a disk that hangs. Its `done` runs unless this is gone.
//
// A flush covers the records that were appended before it began. Later records wait for the next
// flush. Small appends may instead become durable through the directory's write-ahead log.
//
// Thread-compatible: owned by a Partition. Files are touched by the directory's writer and pool.
// On disk: storage/FORMAT.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/check.h"
#include "base/disk_work.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "base/uuid.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/partition/replica_state.h"
#include "broker/replica/replica_config.h"
#include "broker/replica/timer.h"
#include "broker/replica/wal/wal_seat.h"
#include "storage/log.h"

namespace quorate {

class LogHandle final : private AppendListener, private WalClient {
 public:
  enum class Job : uint8_t { kNone, kOpen, kTruncate, kMove, kFlush, kSwap };
  enum class Access : uint8_t {
    kWrite,      // No write is running, and no job but a flush or a swap.
    kExclusive,  // No write and no job is running, so that any may begin.
  };

  class Owner {
   public:
    // A flush or a swap has ended with `status`. Not called for a replica that is Leaving.
    virtual void OnFlushed(const absl::Status& status) = 0;
    // The write-ahead log has made more records durable.
    virtual void OnLogged() = 0;

   protected:
    ~Owner() = default;
  };

  // All references and `owner` outlive this. `config` may change.
  LogHandle(PartitionEnv* env, const LogName& name, const ReplicaConfig& config,
            ReplicaState& current, Owner* owner)
      : env_(env),
        name_(name),
        config_(config),
        current_(current),
        owner_(owner),
        wal_(name, this),
        flush_timer_(env->loop),
        repeat_timer_(env->loop) {}

  Job job() const { return job_; }
  Log* log() const { return log_->get(); }  // null while the pool has it, or if it is not open
  // The log directory that the log is in; null if unknown.
  LogDirectory* directory() const { return directory_; }

  // --- The queue ---

  // Calls `turn` once it has `access`, within this call if nothing is in its way. Turns come in the
  // order of the calls, except that writes pass those that wait for a running flush. A turn gets
  // null if the log is not open, or if the replica has changed its state while it waited.
  // Each caller has a bounded number of turns in the queue.
  using Turn = absl::AnyInvocable<void(Log*)>;
  void Run(Access access, Turn turn);
  // The replica has changed its state, so the waiting turns get null in a later task.
  void CancelTurns();

  bool is_writing() const { return is_writing_; }
  bool is_idle() const { return job_ == Job::kNone && !is_writing_; }
  // Runs `work` on the log's state, and then `done(result)`: within the call, if no step has to go
  // to another thread. Turns that `done` asks for come after it. An I/O error fails the directory.
  // REQUIRES: a log, and no write.
  template <typename T, typename Done>
  void Write(DiskWork<T> work, Done done) {
    QCHECK(log() != nullptr);
    QCHECK(!is_writing_);
    is_writing_ = true;
    directory_->writes().Run(
        std::move(work),
        guard_.Wrap([this, owned = log_, done = std::move(done)](T result) mutable {
          QCHECK(log() != nullptr);
          is_writing_ = false;
          Finish([&] { done(std::move(result)); });
        }),
        /*may_create=*/log()->empty());
  }

  // --- Where the log goes ---

  // Opens the log in the directory `wanted`; see LogOpener::Open, also for errors. `done` gets the
  // high watermark of the last checkpoint, in [log start, end].
  // REQUIRES: no job, no log.
  using OpenDone = absl::AnyInvocable<void(const absl::StatusOr<Offset>& high_watermark)>;
  void Open(const Uuid& wanted, OpenDone done, bool is_only_replica = false);

  // Truncates the log to `end` (exclusive); kFully: the log then starts and ends at `end`.
  // REQUIRES: is_idle(), an open log. ERRORS to `done`: as Log::TruncateTo; the log is back
  // in any case.
  using JobDone = absl::AnyInvocable<void(const absl::Status&)>;
  enum class TruncationMode {
    kDiscard,
    kSave,  // first saves what it removes, as SaveTail does; nothing is removed if that fails
    kFully,
  };
  void Truncate(Offset end, TruncationMode mode, JobDone done);

  // Copies the records from `from` on into quarantine (saved_tail.h), and logs that with `why`, a
  // literal. REQUIRES: as Truncate. ERRORS to `done`: kAborted.
  void SaveTail(Offset from, const char* why, JobDone done);

  // As LogMover::Move; the log has to be opened again. REQUIRES: is_idle(), an open log.
  void Move(LogMover::LastStep step, JobDone done);

  // Closes a log that cannot be used, so that another one can be opened. REQUIRES: is_idle().
  void Drop();

  // Passes the log to replica::Leaving::take_log, once is_idle() or its directory hangs. The end
  // of each job and write calls it again. REQUIRES: the replica is in that state.
  void MaybeGiveAway();

  // --- Flushes ---

  // True if an append that ends at `end` (exclusive) is answered only after a flush.
  bool MustFlush(Offset end) const;
  // Exclusive end of the records that count as stored on this replica, by the durability level.
  // REQUIRES: a log.
  Offset held_end() const;
  // Exclusive end of the records that survive a power loss. REQUIRES: a log.
  Offset durable_end() const { return wal_.DurableEnd(log()->state()); }
  // The first offset that a replay of the write-ahead log may write; the largest offset if there is
  // none. Compaction has to stay below it. REQUIRES: a log.
  Offset first_logged() const { return wal_.FirstLogged(directory_->wal()); }
  // False if the log may be emptied without Truncate.
  bool has_used_wal() const { return wal_.has_used_wal(); }

  // Whether new records have to wait for WriteAheadLog::WhenRoom. REQUIRES: a log.
  bool MustAwaitWal() const;

  // Flushes the records and files that wait for that, after the running job.
  void Flush(DiskJob kind = DiskJob::kLog);
  // The same, unless the write-ahead log makes all records durable, or a job is running: the owner
  // then hears of its end, and asks again if there is still a need.
  void MakeDurable();
  // Makes sure that no record stays unflushed for longer than flush.ms. REQUIRES: a log.
  void FlushInTime();
  // The last flush lacked space for the files beside the records. Until a flush succeeds, the
  // records that it covered do not count as flushed. It is repeated after a pause.
  bool lacks_space() const { return lacks_space_; }

  // --- Compaction and retention ---

  // Removes the files of segments that have left the log.
  void RemoveSegments(RemovalJob job);

  // Replaces segments of the log by the one that `job` has rewritten. `done` may run at once.
  // REQUIRES: is_idle(), an open log. ERRORS to `done`: as Log::PrepareSwap and SwapJob::Run.
  using SwapDone = absl::AnyInvocable<void(absl::Status)>;
  void Swap(CompactionJob* job, SwapDone done);

 private:
  // A user that waits for the log.
  struct Entry {
    Access access;
    bool is_own;  // a part of a flush, which no transition cancels
    Turn turn;
  };

  // AppendListener, WalClient
  void OnSegmentWritten(const SegmentWrite& write) override;
  std::optional<SharedBytes> MaybeDefer(const SegmentWrite& write) override;
  void OnLogged(Offset end, bool is_synced) override;
  bool IsFlushedTo(Offset end) const override;
  void FlushThen(Task done) override;

  // Then no flush begins by itself any more.
  bool is_leaving() const { return current_.Is<replica::Leaving>(); }
  bool MayUseWal() const;
  // The log leaves the handle for good.
  std::unique_ptr<Log> Release();
  // True if the pool works on files of the log, while the replica uses it.
  bool is_flushing() const { return job_ == Job::kFlush || job_ == Job::kSwap; }
  void OnOpened(absl::StatusOr<LogOpener::Opened> opened, OpenDone done);
  // Hands the log to the pool for `work`, as Job::kTruncate.
  void Lend(absl::AnyInvocable<absl::Status(Log&)> work, JobDone done);
  void TakeBack(std::unique_ptr<Log> log);
  // Checks that log start and flushed end are not above the log end.
  void CheckPositions() const;
  // Queues a part of a flush, ahead of the writes that no exclusive turn follows.
  void RunOwn(Access access, Turn turn);
  // Gives turns until the log is busy or the queue is empty.
  void Advance();
  // A write or job has ended. Runs `done`, and only then the next turns.
  template <typename Done>
  void Finish(Done done) {
    CheckLog();
    const bool was_advancing = std::exchange(is_advancing_, true);
    done();
    is_advancing_ = was_advancing;
    Advance();
  }
  // Fails the whole log directory if the log has reported an I/O error.
  void CheckLog();
  void BeginFlush(DiskJob kind);
  void OnFlushed(std::shared_ptr<FlushJob> job, const absl::Status& status);
  void RunSwap(std::shared_ptr<SwapJob> job, SwapDone done);
  void OnSwapped(const std::shared_ptr<SwapJob>& job, const absl::Status& status, SwapDone done);
  // The pool no longer works on files of the log.
  void EndFlush(const absl::Status& status);

  PartitionEnv* const env_;
  const LogName& name_;
  const ReplicaConfig& config_;
  ReplicaState& current_;
  Owner* const owner_;
  Job job_ = Job::kNone;
  // Never null. A write shares it, because its steps may outlast this object.
  const std::shared_ptr<std::unique_ptr<Log>> log_ = std::make_shared<std::unique_ptr<Log>>();
  LogDirectory* directory_ = nullptr;
  WalSeat wal_;
  bool is_writing_ = false;
  bool is_advancing_ = false;  // a turn or a `done` is running, and the next turn has to wait
  bool lacks_space_ = false;
  std::optional<DiskJob> next_flush_;  // set while it is in the queue
  std::vector<Entry> queue_;
  Timer flush_timer_;
  Timer repeat_timer_;
  Guard guard_;
};

}  // namespace quorate
