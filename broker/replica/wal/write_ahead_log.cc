#include "broker/replica/wal/write_ahead_log.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/log_directory.h"

namespace quorate {
namespace {

// A checkpoint costs a sync for each log, so a generation grows with their number.
constexpr int64_t kGenerationBytesPerLog = 512 << 10;
constexpr int64_t kMinGenerationBytes = 16 << 20;
// From here on, the largest group may not fit.
constexpr int64_t kFullGenerationBytes = WriteAheadLog::kMaxGenerationBytes - 2 * kWalMaxGroupBytes;

}  // namespace

WriteAheadLog::WriteAheadLog(EventLoop* loop, LogDirectory* directory,
                             std::shared_ptr<WalWriter> writer)
    : loop_(loop), directory_(directory), writer_(std::move(writer)) {}

// --- Groups ---

bool WriteAheadLog::Wants(const WalClient* client, int64_t bytes) {
  const bool uses_wal = policy_.UsesWal(client, bytes, loop_->Now());
  return (uses_wal || BUGGIFY("wal.always", 1.0)) && !BUGGIFY("wal.declines", 0.1);
}

bool WriteAheadLog::Add(const std::shared_ptr<WalMember>& member, const LogState& log,
                        const SegmentWrite& write) {
  loop_->AssertOnLoop();
  QCHECK_LT(write.first, write.next);
  const Offset segment = log.segments.active().base();
  WalEntry entry{.log = member->log,
                 .topic_id = member->topic_id,
                 .segment = segment,
                 .is_first_segment = segment == log.segments.begin()->first,
                 .position = write.position};
  // An empty log counts as flushed without having any files.
  if (log.bounds.flushed > log.bounds.start) entry.flushed = log.bounds.flushed;
  const size_t needed = std::max(pending_.bytes.size(), kWalGroupHeaderBytes) +
                        WalEntryBytes(entry, static_cast<size_t>(write.bytes));
  const int64_t padded = WalPadded(static_cast<int64_t>(needed));
  if (lacks_space_ || directory_->has_failed() || padded > kWalMaxGroupBytes ||
      current_.bytes + padded > kMaxGenerationBytes) {
    return false;
  }
  // A buffer that doubles would exceed the bound on memory.
  if (padded > kWalMaxGroupBytes / 2) pending_.bytes.reserve(kWalMaxGroupBytes);
  WalMember::Span& span = member->SpanIn(current_.number);
  if (span.generation != current_.number) {
    span = {current_.number, write.first, write.next};
    member->stream = writer_->StreamFor(member->log, current_.number);
    if (current_.members.empty()) current_.began = loop_->Now();
    current_.members.push_back(member);
    ArmTick();
  }
  span.next = write.next;
  entry.stream = member->stream;
  AppendWalEntry(entry, write.pieces, &pending_.bytes);
  if (std::exchange(member->group, groups_) != groups_) {
    member->in_group = pending_.ends.size();
    pending_.ends.emplace_back(member, write.next);
  }
  pending_.ends[member->in_group].second = write.next;
  was_used_ = true;
  if (writing_ >= 0 || std::exchange(is_posted_, true)) return true;
  // The other appends of this turn join the group.
  loop_->Post(guard_.Wrap([this] {
    is_posted_ = false;
    MaybeWrite();
  }));
  return true;
}

void WriteAheadLog::MaybeWrite() {
  if (writing_ >= 0 || pending_.ends.empty()) return;
  Group group = std::exchange(pending_, {.generation = 0, .bytes = std::move(spare_), .ends = {}});
  pending_.bytes.clear();
  ++groups_;
  if (directory_->has_failed()) return;  // Its replicas go offline.
  writing_ = group.generation = current_.number;
  current_.bytes += WalPadded(std::ssize(group.bytes));
  QCHECK_LE(current_.bytes, kMaxGenerationBytes);
  directory_->Submit(
      DiskJob::kLog,
      [writer = writer_, group = std::move(group)]() mutable {
        absl::Status status = writer->Write(group.generation, &group.bytes);
        return std::pair(std::move(group), std::move(status));
      },
      [this](absl::StatusOr<std::pair<Group, absl::Status>> written) {
        OnWritten(std::move(written->first), written->second);
      });
  MaybeBeginCheckpoint(/*is_due=*/loop_->Now() - current_.began > kMaxGenerationAge ||
                       BUGGIFY("wal.checkpoint_soon", 0.1));
}

void WriteAheadLog::OnWritten(Group group, const absl::Status& status) {
  QCHECK_EQ(writing_, group.generation);
  writing_ = -1;
  if (!status.ok() && !absl::IsResourceExhausted(status)) return directory_->Fail(status);
  if (!status.ok()) {
    LOG_EVERY_T(WARNING, 10) << "partitions flush their own segments for now: " << status;
    lacks_space_ = true;
    ArmTick();
  }
  spare_ = std::move(group.bytes);
  MaybeWrite();
  MaybeRelease();
  for (const auto& [member, end] : group.ends) {
    if (member->client != nullptr) member->client->OnLogged(end, status.ok());
  }
}

// --- Checkpoints ---

Offset WriteAheadLog::FirstLogged(WalMember& member) const {
  const int64_t oldest = current_.number - (checkpoint_ != nullptr ? 1 : 0);
  for (int64_t generation = oldest; generation <= current_.number; ++generation) {
    if (member.SpanIn(generation).generation == generation) return member.SpanIn(generation).first;
  }
  return Offset(INT64_MAX);
}

void WriteAheadLog::MaybeBeginCheckpoint(bool is_due) {
  // The pending entries belong to the present generation.
  if (checkpoint_ != nullptr || current_.members.empty() || !pending_.ends.empty()) return;
  const int64_t large = std::clamp(std::ssize(current_.members) * kGenerationBytesPerLog,
                                   kMinGenerationBytes, kFullGenerationBytes);
  if (!is_due && current_.bytes < large) return;
  checkpoint_ = std::make_unique<WalCheckpoint>(
      WalCheckpoint::Env{writer_.get(), loop_, [this] { MaybeRelease(); }}, current_.number,
      std::move(current_.members));
  current_ = {.number = current_.number + 1, .bytes = 0, .began = MonoTime()};
  // A log may be in the middle of an append.
  loop_->Post(guard_.Wrap([this] {
    if (checkpoint_ != nullptr) checkpoint_->Continue();
  }));
}

void WriteAheadLog::MaybeRelease() {
  const int64_t generation = current_.number - 1;
  if (checkpoint_ == nullptr || !checkpoint_->is_done() || writing_ == generation ||
      !MayUseDirectory() || std::exchange(is_releasing_, true)) {
    return;
  }
  directory_->Submit(
      DiskJob::kLog, [writer = writer_, generation] { return writer->Release(generation); },
      [this](const absl::Status& released) {
        is_releasing_ = false;
        if (released.ok()) return checkpoint_.reset();
        // Otherwise the next tick tries again.
        if (!absl::IsResourceExhausted(released)) directory_->Fail(released);
      });
}

bool WriteAheadLog::MayUseDirectory() const {
  return !directory_->is_closing() &&
         (!directory_->has_failed() || MUTANT("wal-releases-unflushed"));
}

void WriteAheadLog::ArmTick() {
  if (!tick_.is_set()) tick_.RunAfter(kIdleAfter, [this] { OnTick(); });
}

void WriteAheadLog::OnTick() {
  const bool is_idle = !std::exchange(was_used_, false);
  // A directory that returns has voided its entries, and the next append starts the ticks again.
  if (!MayUseDirectory()) return;
  if (checkpoint_ != nullptr) checkpoint_->Continue();
  MaybeBeginCheckpoint(is_idle);
  if (checkpoint_ != nullptr || !current_.members.empty()) return ArmTick();
  lacks_space_ = false;  // The files are empty again.
  spare_ = std::string();
  spare_.shrink_to_fit();
  pending_.bytes.shrink_to_fit();
}

}  // namespace quorate
