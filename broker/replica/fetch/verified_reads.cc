#include "broker/replica/fetch/verified_reads.h"

#include <chrono>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

constexpr Micros kFailureLifetime = std::chrono::seconds(1);

}  // namespace

VerifiedReads::VerifiedReads(PartitionEnv* env, const LogHandle& handle, ReplicaDamage& damage,
                             std::function<void()> on_verified)
    : env_(env), handle_(handle), damage_(damage), on_verified_(std::move(on_verified)) {}

absl::StatusOr<std::optional<LogReadResult>> VerifiedReads::Read(const Request& request) {
  QCHECK(handle_.log() != nullptr);
  const Log& log = *handle_.log();
  if (MUTANT("send-unverified"))
    return log.Read(request.from, request.upper, request.max_bytes, request.at_least_one);
  const MonoTime now = env_->loop->Now();
  absl::StatusOr<LogReadResult> read =
      log.ReadTrusted(request.from, request.upper, request.max_bytes, request.at_least_one, now);
  // The file has changed under trusted batches, and the next read's job finds where.
  if (absl::IsDataLoss(read.status())) log.Distrust(request.from);
  if (!read.ok() || read->next_offset >= request.upper) return read;
  VerifyJob job = VerifyJob::For(log.state(), request.from, request.max_bytes, now);
  if (job.empty()) return read;
  const bool is_blocked = job.first_offset() == request.from;
  if (const BadBatch* const bad = KnownFailureOf(job)) {
    if (!is_blocked) return read;
    const absl::Status why = bad->why;
    if (!request.is_for_repair) damage_.OnReaderBlocked(*bad);
    return why;
  }
  const bool is_needed = job.is_needed();
  // Two replicas with the same corrupt batch must not start each other's repairs without end.
  if (!is_running_ && request.may_start_job)
    Start(std::move(job), /*reports=*/!request.is_for_repair || damage_.leads());
  is_awaited_ = is_awaited_ || (is_running_ && is_needed);
  if (is_blocked) return std::nullopt;
  return read;
}

const BadBatch* VerifiedReads::KnownFailureOf(const VerifyJob& job) const {
  const bool is_known = failure_ != nullptr && failure_->batch.blocks == job.first_offset() &&
                        env_->loop->Now() < failure_->until &&
                        handle_.log()->Holds(failure_->batch.place);
  return is_known ? &failure_->batch : nullptr;
}

void VerifiedReads::AfterJob(Task task) {
  QCHECK(is_running_);
  after_job_.push_back(std::move(task));
}

bool VerifiedReads::MayTrust(Offset offset) const {
  const bool is_verifying = is_running_ && span_.first <= offset && offset < span_.second;
  return is_verifying || IsTrusted(handle_.log()->state(), offset, env_->loop->Now());
}

void VerifiedReads::OnRepaired() {
  if (std::exchange(failure_, nullptr) != nullptr) on_verified_();
}

void VerifiedReads::Start(VerifyJob job, bool reports) {
  is_running_ = true;
  span_ = job.span();
  handle_.directory()->Submit(
      DiskJob::kRead,
      [job = std::move(job)]() mutable {
        job.Run();
        return std::move(job);
      },
      guard_.Wrap(
          [this, reports](const absl::StatusOr<VerifyJob>& done) { OnVerified(done, reports); }));
}

void VerifiedReads::OnVerified(const absl::StatusOr<VerifyJob>& job, bool reports) {
  QCHECK(is_running_);
  is_running_ = false;
  const MonoTime now = env_->loop->Now();
  const Log* const log = handle_.log();
  if (std::optional<BadBatch> bad =
          job.ok() && log != nullptr ? job->Complete(log->state(), now) : std::nullopt) {
    failure_ = std::make_unique<Failure>(Failure{*std::move(bad), now + kFailureLifetime});
    if (reports) damage_.Repair(failure_->batch);
  }
  if (std::exchange(is_awaited_, false)) on_verified_();
  for (Task& task : std::exchange(after_job_, {})) task();
}

}  // namespace quorate
