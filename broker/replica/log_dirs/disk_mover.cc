#include "broker/replica/log_dirs/disk_mover.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/partition/partition.h"
#include "storage/log_copy.h"

namespace quorate {
namespace {

using Phase = DiskMove::Phase;

// Of one step; so about as much is left for the change, during which producers wait.
constexpr int64_t kStepBytes = 8 << 20;
constexpr Micros kLook = Millis(200);
// The log grows while the controller is asked.
constexpr Micros kCaughtUpFor = std::chrono::seconds(3);
constexpr Micros kWishFor = std::chrono::hours(1);

}  // namespace

void DiskMover::Resume() {
  for (const LogMover::Unfinished& found : env_.logs->mover().UnfinishedMoves()) {
    const bool is_here = env_.partitions->contains(found.partition);
    chores_.push_back({found.directory, "",
                       [copy = LogCopy(env_.file_system, "", found.path, Uuid()),
                        wholly = !IsNamed(found.partition, found.directory)]() mutable {
                         return copy.Discard(wholly);
                       }});
    if (is_here && found.is_wanted) Ask(found.partition, found.directory);
  }
  Advance();
}

void DiskMover::OnDirectoryReturned() {
  chores_.insert(chores_.begin(), postponed_.begin(), postponed_.end());
  postponed_.clear();
  Advance();
}

void DiskMover::Ask(const TopicPartition& partition, const std::string& directory) {
  wishes_[partition] = {directory, env_.loop->Now() + kWishFor};
  // At once: whoever asks next what moves, sees this one.
  if (TakeWish(partition, directory)) wishes_.erase(partition);
  AdvanceAfter(Micros(0));
}

const DiskMove* DiskMover::Find(const TopicPartition& partition) const {
  const auto found = moves_.find(partition);
  return found == moves_.end() ? nullptr : found->second.move.get();
}

bool DiskMover::IsNamed(const TopicPartition& id, const std::string& directory) const {
  const auto found = env_.partitions->find(id);
  return found != env_.partitions->end() && found->second->metadata().DirectoryOf(env_.broker) ==
                                                env_.logs->directories().IdOf(directory);
}

void DiskMover::TakeWishes() {
  std::erase_if(wishes_, [this](const auto& wish) {
    return TakeWish(wish.first, wish.second.directory) || wish.second.until < env_.loop->Now();
  });
}

bool DiskMover::TakeWish(const TopicPartition& id, const std::string& directory) {
  if (const DiskMove* const earlier = Find(id)) {
    if (earlier->phase >= Phase::kSwitching) return false;
    if (earlier->to == directory) return true;
    End(id, absl::CancelledError("another directory was asked for"));
  }
  const auto found = env_.partitions->find(id);
  if (found == env_.partitions->end() || found->second->directory().empty()) return false;
  const Partition& partition = *found->second;
  if (partition.directory() == directory) return true;
  auto move = std::make_shared<DiskMove>();
  move->from = partition.directory();
  move->to = directory;
  move->copy = std::make_shared<LogCopy>(
      env_.file_system, move->from + "/" + partition.log_name().DirectoryName(),
      directory + "/" + MovingDirectoryName(id, env_.logs->directories().IdOf(move->from)),
      id.topic_id);
  move->on_end = guard_.Wrap([this] { Advance(); });
  chores_.push_back({move->to, move->from, [copy = move->copy] { return copy->Begin(); }});
  moves_[id] = {std::move(move), found->second->ref()};
  return true;
}

void DiskMover::Advance() {
  if (is_busy_ || stopped_) return;
  if (current_) {
    const Entry& entry = moves_.at(*current_);
    const Phase phase = entry.move->phase;
    if (phase == Phase::kSwitching) return;
    const absl::Status obstacle = Obstacle(*current_, entry);
    if (phase == Phase::kEnded || !obstacle.ok()) {
      End(TopicPartition(*current_), phase == Phase::kEnded ? entry.move->outcome : obstacle);
    } else if (phase == Phase::kCaughtUp) {
      if (env_.loop->Now() < caught_up_until_) return AdvanceAfter(kLook);
      entry.move->phase = Phase::kCopying;
      entry.partition.get()->lifecycle().SetDiskMove(entry.move);
    }
  }
  TakeWishes();
  if (chores_.empty() && ChooseCurrent()) return Copy(*current_, *env_.partitions->at(*current_));
  if (chores_.empty()) {
    if (!moves_.empty() || !wishes_.empty()) AdvanceAfter(kLook);
    return;
  }
  RunChore();
}

void DiskMover::RunChore() {
  is_busy_ = true;
  const Chore chore = chores_.front();
  chores_.pop_front();
  LogDirectories& directories = env_.logs->directories();
  directories.ByPath(chore.to)->Submit(DiskJob::kCommon, chore.run,
                                       guard_.Wrap([this, chore](const absl::Status& status) {
                                         // A job that hangs may still use the copy.
                                         if (IsHang(status)) postponed_.push_back(chore);
                                         if (!status.ok())
                                           LOG(WARNING) << "reassignment between disks: " << status;
                                         is_busy_ = false;
                                         Advance();
                                       }),
                                       directories.ByPath(chore.from));
}

absl::Status DiskMover::Obstacle(const TopicPartition& id, const Entry& entry) const {
  const auto found = env_.partitions->find(id);
  if (found == env_.partitions->end() || found->second.get() != entry.partition.get()) {
    return absl::AbortedError("the replica has left this broker");
  }
  const Partition& partition = *found->second;
  if (partition.Is<replica::Offline>() || partition.directory() != entry.move->from) {
    return absl::AbortedError("the replica was offline");
  }
  if (env_.logs->directories().HasFailed(entry.move->to))
    return absl::AbortedError("that has failed");
  if (env_.logs->directories().IsStalled(entry.move->to))
    return absl::AbortedError("that has stalled");
  return absl::OkStatus();
}

bool DiskMover::ChooseCurrent() {
  if (current_) return env_.partitions->at(*current_)->lifecycle().CanBeCopied();
  for (auto it = moves_.begin(); it != moves_.end();) {
    const TopicPartition id = it->first;
    const Entry entry = (it++)->second;
    if (const absl::Status obstacle = Obstacle(id, entry); !obstacle.ok()) {
      End(id, obstacle);
    } else if (entry.partition.get()->lifecycle().CanBeCopied()) {
      current_ = id;
      entry.partition.get()->lifecycle().SetDiskMove(entry.move);
      return chores_.empty();
    }
  }
  return false;
}

void DiskMover::Copy(const TopicPartition& id, const Partition& partition) {
  is_busy_ = true;
  if (!throttle_.is_free()) {
    return throttle_.WhenFree(guard_.Wrap([this] {
      is_busy_ = false;
      Advance();
    }));
  }
  const std::shared_ptr<DiskMove> move = moves_.at(id).move;
  int64_t most =
      throttle_.limits() ? std::min<int64_t>(throttle_.portion(), kStepBytes) : kStepBytes;
  if (BUGGIFY("broker.copy_in_small_steps", 0.8)) most = 1000;
  env_.logs->directories().ByPath(move->to)->Submit(
      DiskJob::kCommon,
      [copy = move->copy, to = move->to, most, nearly_full = env_.nearly_full,
       segments = partition.log()->SegmentSizes(), flushed = partition.log()->flushed_end_offset(),
       changed_from = std::exchange(move->changed_from,
                                    Offset(INT64_MAX))]() -> absl::StatusOr<LogCopy::Progress> {
        if (nearly_full && nearly_full(to)) {
          return absl::ResourceExhaustedError("that disk is nearly full");
        }
        if (changed_from != Offset(INT64_MAX)) copy->Forget(changed_from);
        return copy->Step(segments, flushed, most);
      },
      guard_.Wrap([this, id, move](const absl::StatusOr<LogCopy::Progress>& step) {
        is_busy_ = false;
        if (step.ok()) throttle_.Pay(step->copied);
        if (Find(id) == move.get()) OnCopied(id, step.status(), step.ok() ? step->left : -1);
        Advance();
      }),
      partition.handle().directory());
}

void DiskMover::OnCopied(const TopicPartition& id, const absl::Status& status, int64_t left_bytes) {
  if (stopped_) return;
  if (!status.ok()) return End(id, status);
  const Entry& entry = moves_.at(id);
  entry.move->left_bytes = left_bytes;
  if (left_bytes > 0 || !Obstacle(id, entry).ok() ||
      !entry.partition.get()->lifecycle().CanBeCopied())
    return;
  entry.move->phase = Phase::kCaughtUp;
  entry.move->has_caught_up = true;
  caught_up_until_ = env_.loop->Now() + kCaughtUpFor;
  entry.partition.get()->lifecycle().SetDiskMove(entry.move);
}

void DiskMover::End(const TopicPartition& id, const absl::Status& outcome) {
  const Entry entry = moves_.at(id);
  const DiskMove& move = *entry.move;
  Partition* const partition = entry.partition.get();
  const std::string name = partition ? partition->log_name().DirectoryName() : move.copy->to();
  if (outcome.ok()) {
    LOG(INFO) << name << ": moved from " << move.from << " to " << move.to;
  } else {
    LOG(WARNING) << name << ": is not moved to " << move.to << ": " << outcome.message();
    // The empty directory tells the next start that the log did not arrive.
    const bool wholly = !move.has_caught_up && !IsNamed(id, move.to);
    chores_.push_back(
        {move.to, move.from, [copy = move.copy, wholly] { return copy->Discard(wholly); }});
  }
  if (current_ == id) {
    if (partition != nullptr) partition->lifecycle().SetDiskMove(nullptr);
    current_.reset();
  }
  moves_.erase(id);
}

}  // namespace quorate
