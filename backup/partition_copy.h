// backup/partition_copy.h
//
// Brings the copy of one partition to its offset in a cut, by the rules of a follower
// (Log::FollowCompaction). It fetches in the cut's leader epoch, so it never reads another history.
//
// Calls BLOCK.
#pragma once

#include "absl/status/status.h"
#include "backup/backup_writer.h"
#include "client/broker_channel.h"

namespace quorate {

// ENSURES: `partition` is a valid prefix of the log, also after an error.
// ERRORS: kAborted if a new cut is needed; the fetch's; the writer's.
absl::Status CopyPartition(BrokerChannel& leader, const pb::PartitionCut& cut,
                           const Incarnations& live, BackupWriter* writer,
                           pb::BackupPartition* partition);

}  // namespace quorate
