// broker/replica/replica_api.h
//
// ReplicaApi is the interface to the partitions on this broker for handlers. ReplicaManager
// implements it, and tests have a simple implementation.
//
// Thread-compatible: owned by one data loop; every call and callback happens there. A callback runs
// exactly once, within the call that got it or later, and may make new requests.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

struct BackupBarriers;
namespace pb {
class Cut;
}

// The replica id of tools that read any replica, not only the leader.
inline constexpr int32_t kLooksIntoReplicas = -2;

class ReplicaApi {
 public:
  virtual ~ReplicaApi() = default;

  // Appends to a partition led here. Appends of one loop round are gathered into one write. With
  // acks 0 and 1, an append is answered at once; with acks -1, once the high watermark has passed
  // its last record. By the partition's durability level, every in-sync replica then has stored it.
  // Order of calls is the order in the log.
  virtual void Append(AppendRequest request, AppendDone done) = 0;

  // Reads from partitions led here. Answers at once if min_bytes are there, max_wait is zero, a
  // partition has an error or diverges, or a follower's high watermark is behind; else it waits for
  // exactly its partitions, up to max_wait. With `internal` and a replica id, the fetch offsets
  // acknowledge all records below them: the follower must have stored these by the durability
  // level. Records that are not in memory may make it wait longer (fetch_purgatory.h).
  // Returns kNone if `done` ran within the call.
  virtual FetchId Fetch(FetchSpec spec, FetchDone done) = 0;
  // Drops a waiting fetch and its callback (its connection closed). Ignores kNone and a fetch that
  // was answered.
  virtual void CancelFetch(FetchId id) = 0;
  // Completes the follower's waiting fetch, if any. Call it before the follower's next request
  // enters its session, because only the latest request of a session lets partitions rest.
  virtual void CompleteFetchOf(NodeId follower) = 0;

  using ListOffsetsDone = absl::AnyInvocable<void(std::vector<ListOffsetsOutcome>)>;
  // One outcome per query, in order. A query for the end of a log is answered once the high
  // watermark has passed all records that were acknowledged before the call, but after 200 ms at
  // the latest.
  virtual void ListOffsets(std::vector<ListOffsetsQuery> queries, ListOffsetsDone done) = 0;

  using TrimAllDone = absl::AnyInvocable<void(std::vector<TrimOutcome>)>;
  // Deletes the oldest records of partitions led here. One outcome per query, in order.
  virtual void Trim(std::vector<TrimQuery> queries, TrimAllDone done) = 0;

  // One outcome per query, in order (OffsetForLeaderEpoch, KIP-320).
  virtual std::vector<EpochEndOutcome> EndOffsetsFor(
      const std::vector<EpochEndQuery>& queries) const = 0;

  // nullopt if the partition is not led here, or not open yet.
  virtual std::optional<ProducerView> ViewProducer(const TopicPartition& partition, ProducerId id,
                                                   ProducerEpoch epoch) const = 0;
  // All producers that the log of a replica here knows; for tools. nullopt if it is not open.
  virtual std::optional<std::vector<ProducerOutline>> Producers(
      const TopicPartition& partition) const = 0;

  using DirectoriesDone = absl::AnyInvocable<void(std::vector<DirectoryOutline>)>;
  // The log directories, with those of their replicas that are `wanted`; nullopt: with all.
  virtual void DescribeDirectories(const std::optional<std::set<TopicPartition>>& wanted,
                                   DirectoriesDone done) = 0;

  // Moves a replica to another log directory of this broker, in the background; the one in which it
  // is cancels that. Kafka errors: LOG_DIR_NOT_FOUND, KAFKA_STORAGE_ERROR (one of the two
  // directories has failed), INVALID_REPLICA_ASSIGNMENT (cordoned), UNSUPPORTED_VERSION (an upgrade
  // is not finished), UNKNOWN_TOPIC_OR_PARTITION; REPLICA_NOT_AVAILABLE: it is moved if it comes.
  virtual absl::Status MoveToDirectory(const TopicPartition& partition,
                                       const std::string& directory) = 0;

  // Leaders whose connection has just broken, and until when a better answer is worth waiting for
  // (lost_leaders.h).
  virtual std::map<NodeId, MonoTime> LeadersInDoubt() const = 0;

  // For share groups. nullopt if the log is not open.
  virtual std::optional<Offset> LogEndOffset(const TopicPartition& /*partition*/) const {
    return std::nullopt;
  }
  virtual void CountDelivered(const TopicPartition& /*partition*/, int64_t /*bytes*/,
                              int64_t /*records*/) {}

  // For backups. Null: this implementation supports none.
  virtual BackupBarriers* barriers() { return nullptr; }
  // Adds the positions of the partitions that are led here.
  virtual void AddLeadersTo(pb::Cut* /*cut*/) const {}
};

}  // namespace quorate
