// raft/raft_config.h
//
// The configuration of a RaftNode: which node it is, the addresses of the voters, how long it
// waits; and its environment.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/random.h"
#include "base/rpc.h"
#include "base/uuid.h"
#include "raft/core/core_config.h"
#include "raft/snapshot_store.h"

namespace quorate {

class EventLoop;

// The address of a voter. A zero directory id stands for any disk.
struct RaftVoter {
  Endpoint endpoint;
  Uuid directory_id;
};

// What the notes in a node's data directories say about the metadata log
// (metadata/directory_note.h).
struct SeenMetadata {
  uint64_t first_batch = 0;  // names the log; 0: not known
  raft::TermEnd committed;   // the applied part of the log
  std::string directory;     // the data directory with that note
  std::string place;         // where the log was then
};

struct RaftConfig {
  NodeId node_id = kNoNode;
  Uuid directory_id;  // of the metadata directory, or the one that its log brought along; not zero
  SeenMetadata seen;
  std::string cluster_id;
  // The voters if neither the log nor `quorate format` names any (controller.quorum.voters); the
  // same on all nodes. Empty: the quorum decides who votes (KIP-853).
  std::map<NodeId, RaftVoter> voters;
  // Addresses to ask for the leader while no voter is known or none answers; they need not be
  // voters.
  std::vector<Endpoint> bootstrap_servers;
  // Where the two settings above come from, for messages: "server.properties:5,
  // controller.quorum.voters".
  std::string controllers_from;
  // True if the node may vote; else it is always an observer. Must agree with `voters` if there are
  // any.
  bool is_controller = false;
  // The address of this controller for other nodes; if a voter's entry has another one, the voter
  // corrects it.
  Endpoint endpoint;
  // A controller that does not vote adds itself once it has caught up, unless an operator removed
  // it (scenario D5).
  bool auto_join = false;
  std::string metadata_directory;  // holds __cluster_metadata-0/
  // The level of metadata records that this node can read; the leader learns it
  // (QuorumReplicaStatus).
  int32_t metadata_level = 0;
  // The level that the records in the log need: a node below it cannot become a voter. Called on
  // the loop; null: 0.
  std::function<int32_t()> metadata_level_needed;
  // From this needed level on, the leader of a static quorum binds the voters to their disks.
  int32_t binding_level = INT32_MAX;

  // As in raft/core/core_config.h. With these a crashed leader is replaced within about 100 ms (its
  // streams break), a hung one within about 1.5 s.
  Micros election_timeout = Millis(300);
  Micros fetch_timeout = Millis(1000);
  Micros check_quorum_timeout = Millis(1000);
  Micros fetch_wait = Millis(500);

  // Usual limit of a batch of records, encoded, in bytes; also what one fetch asks for.
  int32_t max_batch_bytes = 1 << 20;
  int64_t segment_bytes = 1 << 30;

  // A snapshot is taken when the log has grown by this many bytes of records since the last one, or
  // after this time if the log has grown at all; Micros::max(): never because of the time alone.
  // Then how much of the log and of older snapshots is kept.
  int64_t snapshot_bytes = 20 << 20;
  Micros snapshot_interval = std::chrono::hours(1);
  SnapshotRetention snapshot_retention;
  // Largest piece of a snapshot in one answer, in bytes.
  int32_t snapshot_piece_bytes = 1 << 20;
  // Returns the newest state, or null. Called on the loop; null: no snapshots are taken.
  std::function<std::shared_ptr<const SnapshotState>()> snapshot_state;

  // Called once, on the loop, from a task of its own, when the log or the state file failed: the
  // node has stopped, and its process must end (a failed fsync is never retried).
  std::function<void(const absl::Status&)> on_fatal;
};

// ERRORS: kInvalidArgument: no node id or directory id; a node that votes but is not among
// `voters`, or the other way round; timeouts or sizes that cannot work.
absl::Status CheckRaftConfig(const RaftConfig& config);
// The core's part of the configuration. Bootstrap server i is node kNoNode - 1 - i.
raft::CoreConfig CoreConfigOf(const RaftConfig& config);

// The world of a RaftNode; everything outlives it. `random` belongs to `loop`.
struct RaftEnvironment {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  FileSystem* file_system = nullptr;
  RpcServer* server = nullptr;  // not started yet
  RpcClient* client = nullptr;
  Random* random = nullptr;
  // For writes of the vote and flushes of the log, for which elections and commits wait: no other
  // work delays them here. Null: `pool`.
  BlockingPool* sync_pool = nullptr;

  BlockingPool* pool_for_syncs() const { return sync_pool == nullptr ? pool : sync_pool; }
};

}  // namespace quorate
