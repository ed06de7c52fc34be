#include "broker/replica/maintenance/scrubber.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "storage/log.h"

namespace quorate {
namespace {

constexpr int32_t kPieceBytes = 1 << 20;
// What looking at a partition costs at least.
constexpr int64_t kLeastBytes = 16 << 10;
// Repairs that may fail before what is damaged is left to the next pass.
constexpr int kAttempts = 6;

}  // namespace

Scrubber::Scrubber(const PartitionEnv& env, Micros interval)
    : env_(env),
      interval_(interval),
      tick_(std::clamp<Micros>(interval / 20, std::chrono::milliseconds(10),
                               std::chrono::seconds(10))),
      timer_(env.loop) {}

void Scrubber::Start() {
  if (interval_ == Micros(0) || timer_.is_set()) return;
  timer_.RunAfter(tick_, [this] { OnTick(); });
}

void Scrubber::Stop() {
  timer_.Cancel();
  allowance_ = 0;
}

void Scrubber::OnTick() {
  Start();
  int64_t total = 0;
  for (const auto& [id, partition] : *env_.partitions) {
    const Log* const log = partition->log();
    total += std::max(log == nullptr ? 0 : log->size_bytes(), kLeastBytes);
  }
  const double share = static_cast<double>(tick_.count()) / static_cast<double>(interval_.count());
  // A disk that is too slow for the interval is read all the time, and owes nothing.
  allowance_ =
      std::min(total, allowance_ + 1 + static_cast<int64_t>(share * static_cast<double>(total)));
  Continue();
}

Partition* Scrubber::Begin() {
  const auto it = std::next(env_.partitions->begin(),
                            static_cast<int64_t>(env_.random->Below(env_.partitions->size())));
  Enter(*it->second);
  if (const Log* const log = it->second->log(); log != nullptr) {
    place_.segment =
        Offset(env_.random->Between(log->log_start_offset().value(), log->end_offset().value()));
  }
  return it->second.get();
}

Partition* Scrubber::Current() {
  if (env_.partitions->empty()) return nullptr;
  if (!std::exchange(begun_, true)) return Begin();
  auto it = done_ ? env_.partitions->upper_bound(at_) : env_.partitions->lower_bound(at_);
  if (it == env_.partitions->end()) it = env_.partitions->begin();
  if (done_ || it->first != at_) Enter(*it->second);
  return it->second.get();
}

void Scrubber::Enter(const Partition& partition) {
  at_ = partition.id();
  done_ = false;
  place_ = {};
  until_ = partition.high_watermark();
  attempts_ = 0;
  allowance_ -= kLeastBytes;
  paid_ = kLeastBytes;
}

void Scrubber::Continue() {
  if (reading_ || allowance_ <= 0) return;
  absl::StatusOr<std::optional<ScrubJob>> job;
  Partition* partition = nullptr;
  while (true) {
    partition = Current();
    if (partition == nullptr) return;
    const Log* const log = partition->log();
    job = std::nullopt;
    if (log != nullptr && !partition->Is<replica::Offline>()) {
      job = log->PrepareScrub(place_, until_, kPieceBytes);
    }
    if (!job.ok()) {  // no file descriptor, say: the next tick tries again
      VLOG(1) << partition->log_name().DirectoryName() << ": not read back: " << job.status();
      return;
    }
    if (job->has_value()) break;
    done_ = true;
    if (allowance_ <= 0) return;
  }
  reading_ = true;
  partition->handle().directory()->Submit(
      DiskJob::kFiles,
      [job = **std::move(job)]() mutable {
        absl::Status status = job.Run();
        return Piece{std::move(job), std::move(status)};
      },
      guard_.Wrap([this, ref = partition->ref()](const absl::StatusOr<Piece>& read) {
        OnRead(ref.get(), read);
      }));
}

void Scrubber::OnRead(Partition* partition, const absl::StatusOr<Piece>& read) {
  QCHECK(reading_);
  reading_ = false;
  if (!read.ok()) return;  // Its disk hangs, and the next tick goes on with another log.
  const Piece& piece = *read;
  const int64_t paid = std::min(paid_, piece.job.bytes_read());
  paid_ -= paid;
  allowance_ -= piece.job.bytes_read() - paid;
  scrubbed_bytes_ += piece.job.bytes_read();
  const Log* const log = partition == nullptr ? nullptr : partition->log();
  if (log == nullptr || !log->Holds(piece.job.place())) return Continue();  // with what is there
  if (piece.job.bytes_read() > 0) attempts_ = 0;
  place_ = piece.job.place();
  if (piece.status.ok()) return Continue();
  if (absl::IsResourceExhausted(piece.status)) return;  // the next tick tries again
  // If the repairer is busy, the next tick tries again.
  reading_ =
      env_.repairer->Start(at_, place_, piece.status,
                           guard_.Wrap([this, ref = partition->ref()](const absl::Status& outcome) {
                             OnRepaired(ref.get(), outcome);
                           }));
}

void Scrubber::OnRepaired(const Partition* partition, const absl::Status& outcome) {
  reading_ = false;
  if (outcome.ok()) return Continue();  // looks at it again
  // Until then, the next tick tries again.
  if (++attempts_ < kAttempts || partition == nullptr || partition->log() == nullptr) return;
  attempts_ = 0;
  place_ = partition->log()->Behind(place_);
  Continue();
}

}  // namespace quorate
