// raft/quorum_identity.h
//
// QuorumIdentity distinguishes the metadata log of this quorum from another one with the same
// cluster id. It uses the log's first batch, which has the time of the first leader's clock. A
// second log begins if a controller is formatted as a cluster of its own while others run. If nodes
// of the two logs followed one another, the log with the higher term would replace the other one,
// including committed records.
//
//   the first batch is committed -> kept in the file first-batch -> told in each request
//   a request that names another one is refused (raft_wire.h)
//
// Thread-compatible: owned by the Raft loop.
// On disk: <log directory>/first-batch; raft/FORMAT.md#first-batch.
#pragma once

#include <cstdint>

#include "raft/core/raft_core.h"
#include "raft/raft_config.h"
#include "raft/raft_wire.h"
#include "storage/log.h"

namespace quorate {

class QuorumIdentity {
 public:
  // All arguments outlive this object. BLOCKS: reads the file. An unreadable file counts as
  // missing, as it is soon written again. Without the file, the notes of the node's other disks
  // count (RaftConfig::seen).
  QuorumIdentity(const RaftConfig& config, const RaftEnvironment& environment,
                 const raft::RaftCore& core, const Log& log);

  // The name that requests carry, and with which incoming requests are compared.
  const QuorumName& name() const { return name_; }

  // The name of the log according to `leader`: for a node whose log begins after the first batch.
  void Hear(NodeId leader, Term term, uint64_t first_batch);

  // Takes the name and stores it once it is certain. Call after each step.
  void MaybeLearn();

 private:
  struct Told {
    NodeId leader = kNoNode;
    Term term;
    uint64_t first_batch = 0;
  };

  void Keep() const;

  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  const Log& log_;
  QuorumName name_;
  bool kept_ = false;  // the file has the name, or is being written
  Told told_;
};

}  // namespace quorate
