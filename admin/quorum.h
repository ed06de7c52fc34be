// admin/quorum.h
//
// The metadata quorum, through a broker, which forwards to the active controller.
#pragma once

#include <set>

#include "base/network.h"
#include "client/broker_channel.h"
#include "proto/kafka/messages/describe_quorum.h"
#include "raft/voter_change.h"

namespace quorate {

namespace pb {
class QuorumStatusResponse;
}

// A voter or an observer. Ages are on the leader's clock; -1: never.
struct QuorumReplicaView {
  int32_t node_id = -1;
  std::string directory_id;
  bool voter = false;
  std::string address;  // host:port of a voter's controller listener; empty: not told
  int64_t log_end = -1;
  int64_t lag = 0;
  int64_t last_fetch_age_ms = -1;
  int64_t last_caught_up_age_ms = -1;
  int64_t unreachable_ms = 0;  // how long it has not responded at `address`; brokers do not tell it
};

// The role of a first voter that waits for other nodes before it formats its directories.
inline constexpr char kUnformattedRole[] = "unformatted";

// The quorum as one controller sees it.
struct QuorumView {
  Endpoint answered_at;  // the controller that was asked; empty if it was a broker
  std::string cluster_id;
  int32_t node_id = -1;  // whose view it is
  std::string role;
  int32_t term = 0;
  int32_t leader_id = -1;
  int64_t commit_index = 0;
  std::optional<int64_t> log_start;  // brokers do not tell it
  int64_t log_end = 0;
  std::optional<bool> dynamic_voters;       // they can be changed; brokers do not tell it
  std::vector<QuorumReplicaView> replicas;  // from the leader only
  std::set<int32_t> forked_nodes = {};      // that a fork has stopped; brokers do not tell them
  std::set<int32_t> rejected_nodes = {};    // with another log or other voters; likewise
  size_t voter_count = 0;                   // as this controller knows them; 0: not told
};
QuorumView ViewOfStatus(const pb::QuorumStatusResponse& response);

// What the controller at one address says itself.
struct PolledController {
  std::string address;
  absl::StatusOr<QuorumView> view;
  std::string status = {};  // the serialized pb::QuorumStatusResponse behind `view`
};
// `status` is serialized, or says why the controller did not respond.
PolledController PolledFromStatus(std::string address, absl::StatusOr<std::string> status);
// Has `broker` ask each controller that it knows or that its settings name. This needs no active
// controller. ERRORS: as AskNode.
absl::StatusOr<std::vector<PolledController>> PollControllers(BrokerChannel& broker);

// Silent for longer, a replica counts as down: it fetches several times a second.
inline constexpr int64_t kVoterSilentMs = 5000;

// `replica`, of the active controller's `view`, leads or follows the metadata log now.
bool FollowsNow(const QuorumView& view, const QuorumReplicaView& replica);

// The response as it is, for Kafka's output.
absl::StatusOr<kafka::DescribeQuorumResponse> RequestQuorum(BrokerChannel& client, int timeout_ms);
// The leader's view. ERRORS: kDeadlineExceeded if no controller is active.
absl::StatusOr<QuorumView> DescribeQuorum(BrokerChannel& broker);

// OK if a controller is active. If none is, what brokers tell of the cluster (their image) is as
// old as the loss of the quorum: leaders, in-sync replicas, who is up. `timeout_ms` should leave
// time for an election, a second or two. ERRORS: as BrokerChannel; a KafkaStatus of what the broker
// answered.
absl::Status CheckControllerActive(BrokerChannel& client, int timeout_ms);

// Returns once the change is committed. ERRORS: kInvalidArgument for kUpgrade and kUpdate.
absl::Status ChangeVoters(BrokerChannel& client, const VoterChange& change);

}  // namespace quorate
