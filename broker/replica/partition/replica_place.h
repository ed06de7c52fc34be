// broker/replica/partition/replica_place.h
//
// ReplicaPlace makes sure that the metadata names the log directory of a replica. If that directory
// is gone, the replica begins anew in another one, once another replica leads from which it can be
// copied. The only copy of a partition waits for its disk.
//
//   the log is open in D      metadata: D' or nothing  -> "it is in D"
//   a copy in D' caught up    metadata: D              -> "it is in D'"
//   its directory is gone     another replica leads    -> "it begins anew in D"
//
// Thread-compatible: owned by a Partition.
#pragma once

#include "base/guard.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "broker/replica/leader/isr_updater.h"
#include "broker/replica/partition/partition_env.h"
#include "metadata/metadata_image.h"

namespace quorate {

class ReplicaPlace {
 public:
  // `state` outlives this, and may change.
  ReplicaPlace(PartitionEnv* env, const TopicPartition& partition, const PartitionState& state)
      : env_(env), partition_(partition), state_(state) {}

  // The log is open in `directory`; a zero id stands for one that has none.
  void IsIn(const Uuid& directory);
  // The log is ready to move to `directory`; zero: it no longer is.
  void MovesTo(const Uuid& directory);
  // The directory that the metadata names is absent.
  void IsGone();
  bool gone() const { return gone_; }
  // Whether the metadata names the directory that was last passed to IsIn.
  bool IsRecorded() const { return state_.DirectoryOf(env_->broker) == directory_; }

  // The metadata may name another directory now, or can name one for the first time.
  void OnState();

 private:
  void Propose(const Uuid& directory, bool begins_anew);

  PartitionEnv* const env_;
  const TopicPartition partition_;
  const PartitionState& state_;
  Uuid directory_;
  Uuid next_;  // where the replica begins anew, or moves to
  bool gone_ = false;
  bool is_proposing_ = false;
  Guard guard_;
};

}  // namespace quorate
