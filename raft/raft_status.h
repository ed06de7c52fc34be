// raft/raft_status.h
//
// The state of the quorum as a node sees it, for DescribeQuorum, the console and tools.
//
// Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/uuid.h"

namespace quorate {

namespace pb {
class QuorumStatusResponse;
}  // namespace pb

// One replica of the metadata log, as the leader knows it.
struct QuorumReplicaStatus {
  NodeId node;
  Uuid directory_id;
  bool voter = false;
  int64_t log_end = -1;                // exclusive; -1 = never fetched in this term
  int64_t lag = 0;                     // records behind the leader's end
  int64_t last_fetch_age_ms = -1;      // -1 = never
  int64_t last_caught_up_age_ms = -1;  // -1 = never
  int32_t metadata_level = 0;          // of records that it can follow; known on the leader only
  Endpoint endpoint = {};              // of a voter; an empty host: not known
  int64_t unreachable_ms = 0;          // how long a voter has not responded there; 0: it does
};

struct QuorumStatus {
  NodeId node;
  std::string_view role;  // leader follower candidate prospective unattached observer resigned
  Term term;
  NodeId leader = kNoNode;
  LogIndex commit_index;
  LogIndex log_start;
  LogIndex log_end;
  bool dynamic_voters = false;  // voters can be changed (kraft.version 1)
  // Of a leader: for how long its predecessor has certainly been silent.
  Micros predecessor_silence{0};
  std::vector<QuorumReplicaStatus> replicas;  // filled by the leader only; itself included
  // The voters, and the former ones that the retained log names; filled by the leader only.
  std::vector<NodeId> known_voters = {};
  uint64_t first_batch = 0;  // names the metadata log (quorum_identity.h); 0: not known
};

// `status` as the message of proto/quorate/raft.proto; the caller fills in the cluster's id.
void ToProto(const QuorumStatus& status, pb::QuorumStatusResponse* out);

}  // namespace quorate
