#include "raft/announcements.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "raft/metadata_batch_codec.h"
#include "raft/verified_batches.h"

namespace quorate {
namespace {

// What one turn of the loop reads and delivers; the rest comes in later turns.
constexpr int64_t kDeliveryBytes = 256 << 10;

}  // namespace

void Announcements::StartAt(LogIndex index) {
  QCHECK(index >= delivered_ && index <= core_.log_end());
  delivered_ = index;
  snapshot_.reset();  // the log has all that the newest snapshot is ahead of
}

void Announcements::NoteLeader(const QuorumLeader& leader) {
  const QuorumLeader& last = leader_changes_.empty() ? leader_ : leader_changes_.back();
  if (leader != last) leader_changes_.push_back(leader);
}

void Announcements::NoteInstalled(const std::shared_ptr<const MetadataSnapshot>& snapshot) {
  if (snapshot->end > delivered_) snapshot_ = snapshot;
}

template <typename Call>
bool Announcements::ToAll(Call call) {
  const Guard::Watch watch = guard_.watch();
  for (MetadataListener* listener : listeners_) {
    call(listener);
    if (watch.gone()) return false;
  }
  return true;
}

void Announcements::Tell() {
  if (telling_ || steps_->state().failed) return;
  telling_ = true;
  const Guard::Watch watch = guard_.watch();
  while (TellNext()) continue;
  if (watch.gone()) return;
  telling_ = false;
  taker_->MaybeTake();
}

bool Announcements::TellNext() {
  if (!leader_changes_.empty()) {
    leader_ = leader_changes_.front();
    leader_changes_.pop_front();
    return ToAll([leader = leader_](MetadataListener* to) { to->OnLeaderChange(leader); });
  }
  const NodeState& node = steps_->state();
  if (node.starved) return false;  // the log is not yet what the core takes it for
  if (snapshot_ && !node.failed) {
    const std::shared_ptr<const MetadataSnapshot> snapshot = std::exchange(snapshot_, nullptr);
    delivered_ = snapshot->end;
    return ToAll([&](MetadataListener* to) { to->OnSnapshot(snapshot); });
  }
  return delivered_ < DeliverableEnd() && !node.failed ? TellCommitted() : TellActive();
}

LogIndex Announcements::DeliverableEnd() const {
  return std::min(core_.commit_index(), steps_->state().released_end);
}

bool Announcements::TellCommitted() {
  const absl::StatusOr<Batches> batches = ReadCommitted();
  if (absl::IsResourceExhausted(batches.status())) {  // no file descriptor
    LOG(ERROR) << log_.directory() << ": cannot be read now: " << batches.status();
    if (std::exchange(repeats_, true)) return false;
    env_.loop->RunAfter(kStarvedRepeat, guard_.Wrap([this] {
      repeats_ = false;
      Tell();
    }));
    return false;
  }
  if (!batches.ok()) {
    steps_->Fail(batches.status());
    return false;
  }
  FAILPOINT("raft.before_apply");
  delivered_ = batches->back()->end();
  if (!ToAll([&](MetadataListener* to) { to->OnCommit(*batches); })) return false;
  if (delivered_ >= DeliverableEnd()) return true;
  env_.loop->Post(guard_.Wrap([this] { Tell(); }));
  return false;
}

bool Announcements::TellActive() {
  const bool active =
      core_.is_active_leader() && !steps_->state().persisting &&
      (delivered_ > core_.leader_state()->term_start() || MUTANT("active-before-first-commit")) &&
      active_ != core_.term();
  if (!active) return false;
  active_ = core_.term();
  return ToAll([term = *active_](MetadataListener* to) { to->OnBecomeActive(term); });
}

absl::StatusOr<Announcements::Batches> Announcements::ReadCommitted() {
  // CRCs are looked at again: what was fine when it was written may have rotted (scenario C30).
  Q_ASSIGN_OR_RETURN(
      const VerifiedBatches read,
      ReadVerifiedBatches(log_, Offset(delivered_.value()), Offset(DeliverableEnd().value()),
                          BUGGIFY("raft.deliver_one_batch", 0.2) ? 1 : kDeliveryBytes));
  taker_->NoteDelivered(static_cast<int64_t>(read.bytes.view().size()));
  Batches batches;
  LogIndex next = delivered_;
  for (const RecordBatchView& view : read.views) {
    Q_ASSIGN_OR_RETURN(std::shared_ptr<const MetadataBatch> batch, DecodeMetadataBatch(view));
    if (batch->first != next) {
      return absl::DataLossError("the metadata log has a gap at " + std::to_string(next.value()));
    }
    next = batch->end();
    batches.push_back(std::move(batch));
  }
  return batches;
}

}  // namespace quorate
