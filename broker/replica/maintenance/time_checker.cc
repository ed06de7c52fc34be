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

void TimeChecker::Add(Partition& partition) {
  const Log* const log = partition.log();
  if (log == nullptr || log->times().all_checked() || !queued_.insert(partition.id()).second)
    return;
  queue_.emplace_back(partition.id(), partition.ref());
  if (!reading_) Next();
}

void TimeChecker::Next() {
  while (!queue_.empty()) {
    const auto [key, weak] = std::move(queue_.front());
    queue_.pop_front();
    Partition* const partition = weak.get();
    Log* const log = partition == nullptr ? nullptr : partition->maintenance().log();
    absl::StatusOr<std::optional<TimeCheck>> check = std::nullopt;
    if (log != nullptr) check = PrepareTimeCheck(*log);
    if (IsDamage(check.status())) SkipTimeCheck(log);
    if (!check.ok() || !check->has_value()) {  // the next look at retention adds it again
      queued_.erase(key);
      continue;
    }
    reading_ = true;
    partition->handle().directory()->Submit(
        DiskJob::kFiles,
        [check = **std::move(check)]() mutable {
          absl::Status status = check.Run();
          return std::pair(std::move(check), std::move(status));
        },
        guard_.Wrap([this, key = key, ref = weak](const auto& read) {
          queued_.erase(key);
          if (read.ok() && ref.get() != nullptr) OnRead(*ref.get(), read->first, read->second);
          // Nobody waits for it: most of the disk and the processor is for others.
          loop_->RunAfter(kPause, guard_.Wrap([this] {
            reading_ = false;
            Next();
          }));
        }));
    return;
  }
}

void TimeChecker::OnRead(Partition& partition, const TimeCheck& check, const absl::Status& status) {
  QCHECK(reading_);
  if (absl::IsDataLoss(status) && partition.log() != nullptr)
    SkipTimeCheck(partition.maintenance().log());
  if (!status.ok()) {
    LOG(WARNING) << partition.log_name().DirectoryName()
                 << ": times of old records not checked: " << status;
  } else if (partition.maintenance().TakeTimeCheck(check)) {
    Add(partition);  // the next piece, after the other partitions'
  }
}

}  // namespace quorate
