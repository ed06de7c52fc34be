// broker/replica/log_dirs/disk_jobs.h
//
// DiskJobs is the route from one log directory to the pools. It keeps the directory within its
// share of the threads, knows which jobs still use the disk, and ends the wait for them if the disk
// hangs.
//
//   Submit --> [ work, on a pool ] --> done(result), on the loop
//     Hang --------------------------> done(Hangs()); the job counts until its work returns
//
// Thread-compatible: owned by a LogDirectory.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/pool_share.h"
#include "broker/replica/log_dirs/log_dirs_env.h"

namespace quorate {

// The kinds of jobs. Nobody waits for the last three once their disk hangs.
enum class DiskJob : uint8_t {
  kLog,         // changes an open log or the WAL, whose state needs the result however late it is
  kWalGroup,    // the same on the WAL's own thread, in order
  kCheckpoint,  // the same on the threads of the WAL's checkpoints
  kFiles,       // other work on the directory's share
  kRead,        // on its share of the read pool
  kCommon,      // on the threads that are no directory's: work on two disks, and disk statistics
};

// The pause before an operation is repeated that lacked space or file descriptors.
inline constexpr Micros kShortageRetry = std::chrono::milliseconds(200);

// The result of a job that was given up because its disk hangs.
inline absl::Status Hangs() { return absl::UnavailableError("the log directory hangs"); }
inline bool IsHang(const absl::Status& status) { return !status.ok() && status == Hangs(); }
// Whether `status` means that the disk has failed, and not that it is full, hangs or has one
// corrupt log.
bool IsDiskError(const absl::Status& status);

// The jobs of one disk. Bounded by its callers, as a BlockingPool is.
class DiskJobs {
 public:
  // The broker has `count` directories. `on_late_error` gets an I/O error of a kFiles job whose
  // `done` has already run.
  DiskJobs(const LogDirsEnv& env, int count, std::function<void(const absl::Status&)> on_late_error,
           DiskWriter::WalPools wal_pools = {});

  // Runs `work()` on a pool, and then `done(result)` on the loop, but never within the call and not
  // once this object is gone. A result that is no status arrives as an absl::StatusOr. Both
  // functions are destroyed on the loop. It also counts for `other`, if it reads that disk,
  // until its own disk hangs.
  // ERRORS to `done`: Hangs(). The work may then still be running, or is
  // skipped.
  template <typename Work, typename Done>
  void Submit(DiskJob kind, Work work, Done done, DiskJobs* other = nullptr) {
    Start(std::make_shared<JobOf<Work, Done>>(kind, std::move(work), std::move(done)), other);
  }

  // The disk does not respond, until Resume.
  void Hang();
  void Resume() { hangs_ = false; }
  bool empty() const { return jobs_.empty(); }
  // How many jobs of kind kLog or kFiles can run at once now.
  int width() const { return pool_->width(); }

 private:
  // One call of Submit.
  class Job {
   public:
    explicit Job(DiskJob of_kind) : kind(of_kind) {}
    virtual ~Job() = default;
    // On the pool. Returns the status of the result.
    virtual absl::Status Run() = 0;
    // On the loop, once.
    virtual void Complete() = 0;

    const DiskJob kind;
    std::atomic<bool> is_abandoned = false;
    DiskJobs* source = nullptr;  // the other disk, for as long as the job counts there
  };
  // A job with its functions.
  template <typename Work, typename Done>
  class JobOf final : public Job {
   public:
    JobOf(DiskJob of_kind, Work work, Done done)
        : Job(of_kind), work_(std::move(work)), done_(std::move(done)) {}
    absl::Status Run() override { return StatusOf(result_.emplace((*work_)())); }
    void Complete() override {
      if (!is_abandoned) work_.reset();
      (*done_)(is_abandoned ? Result(Hangs()) : *std::move(result_));
      done_.reset();
    }

   private:
    using Value = std::invoke_result_t<Work&>;
    using Result = std::conditional_t<std::is_convertible_v<absl::Status, Value>, Value,
                                      absl::StatusOr<Value>>;
    std::optional<Work> work_;
    std::optional<Done> done_;
    std::optional<Result> result_;
  };

  static const absl::Status& StatusOf(const absl::Status& result) { return result; }
  template <typename T>
  static const absl::Status& StatusOf(const absl::StatusOr<T>& result) {
    return result.status();
  }
  void Start(const std::shared_ptr<Job>& job, DiskJobs* other);
  // Returns false if the job's kind has to wait for the disk.
  bool MaybeAbandon(const std::shared_ptr<Job>& job);
  static void LeaveSource(const std::shared_ptr<Job>& job);
  BlockingPool* PoolFor(DiskJob kind);

  EventLoop* const loop_;
  BlockingPool* const common_pool_;
  const std::function<void(const absl::Status&)> on_late_error_;
  std::optional<PoolShare> share_;  // with several directories
  std::optional<PoolShare> read_share_;
  BlockingPool* const pool_;
  BlockingPool* read_pool_;
  const DiskWriter::WalPools wal_pools_;
  std::list<std::shared_ptr<Job>> jobs_;  // whose work has not returned
  bool hangs_ = false;
  Guard guard_;
};

}  // namespace quorate
