#include "broker/share/share_leader.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {

using kafka::KafkaError;

namespace {

constexpr Micros kStoreRetry = Millis(200);

}  // namespace

ShareLeader::ShareLeader(ShareLeaderEnv* env, const ShareKey* key, LeaderEpoch epoch)
    : env_(*env), key_(*key), epoch_(epoch) {}

ShareLeader::~ShareLeader() { env_.loop->Cancel(timer_); }

void ShareLeader::CallStore(StateCall::Kind kind, StateCall call, Step then) {
  call.kind = kind;
  call.key = key_;
  call.state.state_epoch = state_epoch_;
  call.state.leader_epoch = epoch_;
  env_.store->Call(std::move(call), [this, then, loop = env_.loop, watch = guard_->watch(),
                                     ticket = ++env_.last_ticket](StateResult result) {
    loop->Post([this, then, watch, ticket, result = std::move(result)]() mutable {
      if (!watch.gone()) (this->*then)(ticket, std::move(result));
    });
  });
}

void ShareLeader::Confirm(uint64_t ticket) {
  if (window_ == nullptr) return Check(ticket);
  is_used_ = true;
  to_confirm_ = std::max(to_confirm_, ticket);
  MaybeWrite();
}

void ShareLeader::Check(uint64_t ticket) {
  is_used_ = true;
  if (window_ != nullptr && checked_ > ticket) return;
  to_check_ = std::max(to_check_, ticket);
  if (checking_since_) return;
  env_.loop->Now() < retry_at_ ? ArmTimer(retry_at_) : StartCheck();
}

bool ShareLeader::IsCheckDue() const {
  return env_.loop->Now() - checked_at_ > std::chrono::seconds(5);
}

bool ShareLeader::IsResponsive() const {
  const MonoTime now = env_.loop->Now();
  const MonoTime since = std::min(checking_since_.value_or(now), writing_since_.value_or(now));
  return !has_check_failed_ && now >= retry_at_ && now - since < std::chrono::seconds(1);
}

void ShareLeader::StartCheck() {
  checking_since_ = env_.loop->Now();
  CallStore(StateCall::Kind::kSummary, {}, &ShareLeader::OnSummary);
}

void ShareLeader::OnSummary(uint64_t ticket, StateResult result) {
  if (result.error != KafkaError::kNone) return EndCheck(false);
  const ShareState& stored = result.state;
  if (window_ != nullptr) {
    const bool is_deposed = stored.leader_epoch != epoch_ && !MUTANT("accept-deposed-leader");
    if (stored.state_epoch != state_epoch_ || is_deposed) return Unload();
    checked_ = std::max(checked_, ticket);
    return EndCheck(true);
  }
  const std::optional<Offset> log_end = env_.replicas->LogEndOffset(key_.partition);
  if (stored.state_epoch == 0 || !log_end) return EndCheck(false);
  bool is_leader = true;
  const auto log = [&](LeaderEpoch epoch) {
    const EpochEndOutcome found =
        env_.replicas->EndOffsetsFor({{key_.partition, epoch_, epoch}})[0];
    is_leader &= found.status.ok();
    return !found.status.ok() || found.end.end_offset == kNoOffset
               ? EpochSpan{epoch, log_end->value()}
               : EpochSpan{found.end.epoch, found.end.end_offset.value()};
  };
  StateCall read;
  read.checked_epoch = stored.leader_epoch;
  read.valid_end = CommonEnd(HistoryToCompare(stored), log);
  read.state.history = HistoryOf(epoch_, log);
  if (!is_leader) return EndCheck(false);
  CallStore(StateCall::Kind::kRead, std::move(read), &ShareLeader::OnRead);
}

LogHistory ShareLeader::HistoryToCompare(const ShareState& stored) const {
  if (stored.leader_epoch != kNoLeaderEpoch)
    return stored.history.empty() ? LogHistory{{stored.leader_epoch}} : stored.history;
  // The epoch of a reset is from the coordinator's metadata, which may have been behind. Its end
  // must not move the offset back unless records can be lost.
  const PartitionState* const partition = env_.images->image()->FindPartition(key_.partition);
  const bool may_lack_records = partition != nullptr && !stored.history.empty() &&
                                partition->recovery.unclean_epoch > stored.history[0].epoch;
  return may_lack_records ? stored.history : LogHistory{{epoch_}};
}

void ShareLeader::OnRead(uint64_t ticket, StateResult result) {
  if (result.error != KafkaError::kNone) return EndCheck(false);
  state_epoch_ = result.state.state_epoch;
  if (result.state.start < 0) {
    const OffsetReset reset =
        ParseOffsetReset(GroupConfigs(*env_.images->image(), key_.group).Text(kShareOffsetReset))
            .value_or(OffsetReset());
    const WallMillis now = env_.loop->clock().WallNow();
    return ResetOffset(reset.age_ms        ? std::max<int64_t>(now - *reset.age_ms, 0)
                       : reset.is_earliest ? kEarliestTimestamp
                                           : kLatestTimestamp);
  }
  result.state.Merge(-1, {});
  window_ = std::make_unique<SharePartition>(result.state);
  checked_ = confirmed_ = ticket;
  EndCheck(true);
}

// The start is stored before any record is delivered. Otherwise the next leader would choose a
// later one, and skip the records in between.
void ShareLeader::ResetOffset(int64_t timestamp) {
  env_.replicas->ListOffsets(
      {{key_.partition, epoch_, timestamp}},
      guard_->Wrap([this, timestamp](const std::vector<ListOffsetsOutcome>& found) {
        if (!found[0].status.ok()) return EndCheck(false);
        if (found[0].offset == kNoOffset)
          return timestamp < 0 ? EndCheck(false) : ResetOffset(kLatestTimestamp);
        StateCall write;
        write.state.start = found[0].offset.value();
        CallStore(StateCall::Kind::kWrite, std::move(write), &ShareLeader::OnStartStored);
      }));
}

// An earlier write of a start may have been stored too, so the state is read again.
void ShareLeader::OnStartStored(uint64_t /*ticket*/, StateResult result) {
  if (result.error != KafkaError::kNone) return EndCheck(false);
  CallStore(StateCall::Kind::kSummary, {}, &ShareLeader::OnSummary);
}

void ShareLeader::EndCheck(bool has_succeeded) {
  checking_since_.reset();
  has_check_failed_ = !has_succeeded;
  if (has_succeeded) {
    checked_at_ = env_.loop->Now();
    if (checked_ < to_check_) StartCheck();
  } else {
    retry_at_ = env_.loop->Now() + kStoreRetry;
  }
  WakeAll();
}

void ShareLeader::Acknowledge(const std::string& member_id, const std::vector<AckRange>& ranges,
                              AckDone done) {
  is_used_ = true;
  const ShareConfigs configs = env_.ConfigsOf(key_.group);
  const auto renews = [](const AckRange& range) { return range.type == AckType::kRenew; };
  if (window_ == nullptr || (!configs.may_renew && std::ranges::any_of(ranges, renews)))
    return done(KafkaError::kInvalidRecordState);
  const KafkaError error = window_->Acknowledge(member_id, ranges, configs, env_.loop->Now());
  if (error != KafkaError::kNone || std::ranges::all_of(ranges, renews)) return done(error);
  if (MUTANT("confirm-before-stored")) {
    done(KafkaError::kNone);
  } else {
    unwritten_.push_back(std::move(done));
  }
  OnChanged();
}

void ShareLeader::Release(const std::string& member_id) {
  if (window_ == nullptr) return;
  window_->ReleaseAll(member_id, env_.ConfigsOf(key_.group));
  OnChanged();
  WakeAll();
}

void ShareLeader::OnChanged() {
  is_used_ = true;
  if (const std::optional<TroubledRecord> record = window_->TakeTroubled()) {
    Report(record->is_archived ? GroupEvent::Kind::kDeliveryLimit : GroupEvent::Kind::kRedelivered,
           *record);
  }
  ArmTimer(window_->NextDeadline());
  MaybeWrite();
}

void ShareLeader::MaybeWrite() {
  const bool is_needed = !unwritten_.empty() || window_->IsDirty() || to_confirm_ > confirmed_;
  if (writing_since_ || !is_needed) return;
  if (unwritten_.empty() && env_.loop->Now() < retry_at_) return ArmTimer(retry_at_);
  writing_since_ = env_.loop->Now();
  being_written_ = std::exchange(unwritten_, {});
  StateCall write;
  write.state = window_->StartWrite();
  CallStore(StateCall::Kind::kWrite, std::move(write), &ShareLeader::OnWritten);
}

void ShareLeader::OnWritten(uint64_t ticket, StateResult result) {
  QCHECK(writing_since_.has_value());
  const bool is_stored = result.error == KafkaError::kNone;
  if (!is_stored && result.error != KafkaError::kCoordinatorNotAvailable) return Unload();
  writing_since_.reset();
  const ShareConfigs configs = env_.ConfigsOf(key_.group);
  const std::optional<int64_t> next = window_->NextOffset(configs);
  const bool was_awaited = to_confirm_ > confirmed_;
  window_->FinishWrite(is_stored);
  if (is_stored) {
    confirmed_ = ticket;
    checked_ = std::max(checked_, ticket);
    has_check_failed_ = false;
    checked_at_ = env_.loop->Now();
  } else {
    retry_at_ = env_.loop->Now() + kStoreRetry;
    to_confirm_ = 0;  // the fetches that still wait ask again
  }
  if (was_awaited || next != window_->NextOffset(configs)) WakeAll();
  Complete(std::exchange(being_written_, {}), result.error);
  OnChanged();
}

void ShareLeader::Complete(std::vector<AckDone> acknowledgements, KafkaError error) const {
  if (acknowledgements.empty()) return;
  env_.store->Post([all = std::move(acknowledgements), error]() mutable {
    for (AckDone& done : all) done(error);
  });
}

void ShareLeader::Unload() {
  guard_.emplace();
  window_.reset();
  checking_since_.reset();
  writing_since_.reset();
  Complete(std::exchange(being_written_, {}), KafkaError::kNotLeaderOrFollower);
  Complete(std::exchange(unwritten_, {}), KafkaError::kNotLeaderOrFollower);
  WakeAll();
}

void ShareLeader::ArmTimer(MonoTime due) {
  if (due >= timer_due_) return;
  env_.loop->Cancel(timer_);
  timer_due_ = due;
  timer_ = env_.loop->RunAt(due, [this] {
    timer_ = TimerId::kNone;
    timer_due_ = MonoTime::Max();
    if (window_ != nullptr) {
      window_->ExpireLocks(env_.loop->Now(), env_.ConfigsOf(key_.group));
      OnChanged();
    }
    WakeAll();
  });
}

void ShareLeader::WakeAll() {
  for (auto& [ticket, wake] : std::exchange(waiting_, {})) wake();
}

bool ShareLeader::TakeIsUnused() {
  return !std::exchange(is_used_, false) && waiting_.empty() && !writing_since_ &&
         (window_ == nullptr ||
          (!window_->IsDirty() && window_->NextDeadline() == MonoTime::Max()));
}

void ShareLeader::NoteFullWindow() {
  const MonoTime now = env_.loop->Now();
  if (std::exchange(blocking_offset_, window_->start()) != window_->start()) blocking_since_ = now;
  if (now - blocking_since_ >= std::chrono::seconds(2))
    Report(GroupEvent::Kind::kWindowFull, window_->Oldest());
  FollowLogStart();
}

void ShareLeader::FollowLogStart() {
  env_.replicas->ListOffsets(
      {{key_.partition, epoch_, kEarliestTimestamp}},
      guard_->Wrap([this](const std::vector<ListOffsetsOutcome>& found) {
        if (!found[0].status.ok() || !window_->TrimTo(found[0].offset.value())) return;
        OnChanged();
        WakeAll();
      }));
}

void ShareLeader::Report(GroupEvent::Kind kind, const TroubledRecord& record) {
  const TopicImage* const topic = env_.images->image()->FindTopic(key_.partition.topic_id);
  const MonoTime now = env_.loop->Now();
  if (!env_.on_event || topic == nullptr || now < quiet_until_[kind]) return;
  quiet_until_[kind] = now + std::chrono::seconds(10);
  GroupEvent event;
  event.group = key_.group;
  event.kind = kind;
  if (record.holder != nullptr) {
    event.member_id = record.holder->member_id;
    event.client_id = record.holder->client_id;
    event.client_host = record.holder->client_host;
  }
  event.topic = topic->name;
  event.partition = key_.partition.partition.value();
  event.offset = record.offset;
  event.delivery_count = record.deliveries;
  env_.on_event(event);
}

}  // namespace quorate
