// broker/replica/partition/replica_state.h
//
// A replica is in exactly one of eight states. Each state is a type with the data that exists only
// in that state, so a transition resets all of it. ReplicaLifecycle decides on the transitions.
//
//   from \ to        Opening  Preparing  Leading  Following  Truncating  Moving  Offline  Leaving
//   Opening             x         x         x         x                    x        x        x
//   PreparingToLead               x         x         x                    x        x        x
//   Leading                                 x         x                    x        x        x
//   Following                     x         x         x          x         x        x        x
//   Truncating                    x         x         x                    x        x        x
//   Moving              x                                                  x        x        x
//   Offline             x                                                  x                 x
//   Leaving
//
// Leading and Following are the two roles. A role lasts for at most one leader epoch, so a newer
// epoch is a transition even if the leader stays the same. In Opening, PreparingToLead, Truncating
// and Moving the replica is between roles: it does not fetch, and produce and fetch requests wait
// for it. A follower stays in the ISR meanwhile, unless it lags beyond replica.lag.time.max.ms.
//
// Offline becomes Moving, and Moving repeats, only to set `awaits_old_directory`.
//
// Pure.
#pragma once

#include <map>
#include <memory>
#include <variant>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/check.h"
#include "base/ids.h"
#include "broker/replica/leader/leader_state.h"
#include "storage/log.h"

namespace quorate {
namespace replica {

// The log is being opened.
struct Opening {
  // The error of the last attempt, if that lacked space or file descriptors and will be repeated.
  absl::Status shortage = absl::OkStatus();
};

// An elected replica waits for its last write as a follower, and saves a copy of the transactions
// that are in doubt.
struct PreparingToLead {};

// The replica accepts appends and serves fetches (LeaderRole). Its log is open.
struct Leading {
  LeaderState progress;  // The ISR and the followers' positions in this leader epoch.
  // The log start offset of each follower that has fetched in this epoch.
  std::map<NodeId, Offset> log_starts = {};
  // The exclusive end of the records that were acknowledged without waiting for the followers.
  Offset acked_end{0};
};

// The replica fetches from the leader (FollowerRole). Its log is open.
struct Following {
  NodeId leader = kNoNode;  // kNoNode: the partition has no leader, and nothing is fetched.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  // Whether this leader has sent the producers whose batches retention has deleted.
  bool has_adopted_producers = false;
};

// A follower removes records that its leader lacks, or empties a log that it cannot continue.
struct Truncating {
  Offset end;          // The log keeps the records below this offset.
  bool fully = false;  // The log keeps no record instead, and starts again at `end`.
};

// The log is closed, and its copy in another log directory is completed and takes its place. This
// is only the last step of a disk move; the bulk is copied while the replica leads or follows.
struct Moving {
  // The target directory hangs, so the log stays where it was. It may be opened only once the
  // metadata names the old directory again, because a restart would prefer a complete copy.
  bool awaits_old_directory = false;
};

// The log is corrupt, or its directory has failed or is absent. The replica serves nothing.
struct Offline {
  absl::Status why;  // Never OK.
  bool is_directory_absent() const { return absl::IsNotFound(why); }
};

// The replica was reassigned, deleted or replaced, or the broker stops. This state is final.
struct Leaving {
  // Receives the log once no job uses it, and is null afterwards. It receives null if the log is
  // not open, or stays with a job that hangs.
  using TakeLog = absl::AnyInvocable<void(std::unique_ptr<Log>)>;
  TakeLog take_log;
};

}  // namespace replica

// The current state of one replica, which is Opening at first.
class ReplicaState {
 public:
  using Any =
      std::variant<replica::Opening, replica::PreparingToLead, replica::Leading, replica::Following,
                   replica::Truncating, replica::Moving, replica::Offline, replica::Leaving>;

  // Replaces the state, and destroys the data of the old one. Nothing else changes the state.
  // REQUIRES: the table above allows the transition, and a role that directly follows another one
  // has a newer leader epoch.
  void TransitionTo(Any next);

  // Whether the replica is in one of `States`.
  template <typename... States>
  bool Is() const {
    return (std::holds_alternative<States>(state_) || ...);
  }
  bool is_between_roles() const {
    return Is<replica::Opening, replica::PreparingToLead, replica::Truncating, replica::Moving>();
  }
  // The result is valid until the next transition. REQUIRES: Is<State>().
  template <typename State>
  State& As() {
    QCHECK(Is<State>());
    return *std::get_if<State>(&state_);
  }
  template <typename State>
  const State& As() const {
    QCHECK(Is<State>());
    return *std::get_if<State>(&state_);
  }

 private:
  Any state_;
};

}  // namespace quorate
