// controller/schema_registry_control.h
//
// The controller's part of the schema registry: who owns the topic _schemas, and the blocks of
// schema IDs. See metadata/schema_registry.h.
//
// Runs on the Raft loop. After an error, the caller drops `changes`.
#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "base/random.h"
#include "controller/change_set.h"
#include "controller/topic_control.h"

namespace quorate {

// An unclean election skips the rest of a block.
inline constexpr int64_t kSchemaIdBlock = 1000;
// After a restore or a rescue, the reservations are lost too. At least so many IDs are skipped, and
// up to as many again at random, so that two restores of one backup are unlikely to meet.
inline constexpr int64_t kSchemaIdsSkipped = 1'000'000;

// Makes the registry the owner of _schemas, and creates the topic if it is missing.
// REQUIRES: the log has kSchemaRegistryLevel.
// ERRORS: INVALID_PARTITIONS or INVALID_CONFIG if the existing topic is unfit; those of a creation.
absl::Status ClaimSchemasTopic(int32_t replication_factor, TopicControl* topics,
                               ChangeSet* changes);

// Gives the topic back to clients. No broker claims it again by itself. REQUIRES: as above.
void ReleaseSchemasTopic(ChangeSet* changes);

// ENSURES: ReservedSchemaIds ends above `next_id`, and begins above all IDs that may be lost.
// ERRORS: INVALID_REQUEST unless the registry owns the topic, and `next_id` is at most 2^31.
absl::Status ReserveSchemaIds(int64_t next_id, Random* random, ChangeSet* changes);

}  // namespace quorate
