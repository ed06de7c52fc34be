// cluster/quorum_client.h
//
// Asks how the metadata quorum is, blocking, for tools: controllers themselves (method
// Raft.Status), or a broker, which has the active controller answer (Kafka's DescribeQuorum).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/network.h"
#include "client/blocking/admin_client.h"
#include "raft/voter_change.h"

namespace quorate {

struct QuorumReplicaView {
  int32_t node_id = -1;
  std::string directory_id;
  bool voter = false;
  std::string address;  // host:port of a voter's controller listener; empty: not told
  int64_t log_end = -1;
  int64_t lag = 0;
  int64_t last_fetch_age_ms = -1;
  int64_t last_caught_up_age_ms = -1;
};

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
};

// Asks all `controllers` and returns the leader's view, else that of the highest term.
// ERRORS: kUnavailable if none answers within `timeout_ms`.
absl::StatusOr<QuorumView> QueryQuorum(const std::vector<Endpoint>& controllers, int timeout_ms);

// Asks the first broker that can be reached; the view is the leader's. Its ages are those on the
// leader's clock.
// ERRORS: as AdminClient; a KafkaStatus that names what the broker answered: kDeadlineExceeded if
// no controller is active.
absl::StatusOr<QuorumView> QueryQuorumOfBroker(const ClusterAccess& access, int timeout_ms);

// OK if a controller is active. If none is, what brokers tell of the cluster (their image) is as
// old as the loss of the quorum: leaders, in-sync replicas, who is up. `timeout_ms` should leave
// time for an election, a second or two. ERRORS: as AdminClient; a KafkaStatus of what the broker
// answered.
absl::Status CheckControllerActive(AdminClient& client, int timeout_ms);

// Has the leader change the voters; OK once the change is committed. The leader is found through
// `controllers`, voters or not, one of which is enough, or through a broker.
// ERRORS: kUnavailable if no leader is found; else the leader's (MetadataQuorum::ChangeVoters),
// from a broker as a KafkaStatus. kInvalidArgument: brokers pass on neither kUpgrade nor kUpdate.
absl::Status ChangeVoters(const std::vector<Endpoint>& controllers, const VoterChange& change,
                          int timeout_ms);
absl::Status ChangeVotersByBroker(const ClusterAccess& access, const VoterChange& change,
                                  int timeout_ms);

}  // namespace quorate
