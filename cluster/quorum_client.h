// cluster/quorum_client.h
//
// Asks how the metadata quorum is, blocking, for tools: controllers themselves (method
// Raft.Status), or a broker, which has the active controller answer (Kafka's DescribeQuorum).
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/broker_health.h"
#include "admin/quorum.h"
#include "base/network.h"
#include "client/blocking/cluster_access.h"
#include "metadata/restart_check.h"
#include "proto/rpc/grpc_rpc.h"
#include "raft/voter_change.h"

namespace quorate {

// Each function that calls controllers takes the certificate of a node, if they require one.

// Asks all `controllers` and returns the leader's view, else that of the highest term.
// ERRORS: kUnavailable if none answers within `timeout_ms`.
absl::StatusOr<QuorumView> QueryQuorum(const std::vector<Endpoint>& controllers, int timeout_ms,
                                       const RpcCertificates& certificates = {});

// What each of `controllers` says of itself, in their order: a serialized pb::QuorumStatusResponse,
// or why it did not respond within `timeout_ms`.
std::vector<absl::StatusOr<std::string>> QueryEachController(
    const std::vector<Endpoint>& controllers, int timeout_ms, const RpcCertificates& certificates);

// The same, decoded.
std::vector<PolledController> PollDirectly(const std::vector<Endpoint>& controllers, int timeout_ms,
                                           const RpcCertificates& certificates);

// The view of the leader that `view`, a result of QueryQuorum, names; `view` if it does not
// respond.
QuorumView FollowToLeader(const QuorumView& view, int timeout_ms,
                          const RpcCertificates& certificates);

// The view of the active controller, which need not be among `controllers`.
// ERRORS: kUnavailable if there is none, or if it does not respond.
absl::StatusOr<QuorumView> QueryLeader(const std::vector<Endpoint>& controllers, int timeout_ms,
                                       const RpcCertificates& certificates);

// The disks of those of `controllers` that respond within `timeout_ms`.
ControllerDisks QueryControllerDisks(const std::vector<Endpoint>& controllers, int timeout_ms,
                                     const RpcCertificates& certificates = {});

// Asks the first broker that can be reached; the view is the leader's. Its ages are those on the
// leader's clock.
// ERRORS: as AdminClient; a KafkaStatus that names what the broker answered: kDeadlineExceeded if
// no controller is active.
absl::StatusOr<QuorumView> QueryQuorumOfBroker(const ClusterAccess& access, int timeout_ms);

// Has the leader change the voters; OK once the change is committed. The leader is found through
// `controllers`, voters or not, one of which is enough, or through a broker.
// ERRORS: kUnavailable if no leader is found; else the leader's (MetadataQuorum::ChangeVoters),
// from a broker as a KafkaStatus. kInvalidArgument: brokers pass on neither kUpgrade nor kUpdate.
absl::Status ChangeVoters(const std::vector<Endpoint>& controllers, const VoterChange& change,
                          int timeout_ms, const RpcCertificates& certificates = {});
absl::Status ChangeVotersByBroker(const ClusterAccess& access, const VoterChange& change,
                                  int timeout_ms);

// Asks the active controller for the turn to stop `node`. Returns what the node has to wait for, or
// nothing if it has the turn. ERRORS: kUnavailable if none is active; kUnimplemented if it is of an
// earlier version.
absl::StatusOr<RestartCheck> TakeRestartTurn(const std::vector<Endpoint>& controllers, NodeId node,
                                             int timeout_ms, const RpcCertificates& certificates);

}  // namespace quorate
