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
constexpr Micros kGenerationAgePerLog = Millis(5);
constexpr Micros kMinGenerationAge = std::chrono::seconds(10);
// Lets a simulation fill the WAL.
constexpr int64_t kTinyGenerationBytes = 64 << 10;

}  // namespace

WriteAheadLog::WriteAheadLog(EventLoop* loop, LogDirectory* directory,
                             std::shared_ptr<WalWriter> writer)
    : loop_(loop), directory_(directory), writer_(std::move(writer)) {}

// --- Groups ---

bool WriteAheadLog::Wants(const WalClient* client, int64_t bytes) {
  const bool uses_wal = policy_.UsesWal(client, bytes, loop_->Now());
  return (uses_wal || BUGGIFY("wal.always", 1.0)) && !BUGGIFY("wal.declines", 0.1);
}

std::optional<SharedBytes> WriteAheadLog::Add(const std::shared_ptr<WalMember>& member,
                                              const LogState& log, const SegmentWrite& write) {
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
  const auto batch_bytes = static_cast<size_t>(write.bytes);
  const size_t entry_bytes = WalEntryBytes(entry, batch_bytes);
  const int64_t alone = WalPadded(static_cast<int64_t>(kWalGroupHeaderBytes + entry_bytes));
  if (lacks_space_ || directory_->has_failed() || entry_bytes > WalArena::kBlockBytes ||
      current_.bytes + alone > kMaxGenerationBytes) {
    return std::nullopt;
  }
  WalMember::Span& span = member->SpanIn(current_.number);
  if (span.generation != current_.number) {
    span = {current_.number, write.first, write.next};
    member->stream = writer_->StreamFor(member->log, current_.number, member->tail);
    if (current_.members.empty()) current_.began = loop_->Now();
    current_.members.push_back(member);
    ArmTick();
  }
  span.next = write.next;
  entry.stream = member->stream;
  const WalArena::Space space = tails_.Take(entry_bytes);
  StoreWalEntry(entry, write.pieces, space.data);
  while (groups_.empty() || !TryAppend(*groups_.back(), space)) BeginGroup();
  Group& group = *groups_.back();
  if (std::exchange(member->group, group.number) != group.number) {
    member->in_group = group.ends.size();
    group.ends.emplace_back(member, write.next);
  }
  group.ends[member->in_group].second = write.next;
  return space.bytes.Slice(entry_bytes - batch_bytes, batch_bytes);
}

std::vector<SharedBytes> WriteAheadLog::Group::Take() {
  const MutexLock lock(&mu);
  QCHECK(!std::exchange(is_taken, true));
  return std::move(entries);
}

bool WriteAheadLog::TryAppend(Group& group, const WalArena::Space& entry) {
  const MutexLock lock(&group.mu);
  if (group.is_taken || group.generation != current_.number) return false;
  const int64_t bytes =
      std::max<int64_t>(group.bytes, kWalGroupHeaderBytes) + std::ssize(entry.bytes);
  if (WalPadded(bytes) > kWalMaxGroupBytes) return false;
  if (group.entries.empty() || !entry.is_adjacent) {
    group.entries.push_back(entry.bytes);
  } else {
    SharedBytes& run = group.entries.back();
    QCHECK(run.data() + run.size() == entry.data);
    run = run.Wrap({run.data(), run.size() + entry.bytes.size()});
  }
  const int64_t growth = WalPadded(bytes) - WalPadded(std::exchange(group.bytes, bytes));
  unsynced_bytes_ += growth;
  current_.bytes += growth;
  QCHECK_LE(current_.bytes, kMaxGenerationBytes);
  return true;
}

void WriteAheadLog::BeginGroup() {
  const auto group = groups_.emplace_back(std::make_shared<Group>());
  group->number = ++last_group_;
  group->generation = current_.number;
  last_group_at_ = loop_->Now();
  // The other appends of this turn join it, and so do later ones while the thread is busy.
  loop_->Post(guard_.Wrap([this, group = group] { Submit(group); }));
}

void WriteAheadLog::Submit(const std::shared_ptr<Group>& group) {
  if (directory_->has_failed()) return RemoveGroup(group);  // Its replicas go offline.
  directory_->Submit(
      DiskJob::kWalGroup,
      [writer = writer_, group] { return writer->Write(group->generation, group->Take()); },
      [this, group](const absl::Status& written) { OnWritten(group, written); });
  tails_.MaybeSweep(/*is_due=*/false);
  MaybeBeginCheckpoint(/*is_due=*/BUGGIFY("wal.checkpoint_soon", 0.1));
}

void WriteAheadLog::RemoveGroup(const std::shared_ptr<Group>& group) {
  QCHECK_EQ(std::erase(groups_, group), 1U);
  unsynced_bytes_ -= WalPadded(group->bytes);
  QCHECK_EQ(groups_.empty(), unsynced_bytes_ == 0);
}

void WriteAheadLog::OnWritten(const std::shared_ptr<Group>& group, const absl::Status& status) {
  QCHECK(group == groups_.front());
  RemoveGroup(group);
  if (!status.ok() && !absl::IsResourceExhausted(status)) return directory_->Fail(status);
  if (!status.ok()) {
    LOG_EVERY_T(WARNING, 10) << "partitions flush their own segments for now: " << status;
    lacks_space_ = true;
    ArmTick();
  }
  MaybeRelease();
  MaybeResumeAppends();
  for (const auto& [member, end] : group->ends) {
    if (member->client != nullptr) member->client->OnLogged(end, status.ok());
  }
}

// --- Back-pressure ---

bool WriteAheadLog::IsFull() const {
  const bool awaits_checkpoint =
      current_.bytes >= current_.full_bytes && checkpoint_ != nullptr && !is_stuck_;
  return (awaits_checkpoint || unsynced_bytes_ >= kMaxUnsyncedBytes) && !lacks_space_ &&
         !directory_->is_closing() && !directory_->has_failed();
}

void WriteAheadLog::WhenRoom(Task task) {
  if (awaiting_room_.empty()) awaiting_since_ = loop_->Now();
  awaiting_room_.push_back(std::move(task));
  ArmTick();  // Only a tick notices that the directory has failed, or has returned.
}

Micros WriteAheadLog::Delay() const {
  return awaiting_room_.empty() ? Micros(0) : loop_->Now() - awaiting_since_;
}

void WriteAheadLog::MaybeResumeAppends() {
  if (awaiting_room_.empty() || IsFull()) return;
  for (Task& task : std::exchange(awaiting_room_, {})) directory_->writes().Admit(std::move(task));
}

// --- Checkpoints ---

Offset WriteAheadLog::FirstLogged(WalMember& member) const {
  const int64_t oldest = current_.number - (checkpoint_ != nullptr ? 1 : 0);
  for (int64_t generation = oldest; generation <= current_.number; ++generation) {
    if (member.SpanIn(generation).generation == generation) return member.SpanIn(generation).first;
  }
  return Offset(INT64_MAX);
}

double WriteAheadLog::Progress(int64_t logs) const {
  if (current_.members.empty()) return 0;
  const int64_t large =
      std::min(std::max(logs * kGenerationBytesPerLog, kMinGenerationBytes), current_.full_bytes);
  const std::chrono::duration<double> old =
      std::max(logs * kGenerationAgePerLog, kMinGenerationAge);
  return std::max(static_cast<double>(current_.bytes) / static_cast<double>(large),
                  (loop_->Now() - current_.began) / old);
}

void WriteAheadLog::MaybeBeginCheckpoint(bool is_due) {
  if (checkpoint_ != nullptr || current_.members.empty()) return;
  const int64_t logs = std::ssize(current_.members);
  if (!is_due && Progress(logs) < 1) return;
  checkpoint_ = std::make_unique<WalCheckpoint>(
      WalCheckpoint::Env{writer_.get(), [this, logs] { return Progress(logs); },
                         [this] { return IsIdle(); }, [this] { OnCheckpointStopped(); }},
      current_.number, std::move(current_.members));
  current_ = {.number = current_.number + 1, .began = MonoTime()};
  if (BUGGIFY("wal.fills_soon", 0.5)) current_.full_bytes = kTinyGenerationBytes;
  // A log may be in the middle of an append.
  loop_->Post(guard_.Wrap([this] {
    if (checkpoint_ != nullptr) checkpoint_->Continue();
  }));
}

void WriteAheadLog::OnCheckpointStopped() {
  is_stuck_ = is_stuck_ || !checkpoint_->is_done();
  MaybeRelease();
  MaybeResumeAppends();
}

void WriteAheadLog::MaybeRelease() {
  const int64_t generation = current_.number - 1;
  const bool is_written = groups_.empty() || groups_.front()->generation > generation;
  if (checkpoint_ == nullptr || !checkpoint_->is_done() || !is_written || !MayUseDirectory() ||
      std::exchange(is_releasing_, true)) {
    return;
  }
  directory_->Submit(
      DiskJob::kCheckpoint, [writer = writer_, generation] { return writer->Release(generation); },
      [this](const absl::Status& released) {
        is_releasing_ = false;
        is_stuck_ = !released.ok();  // The next tick tries again.
        if (released.ok()) checkpoint_.reset();
        if (!released.ok() && !absl::IsResourceExhausted(released)) directory_->Fail(released);
        MaybeBeginCheckpoint(/*is_due=*/false);
        MaybeResumeAppends();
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
  MaybeResumeAppends();
  // A directory that returns has voided its entries, and the next append starts the ticks again.
  if (!MayUseDirectory()) return;
  tails_.MaybeSweep(/*is_due=*/true);
  if (checkpoint_ != nullptr) checkpoint_->Continue();
  MaybeBeginCheckpoint(/*is_due=*/IsIdle());
  if (checkpoint_ != nullptr || !current_.members.empty()) return ArmTick();
  lacks_space_ = false;  // The files are empty again.
  tails_.Shrink();
}

}  // namespace quorate
