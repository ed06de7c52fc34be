// broker/replica/fetch/verified_reads.h
//
// VerifiedReads gives out only batches of a partition that were validated in the last seconds. The
// read pool verifies all others first (storage/verify_job.h), one job at a time, and stays ahead of
// a steady reader. Intact batches before a corrupt one are served.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "broker/replica/maintenance/replica_damage.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/partition/partition_env.h"
#include "storage/verify_job.h"

namespace quorate {

// The reads of one partition's records that leave the broker, or that a coordinator loads.
class VerifiedReads {
 public:
  // The arguments of Log::Read, and who reads.
  struct Request {
    Offset from{0};
    Offset upper{0};
    int64_t max_bytes = 1;
    bool at_least_one = true;
    bool may_start_job = true;
    bool is_for_repair = false;  // of another replica
  };

  // `handle` and `damage` outlive this. `on_verified` runs when a read may get more than before.
  VerifiedReads(PartitionEnv* env, const LogHandle& handle, ReplicaDamage& damage,
                std::function<void()> on_verified);

  // Returns the trusted batches; nullopt if the first one is not verified yet. REQUIRES: a log.
  // ERRORS: as Log::Read, or why the first batch failed its verification. Its repair has begun.
  absl::StatusOr<std::optional<LogReadResult>> Read(const Request& request);
  bool has_job() const { return is_running_; }
  // Runs `task` after the job in progress. REQUIRES: has_job().
  void AfterJob(Task task);
  // Whether the batch of `offset` may be sent without being read again. REQUIRES: a log.
  bool MayTrust(Offset offset) const;
  // A batch was overwritten, so the last failure no longer counts.
  void OnRepaired();

 private:
  // A bad batch is not read again for each fetch.
  struct Failure {
    BadBatch batch;
    MonoTime until;
  };

  // The recent failure that `job` would meet again; null if there is none.
  const BadBatch* KnownFailureOf(const VerifyJob& job) const;
  void Start(VerifyJob job, bool reports);
  void OnVerified(const absl::StatusOr<VerifyJob>& job, bool reports);

  PartitionEnv* const env_;
  const LogHandle& handle_;
  ReplicaDamage& damage_;
  const std::function<void()> on_verified_;
  bool is_running_ = false;
  std::pair<Offset, Offset> span_;  // of the running job
  bool is_awaited_ = false;         // a read got less than it asked for
  std::vector<Task> after_job_;
  std::unique_ptr<Failure> failure_;
  Guard guard_;
};

}  // namespace quorate
