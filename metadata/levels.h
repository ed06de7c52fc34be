// metadata/levels.h
//
// Metadata levels: what a node has to know before it can follow the log. Each feature whose records
// or files an earlier version would misread has the next number, and is used only once every node
// has that level. The numbers are stored: none is ever changed or given out again.
//
// Pure.
#pragma once

#include <cstdint>

namespace quorate {

// Transactions: versions below it treat the offsets of open transactions as committed.
inline constexpr int32_t kTransactionsLevel = 1;
// Compacted logs: versions below it treat gaps between batches as damage.
inline constexpr int32_t kCompactionLevel = 2;
// Deleted topics that can be restored.
inline constexpr int32_t kDeletedTopicsLevel = 3;
// The cluster's time in the log.
inline constexpr int32_t kClusterTimeLevel = 4;
// The metadata names the log directory of each replica.
inline constexpr int32_t kDirectoriesLevel = 5;
// Users with their passwords' keys, and ACLs. Versions below it show the keys to people's tools.
inline constexpr int32_t kUsersLevel = 6;
// Partitions that move, brokers that are drained, log directories that fail while a broker runs.
inline constexpr int32_t kMovesLevel = 7;
// Replicas that move between disks, the state of disks, markers that are owed to deleted topics.
inline constexpr int32_t kDisksLevel = 8;
// Quarantine, and the pause of retention and compaction. Versions below it delete the records that
// an unclean election or a rescue leaves behind.
inline constexpr int32_t kQuarantineLevel = 9;
// ACL hosts that are ranges, or other spellings of an address. Versions below it compare texts.
inline constexpr int32_t kHostRangesLevel = 10;
// Consumer groups (KIP-848) and group configs. Versions below it see such a group as empty.
inline constexpr int32_t kConsumerGroupsLevel = 11;
// Client quotas and delegation tokens.
inline constexpr int32_t kQuotasLevel = 12;
// The candidates of partitions, and static voters that are bound to their disks. Versions below it
// commit with an unconfirmed ISR, and report no logs after a crash.
inline constexpr int32_t kCandidatesLevel = 13;
// The schema registry owns its topic. Versions below it let clients write to that topic.
inline constexpr int32_t kSchemaRegistryLevel = 14;
// Leaders send consumers to followers, and metadata.version is that of Kafka 4.4. Versions below it
// reject consumers on a follower.
inline constexpr int32_t kFollowerFetchLevel = 15;
// Share groups (KIP-932) and their configs. Versions below it see such a group as empty, and let
// retention delete from __share_group_state.
inline constexpr int32_t kShareGroupsLevel = 16;
// Streams groups (KIP-1071) and their configs. Versions below it see such a group as empty.
inline constexpr int32_t kStreamsGroupsLevel = 17;
// Log directories may have a write-ahead log. Versions below it refuse such a directory.
inline constexpr int32_t kWalLevel = 18;

// A log that needs this level, or a later one, does not rise to the next as soon as every node has
// that: there is a way back first (controller/upgrade_control.h).
inline constexpr int32_t kFirstLevelWithWayBack = kUsersLevel;

// The level of this version: the last one above. Versions before levels existed have 0.
constexpr int32_t MetadataLevel() { return kWalLevel; }

}  // namespace quorate
