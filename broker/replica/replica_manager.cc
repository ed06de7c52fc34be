#include "broker/replica/replica_manager.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/config/topic_config.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/backup.pb.h"
#include "storage/log_producers.h"

namespace quorate {
namespace {

// Partitions one retention task looks at.
constexpr int kRetentionChunk = 200;

// How long a follower waits for an answer before it takes the connection for dead: what the leader
// may wait for records, and half of the rest of the lag time, so that the other half is left to
// connect and fetch anew before the leader takes the follower out of the ISR.
Micros FetchPatience(const ReplicaManagerOptions& options) {
  const Micros wait = options.replica_fetch_wait_max;
  return wait + std::clamp<Micros>((options.replica_lag_max - wait) / 2, Millis(500),
                                   std::chrono::seconds(30));
}

PartitionEnv PartitionEnvFor(const ReplicaManagerEnv& env) {
  PartitionEnv shared;
  static_cast<ReplicaManagerEnv&>(shared) = env;
  return shared;
}

FetcherEnv FetcherEnvFor(const PartitionEnv* shared, const ReplicaManagerOptions& options) {
  FetcherEnv fetchers{.shared = shared};
  fetchers.wait_max = options.replica_fetch_wait_max;
  fetchers.partition_max_bytes = options.replica_fetch_max_bytes;
  fetchers.response_max_bytes = options.replica_fetch_response_max_bytes;
  fetchers.patience = FetchPatience(options);
  if (options.log_directories.size() > 1) fetchers.flush_patience = WriteQueue::kStallAfter / 2;
  return fetchers;
}

// As RetentionLog::Setting.
std::string DescribeSetting(const MetadataImage& image, const ReplicaManagerOptions& options,
                            const std::string& topic, std::string_view key) {
  const ResolvedConfig found = ResolveTopicConfigKey(
      image, topic, options.broker, options.static_config, *FindTopicConfigKey(key));
  const bool is_default = found.source == ConfigSource::kDefault;
  return absl::StrFormat("%s=%s, %s%s", key, found.value, is_default ? "the " : "set for ",
                         SetFor(found.source));
}

}  // namespace

ReplicaManager::ReplicaManager(const ReplicaManagerEnv& env, ReplicaManagerOptions options)
    : options_(std::move(options)),
      shared_(PartitionEnvFor(env)),
      throttles_(env.loop),
      logs_(LogDirsEnv{env,
                       [this](const std::string& directory, const absl::Status& why) {
                         directories_.OnFailed(directory, why);
                       },
                       [this](const TopicPartition& id) { return assigned_.IsAssigned(id); },
                       [this] { return assigned_.image().index(); }, options_.log_directory_ids,
                       options_.request_memory_bytes},
            options_.log_directories, options_.checkpoint_interval),
      purgatory_(env.loop,
                 [this](const TopicPartition& id, FetchPartitionResult* error) -> Partition* {
                   if (Partition* const partition = Find(id)) return partition;
                   error->status = assigned_.Missing(id, &error->current_leader);
                   return nullptr;
                 }),
      times_(env.loop),
      retention_log_(env.loop,
                     [this](const std::string& topic, std::string_view key) {
                       return DescribeSetting(assigned_.image(), options_, topic, key);
                     }),
      assigned_(&shared_, options_, [this] { directories_.Start(options_.hanging_directories); }),
      fetchers_(FetcherEnvFor(&shared_, options_)),
      observers_(shared_),
      repairer_(shared_),
      scrubber_(shared_, MUTANT("never-scrub") ? Micros(0) : options_.scrub_interval),
      compactor_(shared_, options_.compaction, [this] { return MayCompact(); }),
      directories_(&shared_, assigned_),
      retention_timer_(env.loop) {
  shared_.partitions = &assigned_.all();
  shared_.logs = &logs_;
  shared_.purgatory = &purgatory_;
  shared_.times = &times_;
  shared_.repairer = &repairer_;
  shared_.retention_log = &retention_log_;
  shared_.throttles = &throttles_;
  throttles_.leader.SetRate(options_.leader_throttled_rate);
  throttles_.follower.SetRate(options_.follower_throttled_rate);
  directories_.mover().SetRate(options_.disk_move_rate);
  logs_.directories().SetCordoned(options_.cordoned_directories);
  shared_.fetchers = &fetchers_;
  shared_.observers = &observers_;
  shared_.broker = options_.broker;
  shared_.lag_max = options_.replica_lag_max;
  shared_.endpoint_of = [this](NodeId id) -> std::optional<Endpoint> {
    const BrokerImage* const broker = assigned_.image().FindBroker(id);
    if (broker == nullptr || broker->replication_listener.port == 0) return std::nullopt;
    return Endpoint{broker->replication_listener.host, broker->replication_listener.port};
  };
  shared_.brokers = [this](NodeId id) {
    const BrokerImage* const broker = assigned_.image().FindBroker(id);
    if (broker == nullptr) return BrokerView{};
    return BrokerView{broker->epoch, broker->IsActive(), broker->fenced,
                      &broker->failed_directories, &logs_.directories().stalled()};
  };
}

absl::StatusOr<BrokerEpoch> ReplicaManager::Start() {
  for (const std::string& path : options_.hanging_directories)
    logs_.directories().ByPath(path)->HangFromStart();
  return logs_.Start();
}

void ReplicaManager::SetOptions(const ReplicaManagerOptions& now) {
  options_.producer_id_expiration_ms = now.producer_id_expiration_ms;
  throttles_.leader.SetRate(now.leader_throttled_rate);
  throttles_.follower.SetRate(now.follower_throttled_rate);
  directories_.mover().SetRate(now.disk_move_rate);
  if (std::exchange(options_.cordoned_directories, now.cordoned_directories) !=
      now.cordoned_directories) {
    logs_.directories().SetCordoned(now.cordoned_directories);
  }
  compactor_.SetOptions(now.compaction);
  if (assigned_.has_applied_image()) compactor_.Start();
}

void ReplicaManager::ApplyImage(ImagePtr image, const MetadataDelta& delta, Task done) {
  directories_.OnNewImage();
  assigned_.Apply(std::move(image), delta, [this, done = std::move(done)]() mutable {
    if (!assigned_.is_stopping()) {
      ArmRetention();
      scrubber_.Start();
      compactor_.Start();
    }
    if (done) done();
  });
}

bool ReplicaManager::MayCompact() const {
  if (FeatureLevel(assigned_.image(), kMetadataLevelFeature, 0) >= kCompactionLevel) return true;
  if (shared_.on_level_needed) shared_.on_level_needed(kCompactionLevel);
  return false;
}

void ReplicaManager::NoteDeletions(const MetadataImage& image, const MetadataDelta& delta) {
  logs_.remover().deletions().Follow(
      image, delta,
      /*remembers=*/!assigned_.has_image() || directories_.failed_count() > 0);
}

void ReplicaManager::WakeConsumersOfFollowers() {
  for (const auto& [id, partition] : assigned_.all()) {
    if (partition->Is<replica::Following>()) partition->reads().watches().WakeAll();
  }
}

void ReplicaManager::Stop(bool clean, Task done) {
  shared_.loop->AssertOnLoop();
  fetchers_.Stop();
  retention_timer_.Cancel();
  scrubber_.Stop();
  repairer_.Stop();
  compactor_.Stop();
  directories_.mover().Stop();
  directories_.returns().Stop();
  assigned_.Stop(clean, std::move(done));
}

// --- Retention ---

void ReplicaManager::ArmRetention() {
  if (retention_timer_.is_set() || assigned_.is_stopping() || assigned_.all().empty()) return;
  retention_timer_.RunAfter(options_.retention_check_interval,
                            [this] { RunRetention(TopicPartition{}); });
}

void ReplicaManager::RunRetention(TopicPartition from) {
  if (assigned_.is_stopping()) return;
  if (shared_.barriers.cleanup.is_closed())
    return shared_.barriers.cleanup.Await([this, from] { RunRetention(from); });
  auto it = assigned_.all().lower_bound(from);
  for (int i = 0; i < kRetentionChunk && it != assigned_.all().end(); ++i, ++it) {
    it->second->maintenance().RunRetention();
  }
  if (it == assigned_.all().end()) return ArmRetention();
  shared_.loop->Post(guard_.Wrap([this, next = it->first] { RunRetention(next); }));
}

// --- Requests ---

void ReplicaManager::Append(AppendRequest request, AppendDone done) {
  shared_.loop->AssertOnLoop();
  Partition* const partition = Find(request.partition);
  if (partition == nullptr) {
    AppendOutcome outcome;
    outcome.status = assigned_.Missing(request.partition, &outcome.current_leader);
    done(std::move(outcome));
    return;
  }
  partition->appends().Append(std::move(request), std::move(done));
}

FetchId ReplicaManager::Fetch(FetchSpec spec, FetchDone done) {
  if (assigned_.is_stopping()) spec.max_wait = Micros(0);
  return purgatory_.Fetch(std::move(spec), std::move(done));
}

// Asks each partition by `ask(partition, query, done)`, and gives all answers at once, in order.
template <typename Outcome, typename Query, typename Done, typename Ask>
void ReplicaManager::AskEach(const std::vector<Query>& queries, Done done, Ask ask) {
  struct Gather {
    std::vector<Outcome> outcomes;
    Done done;
    size_t missing;
  };
  // One more than there are: an answer within a call below must not be the last.
  const auto gather = std::make_shared<Gather>(
      Gather{std::vector<Outcome>(queries.size()), std::move(done), queries.size() + 1});
  for (size_t i = 0; i < queries.size(); ++i) {
    const auto take = [gather, i](Outcome outcome) {
      gather->outcomes[i] = std::move(outcome);
      if (--gather->missing == 0) gather->done(std::move(gather->outcomes));
    };
    Partition* const partition = Find(queries[i].partition);
    if (partition != nullptr) {
      ask(partition, queries[i], take);
      continue;
    }
    Outcome outcome;
    outcome.status = assigned_.Missing(queries[i].partition);
    take(std::move(outcome));
  }
  if (--gather->missing == 0) gather->done(std::move(gather->outcomes));
}

void ReplicaManager::ListOffsets(std::vector<ListOffsetsQuery> queries, ListOffsetsDone done) {
  shared_.loop->AssertOnLoop();
  AskEach<ListOffsetsOutcome>(
      queries, std::move(done),
      [](Partition* partition, const ListOffsetsQuery& query, OffsetDone take) {
        partition->reads().FindOffset(query, std::move(take));
      });
}

void ReplicaManager::Trim(std::vector<TrimQuery> queries, TrimAllDone done) {
  if (!shared_.barriers.cleanup.is_closed() || queries.empty())
    return TrimNow(std::move(queries), std::move(done));
  // It waits for a backup, but not so long that the client gives up.
  const Micros wait = std::min<Micros>(queries.front().patience / 2, std::chrono::seconds(10));
  const auto trim = std::make_shared<Task>(
      [this, queries = std::move(queries), done = std::move(done)]() mutable {
        TrimNow(std::move(queries), std::move(done));
      });
  const auto once = guard_.Wrap([trim] {
    if (*trim) std::exchange(*trim, nullptr)();
  });
  shared_.barriers.cleanup.Await(once);
  shared_.loop->RunAfter(wait, once);
}

void ReplicaManager::TrimNow(std::vector<TrimQuery> queries, TrimAllDone done) {
  // Until the log start offset is in its checkpoint, a crash would bring the records back.
  TrimAllDone once_stored = [this, done = std::move(done)](std::vector<TrimOutcome> all) mutable {
    logs_.checkpoints().AfterWrites(
        [all = std::move(all), done = std::move(done)]() mutable { done(std::move(all)); });
  };
  AskEach<TrimOutcome>(queries, std::move(once_stored),
                       [](Partition* partition, const TrimQuery& query, TrimDone take) {
                         partition->maintenance().Trim(query, std::move(take));
                       });
}

std::optional<Offset> ReplicaManager::LogEndOffset(const TopicPartition& partition) const {
  const std::optional<PartitionPositions> positions = Positions(partition);
  return positions ? std::optional(positions->end_offset) : std::nullopt;
}

void ReplicaManager::CountDelivered(const TopicPartition& partition, int64_t bytes,
                                    int64_t records) {
  if (Partition* const found = Find(partition)) found->reads().CountDelivered(bytes, records);
}

std::vector<EpochEndOutcome> ReplicaManager::EndOffsetsFor(
    const std::vector<EpochEndQuery>& queries) const {
  std::vector<EpochEndOutcome> outcomes;
  outcomes.reserve(queries.size());
  for (const EpochEndQuery& query : queries) {
    Partition* const partition = Find(query.partition);
    if (partition != nullptr) {
      outcomes.push_back(partition->reads().EndOffsetFor(query));
    } else {
      outcomes.emplace_back().status = assigned_.Missing(query.partition);
    }
  }
  return outcomes;
}

std::optional<PartitionPositions> ReplicaManager::Positions(const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr) return std::nullopt;
  return partition->Positions();
}

std::optional<ProducerView> ReplicaManager::ViewProducer(const TopicPartition& id,
                                                         ProducerId producer,
                                                         ProducerEpoch epoch) const {
  const auto positions = Positions(id);
  if (!positions.has_value() || !positions->is_leader) return std::nullopt;
  ProducerView view;
  view.leader_epoch = positions->leader_epoch;
  view.end = positions->end_offset;
  const ProducerEntry* entry = Find(id)->log()->producers().table().Find(producer);
  if (entry == nullptr) return view;
  view.in_transaction = entry->epoch == epoch && entry->transaction_first_offset != kNoOffset;
  view.last_marker = entry->last_marker.offset;
  if (entry->epoch < epoch && entry->transaction_first_offset != kNoOffset) {
    view.has_older_transaction = true;
    const std::optional<LeaderEpoch> begun =
        Find(id)->log()->EpochAt(entry->transaction_first_offset);
    view.has_transaction_in_doubt =
        begun.value_or(LeaderEpoch(0)) < FirstCompleteEpoch(Find(id)->metadata());
  }
  return view;
}

std::optional<std::vector<ProducerOutline>> ReplicaManager::Producers(
    const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr || partition->log() == nullptr) return std::nullopt;
  std::vector<ProducerOutline> producers;
  for (const auto& [producer, entry] : partition->log()->producers().table().entries()) {
    producers.push_back({producer, entry.epoch, entry.last_sequence(), entry.last_timestamp,
                         entry.coordinator_epoch, entry.transaction_first_offset});
  }
  return producers;
}

absl::StatusOr<LogReadResult> ReplicaManager::Read(const TopicPartition& id, Offset from,
                                                   Offset upper, int64_t max_bytes) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr || partition->log() == nullptr) {
    return absl::NotFoundError(absl::StrFormat("partition %s-%d is not open here",
                                               id.topic_id.ToString(), id.partition.value()));
  }
  return partition->log()->Read(from, upper, max_bytes, true);
}

void ReplicaManager::ReadVerified(const TopicPartition& id, Offset from, Offset upper,
                                  int64_t max_bytes, PartitionReads::ReadDone done) {
  Partition* const partition = Find(id);
  if (partition == nullptr) return done(absl::NotFoundError("the partition is not on this broker"));
  partition->reads().ReadVerified({from, upper, max_bytes}, std::move(done));
}

void ReplicaManager::ReportCorruption(const TopicPartition& id, Offset offset) {
  const Partition* const partition = Find(id);
  if (partition != nullptr && partition->log() != nullptr) partition->log()->Distrust(offset);
}

std::string ReplicaManager::DirectoryOf(const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  return partition == nullptr ? std::string() : partition->directory();
}

// --- Readings ---

ReplicaManagerStats ReplicaManager::stats() const {
  ReplicaManagerStats stats;
  for (const auto& [id, partition] : assigned_.all()) {
    if (!partition->Is<replica::Offline>()) continue;
    ++stats.offline_partitions;
    stats.away_partitions +=
        partition->lifecycle().current().As<replica::Offline>().is_directory_absent();
  }
  stats.truncations = shared_.truncations;
  stats.disk_changes = shared_.disk_changes;
  stats.stray_directories = logs_.stray_count();
  return stats;
}

void ReplicaManager::Read(BrokerReadings* out) const {
  out->logs_opened = shared_.logs_opened;
  out->logs_opening = shared_.logs_opening;
  out->parked_fetches = purgatory_.parked_count();
  out->isr_shrinks = shared_.isr_shrinks;
  out->isr_expands = shared_.isr_expands;
  out->failed_isr_updates = shared_.failed_isr_updates;
  out->scrubbed_bytes = scrubber_.scrubbed_bytes();
  out->damaged_places = repairer_.corrupt_places();
  out->mended_places = repairer_.repaired_places();
  out->traffic = shared_.traffic.Sum();
  out->topics.reserve(shared_.traffic.topics().size());
  for (const auto& [topic, traffic] : shared_.traffic.topics()) {
    if (*traffic != TopicTraffic()) out->topics.emplace_back(topic, *traffic);
  }
}

std::optional<TopicPartition> ReplicaManager::ReadReplicas(const TopicPartition& from, size_t count,
                                                           std::vector<ReplicaReading>* out) const {
  for (auto it = assigned_.all().lower_bound(from); it != assigned_.all().end(); ++it) {
    if (count-- == 0) return it->first;
    const Log* const log = it->second->log();
    if (log == nullptr) continue;
    out->push_back({it->first, it->second->Is<replica::Leading>(), log->log_start_offset(),
                    it->second->high_watermark(), log->size_bytes()});
  }
  return std::nullopt;
}

std::vector<const Partition*> ReplicaManager::UnreadableReplicas() const {
  std::vector<const Partition*> unreadable;
  for (const auto& [id, partition] : assigned_.all()) {
    if (!partition->lifecycle().unreadable_why().ok()) unreadable.push_back(partition.get());
  }
  return unreadable;
}

void ReplicaManager::AddLeadersTo(pb::Cut* cut) const {
  for (const auto& [id, partition] : assigned_.all()) {
    const LeaderState* const leader = partition->leader_state();
    if (leader == nullptr) continue;
    const Log& log = *partition->log();
    pb::PartitionCut& out = *cut->add_partitions();
    out.set_topic_id(id.topic_id.ToBytes());
    out.set_partition(id.partition.value());
    out.set_leader(options_.broker.value());
    out.set_leader_epoch(leader->leader_epoch().value());
    out.set_epoch_start(leader->epoch_start().value());
    out.set_log_start(log.log_start_offset().value());
    out.set_high_watermark(partition->high_watermark().value());
    out.set_last_epoch(
        log.EpochAt(partition->high_watermark() - 1).value_or(kNoLeaderEpoch).value());
    out.set_last_stable(log.producers().LastStableOffset(partition->high_watermark()).value());
    out.set_gaps_to(log.compaction().gaps_to.value());
    out.set_size_bytes(log.size_bytes());
  }
}

}  // namespace quorate
