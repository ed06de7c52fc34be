#include "broker/replica/maintenance/compactor.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// Partitions that one task looks at.
constexpr int kLooksAtOnce = 200;
// Read at once: others wait for the thread meanwhile.
constexpr int64_t kCompactionChunkBytes = 2 << 20;
constexpr Micros kTroublePauseMin = std::chrono::minutes(1);
constexpr Micros kTroublePauseMax = std::chrono::hours(1);

}  // namespace

Compactor::Compactor(const PartitionEnv& env, const CompactorOptions& options,
                     std::function<bool()> allowed)
    : env_(env), allowed_(std::move(allowed)), options_(options), timer_(env.loop) {
  SizeKeys();
  keys_.secret = {env_.random->Next(), env_.random->Next()};
}

void Compactor::SizeKeys() {
  keys_.max_bytes = options_.key_bytes / std::max(options_.threads, 1);
  keys_.max_load = std::clamp(options_.key_load, 0.1, 0.95);
}

void Compactor::SetOptions(const CompactorOptions& options) {
  if (options == options_) return;
  options_ = options;
  SizeKeys();
  timer_.Cancel();  // a pause of the old length
  BeginJobs();
}

void Compactor::Start() {
  if (options_.threads == 0 || stopped_ || timer_.is_set()) return;
  // With log.cleaner.backoff.ms=0 it looks again soon, not all the time.
  const Micros pause = BUGGIFY("compactor.soon", 0.5) ? Micros(Millis(50)) : options_.pause;
  timer_.RunAfter(std::max<Micros>(pause, Millis(50)), [this] { OnTick(); });
}

void Compactor::Stop() {
  stopped_ = true;
  timer_.Cancel();
}

void Compactor::OnTick() {
  std::erase_if(troubles_, [this](const auto& item) {
    const auto it = env_.partitions->find(item.first);
    return it == env_.partitions->end() || !it->second->config().compaction.has_value();
  });
  due_.clear();
  Look(TopicPartition{});
}

void Compactor::Look(TopicPartition from) {
  if (stopped_) return;
  auto it = env_.partitions->lower_bound(from);
  for (int i = 0; i < kLooksAtOnce && it != env_.partitions->end(); ++i, ++it) {
    const auto trouble = troubles_.find(it->first);
    if (trouble != troubles_.end() && env_.loop->Now() < trouble->second.until) continue;
    const std::optional<CompactionNeed> need = it->second->maintenance().NeedsCompaction();
    if (need.has_value() && need->due) due_.emplace_back(need->dirty_ratio, it->first);
  }
  if (it != env_.partitions->end()) {
    return env_.loop->Post(guard_.Wrap([this, next = it->first] { Look(next); }));
  }
  std::sort(due_.begin(), due_.end());
  Start();
  BeginJobs();
}

Partition* Compactor::TakeNeediest() {
  while (!due_.empty()) {
    const auto it = env_.partitions->find(due_.back().second);
    due_.pop_back();
    if (it == env_.partitions->end()) continue;
    if (at_work_.contains(it->second->log_name().DirectoryName())) continue;
    const std::optional<CompactionNeed> need = it->second->maintenance().NeedsCompaction();
    if (need.has_value() && need->due) return it->second.get();
  }
  return nullptr;
}

void Compactor::BeginJobs() {
  const auto is_running = [](const auto& one) { return !one.second->hangs(); };
  while (!stopped_ && std::ranges::count_if(at_work_, is_running) < options_.threads) {
    if (due_.empty() || !allowed_()) return;
    Partition* const partition = TakeNeediest();
    if (partition == nullptr) return;
    auto work =
        std::make_shared<Work>(Work{partition->ref(), partition->log_name(),
                                    partition->handle().directory(), nullptr, env_.loop->Now()});
    const bool is_free = at_work_.emplace(work->name.DirectoryName(), work->directory).second;
    QCHECK(is_free);
    absl::StatusOr<std::shared_ptr<CompactionJob>> job =
        partition->maintenance().PrepareCompaction(keys_);
    if (!job.ok()) return OnFailed(work, job.status());
    if (*job == nullptr) {
      End(work);
      continue;
    }
    work->job = *std::move(job);
    Run(work);
  }
}

void Compactor::Run(const std::shared_ptr<Work>& work) {
  work->directory->Submit(
      DiskJob::kLog, [job = work->job] { return job->Run(kCompactionChunkBytes); },
      guard_.Wrap([this, work](const absl::StatusOr<CompactionJob::Outcome>& outcome) {
        OnPiece(work, outcome);
      }));
}

void Compactor::RunLater(const std::shared_ptr<Work>& work) {
  const MonoTime now = env_.loop->Now();
  const double seconds =
      static_cast<double>(kCompactionChunkBytes) / std::max(options_.bytes_per_second, 1.0);
  // A rate that nobody reaches asks for nothing.
  paid_until_ = std::max(paid_until_, now) + Micros(static_cast<int64_t>(seconds * 1e6));
  if (paid_until_ - now < Micros(Millis(1))) return Run(work);
  env_.loop->RunAt(paid_until_, guard_.Wrap([this, work] { Run(work); }));
}

void Compactor::OnPiece(const std::shared_ptr<Work>& work,
                        const absl::StatusOr<CompactionJob::Outcome>& outcome) {
  if (stopped_ || work->partition.get() == nullptr || work->directory->has_failed())
    return End(work);
  if (!outcome.ok()) return OnFailed(work, outcome.status());
  if (*outcome == CompactionJob::Outcome::kDone) return OnDone(work);
  if (*outcome == CompactionJob::Outcome::kMore) return RunLater(work);
  work->partition.get()->maintenance().SwapIn(
      work->job, guard_.Wrap([this, work](const absl::Status& status) {
        status.ok() ? RunLater(work) : OnFailed(work, status);
      }));
}

void Compactor::OnDone(const std::shared_ptr<Work>& work) {
  work->partition.get()->maintenance().EndCompaction(work->job);
  const CompactionTally& tally = work->job->tally();
  ++stats_.jobs;
  stats_.bytes_read += tally.bytes_read;
  stats_.bytes_written += tally.bytes_written;
  troubles_.erase(work->name.id());
  LOG(INFO) << work->name.DirectoryName() << ": compacted up to offset " << work->job->end() << ": "
            << tally.bytes_read << " bytes became " << tally.bytes_written << ", "
            << tally.records_read << " records " << tally.records_written << ", in "
            << std::chrono::duration_cast<Millis>(env_.loop->Now() - work->began).count() << " ms"
            << (tally.without_key == 0
                    ? ""
                    : absl::StrFormat("; %d had no key, and went", tally.without_key));
  End(work);
}

void Compactor::OnFailed(const std::shared_ptr<Work>& work, const absl::Status& why) {
  // A log that was cut or deleted from meanwhile is looked at again like any other.
  const bool changed = absl::IsAborted(why) || absl::IsNotFound(why);
  if (!changed) {
    ++stats_.failures;
    Trouble& trouble = troubles_[work->name.id()];
    trouble.pause = std::clamp(2 * trouble.pause, kTroublePauseMin, kTroublePauseMax);
    trouble.until = env_.loop->Now() + trouble.pause;
    LOG(ERROR) << work->name.DirectoryName() << ": cannot be compacted: " << why
               << "; tried again in "
               << std::chrono::duration_cast<std::chrono::seconds>(trouble.pause).count() << " s";
  }
  End(work);
}

void Compactor::End(const std::shared_ptr<Work>& work) {
  const std::string directory = work->name.DirectoryName();
  if (work->job == nullptr) {
    at_work_.erase(directory);
    return;
  }
  // It removes what is left of it; a log of the same name has to wait for that.
  work->directory->Submit(
      DiskJob::kLog,
      [job = std::exchange(work->job, nullptr)]() mutable {
        job.reset();
        return absl::OkStatus();
      },
      guard_.Wrap([this, directory](const absl::Status&) {
        at_work_.erase(directory);
        BeginJobs();
      }));
}

}  // namespace quorate
