// metadata/metadata_delta.h
//
// MetadataDelta has the changes between two images, and their causes. It has only names: look up
// the old state in the previous image, and the new state in the next one. Something that was
// created and deleted between the two images is not in the delta.
//
// A value; immutable once published.
#pragma once

#include <set>
#include <vector>

#include "absl/container/btree_set.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "metadata/cause.h"
#include "metadata/metadata_image.h"

namespace quorate {

// A broker's start or stop puts all its partitions into such sets, which are copied and merged.
using TopicPartitionSet = absl::btree_set<TopicPartition>;

// A committed batch that went into a delta.
struct AppliedBatch {
  LogIndex first;
  LogIndex end;  // exclusive
  Term term;
  WallMillis append_time = 0;  // leader's wall clock
  Cause cause;
  bool control = false;  // it has no metadata
};

struct MetadataDelta {
  ImagePtr previous;  // never null; the empty image at first

  std::set<NodeId> brokers;       // registered, changed or unregistered
  std::set<Uuid> topics_created;  // absent in the previous image
  std::set<Uuid> topics_deleted;  // absent in the next image: name and partitions are in previous
  // Partitions that were created or changed, of topics in the next image.
  // Also those that a rescue has taken from a topic: they are absent in the next image.
  TopicPartitionSet partitions;
  std::set<ConfigResource> configs;  // set, changed or removed
  bool producer_ids = false;
  std::set<EntryKey> entries;  // set, changed or removed

  std::vector<AppliedBatch> batches;  // in log order

  // Whether an entry of this flat kind (kinds.h) has changed.
  bool TouchesKind(int kind) const;
  // Notes that a topic was deleted, and removes earlier notes about its creation and its
  // partitions.
  void NoteTopicDeleted(const Uuid& id);
  // Adds the changes of `later`, whose previous image is this delta's next one.
  void Append(MetadataDelta later);
  // As Append, but leaves the batches out.
  void AppendChanges(MetadataDelta later);

  bool empty() const {
    return brokers.empty() && topics_created.empty() && topics_deleted.empty() &&
           partitions.empty() && configs.empty() && !producer_ids && entries.empty();
  }
};

}  // namespace quorate
