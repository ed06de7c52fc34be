// controller/directory_choice.h
//
// Chooses the log directory of its broker in which a new replica begins: of those that work, the
// one with the fewest replicas, including those that the present request has already placed.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/uuid.h"
#include "controller/partition_lookup.h"
#include "metadata/metadata_image.h"

namespace quorate {

class DirectoryChoice {
 public:
  // `lookup` outlives this.
  explicit DirectoryChoice(const PartitionLookup* lookup) : lookup_(*lookup) {}

  // One directory for each of `replicas`; zero for a broker that has not named its directories.
  // Empty while some node cannot read this field.
  std::vector<Uuid> For(const MetadataImage& image, const ReplicaList& replicas);

 private:
  Uuid Choose(const BrokerImage& broker);

  const PartitionLookup& lookup_;
  std::map<Uuid, int64_t> chosen_;  // how often this object has chosen it
};

// True if the metadata names the directories of replicas, which every node must be able to read.
bool KnowsDirectories(const MetadataImage& image);

}  // namespace quorate
