// metadata/deleted_topics.h
//
// The deleted topics that can be restored: entries of a flat kind (kinds.h), each under its topic
// id.
//
// Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// A topic that made way for a restored one is kept under its name with this suffix, and perhaps a
// number behind that.
inline constexpr char kDisplacedSuffix[] = "-meanwhile";
// Nobody deleted such a topic, so it stays until it is restored. This is its `kept_until_ms`, the
// last day of the year 9999; that of any other topic is earlier.
inline constexpr WallMillis kKeptUntilRestored = 253'402'214'400'000;

// The name of a topic that made way for `name`, without the number.
std::string DisplacedNameOf(std::string_view name);
// Whether a topic named `displaced` may have made way for a restored topic `name`.
bool MayHaveMadeWayFor(std::string_view displaced, std::string_view name);

// True if the partition awaited its logs when it was deleted (partition_health.h).
inline bool AwaitedLogs(const pb::DeletedTopicRecord::Partition& partition) {
  return partition.whole_size() == 1 && partition.whole(0) == kNoNode.value();
}

// In the order of their ids.
std::vector<pb::DeletedTopicRecord> DeletedTopics(const MetadataImage& image);
bool IsDeletedTopic(const MetadataImage& image, const Uuid& id);

// By name, the last leader epoch of such a topic's partitions. Clients that know this epoch ignore
// lower ones as outdated, even for a new topic with the same name.
std::map<std::string, LeaderEpoch> LastEpochsOfDeleted(const MetadataImage& image);

// True if a topic was deleted or restored, or can no longer be restored.
bool TouchesDeletedTopics(const MetadataDelta& delta);

}  // namespace quorate
