#include "broker/share/share_partition.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {

namespace {

constexpr DeliveryState kAvailable = DeliveryState::kAvailable;
constexpr DeliveryState kAcquired = DeliveryState::kAcquired;
constexpr DeliveryState kAcknowledged = DeliveryState::kAcknowledged;
constexpr DeliveryState kArchived = DeliveryState::kArchived;

}  // namespace

SharePartition::SharePartition(const ShareState& stored)
    : start_(stored.start), end_(stored.start), stored_start_(stored.start) {
  QCHECK_GE(stored.start, 0);
  for (const ShareBatch& batch : stored.batches) {
    QCHECK_GE(batch.first, end_);
    ExtendTo(batch.first);
    runs_[end_] = {.last = batch.last, .deliveries = batch.deliveries, .state = batch.state};
    end_ = batch.last + 1;
  }
  Normalize();
}

SharePartition::Runs::const_iterator SharePartition::RunAt(int64_t offset) const {
  if (offset >= end_) return runs_.end();
  return offset <= start_ ? runs_.begin() : std::prev(runs_.upper_bound(offset));
}

SharePartition::Runs::iterator SharePartition::SplitAt(int64_t offset) {
  if (offset >= end_) return runs_.end();
  if (offset <= start_) return runs_.begin();
  const auto run = std::prev(runs_.upper_bound(offset));
  if (run->first == offset) return run;
  const auto rest = runs_.emplace_hint(std::next(run), offset, run->second);
  run->second.last = offset - 1;
  return rest;
}

void SharePartition::ExtendTo(int64_t end) {
  if (end <= end_) return;
  runs_.emplace_hint(runs_.end(), end_, Run{.last = end - 1});
  end_ = end;
}

std::optional<int64_t> SharePartition::NextOffset(const ShareLimits& limits) const {
  for (const auto& [first, run] : runs_) {
    if (run.state == kAvailable) return first;
  }
  return end_ - start_ < limits.max_locks ? std::optional(end_) : std::nullopt;
}

bool SharePartition::Wants(int64_t first, int64_t last, const ShareLimits& limits) const {
  if (last < start_) return false;
  if (last >= end_ && end_ - start_ < limits.max_locks) return true;
  for (auto run = RunAt(first); run != runs_.end() && run->first <= last; ++run) {
    if (run->second.state == kAvailable) return true;
  }
  return false;
}

// Near the delivery limit, records go out in ever smaller groups and at last alone. One record
// that makes its consumer crash then does not use up the deliveries of its neighbours.
bool SharePartition::Admit(int64_t first, const Run& run, const ShareLimits& limits,
                           Acquisition* acquisition) {
  if (acquisition->suspect_deliveries != 0)
    return run.deliveries == acquisition->suspect_deliveries;
  const int32_t threshold = std::max(2, (limits.delivery_limit + 1) / 2);
  if (run.deliveries < threshold) return true;
  if (acquisition->records > 0) return false;
  const int64_t share = std::min(run.last - first + 1, acquisition->records_left) >>
                        std::min(run.deliveries - threshold + 1, 30);
  const bool is_last_delivery = run.deliveries + 1 >= limits.delivery_limit;
  acquisition->records_left = is_last_delivery ? 1 : std::max<int64_t>(share, 1);
  acquisition->is_exact = true;
  acquisition->suspect_deliveries = run.deliveries;
  return true;
}

void SharePartition::Offer(int64_t first, int64_t last, const ShareLimits& limits,
                           Acquisition* acquisition) {
  // A whole batch may exceed the window, but the state has to fit into one record.
  constexpr int64_t kMaxExcess = 20'000;
  QCHECK_LE(first, end_);
  if (end_ - start_ < limits.max_locks) {
    ExtendTo(
        std::min(last + 1, start_ + limits.max_locks + (acquisition->is_exact ? 0 : kMaxExcess)));
  }
  for (auto it = SplitAt(first); it != runs_.end() && it->first <= last; ++it) {
    if (it->second.state != kAvailable) continue;
    if ((acquisition->is_exact && acquisition->records_left <= 0) ||
        !Admit(it->first, it->second, limits, acquisition)) {
      acquisition->is_over = true;
      return;
    }
    SplitAt(acquisition->is_exact ? std::min(last + 1, it->first + acquisition->records_left)
                                  : last + 1);
    Run& run = it->second;
    run.state = kAcquired;
    run.holder = acquisition->holder;
    run.deadline = acquisition->lock_deadline;
    run.deliveries = static_cast<int16_t>(std::clamp(run.deliveries + 1, 1, INT16_MAX));
    std::vector<ShareBatch>& ranges = acquisition->ranges;
    if (ranges.empty() || ranges.back().last + 1 != it->first ||
        ranges.back().deliveries != run.deliveries)
      ranges.push_back({it->first, run.last, kAcquired, run.deliveries});
    ranges.back().last = run.last;
    acquisition->records += run.last - it->first + 1;
    acquisition->records_left -= run.last - it->first + 1;
  }
  acquisition->is_over = acquisition->records_left <= 0 || last >= end_;
}

void SharePartition::PutBack(const Acquisition& acquisition) {
  for (const ShareBatch& range : acquisition.ranges) {
    const auto end = SplitAt(range.last + 1);
    for (auto it = SplitAt(range.first); it != end; ++it) {
      QCHECK(it->second.is_locked());
      --it->second.deliveries;
      SetState(it->second, kAvailable);
    }
  }
  Normalize();
}

void SharePartition::Skip(int64_t first, int64_t last) {
  QCHECK_LE(first, end_);
  if (last < first || last < start_) return;
  ExtendTo(last + 1);
  const auto end = SplitAt(last + 1);
  for (auto it = SplitAt(first); it != end; ++it) {
    if (it->second.state != kAvailable) continue;
    it->second.state = kArchived;
    it->second.storage = Storage::kDirty;
  }
  DropFinalRuns();
}

bool SharePartition::TrimTo(int64_t log_start) {
  if (log_start <= start_) return false;
  ExtendTo(log_start);
  const auto kept = SplitAt(log_start);
  runs_.erase(runs_.begin(), kept);
  start_ = log_start;
  Normalize();
  return true;
}

kafka::KafkaError SharePartition::Acknowledge(const std::string& member_id,
                                              const std::vector<AckRange>& ranges,
                                              const ShareLimits& limits, MonoTime now) {
  for (const AckRange& range : ranges) {
    if (range.last < start_) continue;
    if (range.last >= end_) return kafka::KafkaError::kInvalidRecordState;
    for (auto it = RunAt(range.first); it != runs_.end() && it->first <= range.last; ++it) {
      if (!it->second.is_locked() || it->second.holder->member_id != member_id)
        return kafka::KafkaError::kInvalidRecordState;
    }
  }
  for (const AckRange& range : ranges) {
    if (range.last < start_) continue;
    const auto end = SplitAt(range.last + 1);
    for (auto it = SplitAt(range.first); it != end; ++it) {
      Run& run = it->second;
      if (range.type == AckType::kRenew) {
        run.deadline = now + limits.lock_duration;
        continue;
      }
      run.storage = Storage::kDirty;
      run.next = range.type == AckType::kAccept    ? kAcknowledged
                 : range.type == AckType::kRelease ? StateAfterRelease(it->first, run, limits)
                                                   : kArchived;
    }
  }
  Normalize();
  return kafka::KafkaError::kNone;
}

DeliveryState SharePartition::StateAfterRelease(int64_t first, const Run& run,
                                                const ShareLimits& limits) {
  constexpr int16_t kManyDeliveries = 3;
  const bool is_archived = run.deliveries >= limits.delivery_limit;
  if ((is_archived || run.deliveries >= kManyDeliveries) &&
      (!troubled_ || std::tie(is_archived, run.deliveries) >
                         std::tie(troubled_->is_archived, troubled_->deliveries)))
    troubled_ = {first, run.deliveries, is_archived, run.holder};
  return is_archived ? kArchived : kAvailable;
}

void SharePartition::SetState(Run& run, DeliveryState state) {
  run.state = state;
  run.next = kAcquired;
  run.holder = nullptr;
  run.deadline = MonoTime();
}

void SharePartition::Unlock(int64_t first, Run& run, const ShareLimits& limits) {
  SetState(run, StateAfterRelease(first, run, limits));
  run.storage = Storage::kDirty;
}

void SharePartition::ReleaseAll(const std::string& member_id, const ShareLimits& limits) {
  for (auto& [first, run] : runs_) {
    if (run.is_locked() && run.holder->member_id == member_id) Unlock(first, run, limits);
  }
  Normalize();
}

void SharePartition::ExpireLocks(MonoTime now, const ShareLimits& limits) {
  for (auto& [first, run] : runs_) {
    if (run.is_locked() && run.deadline <= now) Unlock(first, run, limits);
  }
  Normalize();
}

MonoTime SharePartition::NextDeadline() const {
  MonoTime next = MonoTime::Max();
  for (const auto& [first, run] : runs_) {
    if (run.is_locked()) next = std::min(next, run.deadline);
  }
  return next;
}

bool SharePartition::IsDirty() const {
  return start_ > std::max(stored_start_, writing_start_) ||
         std::ranges::any_of(runs_,
                             [](const auto& one) { return one.second.storage == Storage::kDirty; });
}

ShareState SharePartition::StartWrite() {
  QCHECK_EQ(writing_start_, -1);
  ShareState change;
  change.start = start_;
  for (auto& [first, run] : runs_) {
    const DeliveryState state = run.is_pending() ? run.next : run.state;
    if ((first == change.start || MUTANT("start-passes-open-record")) && IsFinal(state))
      change.start = run.last + 1;
    if (run.storage != Storage::kDirty) continue;
    run.storage = Storage::kWriting;
    if (run.last < change.start) continue;
    // It was acquired again before its release was written.
    const bool is_locked = state == kAcquired;
    change.batches.push_back({first, run.last, is_locked ? kAvailable : state,
                              static_cast<int16_t>(run.deliveries - (is_locked ? 1 : 0))});
  }
  writing_start_ = change.start;
  return change;
}

void SharePartition::FinishWrite(bool is_stored) {
  QCHECK_GE(writing_start_, 0);
  if (is_stored) stored_start_ = writing_start_;
  writing_start_ = -1;
  for (auto& [first, run] : runs_) {
    if (run.storage != Storage::kWriting) continue;
    run.storage = is_stored || run.is_pending() ? Storage::kStored : Storage::kDirty;
    if (is_stored && run.is_pending()) SetState(run, run.next);
    run.next = kAcquired;
  }
  Normalize();
}

TroubledRecord SharePartition::Oldest() const {
  QCHECK(!runs_.empty());
  const Run& run = runs_.begin()->second;
  return {start_, run.deliveries, false, run.holder};
}

void SharePartition::DropFinalRuns() {
  while (!runs_.empty() && IsFinal(runs_.begin()->second.state)) {
    start_ = runs_.begin()->second.last + 1;
    runs_.erase(runs_.begin());
  }
}

void SharePartition::Normalize() {
  DropFinalRuns();
  int64_t next = start_;
  for (auto it = runs_.begin(); it != runs_.end(); ++it) {
    QCHECK_EQ(it->first, next);
    Run& run = it->second;
    QCHECK_EQ(run.holder != nullptr, run.state == kAcquired);
    for (auto after = std::next(it); after != runs_.end(); after = runs_.erase(after)) {
      const int64_t last = std::exchange(run.last, after->second.last);
      if (run == after->second) continue;
      run.last = last;
      break;
    }
    next = run.last + 1;
  }
  QCHECK_EQ(next, end_);
}

}  // namespace quorate
