// chaos/runner/chaos_events.h
//
// What a person or a plan has happen to a cluster behind a chaos proxy, once: to nodes, leaders,
// coordinators, members of groups, producers, and to the clock.
//
// Calls BLOCK until it has happened, or begun if it has a duration; SIGINT and SIGTERM end the
// waits.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/event_timing.h"
#include "chaos/runner/chaos_control.h"

namespace quorate {

// "kill", "move-leader", ...
std::vector<std::string> ChaosEventNames();

bool IsChaosEvent(const std::string& name);

struct ChaosEvent {
  std::string name;     // one of ChaosEventNames
  std::string target;   // "2", "controller", "leader:orders/0", "orders/0", "billing": by the event
  bool anyway = false;  // also if too few nodes are left to accept anything
  chaos::EventTiming timing = {};
};

// For a fault that has nothing to strike, such as `expire` for a group without members. Any other
// error of a step is a refusal.
absl::Status NotApplicable(const std::string& why);
bool IsNotApplicable(const absl::Status& status);

// Has `event` happen; returns what was done. ERRORS: kInvalidArgument (name, target), kUnavailable
// if the target has no leader, kDeadlineExceeded if nobody took over from who was stopped; as
// ChaosControl::Ask, AdminClient.
absl::StatusOr<std::string> DoChaosEvent(const ChaosControl& control, const ChaosEvent& event);

// All members of `group` have died, and it learns that at once, not after their sessions' time.
// ERRORS: kFailedPrecondition if it has none.
absl::Status EndMembers(const ChaosControl& control, const std::string& group);

// The same for the members with these ids, also those that have not finished joining.
// ERRORS: UNKNOWN_MEMBER_ID if one of them is none; the others have left then.
absl::Status EndMembers(const ChaosControl& control, const std::string& group,
                        const std::set<std::string>& ids);

// Sets share.auto.offset.reset=earliest for a share group.
absl::Status StartAtEarliest(const ChaosControl& control, const std::string& group);

// Aborts the open transaction of a producer that has died.
absl::Status EndTransaction(const ChaosControl& control, const std::string& transactional_id);

// Returns once groups and transactions have coordinators, which a new cluster gets when they are
// first asked for: clients that are told to ask again pause for up to a second.
absl::Status WakeCoordinators(const ChaosControl& control);

// Makes all that is there older: "+7d".
absl::Status JumpChaosClock(const ChaosControl& control, const std::string& by);

// The ids of the brokers, in order.
absl::StatusOr<std::vector<int32_t>> NodesBehind(const ChaosControl& control);

}  // namespace quorate
