// broker/txn/displaced_topics.h
//
// DisplacedTopics finds the topics that may have a transaction's records under another name.
// Coordinators know partitions by name, and a restore of "orders" renames a newer topic of that
// name to "orders-meanwhile". A marker for "orders" therefore goes to both; where its transaction
// is not open, it ends nothing.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/clock.h"
#include "broker/txn/transaction.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The displaced topics that exist, and since when this broker has known each.
class DisplacedTopics {
 public:
  // `lag`: for so long, another broker may still accept records under a topic's former name.
  explicit DisplacedTopics(Millis lag) : lag_(lag) {}

  void OnImage(const MetadataImage& image, const MetadataDelta& delta, WallMillis now);

  // The partitions that also need the marker for `partition`, of a transaction since `began_at`.
  std::vector<TransactionPartition> PartitionsFor(const MetadataImage& image,
                                                  const TransactionPartition& partition,
                                                  WallMillis began_at) const;

 private:
  const Millis lag_;
  std::map<std::string, WallMillis> known_since_;  // by name
};

}  // namespace quorate
