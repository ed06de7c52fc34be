// backup/restore/restore_plan.h
//
// The metadata with which a restored cluster begins. Every node computes the same plan from the
// same source and arguments. All replicas are eligible leaders, as after a clean shutdown; see
// metadata/restored_broker.h.
//
// Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/restore/restore_source.h"
#include "controller/placement.h"
#include "security/login/scram_user.h"

namespace quorate {

// The same on all nodes.
struct RestoreSpec {
  std::vector<PlacementBroker> brokers;
  std::set<std::string> topics = {};  // if any are named, other user topics are restored empty
};

// A value.
struct RestorePlan {
  bool RestoresRecordsOf(const std::string& topic) const;
  // Of one replica.
  int64_t BytesOf(const pb::BackupPartition& partition) const;
  const PartitionState& StateOf(const pb::BackupPartition& partition) const;

  MetadataImage image;
  std::set<std::string> topics;
  // Names the metadata log, so that nodes with different plans reject each other. Never 0.
  uint64_t identity = 0;
  std::vector<std::string> notices;
};

// `users` are added, and replace restored ones. REQUIRES: brokers with different ids, at least one.
// ERRORS: kNotFound for a topic; kDataLoss if the manifest and the metadata disagree.
absl::StatusOr<RestorePlan> PlanRestore(const RestoreSource& source, RestoreSpec spec,
                                        const std::vector<ScramUser>& users = {});

}  // namespace quorate
