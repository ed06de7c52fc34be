// broker/share/share_leader.h
//
// ShareLeader connects the SharePartition of one key to the share coordinator, the log and the
// timers, while this broker leads the partition.
//
//   Load: summary --> read (discards state beyond the log) --> [offset reset --> write] --> loaded
//
// A leader may be deposed, or the group's offsets reset, without this broker knowing. So a fetch
// gets records only after the coordinator has committed a write that began after the fetch arrived.
// The load and the fetch's own acknowledgements are such writes.
//
// Thread-compatible: owned by the data loop. Invariant: at most one write is in progress.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/guard.h"
#include "base/timer_id.h"
#include "broker/control/image_view.h"
#include "broker/group/group_event.h"
#include "broker/replica/replica_api.h"
#include "broker/share/share_configs.h"
#include "broker/share/share_store.h"

namespace quorate {

// What the share partitions of a broker have in common. All pointers outlive them.
struct ShareLeaderEnv {
  EventLoop* loop = nullptr;
  ImageView* images = nullptr;
  ReplicaApi* replicas = nullptr;
  ShareStore* store = nullptr;
  NodeId self = kNoNode;
  ShareGroupOptions options = {};
  std::function<void(const GroupEvent& event)> on_event = nullptr;  // may be empty
  uint64_t last_ticket = 0;  // orders the arrivals of requests and the starts of calls

  ShareConfigs ConfigsOf(const std::string& group) const {
    return {options, GroupConfigs(*images->image(), group)};
  }
};

// One share partition, in one leader epoch.
class ShareLeader {
 public:
  using AckDone = absl::AnyInvocable<void(kafka::KafkaError)>;

  // `env` and `key` outlive it.
  ShareLeader(ShareLeaderEnv* env, const ShareKey* key, LeaderEpoch epoch);
  ~ShareLeader();
  ShareLeader(const ShareLeader&) = delete;
  ShareLeader& operator=(const ShareLeader&) = delete;

  // Null until the state is loaded. Call OnChanged after changing it.
  SharePartition* window() const { return window_.get(); }
  // Starts the write and the timer that are due, and reports troubled records.
  void OnChanged();
  // Loads the state, or looks whether it was replaced, unless that has happened since `ticket`.
  void Check(uint64_t ticket);
  // Loads the state, or writes it, unless that has happened since `ticket`.
  void Confirm(uint64_t ticket);
  bool IsConfirmed(uint64_t ticket) const { return window_ != nullptr && confirmed_ > ticket; }
  // A reset of the offsets must be noticed even while there is nothing to deliver.
  bool IsCheckDue() const;
  // False if the last call has failed or is overdue, so that other partitions should not wait.
  bool IsResponsive() const;

  // `done` runs once the acknowledgements are stored, in a later turn, unless they are rejected.
  // ERRORS: INVALID_RECORD_STATE, NOT_LEADER_OR_FOLLOWER, COORDINATOR_NOT_AVAILABLE.
  void Acknowledge(const std::string& member_id, const std::vector<AckRange>& ranges, AckDone done);
  void Release(const std::string& member_id);
  // A fetch has ended without records because the window is full.
  void NoteFullWindow();
  // Drops the state, and gives the waiting acknowledgements NOT_LEADER_OR_FOLLOWER.
  void Unload();

  // `wake` runs once, when a fetch may get further. It must not call back.
  void Await(uint64_t ticket, std::function<void()> wake) { waiting_[ticket] = std::move(wake); }
  void Forget(uint64_t ticket) { waiting_.erase(ticket); }
  // True if it holds nothing that a load would not restore, and was not used since the last call.
  bool TakeIsUnused();
  LeaderEpoch epoch() const { return epoch_; }

 private:
  using Step = void (ShareLeader::*)(uint64_t ticket, StateResult result);

  // `then` runs in a later turn, unless Unload comes first.
  void CallStore(StateCall::Kind kind, StateCall call, Step then);
  void StartCheck();
  void OnSummary(uint64_t ticket, StateResult result);
  // The log to which `stored` refers; this one if nothing else is known.
  LogHistory HistoryToCompare(const ShareState& stored) const;
  void OnRead(uint64_t ticket, StateResult result);
  void ResetOffset(int64_t timestamp);
  void OnStartStored(uint64_t ticket, StateResult result);
  void EndCheck(bool has_succeeded);
  // A full window reads nothing, and so would not notice that its records were deleted.
  void FollowLogStart();
  void MaybeWrite();
  void OnWritten(uint64_t ticket, StateResult result);
  void Complete(std::vector<AckDone> acknowledgements, kafka::KafkaError error) const;
  void ArmTimer(MonoTime due);
  void WakeAll();
  void Report(GroupEvent::Kind kind, const TroubledRecord& record);

  ShareLeaderEnv& env_;
  const ShareKey& key_;
  const LeaderEpoch epoch_;
  std::unique_ptr<SharePartition> window_;
  int32_t state_epoch_ = 0;

  // Loads and checks.
  uint64_t checked_ = 0;   // the ticket of the last call that succeeded
  uint64_t to_check_ = 0;  // the highest ticket that waits for one
  MonoTime checked_at_;
  std::optional<MonoTime> checking_since_;
  bool has_check_failed_ = false;

  // Writes.
  uint64_t confirmed_ = 0;   // the ticket of the last load or write that succeeded
  uint64_t to_confirm_ = 0;  // the highest ticket that waits for one
  std::optional<MonoTime> writing_since_;
  std::vector<AckDone> being_written_;
  std::vector<AckDone> unwritten_;
  MonoTime retry_at_;  // of a failed check or write

  std::map<uint64_t, std::function<void()>> waiting_;  // fetches, oldest first
  TimerId timer_ = TimerId::kNone;
  MonoTime timer_due_ = MonoTime::Max();
  bool is_used_ = true;
  int64_t blocking_offset_ = -1;  // the start when the window was last seen full
  MonoTime blocking_since_;
  std::map<GroupEvent::Kind, MonoTime> quiet_until_;
  std::optional<Guard> guard_{std::in_place};  // renewed by Unload
};

}  // namespace quorate
