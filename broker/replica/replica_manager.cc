#include "broker/replica/replica_manager.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/partition/partition_directory.h"
#include "metadata/config/topic_config.h"
#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/partition_health.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log_producers.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

// Partitions one retention task looks at.
constexpr int kRetentionChunk = 200;
// Partitions of a delta that one task applies.
constexpr size_t kPartitionsPerSlice = 2000;

// How long a follower waits for an answer before it takes the connection for dead: what the leader
// may wait for records, and half of the rest of the lag time, so that the other half is left to
// connect and fetch anew before the leader takes the follower out of the ISR.
Micros FetchPatience(const ReplicaManagerOptions& options) {
  const Micros wait = options.replica_fetch_wait_max;
  return wait + std::clamp<Micros>((options.replica_lag_max - wait) / 2, Millis(500),
                                   std::chrono::seconds(30));
}

FetcherEnv FetcherEnvFor(const ReplicaManagerEnv& env, const ReplicaManagerOptions& options) {
  FetcherEnv fetchers;
  fetchers.loop = env.loop;
  fetchers.network = env.network;
  fetchers.random = env.random;
  fetchers.broker = options.broker;
  fetchers.wait_max = options.replica_fetch_wait_max;
  fetchers.partition_max_bytes = options.replica_fetch_max_bytes;
  fetchers.response_max_bytes = options.replica_fetch_response_max_bytes;
  fetchers.backoff = options.fetch_backoff;
  fetchers.patience = FetchPatience(options);
  if (options.log_directories.size() > 1) fetchers.flush_patience = WriteQueue::kStallAfter / 2;
  return fetchers;
}

}  // namespace

ReplicaManager::ReplicaManager(const ReplicaManagerEnv& env, ReplicaManagerOptions options)
    : env_(env),
      options_(std::move(options)),
      shared_(std::make_shared<PartitionEnv>()),
      throttles_(env.loop),
      logs_(LogDirsEnv{env.loop, env.pool, env.file_system, env.random,
                       [this](const std::string& directory, const absl::Status& why) {
                         OnDirectoryFailed(directory, why);
                       },
                       [this](const TopicPartition& id) { return IsAssigned(id); }, env.nearly_full,
                       env.on_space_needed, env.notes, [this] { return image_->index(); },
                       options_.log_directory_ids, env.read_pool, env.writers,
                       options_.request_memory_bytes},
            options_.log_directories, options_.checkpoint_interval),
      purgatory_(env.loop, [this](const TopicPartition& id,
                                  FetchPartitionResult* error) { return Resolve(id, error); }),
      times_(env.loop, env.pool),
      retention_log_(env.loop, [this](const std::string& topic,
                                      std::string_view key) { return SettingOf(topic, key); }),
      image_(std::make_shared<const MetadataImage>()),
      fetchers_(FetcherEnvFor(env, options_), [this](NodeId broker) { return EndpointOf(broker); }),
      observers_(env.loop, &partitions_.all()),
      repairer_({env.loop, env.network, options_.broker, &partitions_.all(),
                 [this](NodeId broker) { return EndpointOf(broker); }, options_.replica_lag_max}),
      scrubber_({env.loop, env.pool, &repairer_, env.random, &partitions_.all()},
                MUTANT("never-scrub") ? Micros(0) : options_.scrub_interval),
      compactor_(
          {env.loop, env.pool, env.random, &partitions_.all(), [this] { return MayCompact(); }},
          options_.compaction),
      mover_({env.loop, shared_.get(), env.file_system, &partitions_.all(), env.nearly_full}),
      returns_(ReturnsEnv()) {
  shared_->loop = env.loop;
  shared_->pool = env.pool;
  shared_->validation_pool = env.validation_pool;
  shared_->logs = &logs_;
  shared_->purgatory = &purgatory_;
  shared_->times = &times_;
  shared_->repairer = &repairer_;
  shared_->retention_log = &retention_log_;
  shared_->throttles = &throttles_;
  throttles_.leader.SetRate(options_.leader_throttled_rate);
  throttles_.follower.SetRate(options_.follower_throttled_rate);
  mover_.SetRate(options_.disk_move_rate);
  logs_.directories().SetCordoned(options_.cordoned_directories);
  shared_->holds_lease = env.holds_lease;
  shared_->await_lease = env.await_lease;
  shared_->isr_updater = env.isr_updater;
  shared_->events = this;
  shared_->broker = options_.broker;
  shared_->lag_max = options_.replica_lag_max;
  shared_->brokers = [this](NodeId broker) { return ViewOf(broker); };
  shared_->has_contact = [this](NodeId leader) {
    return fetchers_.HasContact(leader) && (!env_.is_confirmed || env_.is_confirmed());
  };
}

ReplicaManager::~ReplicaManager() {
  env_.loop->Cancel(retention_timer_);
  for (const auto& [id, partition] : partitions_.all()) partition->CancelTimers();
  departures_.CancelTimers();
  shared_->alive = false;
  shared_->barriers = {};  // postponed swaps own partitions, which own shared_
}

absl::StatusOr<BrokerEpoch> ReplicaManager::Start() {
  for (const std::string& path : options_.hanging_directories)
    logs_.directories().ByPath(path)->HangFromStart();
  return logs_.Start();
}

Partition* ReplicaManager::Find(const TopicPartition& id) const { return partitions_.Find(id); }

absl::Status ReplicaManager::Missing(const TopicPartition& id, LeaderHint* hint) const {
  const TopicImage* const topic = image_->FindTopic(id.topic_id);
  if (topic == nullptr) return KafkaStatus(KafkaError::kUnknownTopicId);
  const PartitionState* const state = topic->FindPartition(id.partition);
  if (state == nullptr) return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  *hint = LeaderHint{state->leader, state->leader_epoch};
  return KafkaStatus(KafkaError::kNotLeaderOrFollower);
}

std::shared_ptr<Partition> ReplicaManager::Resolve(const TopicPartition& id,
                                                   FetchPartitionResult* error) const {
  if (Partition* const partition = Find(id)) return partition->shared_from_this();
  error->status = Missing(id, &error->current_leader);
  return nullptr;
}

BrokerView ReplicaManager::ViewOf(NodeId broker) const {
  const BrokerImage* const image = image_->FindBroker(broker);
  if (image == nullptr) return {};
  return BrokerView{image->epoch, image->IsActive(), image->fenced, &image->failed_directories,
                    &logs_.directories().stalled()};
}

const ReplicaConfig& ReplicaManager::ConfigOf(const TopicImage& topic) {
  if (!latest_config_ || latest_config_->first != topic.id) {
    latest_config_ = {
        topic.id, ResolveReplicaConfig(*image_, topic.name, options_.broker, options_.static_config,
                                       options_.preallocate_bytes)};
    latest_config_->second.log.producer_id_expiration_ms = options_.producer_id_expiration_ms;
  }
  return latest_config_->second;
}

void ReplicaManager::SetOptions(const ReplicaManagerOptions& now) {
  options_.producer_id_expiration_ms = now.producer_id_expiration_ms;
  throttles_.leader.SetRate(now.leader_throttled_rate);
  throttles_.follower.SetRate(now.follower_throttled_rate);
  mover_.SetRate(now.disk_move_rate);
  if (std::exchange(options_.cordoned_directories, now.cordoned_directories) !=
      now.cordoned_directories) {
    logs_.directories().SetCordoned(now.cordoned_directories);
  }
  options_.compaction = now.compaction;
  compactor_.SetOptions(now.compaction);
  if (first_image_applied_) compactor_.Start();
}

// A delta that is being applied.
struct ReplicaManager::Applying {
  ImagePtr previous;
  std::vector<TopicPartition> partitions;  // those of deleted topics first
  size_t deleted = 0;
  size_t next = 0;
  std::vector<NodeId> brokers;
  bool tells_places = false;
  Task done;
};

void ReplicaManager::ApplyImage(ImagePtr image, const MetadataDelta& delta, Task done) {
  env_.loop->AssertOnLoop();
  if (stop_.has_begun) return done ? done() : void();
  QCHECK(!is_applying_);
  is_applying_ = true;
  QCHECK_LE(image_->index(), image->index());
  const ImagePtr previous = std::exchange(image_, std::move(image));
  latest_config_.reset();
  outdated_directories_.reset();
  if (!first_image_applied_ || TouchesDeletedTopics(delta)) {
    std::set<Uuid> deleted;
    for (const auto& topic : DeletedTopics(*image_))
      deleted.insert(Uuid::FromBytes(topic.topic_id()));
    logs_.restorable().SetDeletedTopics(std::move(deleted),
                                        QuarantineRuleForKeptLogs(*previous, *image_));
  }
  if (!first_image_applied_ || RescuesBefore(image_->index()) > RescuesBefore(previous->index()))
    logs_.remover().PurgeDeletedTopics(*image_);
  const auto level = FeatureLevel(*image_, kMetadataLevelFeature, 0);
  const bool knew = std::exchange(shared_->directories_known, level >= kDirectoriesLevel);
  shared_->candidates_known = level >= kCandidatesLevel;
  shared_->may_use_wal = level >= kWalLevel;
  throttles_.move_speed.Follow(*image_, delta);
  throttles_.moves.SetRate(throttles_.move_speed.share());
  const auto applying = std::make_shared<Applying>();
  for (const Uuid& topic : delta.topics_deleted) {
    for (auto it = partitions_.all().lower_bound({topic, PartitionIndex(0)});
         it != partitions_.all().end() && it->first.topic_id == topic; ++it) {
      applying->partitions.push_back(it->first);
    }
    shared_->traffic.Forget(topic);
  }
  applying->deleted = applying->partitions.size();
  applying->partitions.insert(applying->partitions.end(), delta.partitions.begin(),
                              delta.partitions.end());
  applying->previous = previous;
  applying->brokers.assign(delta.brokers.begin(), delta.brokers.end());
  applying->tells_places = !knew && shared_->directories_known;
  applying->done = std::move(done);
  ApplyConfigs(delta);
  ApplySlice(applying);
}

void ReplicaManager::ApplySlice(const std::shared_ptr<Applying>& applying) {
  const size_t slice = BUGGIFY("broker.apply_in_small_slices", 0.5) ? 2 : kPartitionsPerSlice;
  const size_t end = std::min(applying->next + slice, applying->partitions.size());
  for (size_t& i = applying->next; i < end && !stop_.has_begun; ++i) {
    if (i < applying->deleted) {
      Drop(applying->partitions[i], *applying->previous);
    } else {
      ApplyPartition(applying->partitions[i], *applying->previous);
    }
  }
  if (!stop_.has_begun && end < applying->partitions.size()) {
    return env_.loop->Post([shared = shared_, this, applying] {
      if (shared->alive) ApplySlice(applying);
    });
  }
  if (!stop_.has_begun) FinishApplying(*applying);
  is_applying_ = false;
  if (applying->done) applying->done();
}

void ReplicaManager::FinishApplying(Applying& applying) {
  // The first image holds this broker's registration: what it does not assign was taken away.
  if (!std::exchange(first_image_applied_, true)) {
    SetAsideUnassigned();
    mover_.Resume();
    for (const std::string& path : options_.hanging_directories)
      OnDirectoryFailed(path, absl::UnavailableError("a write has not returned since the start"));
    for (const auto& directory : logs_.directories()) {
      if (!directory->awaits_replay()) continue;
      OnDirectoryFailed(directory->path(), directory->replay_failure());
      returns_.Begin(directory.get());
    }
    LOG(INFO) << "this broker has " << partitions_.all().size() << " partitions";
  }
  if (applying.tells_places) {
    for (const auto& [id, partition] : partitions_.all())
      partition->Apply(*image_->FindPartition(id));
  }
  for (const NodeId broker : applying.brokers) fetchers_.OnBrokerChanged(broker);
  ArmRetention();
  scrubber_.Start();
  compactor_.Start();
}

bool ReplicaManager::MayCompact() const {
  if (FeatureLevel(*image_, kMetadataLevelFeature, 0) >= kCompactionLevel) return true;
  if (env_.on_level_needed) env_.on_level_needed(kCompactionLevel);
  return false;
}

void ReplicaManager::NoteDeletions(const MetadataImage& image, const MetadataDelta& delta) {
  logs_.remover().deletions().Follow(image, delta,
                                     /*remembers=*/!has_image() || failed_directories() > 0);
}

void ReplicaManager::SetAsideUnassigned() {
  logs_.remover().PurgeDeletedTopics(*image_);
  const auto is_assigned = [this](const std::string& directory_name) {
    const auto key = ParsePartitionDirectory(directory_name);
    const TopicImage* const topic = key ? image_->FindTopicByName(key->first) : nullptr;
    return topic != nullptr && IsAssigned({topic->id, key->second});
  };
  logs_.remover().SetAsideUnassigned(
      is_assigned, [this](const std::string& name, PartitionIndex index, LeaderEpoch log_epoch) {
        const TopicImage* const topic = image_->FindTopicByName(name);
        const PartitionState* const state =
            topic == nullptr ? nullptr : topic->FindPartition(index);
        if (topic != nullptr && MUTANT("delete-unassigned-logs")) return topic->id;
        return MustQuarantineAtStart(state, *image_, log_epoch) ? Uuid() : topic->id;
      });
}

void ReplicaManager::ApplyConfigs(const MetadataDelta& delta) {
  std::set<Uuid> topics;
  bool all = false;
  for (const ConfigResource& resource : delta.configs) {
    if (resource.type == ConfigResourceType::kTopic) {
      const TopicImage* const topic = image_->FindTopicByName(resource.name);
      if (topic != nullptr) topics.insert(topic->id);
    } else if (resource.type == ConfigResourceType::kBroker) {
      all = true;  // a broker's dynamic configs, or the cluster's
    }
  }
  if (all) {
    for (const auto& [id, partition] : partitions_.all()) topics.insert(id.topic_id);
  }
  for (const Uuid& id : topics) {
    const TopicImage* const topic = image_->FindTopic(id);
    if (topic == nullptr) continue;
    for (auto it = partitions_.all().lower_bound({id, PartitionIndex(0)});
         it != partitions_.all().end() && it->first.topic_id == id; ++it) {
      it->second->UpdateConfig(ConfigOf(*topic));
    }
  }
}

void ReplicaManager::ApplyPartition(const TopicPartition& id, const MetadataImage& previous) {
  const TopicImage* const topic = image_->FindTopic(id.topic_id);
  const PartitionState* const state =
      topic == nullptr ? nullptr : topic->FindPartition(id.partition);
  if (state == nullptr || !Contains(state->replicas, options_.broker)) {
    Drop(id, previous);
    return;
  }
  const bool is_new = Find(id) == nullptr;
  if (is_new) {
    const LogName name{topic->name, id.partition, id.topic_id};
    partitions_.Put(
        id, std::make_shared<Partition>(shared_, name, ConfigOf(*topic), !first_image_applied_));
  }
  const std::shared_ptr<Partition> partition = Find(id)->shared_from_this();
  partition->Apply(*state);  // it says in which log directory the replica is
  if (is_new) Open(partition);
}

void ReplicaManager::Open(const std::shared_ptr<Partition>& partition) {
  if (departures_.MayOpen(partition)) partition->StartOpen();
}

void ReplicaManager::Drop(const TopicPartition& id, const MetadataImage& previous) {
  const std::shared_ptr<Partition> partition = partitions_.Take(id);
  if (partition == nullptr) return;
  const Log* const log = partition->log();
  const LeaderEpoch log_epoch =
      log == nullptr ? kNoLeaderEpoch : log->latest_epoch().value_or(kNoLeaderEpoch);
  if (MustQuarantineReplica(options_.broker, id, partition->state(), previous, *image_,
                            log_epoch) &&
      !MUTANT("delete-unassigned-logs")) {
    to_quarantine_.insert(id);
  }
  departures_.Begin(partition);
  Retire(partition);
}

void ReplicaManager::Retire(const std::shared_ptr<Partition>& partition) {
  partition->Retire([this, weak = std::weak_ptr<Partition>(partition)](std::unique_ptr<Log> log) {
    if (const auto retired = weak.lock()) OnRetired(retired, std::move(log));
  });
}

void ReplicaManager::OnRetired(const std::shared_ptr<Partition>& partition,
                               std::unique_ptr<Log> log) {
  departures_.End(partition);
  returns_.NoteDeparture(partition);
  if (stop_.has_begun) {
    if (log != nullptr) {
      stop_.logs.push_back({partition->log_name(), std::move(log), partition->high_watermark()});
    }
    FinishStop();
    return;
  }
  const bool must_quarantine = to_quarantine_.erase(partition->id()) > 0;
  if (IsWanted(*partition)) {
    logs_.remover().Keep(partition->log_name(), std::move(log), partition->high_watermark());
  } else if (must_quarantine) {
    logs_.remover().SetAside(partition->log_name(), std::move(log));
  } else {
    logs_.remover().Remove(partition->log_name(), std::move(log));
  }
  for (const auto& next : departures_.TakeWaiting(*partition)) Open(next);
}

bool ReplicaManager::IsAssigned(const TopicPartition& id) const {
  const PartitionState* const state = image_->FindPartition(id);
  return state != nullptr && Contains(state->replicas, options_.broker);
}

bool ReplicaManager::IsWanted(const Partition& partition) const {
  return IsAssigned(partition.id()) ||
         logs_.restorable().deleted_topics()->contains(partition.id().topic_id);
}

void ReplicaManager::WakeConsumersOfFollowers() {
  for (const auto& [id, partition] : partitions_.all()) {
    if (partition->role() == Partition::Role::kFollower) partition->reads().watches().WakeAll();
  }
}

void ReplicaManager::Stop(bool clean, Task done) {
  env_.loop->AssertOnLoop();
  QCHECK(!stop_.has_begun);
  stop_.has_begun = true;
  stop_.is_clean = clean;
  stop_.done = std::move(done);
  fetchers_.Stop();
  env_.loop->Cancel(retention_timer_);
  retention_timer_ = TimerId::kNone;
  scrubber_.Stop();
  repairer_.Stop();
  compactor_.Stop();
  mover_.Stop();
  returns_.Stop();
  purgatory_.AnswerAll();
  departures_.DropWaiting();
  auto partitions = partitions_.TakeAll();
  // All are noted before the first retires, so that the stop ends once and last.
  for (const auto& [id, partition] : partitions) departures_.Begin(partition);
  for (const auto& [id, partition] : partitions) Retire(partition);
  if (partitions.empty()) FinishStop();
}

void ReplicaManager::FinishStop() {
  if (!departures_.empty() || !stop_.done) return;
  logs_.CloseAll(std::exchange(stop_.logs, {}), stop_.is_clean, fetchers_.broker_epoch(),
                 std::exchange(stop_.done, nullptr));
}

std::vector<TopicPartition> ReplicaManager::Leaderships() const {
  std::vector<TopicPartition> led;
  for (const auto& [id, partition] : partitions_.all()) {
    if (partition->state().leader == options_.broker) led.push_back(id);
  }
  return led;
}

// --- Fetchers ---

std::optional<Endpoint> ReplicaManager::EndpointOf(NodeId broker) const {
  const BrokerImage* const image = image_->FindBroker(broker);
  if (image == nullptr || image->replication_listener.port == 0) return std::nullopt;
  return Endpoint{image->replication_listener.host, image->replication_listener.port};
}

void ReplicaManager::OnFollowingChanged(Partition* partition) {
  if (!stop_.has_begun) fetchers_.OnFollowingChanged(partition);
}

// --- Observers ---

void ReplicaManager::Observe(const std::string& topic, PartitionObserver* observer) {
  observers_.Set(topic, observer);
  if (observer == nullptr) return;
  for (const auto& [id, partition] : partitions_.all()) {
    if (partition->log_name().topic != topic) continue;
    if (partition->role() == Partition::Role::kLeader) OnBecomeLeader(partition.get());
  }
}

void ReplicaManager::OnBecomeLeader(Partition* partition) {
  observers_.OnBecomeLeader(*partition);
  if (!env_.on_open_transactions || !partition->log()->producers().table().FirstOpenTransaction())
    return;
  env_.loop->Post([shared = shared_, this, id = partition->id()] {
    if (shared->alive) env_.on_open_transactions(id);
  });
}

void ReplicaManager::OnStopLeading(Partition* partition) {
  repairer_.producers().Forget(partition->id());
  observers_.OnStopLeading(*partition);
}

void ReplicaManager::OnHighWatermarkMoved(Partition* partition) {
  observers_.OnHighWatermarkMoved(*partition);
}

// --- Retention, figures ---

void ReplicaManager::ArmRetention() {
  if (retention_timer_ != TimerId::kNone || stop_.has_begun || partitions_.all().empty()) return;
  retention_timer_ = env_.loop->RunAfter(options_.retention_check_interval, [this] {
    retention_timer_ = TimerId::kNone;
    RunRetention(TopicPartition{});
  });
}

std::string ReplicaManager::SettingOf(const std::string& topic, std::string_view key) const {
  const ResolvedConfig found = ResolveTopicConfigKey(
      *image_, topic, options_.broker, options_.static_config, *FindTopicConfigKey(key));
  const bool is_default = found.source == ConfigSource::kDefault;
  return absl::StrFormat("%s=%s, %s%s", key, found.value, is_default ? "the " : "set for ",
                         SetFor(found.source));
}

void ReplicaManager::RunRetention(TopicPartition from) {
  if (stop_.has_begun) return;
  if (shared_->barriers.cleanup.is_closed())
    return shared_->barriers.cleanup.Await([this, from] { RunRetention(from); });
  auto it = partitions_.all().lower_bound(from);
  for (int i = 0; i < kRetentionChunk && it != partitions_.all().end(); ++i, ++it) {
    it->second->maintenance().RunRetention();
  }
  if (it == partitions_.all().end()) {
    ArmRetention();
    return;
  }
  env_.loop->Post([shared = shared_, this, next = it->first] {
    if (shared->alive) RunRetention(next);
  });
}

ReplicaManagerStats ReplicaManager::stats() const {
  ReplicaManagerStats stats;
  for (const auto& [id, partition] : partitions_.all()) {
    ++stats.partitions;
    if (partition->role() == Partition::Role::kOffline) ++stats.offline_partitions;
    if (partition->is_away()) ++stats.away_partitions;
    const LeaderState* const leader = partition->leader_state();
    if (leader == nullptr) continue;
    ++stats.leaders;
    if (leader->isr().size() < leader->replication_factor()) ++stats.under_replicated;
    if (!leader->HasMinIsr(partition->config().min_isr)) ++stats.under_min_isr;
  }
  stats.parked_fetches = purgatory_.parked_count();
  stats.isr_shrinks = shared_->isr_shrinks;
  stats.isr_expands = shared_->isr_expands;
  stats.failed_isr_updates = shared_->failed_isr_updates;
  stats.truncations = shared_->truncations;
  stats.disk_changes = shared_->disk_changes;
  stats.stray_directories = logs_.stray_count();
  stats.scrubbed_bytes = scrubber_.scrubbed_bytes();
  stats.damaged_places = repairer_.corrupt_places();
  stats.mended_places = repairer_.repaired_places();
  stats.compactions = compactor_.stats().jobs;
  stats.uncompactable = static_cast<int64_t>(compactor_.troubled_count());
  return stats;
}

}  // namespace quorate
