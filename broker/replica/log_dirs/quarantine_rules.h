// broker/replica/log_dirs/quarantine_rules.h
//
// When a log that the metadata no longer assigns to this broker, or the tail of a follower's log,
// is quarantined (*.stray) instead of deleted: whenever it may have committed records that the
// partition's leader lacks.
//
// Pure.
#pragma once

#include <functional>

#include "base/ids.h"
#include "metadata/metadata_image.h"
#include "storage/log.h"

namespace quorate {

// True if `log` has a record at `offset` that a leader which was not proven complete may lack.
bool MayBeLost(const Log& log, Offset offset, const PartitionState& state);

// For the records from `from` on, which a follower with `high_watermark` is about to truncate.
bool MustSaveTail(const Log& log, Offset from, Offset high_watermark, const PartitionState& state);

// For a replica that leaves the running `broker`. `last`: the state in which it last was a replica;
// `before` and `now`: the images without and with the change. `log_epoch`: the last leader epoch of
// its log, if known.
bool MustQuarantineReplica(NodeId broker, const TopicPartition& id, const PartitionState& last,
                           const MetadataImage& before, const MetadataImage& now,
                           LeaderEpoch log_epoch = kNoLeaderEpoch);

// For a log that the broker finds at its start. `state` is null if there is no such partition.
bool MustQuarantineAtStart(const PartitionState* state, const MetadataImage& now,
                           LeaderEpoch log_epoch = kNoLeaderEpoch);

// For the logs of deleted topics. `before` is empty at the broker's start.
std::function<bool(const TopicPartition&)> QuarantineRuleForKeptLogs(const MetadataImage& before,
                                                                     const MetadataImage& now);

}  // namespace quorate
