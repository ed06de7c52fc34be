// What a heartbeat changes, and what its response says. Part of ControllerService.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "controller/cause_text.h"
#include "controller/controller_service.h"
#include "controller/directory_choice.h"

namespace quorate {

std::string ControllerService::FollowHeartbeat(const pb::HeartbeatRequest& request,
                                               ChangeSet* changes) {
  const NodeId id(request.caller().broker_id());
  const BrokerImage broker = *c_.speculative().FindBroker(id);
  const bool knows_itself = request.applied_index() > request.caller().broker_epoch();
  std::string reason;
  if (c_.reports_.NoteDirectoriesVersion(id, broker.epoch, request.directories_version())) {
    std::vector<Uuid> failed;
    for (const auto& directory : request.failed_directories()) {
      if (directory.id().size() == 16) failed.push_back(Uuid::FromBytes(directory.id()));
    }
    if (!failed.empty()) c_.cluster_.FailDirectories(id, failed, changes);
    // All else with the next heartbeat: this one has its own cause.
    if (!changes->empty()) {
      return absl::StrFormat(cause_text::kDirectoryFailed, id.value(),
                             request.failed_directories().rbegin()->why().substr(0, 500));
    }
    if (request.directories_version() > 0) c_.cluster_.ReturnDirectories(id, failed, changes);
    if (!changes->empty()) return absl::StrFormat(cause_text::kDirectoryReturned, id.value());
  }
  // First: once it serves, a copy of an earlier state has to be known for one.
  if (request.noted()) {
    c_.cluster_.NoteDirectories(id, changes);
    reason = absl::StrFormat(cause_text::kDirectoriesMarked, id.value());
  }
  if (request.want_fence() && !broker.fenced) {
    c_.cluster_.Fence(id, changes);
    reason = absl::StrFormat(cause_text::kFencingRequested, id.value());
  } else if (request.want_shutdown()) {
    c_.cluster_.BeginShutdown(id, changes);
    reason = absl::StrFormat(cause_text::kShutdownBegan, id.value());
  } else if (broker.fenced && !request.want_fence() && !broker.in_controlled_shutdown &&
             knows_itself && !c_.reports_.IsStalled(id)) {
    if (changes->image().partition_count() == 0) {  // before this broker can get the first one
      c_.upgrade_.MaybeRaise(request.needed_metadata_level(), c_.quorum_->Status(), c_.loop_->Now(),
                             changes);
    }
    c_.awaited_.OnReturn(id);
    c_.cluster_.Unfence(id, changes);
    reason = absl::StrFormat(cause_text::kBrokerCaughtUp, id.value());
  } else if (request.needs_space() && DeletedTopicsControl::MakeSpace(id, changes)) {
    reason = absl::StrFormat(cause_text::kSpaceNeeded, id.value());
  } else if (const int32_t level = request.needed_metadata_level(); level > 0) {
    // As long as some node cannot, nothing is written, and the broker asks again.
    c_.upgrade_.MaybeRaise(level, c_.quorum_->Status(), c_.loop_->Now(), changes);
    reason = absl::StrFormat(cause_text::kLevelNeeded, id.value(), level);
  }
  if (changes->empty() && request.has_disks()) return NoteDisks(id, request.disks(), changes);
  return reason;
}

pb::HeartbeatResponse ControllerService::ResponseTo(const pb::HeartbeatRequest& request) const {
  const NodeId id(request.caller().broker_id());
  const BrokerEpoch epoch(request.caller().broker_epoch());
  const BrokerImage* const now = c_.committed().FindBroker(id);
  const bool current = now != nullptr && now->epoch == epoch;
  pb::HeartbeatResponse response;
  response.set_is_caught_up(request.applied_index() > epoch.value());
  response.set_is_fenced(!current || now->fenced || !c_.speculative().IsUnfenced(id));
  // What was moved off it is committed with its flag, or with the last slice.
  response.set_should_shutdown(current && now->in_controlled_shutdown && c_.writes_.is_settled());
  c_.handovers_.AddTo(id, &response);
  c_.reports_.AddTo(&response);
  response.set_lease_ms(c_.config_.lease / Millis(1));
  response.set_lease_index(c_.quorum_->log_end_index().value());
  if (const std::optional<ClusterClock::Reading> time = c_.clock_->Read()) {
    response.mutable_cluster_time()->set_era(time->era);
    response.mutable_cluster_time()->set_time_ms(
        MUTANT("leave-clocks-alone") ? request.machine_time_ms() : time->time);
  }
  return response;
}

}  // namespace quorate
