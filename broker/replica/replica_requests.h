// broker/replica/replica_requests.h
//
// Requests of handlers and coordinators to ReplicaManager, and their results. Every result has an
// absl::Status per partition; errors that a Kafka client must see by code carry it
// (proto/kafka/status_to_error.h maps a Status to the KafkaError).
//
// Values.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "metadata/metadata_image.h"
#include "storage/log_types.h"

namespace quorate {

// The leader of a partition, as far as this broker knows it (KIP-951); for error replies.
struct LeaderHint {
  NodeId leader = kNoNode;
  LeaderEpoch epoch = kNoLeaderEpoch;
};

// --- Append ---

struct AppendRequest {
  TopicPartition partition;
  SharedBytes batches;  // from a client exactly one batch; kept alive until `done`
  int16_t acks = -1;    // -1 = all in-sync replicas, 0 and 1 = the leader's append
  AppendOrigin origin = AppendOrigin::kClient;
  // If set (by coordinators, and for transactions): the append is refused with
  // NOT_LEADER_OR_FOLLOWER unless this is the leader's epoch.
  LeaderEpoch expected_epoch = kNoLeaderEpoch;
  // For a transaction's records, and for markers: see LeaderAppend.
  Offset coordinator_asked_at = kNoOffset;
  bool ends_older_epochs_only = false;
  bool counts_from_zero = false;
  // If set: the append is refused with this error, but in its turn, as a refused batch also holds
  // back later ones of a producer that the log does not know.
  absl::Status refusal;
  // Counted from the call. Once it has passed, an append that waits for replicas is answered
  // REQUEST_TIMED_OUT (the records stay in the log). Only for acks = -1; > 0.
  Micros timeout = std::chrono::seconds(30);
  uint64_t connection = 0;  // by which a client's batch came
};

struct AppendOutcome {
  // Kafka errors: NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID, KAFKA_STORAGE_ERROR,
  // NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT, MESSAGE_TOO_LARGE,
  // CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP, UNSUPPORTED_COMPRESSION_TYPE,
  // OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE,
  // TRANSACTION_COORDINATOR_FENCED. DUPLICATE_SEQUENCE_NUMBER: it was committed before. If single
  // records caused the refusal, RecordsToBlame names them. A duplicate of an idempotent producer
  // gets OK, and the offsets of the first append.
  absl::Status status;
  Offset base_offset = kNoOffset;
  Offset last_offset = kNoOffset;   // inclusive
  WallMillis log_append_time = -1;  // -1 for create time
  Offset log_start_offset = kNoOffset;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;  // in which it was appended
  LeaderHint current_leader;                  // set with NOT_LEADER_OR_FOLLOWER
};
using AppendDone = absl::AnyInvocable<void(AppendOutcome)>;

// --- Fetch ---

enum class Isolation : uint8_t { kReadUncommitted = 0, kReadCommitted = 1 };

struct FetchPartition {
  TopicPartition partition;
  LeaderEpoch current_leader_epoch = kNoLeaderEpoch;  // the fetcher's; kNoLeaderEpoch = unchecked
  Offset fetch_offset{0};
  LeaderEpoch last_fetched_epoch = kNoLeaderEpoch;  // of the fetcher's last record; see diverging
  Offset log_start_offset = kNoOffset;              // a follower's
  // A follower acknowledges only the records below this; kNoOffset: those below the fetch offset.
  Offset durable_offset = kNoOffset;
  int32_t max_bytes = 1 << 20;
  // The follower's high watermark (Fetch v18); the largest value: not told.
  Offset high_watermark{std::numeric_limits<int64_t>::max()};
  bool wants_producers = false;  // a replica asks for FetchPartitionResult::trimmed_producers
  bool operator==(const FetchPartition&) const = default;
};

class SessionPartitions;

// How a consumer's `client.rack` compares with this broker's rack. kUnknown: one of them has none.
enum class Locality : uint8_t { kUnknown, kSameRack, kOtherRack };

struct FetchSpec {
  // The request came on the replication listener. Only then is `replica` honoured; on any other
  // listener the handler refuses such a request (scenario B13).
  bool internal = false;
  NodeId replica = kNoNode;  // kNoNode = a consumer
  BrokerEpoch replica_epoch = kNoBrokerEpoch;
  // The request of a tool that reads any replica: followers serve it too, up to the high watermark
  // that they know.
  bool any_replica = false;
  bool of_console = false;  // what people look at is no traffic
  bool for_backup = false;  // the result has the marks that followers get
  // The caller delivers only a part, and counts that by CountDelivered. The result has gaps_to.
  bool for_share_group = false;
  // For consumers (KIP-392).
  bool may_use_follower = false;  // a follower that is in sync serves it
  Locality locality = Locality::kUnknown;
  ReplicaList nearby;       // the leader may send the consumer to one of these brokers
  uint64_t connection = 0;  // tells the leader which consumer has come back
  Isolation isolation = Isolation::kReadUncommitted;
  Micros max_wait{0};
  int32_t min_bytes = 1;
  int32_t max_bytes = std::numeric_limits<int32_t>::max();
  // In the order they are to be served.
  std::vector<FetchPartition> partitions;
  // Null, or the session whose resting partitions are added if they get news meanwhile.
  std::shared_ptr<SessionPartitions> session;

  bool is_follower() const { return internal && replica != kNoNode; }
};

struct FetchPartitionResult {
  TopicPartition partition;
  // Kafka errors: NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
  // OFFSET_OUT_OF_RANGE, UNKNOWN_TOPIC_ID, STALE_BROKER_EPOCH, KAFKA_STORAGE_ERROR.
  absl::Status status;
  Offset high_watermark = kNoOffset;
  Offset last_stable_offset = kNoOffset;
  Offset log_start_offset = kNoOffset;
  // Set if the fetcher's log diverges from ours: the largest epoch <= its last one, and the end of
  // that epoch in our log.
  std::optional<EpochEndOffset> diverging;
  NodeId preferred_replica = kNoNode;  // where the consumer is to fetch; then there are no records
  // Whole batches, back to back; the first may begin below the fetch offset. Bounded by the high
  // watermark (consumers), the last stable offset (read committed), the log end (followers).
  std::vector<FileSlice> records;
  int64_t record_bytes = 0;
  int64_t offsets = 0;  // that they have from the fetch offset on
  // For followers: LogTimes::right_from(), and of Log::compaction().
  Offset times_right_from = kNoOffset;
  Offset gaps_to = kNoOffset;
  Offset purged_to = kNoOffset;
  Offset compacted_to = kNoOffset;
  SharedBytes trimmed_producers;  // a serialized ProducerStateTable::TrimmedProducers, or empty
  // With read committed and records: the aborted transactions that overlap them.
  std::vector<AbortedTransaction> aborted;
  LeaderHint current_leader;  // set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH
  bool is_loading = false;    // the records are being loaded or verified, and the fetch is woken
  bool is_verifying = false;  // the latter, which takes only a moment
  bool is_quiet = false;      // in a session: nothing to tell, and the session will hear of news
};

struct FetchResult {
  // One per requested partition, in that order; then those that were added from the session.
  std::vector<FetchPartitionResult> partitions;
};
using FetchDone = absl::AnyInvocable<void(FetchResult)>;

// Names a parked fetch; kNone: the fetch was answered within the call.
enum class FetchId : uint64_t { kNone = 0 };

// --- Offsets ---

// Special timestamps of ListOffsets.
inline constexpr int64_t kLatestTimestamp = -1;
inline constexpr int64_t kEarliestTimestamp = -2;
inline constexpr int64_t kMaxTimestamp = -3;
inline constexpr int64_t kEarliestLocalTimestamp = -4;
inline constexpr int64_t kLatestTieredTimestamp = -5;
inline constexpr int64_t kEarliestPendingUploadTimestamp = -6;

struct ListOffsetsQuery {
  TopicPartition partition;
  LeaderEpoch current_leader_epoch = kNoLeaderEpoch;
  int64_t timestamp = kLatestTimestamp;  // ms, or one of the above
  // If true (for followers and other readers of replicas), the log end is the bound, instead of HW
  // or LSO.
  bool for_replica = false;
  // If true, a follower answers too, for tools that read any replica.
  bool any_replica = false;
  Isolation isolation = Isolation::kReadUncommitted;
};

struct ListOffsetsOutcome {
  // Kafka errors: NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
  // OFFSET_NOT_AVAILABLE (the high watermark lags after an election: scenario A18),
  // UNKNOWN_TOPIC_ID, KAFKA_STORAGE_ERROR, UNSUPPORTED_VERSION (an unknown special timestamp).
  absl::Status status;
  Offset offset = kNoOffset;  // OK and kNoOffset: there is no such record
  WallMillis timestamp = -1;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  Offset log_start_offset = kNoOffset;  // with the latest offset
};
using OffsetDone = absl::AnyInvocable<void(ListOffsetsOutcome)>;

// --- Deleting the oldest records ---

struct TrimQuery {
  TopicPartition partition;
  Offset before = kNoOffset;  // exclusive; kNoOffset: the high watermark
  Micros patience{0};         // how long to wait for the other in-sync replicas
};

struct TrimOutcome {
  // Kafka errors: NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE (above the high watermark),
  // POLICY_VIOLATION, REQUEST_TIMED_OUT (done by the leader, but not by all in-sync replicas),
  // KAFKA_STORAGE_ERROR.
  absl::Status status;
  Offset low_watermark = kNoOffset;  // lowest log start among the in-sync replicas
  Offset raised_to =
      kNoOffset;  // the new log start, if this request raised it; also after an error
};
using TrimDone = absl::AnyInvocable<void(TrimOutcome)>;

// The state of a producer's transaction in a leader's log.
struct ProducerView {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  Offset end{0};                       // of the log
  bool in_transaction = false;         // a transaction of the given epoch is open
  Offset last_marker = kNoOffset;      // of the producer, since the log was opened
  bool has_older_transaction = false;  // one of an older producer epoch is open
  // That one is open since before an unclean election or a rescue, which may have lost its marker.
  bool has_transaction_in_doubt = false;
};

// One producer of a partition, for DescribeProducers.
struct ProducerOutline {
  ProducerId id = kNoProducerId;
  ProducerEpoch epoch = kNoProducerEpoch;
  int32_t last_sequence = -1;
  WallMillis last_timestamp = kNoTimestamp;
  int32_t coordinator_epoch = -1;
  Offset transaction_first_offset = kNoOffset;
};

struct EpochEndQuery {
  TopicPartition partition;
  LeaderEpoch current_leader_epoch = kNoLeaderEpoch;
  LeaderEpoch epoch = kNoLeaderEpoch;
};

struct EpochEndOutcome {
  // Kafka errors: NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
  // UNKNOWN_TOPIC_ID, KAFKA_STORAGE_ERROR.
  absl::Status status;
  // The largest known epoch <= the requested one, and its end. If the requested epoch is older than
  // all known ones: that epoch, and the start of the first known one. With OK, both are unset if
  // the requested epoch is not valid, or newer than all known ones.
  EpochEndOffset end;
};

// --- For coordinators, describe calls, the console ---

// One log directory, for DescribeLogDirs.
struct DirectoryOutline {
  struct Replica {
    TopicPartition partition;
    std::string topic;
    int64_t size_bytes = 0;
    bool is_copy = false;      // the replica moves here from another directory
    int64_t records_left = 0;  // to be copied; estimated from the bytes
  };
  std::string path;
  bool failed = false;
  int64_t total_bytes = -1;  // of its disk; -1: not known
  int64_t usable_bytes = -1;
  std::vector<Replica> replicas = {};  // those of one topic together
  Uuid id = {};
  bool cordoned = false;
  bool nearly_full = false;
};

struct PartitionPositions {
  bool is_leader = false;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  Offset log_start_offset{0};
  Offset high_watermark{0};
  Offset last_stable_offset{0};
  Offset flushed_end_offset{0};
  Offset durable_end_offset{0};  // flushed, or in the write-ahead log
  Offset end_offset{0};
  bool operator==(const PartitionPositions&) const = default;
};

}  // namespace quorate
