#include "raft/voter_changer.h"

#include <glog/logging.h>

#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "proto/quorate/raft.pb.h"
#include "raft/core/voter_binding.h"
#include "raft/node_probe.h"

namespace quorate {
namespace {

constexpr char kChangeVoters[] = "Raft.ChangeVoters";
// A change that is not committed by then is answered as of unknown outcome.
constexpr Micros kChangeTimeout = std::chrono::seconds(10);
constexpr Micros kBindInterval = Millis(20);

}  // namespace

VoterChanger::~VoterChanger() {
  if (pending_) env_.loop->Cancel(pending_->timer);
}

void VoterChanger::Serve() {
  env_.server->Register(
      kChangeVoters, env_.loop,
      guard_.Wrap([this](std::unique_ptr<RpcCall> call) { Answer(std::move(call)); }));
}

void VoterChanger::Answer(std::unique_ptr<RpcCall> call) {
  if (!steps_->state().started || steps_->state().failed) {
    return call->Fail(absl::UnavailableError("not running"));
  }
  pb::ChangeVotersRequest request;
  const std::string_view bytes = call->request();
  if (!request.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return call->Fail(absl::InvalidArgumentError("malformed ChangeVotersRequest"));
  }
  if (!request.cluster_id().empty() && request.cluster_id() != config_.cluster_id) {
    return call->Fail(absl::FailedPreconditionError(absl::StrFormat(
        "the change is for cluster %s, this is %s", request.cluster_id(), config_.cluster_id)));
  }
  absl::StatusOr<VoterChange> change = FromProto(request);
  if (!change.ok()) return call->Fail(change.status());
  auto shared = std::shared_ptr<RpcCall>(std::move(call));
  const auto reply = [shared](const absl::Status& status) {
    if (!status.ok()) return shared->Fail(status);
    shared->Reply(pb::ChangeVotersResponse().SerializeAsString());
  };
  if (change->automatic && change->kind != VoterChange::Kind::kRemove)
    return ChangeIfReachable(*change, reply);
  Change(*std::move(change), reply);
}

void VoterChanger::ChangeIfReachable(const VoterChange& change, VoterChangeDone done) {
  auto decide = [this, change, done = std::move(done)](const absl::Status& reached) mutable {
    reached.ok() ? Change(change, std::move(done)) : done(reached);
  };
  ProbeNode(*env_.client, env_.loop, change.voter.node, change.endpoint, config_.fetch_timeout,
            guard_.Wrap(std::move(decide)));
}

void VoterChanger::Change(VoterChange change, VoterChangeDone done) {
  env_.loop->AssertOnLoop();
  if (steps_->state().failed || steps_->state().shutting_down) {
    return done(absl::UnavailableError("this node is stopping"));
  }
  if (core_.role() != raft::Role::kLeader) return PassOn(std::move(change), std::move(done));
  if (change.automatic && change.voter.node == config_.node_id)
    change.endpoint = addresses_.Of(config_.node_id);  // not one that another leader has rejected
  const MonoTime now = env_.loop->Now();
  const absl::StatusOr<raft::VoterSet> next = CheckedVotersAfter(change, now);
  if (!next.ok()) return done(next.status());
  if (*next == core_.voters() && core_.voter_history().dynamic()) return done(absl::OkStatus());
  LOG(INFO) << "raft node " << config_.node_id << ": voters " << core_.voters().ToString()
            << " become " << next->ToString();
  QCHECK(!pending_);
  pending_ = Pending{core_.log_end(), core_.term(), std::move(done), TimerId::kNone};
  pending_->timer = env_.loop->RunAfter(kChangeTimeout, guard_.Wrap([this] {
    Finish(absl::DeadlineExceededError(
        "the change is in the log but not committed yet: look at `quorate quorum status`"));
  }));
  steps_->Enqueue({raft::ChangeVoters{*next, now}});
}

absl::StatusOr<raft::VoterSet> VoterChanger::CheckedVotersAfter(const VoterChange& change,
                                                                MonoTime now) const {
  // The step has to come at once: what is checked here must still hold in it.
  if (steps_->state().persisting || steps_->state().draining || pending_) {
    return absl::UnavailableError(
        "another change of voters or an election is under way: try again");
  }
  raft::VoterSet next;
  if (change.kind == VoterChange::Kind::kUpgrade) {
    Q_ASSIGN_OR_RETURN(next, UpgradedVoters());
  } else if (!core_.voter_history().dynamic()) {
    return absl::FailedPreconditionError(
        "the voters are those of controller.quorum.voters (kraft.version 0): run `quorate quorum "
        "upgrade -c server.properties` first");
  } else {
    Q_ASSIGN_OR_RETURN(next, VotersAfter(core_.voters(), change));
    Q_RETURN_IF_ERROR(CheckLevels(next));
    // A second process with a voter's node id takes that voter for its own lost disk.
    const raft::ReplicaProgress* const leaving = core_.leader_state()->Find(change.voter);
    const bool is_alive =
        change.voter == core_.config().self || (leaving != nullptr && leaving->fetched &&
                                                now - leaving->last_fetch < config_.fetch_timeout);
    if (change.automatic && change.kind == VoterChange::Kind::kRemove && is_alive) {
      return absl::FailedPreconditionError(
          absl::StrFormat("voter %d still runs with another disk: do two nodes have this node.id?",
                          change.voter.node.value()));
    }
  }
  Q_RETURN_IF_ERROR(core_.CheckVoterChange(next, now));
  return next;
}

// A leader that cannot read the log would be none.
absl::Status VoterChanger::CheckLevels(const raft::VoterSet& next) const {
  const int32_t needed = NeededLevel();
  for (const auto& [node, voter] : next.voters()) {
    if (core_.voters().ContainsNode(node)) continue;
    const raft::ReplicaProgress* progress = core_.leader_state()->Find({node, voter.directory});
    if (progress != nullptr && progress->metadata_level < needed) {
      return absl::FailedPreconditionError(absl::StrFormat(
          "node %d runs a version that cannot read the metadata log: upgrade it first",
          node.value()));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<raft::VoterSet> VoterChanger::UpgradedVoters() const {
  if (core_.voter_history().dynamic()) {
    return absl::AlreadyExistsError("the voters can be changed already (kraft.version 1)");
  }
  std::map<NodeId, raft::Voter> voters;
  for (const auto& [node, voter] : config_.voters) {
    if (!core_.voters().ContainsNode(node))
      continue;  // It was added to the list (static_voters.h).
    voters[node] = {node == config_.node_id ? config_.directory_id : Uuid(), voter.endpoint};
  }
  for (const raft::ReplicaProgress& progress : core_.leader_state()->Replicas()) {
    const auto voter = voters.find(progress.key.node);
    if (voter != voters.end() && progress.fetched && !progress.observer_only &&
        core_.voters().Contains(progress.key)) {
      voter->second.directory = progress.key.directory;
    }
  }
  for (const auto& [node, voter] : voters) {
    if (voter.directory.is_zero()) {
      return absl::UnavailableError(absl::StrFormat(
          "voter %d has not fetched in this term, so its directory id is not known: start it and "
          "try again",
          node.value()));
    }
  }
  return raft::VoterSet(std::move(voters));
}

int32_t VoterChanger::NeededLevel() const {
  return config_.metadata_level_needed ? config_.metadata_level_needed() : 0;
}

void VoterChanger::MaybeBind() {
  const MonoTime now = env_.loop->Now();
  if (now < next_bind_at_ || !core_.is_active_leader() || core_.voter_change_pending() ||
      NeededLevel() < config_.binding_level) {
    return;
  }
  next_bind_at_ = now + kBindInterval;
  // Not inside a proposal, whose caller counts on the log's end.
  if (raft::NextBinding(core_, NeededLevel(), now))
    env_.loop->Post(guard_.Wrap([this] { Bind(); }));
}

void VoterChanger::Bind() {
  const MonoTime now = env_.loop->Now();
  next_bind_at_ = now;
  if (!steps_->state().stays() || steps_->state().persisting) return;
  const std::optional<raft::VoterSet> next = raft::NextBinding(core_, NeededLevel(), now);
  if (!next) return;
  LOG(INFO) << "raft node " << config_.node_id << ": binds the voters to the disks "
            << next->ToString();
  steps_->Enqueue({raft::ChangeVoters{*next, now}});
}

void VoterChanger::PassOn(VoterChange change, VoterChangeDone done) {
  const NodeId leader = core_.leader();
  const Endpoint endpoint = leader == kNoNode ? Endpoint{} : addresses_.Of(leader);
  if (change.passed_on || endpoint.host.empty() || leader == config_.node_id) {
    return done(absl::UnavailableError(
        absl::StrFormat("node %d does not lead the quorum and knows no leader: try again",
                        config_.node_id.value())));
  }
  const bool is_own_update = change.automatic && change.kind == VoterChange::Kind::kUpdate;
  change.passed_on = true;
  pb::ChangeVotersRequest request;
  request.set_cluster_id(config_.cluster_id);
  ToProto(change, &request);
  env_.client->Call(
      endpoint, kChangeVoters, request.SerializeAsString(), kChangeTimeout + Millis(500), env_.loop,
      guard_.Wrap([this, is_own_update,
                   done = std::move(done)](const absl::StatusOr<std::string>& response) {
        if (is_own_update && absl::IsNotFound(response.status())) addresses_.DistrustOwnAddress();
        done(response.status());
      }));
}

void VoterChanger::MaybeFinish() {
  if (!pending_) return;
  const LogIndex index = pending_->index;
  const bool ours = index < core_.log_end() && core_.term_starts().TermAt(index) == pending_->term;
  if (ours && core_.commit_index() > index) return Finish(absl::OkStatus());
  if (steps_->state().failed || core_.role() != raft::Role::kLeader ||
      core_.term() != pending_->term) {
    Finish(absl::UnavailableError(
        "the leader stepped down before the change was committed: look at `quorate quorum status` "
        "for what became of it"));
  }
}

void VoterChanger::Finish(const absl::Status& status) {
  if (!pending_) return;
  Pending finished = *std::move(pending_);
  pending_.reset();
  env_.loop->Cancel(finished.timer);
  finished.done(status);
}

}  // namespace quorate
