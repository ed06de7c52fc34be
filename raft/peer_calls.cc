#include "raft/peer_calls.h"

#include <glog/logging.h>

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "raft/core/round_timeouts.h"
#include "raft/raft_methods.h"
#include "raft/raft_wire.h"

namespace quorate {
namespace {

// Answers that carry bytes the core does not see; a node waits for one of them at a time.
template <typename Message>
constexpr bool kIsFetch = std::is_same_v<Message, raft::FetchResponse> ||
                          std::is_same_v<Message, raft::FetchSnapshotResponse>;

// The peer is there, and wants nothing to do with this node.
bool Refuses(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsPermissionDenied(status);
}

}  // namespace

PeerCalls::~PeerCalls() {
  for (const auto& [call, rpc] : open_) env_.client->Cancel(rpc);
}

void PeerCalls::Send(const raft::OutgoingRequest& request) {
  const QuorumName& quorum = identity_->name();
  // The core has deadlines of its own for votes and fetches, which it stretches up to this.
  const Micros longest = raft::RoundTimeouts::kLongest;
  if (const auto* vote = std::get_if<raft::VoteRequest>(&request.message)) {
    Call<raft::VoteResponse>(request, kVoteMethod, Serialise(*vote, quorum),
                             2 * std::max(config_.election_timeout, longest));
  } else if (const auto* begin = std::get_if<raft::BeginTermRequest>(&request.message)) {
    raft::BeginTermRequest with_address = *begin;
    with_address.leader_endpoint = addresses_->Of(config_.node_id);
    Call<raft::BeginTermResponse>(request, kBeginTermMethod, Serialise(with_address, quorum),
                                  config_.fetch_timeout);
  } else if (const auto* end = std::get_if<raft::EndTermRequest>(&request.message)) {
    Call<raft::EndTermResponse>(request, kEndTermMethod, Serialise(*end, quorum),
                                config_.fetch_timeout);
  } else if (const auto* piece = std::get_if<raft::FetchSnapshotRequest>(&request.message)) {
    Call<raft::FetchSnapshotResponse>(request, kFetchSnapshotMethod, Serialise(*piece, quorum),
                                      std::max(config_.fetch_timeout, longest));
  } else {
    const auto& fetch = std::get<raft::FetchRequest>(request.message);
    Call<raft::FetchResponse>(request, kFetchMethod, Serialise(fetch, quorum),
                              config_.fetch_wait + std::max(config_.fetch_timeout, longest));
  }
}

template <typename ResponseMessage>
void PeerCalls::Call(const raft::OutgoingRequest& request, const char* method, std::string bytes,
                     Micros timeout) {
  const raft::CallId call = request.call;
  const NodeId to = request.to;
  const Endpoint endpoint = addresses_->Of(to);
  if (endpoint.host.empty()) {  // as good as one that cannot be reached
    env_.loop->Post(guard_.Wrap([this, call, to] {
      steps_->Enqueue({raft::CallFailed{call, to}});
    }));
    return;
  }
  if (BUGGIFY("raft.call_time_out_early", 0.01)) timeout = Millis(2);
  ++traffic_.requests;
  traffic_.bytes_out += static_cast<int64_t>(bytes.size());
  open_[call] = env_.client->Call(
      endpoint, method, std::move(bytes), timeout, env_.loop,
      guard_.Wrap([this, call, to, endpoint](const absl::StatusOr<std::string>& response) {
        OnAnswer<ResponseMessage>(call, to, endpoint, response);
      }));
  if constexpr (kIsFetch<ResponseMessage>) fetch_ = call;
}

template <typename ResponseMessage>
void PeerCalls::OnAnswer(raft::CallId call, NodeId to, const Endpoint& endpoint,
                         const absl::StatusOr<std::string>& response) {
  open_.erase(call);
  if (fetch_ == call) fetch_.reset();
  if (response.ok()) {
    ++traffic_.answers;
    traffic_.bytes_in += static_cast<int64_t>(response->size());
  }
  raft::Response<ResponseMessage> event{call, to, {}};
  SharedBytes batches;
  absl::Status parsed = response.status();
  if (BUGGIFY("raft.lose_answer", 0.005)) parsed = absl::UnavailableError("the answer was lost");
  // A leader calls only those who do not fetch from it: their silence says nothing of the others.
  if (!std::is_same_v<ResponseMessage, raft::BeginTermResponse>) NoteReached(endpoint, parsed);
  if (parsed.ok()) {
    if constexpr (kIsFetch<ResponseMessage>) {
      parsed = Parse(*response, &event.message, &batches);
    } else {
      parsed = Parse(*response, &event.message);
    }
    if (!parsed.ok()) log_.Error(to, "sent what cannot be used", parsed, env_.loop->Now());
  } else if (Refuses(parsed)) {
    log_.Error(to, "refuses", parsed, env_.loop->Now());
  }
  if (!parsed.ok()) return steps_->Enqueue({raft::CallFailed{call, to}});
  const ResponseMessage& message = event.message;
  if constexpr (std::is_same_v<ResponseMessage, raft::FetchResponse>) {
    // A controller may be the one that is right; a broker only follows.
    if (message.outcome == raft::FetchOutcome::kWrongCluster && !config_.is_controller) {
      return steps_->Fail(WrongCluster(endpoint));
    }
  }
  if constexpr (std::is_same_v<ResponseMessage, raft::VoteResponse> ||
                std::is_same_v<ResponseMessage, raft::FetchResponse>) {
    addresses_->Learn(message.leader, message.term, message.leader_endpoint);
  }
  if constexpr (std::is_same_v<ResponseMessage, raft::FetchResponse>) {
    if (message.outcome == raft::FetchOutcome::kOk) {
      identity_->Hear(to, message.term, message.first_batch);
    }
  }
  steps_->Enqueue({std::move(event), std::move(batches)});
}

absl::Status PeerCalls::WrongCluster(const Endpoint& controller) const {
  return absl::FailedPreconditionError(
      absl::StrFormat("this node was formatted for cluster %s, but the controller at %s belongs to "
                      "another one%s",
                      config_.cluster_id, controller.ToString(), ControllersFrom()));
}

std::string PeerCalls::ControllersFrom() const {
  return config_.controllers_from.empty() ? "" : " (" + config_.controllers_from + ")";
}

void PeerCalls::NoteReached(const Endpoint& endpoint, const absl::Status& status) {
  // Whoever refuses is there.
  if (status.ok() || Refuses(status)) return unreached_.Answered();
  const auto text = unreached_.Failed(endpoint, status, env_.loop->Now());
  if (!text) return;
  LOG(WARNING) << "node " << config_.node_id << " reaches no "
               << (config_.is_controller ? "other controller" : "controller") << ": " << *text
               << ControllersFrom() << "; trying on";
}

void PeerCalls::KeepOnlyFetch(std::optional<raft::CallId> wanted) {
  if (!fetch_ || wanted == fetch_) return;
  const auto it = open_.find(*fetch_);
  if (it != open_.end()) {
    env_.client->Cancel(it->second);
    open_.erase(it);
  }
  fetch_.reset();
}

}  // namespace quorate
