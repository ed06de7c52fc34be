#include "raft/fork/startup_probe.h"

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "proto/quorate/raft.pb.h"
#include "raft/raft_methods.h"

namespace quorate {
namespace {

constexpr Micros kProbeRetryInterval = Millis(25);

}  // namespace

StartupProbe::~StartupProbe() {
  env_.loop->Cancel(timer_);
  for (const auto& [voter, call] : calls_) env_.client->Cancel(call);
}

void StartupProbe::Start() {
  if (!core_.is_voter() || core_.voters().size() < raft::kMinBoundVoters ||
      MUTANT("vote-without-probing"))
    return;
  started_at_ = env_.loop->Now();
  Poll();
}

void StartupProbe::Poll() {
  if (done_ || !steps_->state().stays()) return;
  pb::QuorumStatusRequest request;
  request.set_cluster_id(config_.cluster_id);
  for (const NodeId voter : core_.voters().nodes()) {
    const Endpoint endpoint = addresses_.Of(voter);
    if (voter == config_.node_id || calls_.contains(voter) || endpoint.host.empty()) continue;
    if (IsWaiting() && committed_.contains(voter)) continue;
    calls_[voter] = env_.client->Call(
        endpoint, kStatusMethod, request.SerializeAsString(), 2 * config_.fetch_timeout, env_.loop,
        guard_.Wrap(
            [this, voter](const absl::StatusOr<std::string>& bytes) { OnResponse(voter, bytes); }));
  }
  timer_ = env_.loop->RunAfter(IsWaiting() ? kProbeRetryInterval : kMaxWait,
                               guard_.Wrap([this] { Poll(); }));
  UpdateFloor();
}

void StartupProbe::OnResponse(NodeId voter, const absl::StatusOr<std::string>& bytes) {
  calls_.erase(voter);
  finished_.insert(voter);
  pb::QuorumStatusResponse response;
  if (done_ || !bytes.ok() || !response.ParseFromString(*bytes)) return;
  committed_[voter] = {Term(response.commit_term()), LogIndex(response.commit_index())};
  UpdateFloor();
}

bool StartupProbe::IsWaiting() const {
  const bool is_connecting = std::ranges::any_of(
      calls_, [this](const auto& call) { return !finished_.contains(call.first); });
  const Micros wait =
      is_connecting ? 2 * config_.fetch_timeout : std::min(kMaxWait, config_.fetch_timeout / 2);
  return env_.loop->Now() < started_at_ + wait && core_.leader() == kNoNode &&
         committed_.size() + 1 < core_.voters().size();
}

raft::TermEnd StartupProbe::Floor() const {
  if (IsWaiting()) return {Term(INT32_MAX), LogIndex(INT64_MAX)};
  if (core_.commit_index() > LogIndex(0) && env_.loop->Now() >= started_at_ + kMaxFloorTime)
    return {};
  raft::TermEnd floor;
  for (const auto& [voter, committed] : committed_) floor = std::max(floor, committed);
  return floor > core_.committed() ? floor : raft::TermEnd();
}

void StartupProbe::UpdateFloor() {
  const raft::TermEnd floor = Floor();
  done_ = floor == raft::TermEnd();
  if (std::exchange(floor_, floor) != floor) steps_->Enqueue({raft::SetElectionFloor{floor}});
}

}  // namespace quorate
