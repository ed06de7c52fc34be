// controller/directory_choice.h
//
// Chooses the log directory of its broker in which a new replica begins: of those that work, the
// one with the most free space. Each replica counts as 1 GiB less of it, also those that the
// present request has placed, as replicas grow. A directory that is stalled, outdated, cordoned or
// nearly full is chosen only if all are.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/uuid.h"
#include "controller/partition_lookup.h"
#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class DisksRecord;
}  // namespace pb

class BrokerReports;
class ChangeSet;

class DirectoryChoice {
 public:
  // Both outlive this.
  DirectoryChoice(const PartitionLookup* lookup, const BrokerReports* reports)
      : lookup_(*lookup), reports_(*reports) {}

  // One directory for each of `replicas`; zero for a broker that has not named its directories.
  // Empty while some node cannot read this field.
  std::vector<Uuid> For(const MetadataImage& image, const ReplicaList& replicas);

  // True if all directories of the broker are old or incomplete copies, while partitions wait for
  // the right disks. What it stores now is gone once these are back.
  bool HasOnlyOutdated(const MetadataImage& image, NodeId id);
  // ERRORS: INVALID_REPLICA_ASSIGNMENT if that holds for all of `replicas`.
  absl::Status CheckNotAllOutdated(const MetadataImage& image, const ReplicaList& replicas);

 private:
  const std::set<Uuid>& Outdated(const MetadataImage& image);
  Uuid Choose(const BrokerImage& broker, const pb::DisksRecord& disks,
              const std::set<Uuid>& outdated);

  const PartitionLookup& lookup_;
  const BrokerReports& reports_;
  std::map<Uuid, int64_t> chosen_;  // how often this object has chosen it
  std::optional<std::set<Uuid>> outdated_;
};

// True if the metadata names the directories of replicas, which every node must be able to read.
bool KnowsDirectories(const MetadataImage& image);

// Adds what a broker tells of its disks, if that differs enough from what the metadata has. Returns
// the difference in words; empty if nothing was added.
std::string NoteDisks(NodeId broker, const pb::DisksRecord& told, ChangeSet* changes);

}  // namespace quorate
