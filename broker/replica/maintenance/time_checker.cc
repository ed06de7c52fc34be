#include "broker/replica/maintenance/time_checker.h"

#include <glog/logging.h>

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "broker/replica/partition/partition.h"
#include "storage/damage.h"

namespace quorate {
namespace {

constexpr Micros kPause = Millis(20);

}  // namespace

void TimeChecker::Add(const std::shared_ptr<Partition>& partition) {
  const Log* const log = partition->log();
  if (log == nullptr || log->times().all_checked() || !queued_.insert(partition.get()).second)
    return;
  queue_.emplace_back(partition.get(), partition);
  if (!reading_) Next();
}

void TimeChecker::Next() {
  while (!queue_.empty()) {
    const auto [key, weak] = std::move(queue_.front());
    queue_.pop_front();
    const std::shared_ptr<Partition> partition = weak.lock();
    Log* const log = partition == nullptr ? nullptr : partition->maintenance().log();
    absl::StatusOr<std::optional<TimeCheck>> check = std::nullopt;
    if (log != nullptr) check = PrepareTimeCheck(*log);
    if (IsDamage(check.status())) SkipTimeCheck(log);
    if (!check.ok() || !check->has_value()) {  // the next look at retention adds it again
      queued_.erase(key);
      continue;
    }
    reading_ = true;
    pool_->RunThen(
        loop_,
        [check = **std::move(check)]() mutable {
          absl::Status status = check.Run();
          return Read{std::move(check), std::move(status)};
        },
        guard_.Wrap([this, partition](const Read& read) { OnRead(partition, read); }));
    return;
  }
}

void TimeChecker::OnRead(const std::shared_ptr<Partition>& partition, const Read& read) {
  QCHECK(reading_);
  queued_.erase(partition.get());
  if (absl::IsDataLoss(read.status) && partition->log() != nullptr) {
    SkipTimeCheck(partition->maintenance().log());
  }
  if (!read.status.ok()) {
    LOG(WARNING) << partition->log_name().DirectoryName()
                 << ": times of old records not checked: " << read.status;
  } else if (partition->maintenance().TakeTimeCheck(read.check)) {
    Add(partition);  // the next piece, after the other partitions'
  }
  // Nobody waits for it: most of the disk and the processor is for others.
  loop_->RunAfter(kPause, guard_.Wrap([this] {
    reading_ = false;
    Next();
  }));
}

}  // namespace quorate
