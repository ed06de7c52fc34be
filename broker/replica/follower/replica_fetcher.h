// broker/replica/follower/replica_fetcher.h
//
// ReplicaFetcher replicates from one leader broker all partitions that follow it, over one
// connection to its replication listener and one incremental fetch session.
//
//   send fetch -> (leader parks it) -> answer -> append -> flush where the level asks for it -+
//       ^-------------------------------------------------------------------------------------+
//
// The next fetch is sent as soon as the records of the last one are stored: it acknowledges them.
// If their flush takes longer than a moment, fetches go on beside it, and acknowledge only up to
// their durable offset.
//
// A partition that joins, whose epoch changes, or whose flush ends while a fetch is parked is sent
// at once in a second one, which makes the leader answer the first. Requests and answers have only
// the partitions that changed.
//
// For each partition, an answer is compared with its request; an answer that does not fit the
// partition's present state is dropped (scenarios A11, A12).
//
// Thread-compatible: owned by the data loop. Source: KIP-227, KIP-320, KIP-903, KIP-1166.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"
#include "broker/replica/follower/leader_contact.h"
#include "broker/replica/follower/lost_leaders.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_requests.h"
#include "broker/replica/timer.h"
#include "client/kafka_client_connection.h"
#include "metadata/metadata_delta.h"

namespace quorate {

struct FetcherEnv {
  const PartitionEnv* shared = nullptr;
  BrokerEpoch epoch = kNoBrokerEpoch;  // may change
  Micros wait_max{0};
  int32_t partition_max_bytes = 0;
  int32_t response_max_bytes = 0;
  Micros patience{0};  // with a leader that does not answer
  // How long a fetch waits for the writes and flushes of its partitions before it leaves those
  // out; 0: for ever. With several disks, a stalled one must not hold up the others.
  Micros flush_patience{0};
  LostLeaders* lost_leaders = nullptr;
};

class ReplicaFetcher {
 public:
  // `env` outlives the fetcher.
  ReplicaFetcher(const FetcherEnv* env, NodeId leader);
  ReplicaFetcher(const ReplicaFetcher&) = delete;
  ReplicaFetcher& operator=(const ReplicaFetcher&) = delete;

  // Sets the leader's address; nullopt: unknown, wait. A new address means a new connection.
  void SetEndpoint(const std::optional<Endpoint>& endpoint);

  // Begins to fetch the partition, or updates its state. Remove precedes its destruction.
  void Add(Partition* partition);
  void Remove(const TopicPartition& partition);
  bool empty() const { return entries_.empty(); }
  bool has_contact() const { return contact_.holds(); }

 private:
  struct Entry {
    Partition* partition = nullptr;
    int64_t failures = 0;             // in a row
    MonoTime retry_at;                // not fetched before
    bool is_blocked = false;          // it cannot be fetched before a write or a flush has ended
    Offset flushing_end = kNoOffset;  // its log end when it last waited for a flush
    int64_t unflushed_bytes = 0;      // received since its last flush ended
    // A throttled partition waits for its turn, pays for one portion, and gets back what the answer
    // did not bring.
    bool waits_for_turn = false;
    Throttle* paid_to = nullptr;
    int32_t paid_bytes = 0;
  };
  using Requests = absl::btree_map<TopicPartition, FetchPartition>;
  // The request in flight, with its changes of the session.
  struct InFlight {
    Requests changed;
    std::vector<TopicPartition> forgotten;
    bool full = false;
    bool is_urgent = false;     // it must not wait for the answer to the one before
    bool acknowledges = false;  // records that were being flushed at the one before; likewise
    bool wants_records = true;
    bool void_session = false;  // the session was reset since
  };

  // The partitions whose records are not stored yet.
  struct Disk {
    // Of the session; the next fetch waits for them.
    absl::flat_hash_set<TopicPartition> blocked;
    absl::flat_hash_set<TopicPartition> flushing;
    int64_t unflushed_bytes = 0;  // of all entries
    MonoTime flush_began;         // the newest one
    bool leader_takes_durable_offset = false;
  };

  void ScheduleSend();
  void MaybeSend();
  void Connect();
  void Disconnect();
  // The connection failed, or its bytes were invalid.
  void OnDisconnected(const absl::Status& why);
  void RetryConnectLater();
  // True if the next fetch has to wait for a write or a flush of a partition in the session.
  bool WaitForDisk();
  // Starts the flush of a touched partition, and finds out whether it is blocked.
  void CheckDisk(const TopicPartition& id, Entry* entry);
  void OnDiskProgress(const TopicPartition& id, bool has_flushed);
  void EndFlush(const TopicPartition& id, Entry* entry);
  // What may be fetched of the partition now; 0: it has to wait for its throttle.
  int32_t BytesFor(const TopicPartition& id, Entry* entry);
  // The changes for the next request.
  InFlight Collect();
  void Send(InFlight request);
  void ResetSession();
  void OnResponse(const absl::StatusOr<kafka::FetchResponse>& response);
  void HandleAnswers(const InFlight& request, const kafka::FetchResponse& response);
  void HandleAnswer(const TopicPartition& id, const LeaderResponse& answer);
  void OnAnswerTaken(const TopicPartition& id, FollowerRole::Result result, bool was_ok);
  void Delay(const TopicPartition& id, Entry* entry);
  // Exponential with jitter: in [next / 2, next].
  Micros PauseAfter(int64_t failures);
  void ArmRetryTimer(MonoTime at);

  const FetcherEnv* const env_;
  const NodeId leader_;
  std::optional<Endpoint> endpoint_;
  std::unique_ptr<KafkaClientConnection> connection_;
  bool connecting_ = false;
  uint64_t connect_generation_ = 0;
  Timer connect_timer_{env_->shared->loop};
  int64_t connect_failures_ = 0;  // in a row
  LeaderContact contact_;

  std::map<TopicPartition, Entry> entries_;
  TopicPartitionSet touched_;  // whose next fetch may differ from the last one
  Disk disk_;
  int32_t session_id_ = 0;
  int32_t session_epoch_ = 0;  // of the next request; 0: a full one
  bool sessionless_ = false;   // the leader gave no session
  Requests sent_;              // the session as sent
  Requests answered_;          // the session as of the last answer
  // Partitions that left, only for the mutant accept-answer-after-leaving.
  std::map<TopicPartition, PartitionRef> left_;
  std::deque<InFlight> in_flight_;
  bool send_posted_ = false;
  Timer retry_timer_{env_->shared->loop};
  Timer flush_timer_{env_->shared->loop};
  MonoTime retry_due_;
  Guard guard_;
};

}  // namespace quorate
