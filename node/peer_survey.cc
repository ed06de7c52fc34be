#include "node/peer_survey.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/quorum.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/printable.h"
#include "proto/quorate/raft.pb.h"
#include "raft/core/role.h"
#include "raft/raft_methods.h"

namespace quorate {
namespace {

constexpr Millis kSurveyInterval{100};
constexpr Millis kSurveyCallTimeout{2000};

}  // namespace

PeerSurvey::PeerSurvey(Env env, Plan plan) : env_(std::move(env)), plan_(std::move(plan)) {
  QCHECK(!plan_.peers.empty());
  QCHECK(plan_.first_voters.empty() || plan_.first_voters.contains(plan_.node));
  new_voters_.insert(plan_.node);
  env_.server->Register(
      kStatusMethod, env_.loop,
      guard_.Wrap([this](std::unique_ptr<RpcCall> call) { RespondWithStatus(std::move(call)); }));
  Overhear<pb::BeginTermRequest>(kBeginTermMethod, [this](const auto& begin) {
    cluster_has_begun_ |= begin.cluster_id() == plan_.cluster_id;
  });
  Overhear<pb::VoteRequest>(kVoteMethod, [this](const auto& vote) {
    cluster_has_begun_ |= vote.cluster_id() == plan_.cluster_id && vote.term() > 0;
  });
  Overhear<pb::FetchRequest>(kFetchMethod, [this](const auto& fetch) { TakeFetch(fetch); });
}

template <typename Request>
void PeerSurvey::Overhear(const char* method, std::function<void(const Request&)> listen) {
  env_.server->Register(method, env_.loop,
                        guard_.Wrap([listen = std::move(listen)](std::unique_ptr<RpcCall> call) {
                          Request request;
                          if (request.ParseFromString(std::string(call->request())))
                            listen(request);
                          call->Fail(absl::UnavailableError("not formatted yet"));
                        }));
}

void PeerSurvey::TakeFetch(const pb::FetchRequest& fetch) {
  const NodeId node(fetch.replica().node_id());
  if (fetch.cluster_id() != plan_.cluster_id) {
    if (fetch.observer_only()) {
      foreign_broker_ = absl::StrFormat("broker %d belongs to cluster %s", node.value(),
                                        Printable(fetch.cluster_id()));
    }
  } else if (fetch.fetch_index() > 0) {
    cluster_has_begun_ = true;
  } else if (fetch.observer_only() && new_brokers_.size() < plan_.brokers) {
    new_brokers_.insert(node);
  }
}

std::string PeerSurvey::MissingBrokers() const {
  const bool is_patient = env_.loop->Now() - started_ < kPatienceWithSilence;
  const size_t found = new_brokers_.size();
  QCHECK_LE(found, plan_.brokers);
  if (found == plan_.brokers || (!is_patient && 2 * found > plan_.brokers)) return "";
  return absl::StrFormat("%d of %d brokers have started with empty directories%s%s", found,
                         plan_.brokers, foreign_broker_.empty() ? "" : ", and ", foreign_broker_);
}

void PeerSurvey::RespondWithStatus(std::unique_ptr<RpcCall> call) const {
  pb::QuorumStatusResponse status;
  status.set_cluster_id(plan_.cluster_id);
  status.set_node_id(plan_.node.value());
  status.set_role(plan_.first_voters.empty() ? std::string(raft::RoleName(raft::Role::kObserver))
                                             : kUnformattedRole);
  status.set_leader_id(kNoNode.value());
  status.set_dynamic_voters(true);
  pb::QuorumReplica& self = *status.add_replicas();
  self.set_node_id(plan_.node.value());
  self.set_directory_id(plan_.nonce.ToBytes());
  call->Reply(status.SerializeAsString());
}

void PeerSurvey::Start() {
  env_.loop->AssertOnLoop();
  started_ = env_.loop->Now();
  BeginRound();
}

void PeerSurvey::BeginRound() {
  QCHECK_EQ(round_.pending, 0U);
  round_ = Round();
  round_.pending = plan_.peers.size();
  for (const Endpoint& peer : plan_.peers) {
    env_.client->Call(peer, kStatusMethod, "", kSurveyCallTimeout, env_.loop,
                      guard_.Wrap([this, peer](const absl::StatusOr<std::string>& response) {
                        TakeStatus(peer, response);
                        if (response.ok()) return EndCall();
                        // The call's error does not tell a process that hangs from one that does
                        // not exist.
                        env_.is_absent(peer, [this, watch = guard_.watch()](bool is_absent) {
                          if (watch.gone()) return;
                          round_.has_silent_peer |= !is_absent;
                          EndCall();
                        });
                      }));
  }
}

std::string PeerSurvey::ConflictWith(const Endpoint& peer, NodeId node, bool is_own) const {
  if (!is_own && node == plan_.node)
    return absl::StrFormat("already runs as node %d", node.value());
  for (const auto& [voter, endpoint] : plan_.first_voters) {
    if (endpoint != peer || is_own == (voter == plan_.node)) continue;
    return absl::StrFormat("is listed as node %d, but runs with the settings of node %d",
                           voter.value(), node.value());
  }
  return "";
}

void PeerSurvey::TakeStatus(const Endpoint& peer, const absl::StatusOr<std::string>& response) {
  pb::QuorumStatusResponse status;
  if (!response.ok() || !status.ParseFromString(*response)) {
    round_.problems[peer] =
        response.ok() ? "malformed response" : std::string(response.status().message());
    return;
  }
  const NodeId node(status.node_id());
  const bool is_own =
      status.replicas_size() == 1 && status.replicas(0).directory_id() == plan_.nonce.ToBytes();
  if (status.cluster_id() != plan_.cluster_id) {
    round_.problems[peer] = "belongs to cluster " + status.cluster_id();
  } else if (const std::string conflict = ConflictWith(peer, node, is_own); !conflict.empty()) {
    round_.has_conflict = true;
    round_.problems[peer] = conflict;
  } else if (is_own) {
    round_.own_addresses.insert(peer);
  } else if (status.term() > 0 || status.log_end_index() > 0) {
    cluster_has_begun_ = true;
  } else if (status.role() == raft::RoleName(raft::Role::kObserver)) {
    // It may have lost its data too, and have heard from a peer that is gone now.
    ++round_.new_observers;
    round_.problems[peer] = "does not vote";
  } else if (plan_.first_voters.contains(node)) {
    new_voters_.insert(node);
  } else if (plan_.first_voters.empty()) {
    round_.problems[peer] = "has not begun its cluster yet";
  } else {
    round_.has_conflict = true;
    round_.problems[peer] = "has other initial controllers";
  }
}

std::optional<PeerSurvey::Verdict> PeerSurvey::VerdictOfRound() const {
  if (round_.has_conflict) return Verdict::kConflict;
  if (cluster_has_begun_) return Verdict::kJoins;
  const Micros waited = env_.loop->Now() - started_;
  if (round_.has_silent_peer && waited < kPatienceWithSilence) return std::nullopt;
  if (!MissingBrokers().empty()) return std::nullopt;
  const size_t voters = plan_.first_voters.size();
  if (voters > 1)
    return 2 * new_voters_.size() > voters ? std::optional(Verdict::kFirstVoter) : std::nullopt;
  if (waited < kListeningTime) return std::nullopt;
  std::set<Endpoint> own = round_.own_addresses;
  // The node may be unable to reach itself under its listed name.
  if (voters == 1) own.insert(plan_.first_voters.at(plan_.node));
  QCHECK_LE(own.size(), plan_.peers.size());
  const size_t others = plan_.peers.size() - own.size();
  if (voters == 0) return others == 0 ? std::optional(Verdict::kAlone) : std::nullopt;
  return 2 * round_.new_observers >= others ? std::optional(Verdict::kFirstVoter) : std::nullopt;
}

void PeerSurvey::EndCall() {
  QCHECK_GT(round_.pending, 0U);
  if (--round_.pending == 0) EndRound();
}

void PeerSurvey::EndRound() {
  std::string peers;
  for (const auto& [peer, problem] : round_.problems)
    peers += absl::StrFormat("%s%s: %s", peers.empty() ? "" : "; ", peer.ToString(), problem);
  if (const std::optional<Verdict> verdict = VerdictOfRound())
    return env_.on_verdict(*verdict, peers);
  if (const std::string brokers = MissingBrokers(); !brokers.empty())
    peers += (peers.empty() ? "" : "; ") + brokers;
  env_.on_waiting(peers);
  env_.loop->RunAfter(kSurveyInterval, guard_.Wrap([this] { BeginRound(); }));
}

}  // namespace quorate
