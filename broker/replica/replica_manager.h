// broker/replica/replica_manager.h
//
// ReplicaManager composes the parts that keep replicas on this broker, and routes each request to
// its partition. Start here.
//
//   handlers -- Append, Fetch, ListOffsets --> ReplicaManager ----> Partition --> storage Log
//   image loader -- ApplyImage --------------> AssignedReplicas --> Partition --> IsrUpdater
//   disk failures, moves between disks ------> ReplicaDirectories
//   other leaders <--------------------------- LeaderFetchers
//
// Thread-compatible: owned by one data loop; every call and callback happens there. Blocking work
// (opening logs, flushes, removals, checkpoints) runs on the BlockingPool. A callback runs exactly
// once, within the call that got it or later. It may make new requests, but not call ApplyImage,
// Stop or the destructor. The destructor drops waiting callbacks.
//
// On disk, per log directory: see broker/replica/FORMAT.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/task.h"
#include "broker/readings/broker_readings.h"
#include "broker/replica/assigned_replicas.h"
#include "broker/replica/fetch/fetch_purgatory.h"
#include "broker/replica/follower/leader_fetchers.h"
#include "broker/replica/follower/throttles.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/maintenance/compactor.h"
#include "broker/replica/maintenance/repairer.h"
#include "broker/replica/maintenance/retention_log.h"
#include "broker/replica/maintenance/scrubber.h"
#include "broker/replica/maintenance/time_checker.h"
#include "broker/replica/observers.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/partition/partition_observer.h"
#include "broker/replica/replica_api.h"
#include "broker/replica/replica_directories.h"
#include "broker/replica/timer.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

struct ReplicaManagerOptions {
  NodeId broker = kNoNode;
  // log.dirs; at least one, existing and locked by the caller.
  std::vector<std::string> log_directories;
  // Ids of the log directories in the metadata; empty: they have none.
  std::vector<Uuid> log_directory_ids = {};
  // Those that can be read at the start, but whose writes hang.
  std::set<std::string> hanging_directories = {};
  // server.properties, for topic configs without a dynamic value.
  ConfigMap static_config;

  Micros replica_lag_max = std::chrono::seconds(30);  // replica.lag.time.max.ms
  Micros replica_fetch_wait_max = std::chrono::milliseconds(500);
  int32_t replica_fetch_max_bytes = 1 << 20;  // per partition
  int32_t replica_fetch_response_max_bytes = 10 << 20;
  Micros retention_check_interval = std::chrono::minutes(5);  // log.retention.check.interval.ms
  Micros checkpoint_interval = std::chrono::seconds(5);
  // How long a silent producer is remembered (producer.id.expiration.ms).
  int64_t producer_id_expiration_ms = LogConfig().producer_id_expiration_ms;
  // The time in which all logs are read back once; zero: never.
  Micros scrub_interval = std::chrono::hours(7 * 24);  // quorate.scrub.interval.ms
  // Bytes a second, for replicas that their topics name as throttled.
  int64_t leader_throttled_rate = Throttle::kNoLimit;
  int64_t follower_throttled_rate = Throttle::kNoLimit;
  int64_t disk_move_rate = Throttle::kNoLimit;  // bytes a second, between log directories
  std::vector<std::string> cordoned_directories = {};
  CompactorOptions compaction;
  // Disk space reserved ahead of a partition's data; see LogConfig::preallocate_bytes.
  int64_t preallocate_bytes = 16 << 20;
  int64_t request_memory_bytes = INT64_MAX;  // see LogDirsEnv
};

// What tests and the simulator need beyond BrokerReadings.
struct ReplicaManagerStats {
  int64_t offline_partitions = 0;  // in failed directories, or whose log does not open
  int64_t away_partitions = 0;     // of these: in absent log directories
  int64_t stray_directories = 0;   // found at start or set aside; not in use
  int64_t truncations = 0;         // of followers, by divergence
  int64_t disk_changes = 0;        // logs that have moved to another directory
};

class ReplicaManager final : public ReplicaApi {
 public:
  ReplicaManager(const ReplicaManagerEnv& env, ReplicaManagerOptions options);
  ReplicaManager(const ReplicaManager&) = delete;
  ReplicaManager& operator=(const ReplicaManager&) = delete;

  const AssignedReplicas& assigned() const { return assigned_; }
  ReplicaDirectories& directories() { return directories_; }

  // --- Life ---

  // Reads the contents of the log directories, and removes their clean-shutdown marks. Opens no log
  // yet. Returns the broker epoch of the last run if every directory was left cleanly by the same
  // one, else kNoBrokerEpoch: the value for RegisterBrokerRequest.previous_broker_epoch (KIP-966).
  // BLOCKS: a few small files per directory. Call once, first.
  // ERRORS: as FileSystem; a directory that cannot be read stops the start.
  absl::StatusOr<BrokerEpoch> Start();

  // Sets the epoch of this broker's registration, for its later fetches and for the clean-shutdown
  // mark.
  void SetBrokerEpoch(BrokerEpoch epoch) { fetchers_.SetBrokerEpoch(epoch); }

  // Applies the options that may change while the broker runs: throttles, cordons, compaction, and
  // how long a silent producer is remembered. The latter counts once an image has other settings of
  // brokers.
  void SetOptions(const ReplicaManagerOptions& now);

  // Makes the partitions follow the image: created, removed, new roles, ISR, configs, brokers.
  // Costs O(changes). Logs open in the background; requests for a partition that is being opened
  // wait. REQUIRES: `delta` leads from the image of the last call (at first: the empty one) to
  // `image`. The first call comes once the image has the broker's own registration: earlier states
  // of the metadata log are history, and must not be applied. The first call also sets aside the
  // logs that were found at the start and that the image does not assign to this broker, and
  // removes those that have moved to others.
  // A large delta is applied in slices, between which other tasks run. `done` runs after the last
  // one, perhaps within the call; no other call may come before.
  void ApplyImage(ImagePtr image, const MetadataDelta& delta, Task done = nullptr);

  // Call it with the registrations of this broker's earlier processes, before the first ApplyImage.
  void NoteEarlierProcess(const BrokerImage& earlier) {
    shared_.follows_shutdown = earlier.in_controlled_shutdown;
  }
  // See Handover::IsPredicted.
  void PredictHandovers(bool predicts) { shared_.predicts_handovers = predicts; }

  // Call it for each change of the metadata, also before the first ApplyImage. A log that is found
  // later is removed, and not quarantined, if this broker has seen the deletion of its topic.
  void NoteDeletions(const MetadataImage& image, const MetadataDelta& delta);

  // Call it when `is_confirmed` turns false for a shutdown, so that the consumers of followers are
  // sent to their leaders before their connections close.
  void WakeConsumersOfFollowers();

  // Ends fetchers and all waiting requests, flushes and closes every log, and writes checkpoints.
  // If `clean`, and if there was no error, it also writes the clean-shutdown marks. `done` runs
  // once everything is on disk. Nothing but destruction may follow.
  void Stop(bool clean, Task done);

  // --- Requests: ReplicaApi ---

  void Append(AppendRequest request, AppendDone done) override;
  FetchId Fetch(FetchSpec spec, FetchDone done) override;
  void CancelFetch(FetchId id) override { purgatory_.Cancel(id); }
  void CompleteFetchOf(NodeId follower) override { purgatory_.CompleteFetchOf(follower); }
  void ListOffsets(std::vector<ListOffsetsQuery> queries, ListOffsetsDone done) override;
  void Trim(std::vector<TrimQuery> queries, TrimAllDone done) override;
  std::vector<EpochEndOutcome> EndOffsetsFor(
      const std::vector<EpochEndQuery>& queries) const override;
  std::optional<ProducerView> ViewProducer(const TopicPartition& partition, ProducerId id,
                                           ProducerEpoch epoch) const override;
  std::optional<std::vector<ProducerOutline>> Producers(
      const TopicPartition& partition) const override;
  void DescribeDirectories(const std::optional<std::set<TopicPartition>>& wanted,
                           DirectoriesDone done) override {
    directories_.Describe(wanted, std::move(done));
  }
  absl::Status MoveToDirectory(const TopicPartition& partition,
                               const std::string& directory) override {
    return directories_.Move(partition, directory);
  }
  std::map<NodeId, MonoTime> LeadersInDoubt() const override { return fetchers_.InDoubt(); }
  std::optional<Offset> LogEndOffset(const TopicPartition& partition) const override;
  void CountDelivered(const TopicPartition& partition, int64_t bytes, int64_t records) override;
  BackupBarriers* barriers() override { return &shared_.barriers; }
  void AddLeadersTo(pb::Cut* cut) const override;

  // --- Looking in ---

  // nullopt if the partition is not on this broker or its log is not open.
  std::optional<PartitionPositions> Positions(const TopicPartition& partition) const;

  // Unverified batches in [from, `upper`) of a replica here, leader or not. `upper` <= the log end.
  // The bytes may be copied out with LogReadResult::ToBytes.
  // ERRORS: kNotFound (no such replica or not open), kOutOfRange, kDataLoss.
  absl::StatusOr<LogReadResult> Read(const TopicPartition& partition, Offset from, Offset upper,
                                     int64_t max_bytes) const;
  // The same once they are verified; for coordinators, which read their partitions by themselves.
  // `done` may run within the call, and never runs if the replica is removed meanwhile.
  void ReadVerified(const TopicPartition& partition, Offset from, Offset upper, int64_t max_bytes,
                    PartitionReads::ReadDone done);
  // What ReadVerified gave from `offset` on has become corrupt since. The next read finds where.
  void ReportCorruption(const TopicPartition& partition, Offset offset);

  // From now on `observer` gets the events of the partitions of the topic with this name; for
  // partitions that are led now, calls are posted at once. `observer` has to outlive this object,
  // or be removed with nullptr.
  void Observe(const std::string& topic, PartitionObserver* observer) {
    observers_.Set(topic, observer);
  }

  ReplicaManagerStats stats() const;
  // Fills in the readings of logs, replicas and topics, except `replicas`. Does not read single
  // partitions.
  void Read(BrokerReadings* out) const;
  // Adds the readings of `count` partitions, from `from` on, to `out`. Returns the next partition,
  // if there are more.
  std::optional<TopicPartition> ReadReplicas(const TopicPartition& from, size_t count,
                                             std::vector<ReplicaReading>* out) const;
  // Those with a ReplicaLifecycle::unreadable_why; valid until the next task of the loop.
  std::vector<const Partition*> UnreadableReplicas() const;
  // The log directory of `partition`; empty if it is not on this broker.
  std::string DirectoryOf(const TopicPartition& partition) const;

  // --- For tests and simulation checkers ---

  // Null if the partition is not on this broker.
  Partition* Find(const TopicPartition& id) const { return assigned_.Find(id); }
  const Repairer& repairer() const { return repairer_; }
  const Compactor& compactor() const { return compactor_; }

 private:
  template <typename Outcome, typename Query, typename Done, typename Ask>
  void AskEach(const std::vector<Query>& queries, Done done, Ask ask);
  void TrimNow(std::vector<TrimQuery> queries, TrimAllDone done);
  // Runs retention on a few partitions and posts the rest.
  void RunRetention(TopicPartition from);
  void ArmRetention();
  // True if every node can follow compacted logs. If not, asks for that.
  bool MayCompact() const;

  ReplicaManagerOptions options_;
  PartitionEnv shared_;
  Throttles throttles_;
  LogManager logs_;
  FetchPurgatory purgatory_;
  TimeChecker times_;
  RetentionLog retention_log_;
  AssignedReplicas assigned_;
  LeaderFetchers fetchers_;
  Observers observers_;
  Repairer repairer_;
  Scrubber scrubber_;
  Compactor compactor_;
  ReplicaDirectories directories_;
  Timer retention_timer_;
  Guard guard_;
};

}  // namespace quorate
