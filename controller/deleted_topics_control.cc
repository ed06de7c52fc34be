#include "controller/deleted_topics_control.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "controller/election.h"
#include "controller/level_gate.h"
#include "controller/marker_debts.h"
#include "controller/renamed_topic_acls.h"
#include "controller/report_error.h"
#include "metadata/config/topic_config.h"
#include "metadata/deleted_topics.h"
#include "metadata/disks.h"
#include "metadata/entry_records.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;
using Partition = pb::DeletedTopicRecord::Partition;

constexpr std::string_view kClosedKey = "quorate.closed";

ReplicaList ListOf(const google::protobuf::RepeatedField<int32_t>& ids) {
  ReplicaList list;
  for (const int32_t id : ids) list.push_back(NodeId(id));
  return list;
}

// A partition that moves stays where it was, unless that leaves too few complete replicas.
Partition Outline(const PartitionState& state) {
  ReplicaList whole = state.isr;
  whole.insert(whole.end(), state.elr.begin(), state.elr.end());
  ReplicaList replicas = whole.empty() ? state.replicas : state.Original();
  if (InOrderOf(replicas, whole).size() < std::min<size_t>(2, replicas.size())) {
    const ReplicaList added = Without(IntactCandidates(state), replicas);
    replicas.insert(replicas.end(), added.begin(), added.end());
  }
  Partition out;
  FillReplicas(replicas, out.mutable_replicas());
  FillReplicas(InOrderOf(replicas, whole), out.mutable_whole());
  if (AwaitsLogs(state)) out.add_whole(kNoNode.value());
  out.set_leader_epoch(state.leader_epoch.value());
  out.set_partition_epoch(state.partition_epoch.value());
  if (state.recovery != PartitionRecovery())
    *out.mutable_recovery() = RecoveryToProto(state.recovery);
  if (state.directories.empty()) return out;
  for (const NodeId id : replicas) out.add_directories(state.DirectoryOf(id).ToBytes());
  return out;
}

// Replicas, their directories and their exclusions; nothing else.
PartitionState PlacesOf(const Partition& partition) {
  PartitionState state;
  state.replicas = ListOf(partition.replicas());
  state.recovery = RecoveryFromProto(partition.recovery());
  for (const std::string& id : partition.directories()) {
    state.directories.push_back(id.size() == 16 ? Uuid::FromBytes(id) : Uuid());
  }
  return state;
}

ReplicaList IntactCandidatesOf(const Partition& partition) {
  PartitionState state = PlacesOf(partition);
  state.isr = ListOf(partition.whole());
  return InOrderOf(state.replicas, IntactCandidates(state));
}

// The candidate on `broker` has restarted after a crash, or on another disk. Returns false if that
// changes nothing.
bool DemoteCandidate(NodeId broker, const ReplicationControl::Disks& disks, Partition* partition) {
  using Leaving = ReplicationControl::Leaving;
  PartitionState state = PlacesOf(*partition);
  PartitionRecovery& recovery = state.recovery;
  const Leaving leaving = disks.Of(state.DirectoryOf(broker));
  if (leaving == Leaving::kFenced || !Contains(IntactCandidatesOf(*partition), broker))
    return false;
  if (leaving == Leaving::kUnclean) {
    if (Contains(recovery.unverified, broker)) return false;
    recovery.unverified.push_back(broker);
  } else {
    recovery.unverified = Without(recovery.unverified, broker);
    recovery.damaged.push_back(broker);
  }
  FillReplicas(Without(ListOf(partition->whole()), broker), partition->mutable_whole());
  if (partition->whole().empty() && recovery.unverified.empty()) {
    for (const auto& exclusion : disks.ExclusionsFor(broker, state)) {
      recovery.exclusions.push_back(exclusion);
    }
  }
  *partition->mutable_recovery() = RecoveryToProto(recovery);
  return true;
}

// The logs of a deleted topic were closed, so even a running broker cannot vouch for its own. The
// ISR of `state` has the replicas that should be complete.
void MaybeCompareKeptLogs(const ElectionRules& rules, const CanLead& can_lead,
                          PartitionState* state) {
  ReplicaList compared;
  for (const NodeId id : state->isr) {
    if (can_lead(id)) compared.push_back(id);
  }
  // Kept logs are flushed, so two are enough at either durability level.
  if (compared.size() >= 2) {
    state->recovery.damaged.clear();
  } else {
    compared = InOrderOf(state->replicas, IntactCandidates(*state));
    if (compared.size() < 2 || rules.min_insync_replicas < 2) return;
  }
  state->recovery.unverified = std::move(compared);
  state->isr.clear();
}

pb::MetadataRecord TopicRecordOf(const pb::DeletedTopicRecord& topic) {
  pb::MetadataRecord record;
  record.mutable_topic()->set_name(topic.name());
  record.mutable_topic()->set_topic_id(topic.topic_id());
  return record;
}

pb::MetadataRecord ConfigRecordOf(const pb::DeletedTopicRecord& topic,
                                  const pb::DeletedTopicRecord::Config& config) {
  const ConfigResource resource{ConfigResourceType::kTopic, topic.name()};
  return RecordOf(resource, config.name(), config.value());
}

// What the records of its return take in a batch, at most.
size_t BytesToRestore(const pb::DeletedTopicRecord& topic) {
  const auto cost = [](const pb::MetadataRecord& record) {
    return ChangeSet::RecordCost(record.ByteSizeLong());
  };
  size_t bytes = ChangeSet::kBatchCost + cost(TopicRecordOf(topic)) + ChangeSet::RecordCost(64);
  for (const auto& config : topic.configs()) bytes += cost(ConfigRecordOf(topic, config));
  for (const Partition& partition : topic.partitions()) {
    PartitionState widest = PlacesOf(partition);
    widest.isr = widest.replicas;
    widest.leader = widest.replicas.front();
    widest.leader_epoch = LeaderEpoch(INT32_MAX);
    widest.partition_epoch = PartitionEpoch(partition.partition_epoch() + 1);
    const pb::MetadataRecord record = RecordOf(Uuid::FromBytes(topic.topic_id()),
                                               PartitionIndex(topic.partitions_size()), widest);
    bytes += cost(record) + 8;  // the ISR may be split into several lists
  }
  return bytes;
}

void Put(pb::DeletedTopicRecord topic, ChangeSet* changes) {
  pb::MetadataRecord record;
  *record.mutable_deleted_topic() = std::move(topic);
  changes->AllowLargeUnits();
  changes->Add(record);
}

// A topic that works must not make way for one that cannot. `kept` has its complete logs as its
// ISR.
absl::Status CheckNotOnFailedDisk(const MetadataImage& image, const PartitionState& kept) {
  const ReplicaList& complete = kept.isr.empty() ? kept.replicas : kept.isr;
  if (std::ranges::any_of(complete, CanLeadIn(image, kept))) return absl::OkStatus();
  for (const NodeId id : complete) {
    const BrokerImage* const broker = image.FindBroker(id);
    if (broker == nullptr || broker->HasDirectoryOf(kept)) continue;
    return KafkaStatus(
        KafkaError::kTopicAlreadyExists,
        absl::StrFormat("its records are in a failed or absent log directory of broker %d, so the "
                        "newer topic stays. Repair that directory and try again",
                        id.value()));
  }
  return absl::OkStatus();
}

void Forget(const pb::DeletedTopicRecord& topic, ChangeSet* changes) {
  pb::DeletedTopicRecord gone;
  gone.set_topic_id(topic.topic_id());
  gone.set_name(topic.name());  // for people who read the log
  gone.set_gone(true);
  Put(std::move(gone), changes);
}

// True if `topic` has a replica on `broker` in a log directory that is not known to have room.
bool TakesScarceSpace(const pb::DeletedTopicRecord& topic, NodeId broker,
                      const pb::DisksRecord& disks) {
  return std::ranges::any_of(topic.partitions(), [&](const Partition& partition) {
    const PartitionState places = PlacesOf(partition);
    if (!Contains(places.replicas, broker)) return false;
    const pb::DisksRecord::Disk* const disk = FindDisk(disks, places.DirectoryOf(broker));
    return disk == nullptr || disk->usable_bytes() < 0 || disk->nearly_full();
  });
}

// The one that is meant, or nullptr.
const pb::DeletedTopicRecord* Find(const std::vector<pb::DeletedTopicRecord>& topics,
                                   const pb::RestoreTopicsRequest_Topic& wanted) {
  const pb::DeletedTopicRecord* found = nullptr;
  for (const auto& topic : topics) {
    if (!wanted.topic_id().empty()) {
      if (topic.topic_id() == wanted.topic_id()) return &topic;
    } else if (topic.name() == wanted.name() &&
               (found == nullptr || topic.deleted_ms() > found->deleted_ms())) {
      found = &topic;
    }
  }
  return found;
}

// A name that no topic has, nor a deleted one: "orders-meanwhile", "orders-meanwhile-2".
std::string NameToMakeWay(const MetadataImage& image, const std::string& name) {
  std::set<std::string> taken;
  for (const auto& topic : DeletedTopics(image)) taken.insert(topic.name());
  const std::string base = DisplacedNameOf(name);
  std::string next = base;
  for (int i = 2; taken.contains(next) || image.FindTopicByName(next) != nullptr; ++i) {
    next = absl::StrFormat("%s-%d", base, i);
  }
  return next;
}

}  // namespace

WallMillis DeletedTopicsControl::Keep(const TopicImage& topic, ChangeSet* changes) const {
  return KeepAs(topic.name, /*closed=*/false, topic, changes);
}

WallMillis DeletedTopicsControl::KeepAs(const std::string& name, bool closed,
                                        const TopicImage& topic, ChangeSet* changes) const {
  if (config_.deleted_topic_retention_ms <= 0) return 0;
  pb::MetadataRecord record;
  pb::DeletedTopicRecord& out = *record.mutable_deleted_topic();
  out.set_topic_id(topic.id.ToBytes());
  out.set_name(name);
  const WallMillis now = clock_.WallNow();
  out.set_deleted_ms(now);
  const int64_t longest = kKeptUntilRestored - 1 - now;
  out.set_kept_until_ms(closed ? kKeptUntilRestored
                               : now + std::min(config_.deleted_topic_retention_ms, longest));
  for (const auto& [index, state] : topic.partitions) *out.add_partitions() = Outline(state);
  const ConfigMap* const configs =
      changes->image().FindConfigs(ConfigResourceType::kTopic, topic.name);
  if (configs != nullptr) {
    for (const auto& [key, value] : *configs) {
      if (closed && key == kClosedKey) continue;
      auto* const config = out.add_configs();
      config->set_name(key);
      config->set_value(value);
    }
  }
  if (closed) {
    auto* const config = out.add_configs();
    config->set_name(std::string(kClosedKey));
    config->set_value("true");
  }
  const size_t most = quorum_.max_unit_bytes();
  changes->AllowLargeUnits();
  if (ChangeSet::RecordCost(record.ByteSizeLong()) + ChangeSet::kBatchCost + 256 > most ||
      BytesToRestore(out) > most || !changes->AddEntry(record, quorum_.Status()).ok()) {
    return 0;
  }
  return out.kept_until_ms();
}

void DeletedTopicsControl::Restore(const pb::RestoreTopicsRequest& request, ChangeSet* changes,
                                   pb::RestoreTopicsResponse* response) const {
  for (const auto& wanted : request.topics()) {
    auto* const out = response->add_topics();
    out->set_name(wanted.name());
    out->set_topic_id(wanted.topic_id());
    const std::vector<pb::DeletedTopicRecord> topics = DeletedTopics(changes->image());
    const pb::DeletedTopicRecord* const found = Find(topics, wanted);
    const ChangeSet::Mark mark = changes->Here();
    absl::Status status = KafkaStatus(
        wanted.topic_id().empty() ? KafkaError::kUnknownTopicOrPartition
                                  : KafkaError::kUnknownTopicId,
        "no such deleted topic is kept: its time was over, its space was needed, or it was deleted "
        "for good");
    if (found != nullptr) {
      out->set_name(found->name());
      out->set_topic_id(found->topic_id());
      status = RestoreOne(*found, changes, out);
    }
    if (status.ok()) {
      changes->EndUnit();
      continue;
    }
    changes->RollBack(mark);
    out->clear_displaced_name();
    out->clear_displaced_id();
    ReportError(status, out);
  }
}

absl::Status DeletedTopicsControl::Displace(const TopicImage& newer, ChangeSet* changes,
                                            pb::RestoreTopicsResponse_Topic* out) const {
  if (IsOwnedByRegistry(changes->image(), newer.name))
    return KafkaStatus(KafkaError::kTopicAlreadyExists, kSchemasAreOwned);
  const std::string name = NameToMakeWay(changes->image(), newer.name);
  // Coordinators would go on with another topic's state.
  if (IsInternalTopic(newer.name) || KeepAs(name, /*closed=*/true, newer, changes) == 0) {
    return KafkaStatus(KafkaError::kTopicAlreadyExists,
                       absl::StrFormat("there is a new topic '%s'; delete it first", newer.name));
  }
  pb::MetadataRecord record;
  record.mutable_remove_topic()->set_topic_id(newer.id.ToBytes());
  changes->Add(record);
  Q_RETURN_IF_ERROR(CopyTopicAcls(newer.name, name, changes));
  out->set_displaced_name(name);
  out->set_displaced_id(newer.id.ToBytes());
  return absl::OkStatus();
}

absl::Status DeletedTopicsControl::RestoreOne(const pb::DeletedTopicRecord& topic,
                                              ChangeSet* changes,
                                              pb::RestoreTopicsResponse_Topic* out) const {
  LeaderEpoch last = LastEpochsOfDeleted(changes->image())[topic.name()];
  if (const TopicImage* const newer = changes->image().FindTopicByName(topic.name())) {
    for (const auto& [index, state] : newer->partitions) last = std::max(last, state.leader_epoch);
    Q_RETURN_IF_ERROR(Displace(TopicImage(*newer), changes, out));
  }
  changes->Add(TopicRecordOf(topic));
  for (const auto& config : topic.configs()) {
    // One that counted for nothing, as it would have emptied a topic of coordinators.
    if (!ValidateTopicConfigOf(topic.name(), config.name(), config.value()).ok()) continue;
    changes->Add(ConfigRecordOf(topic, config));
  }
  const ElectionRules rules = replication_.RulesFor(changes->image(), topic.name());
  const MetadataImage image = changes->image();
  for (int32_t i = 0; i < topic.partitions_size(); ++i) {
    const Partition& kept = topic.partitions(i);
    PartitionState old = PlacesOf(kept);
    const CanLead can_lead = CanLeadIn(image, old);
    old.leader_recovering = AwaitedLogs(kept);
    if (!old.leader_recovering) old.isr = ListOf(kept.whole());
    old.leader_epoch = LeaderEpoch(kept.leader_epoch());
    old.partition_epoch = PartitionEpoch(kept.partition_epoch());
    if (!out->displaced_id().empty()) Q_RETURN_IF_ERROR(CheckNotOnFailedDisk(image, old));
    if (rules.keep_candidates) MaybeCompareKeptLogs(rules, can_lead, &old);
    PartitionChange change{.isr = {}, .lost = {}};
    for (const NodeId id : old.isr) {
      if (can_lead(id)) change.isr.push_back(id);
    }
    change.is_confirmed = true;
    PartitionState next = Next(old, change, rules, can_lead);
    // BytesToRestore has not counted a new one.
    next.recovery.first_idle_epoch =
        std::min(next.recovery.first_idle_epoch, old.recovery.first_idle_epoch);
    // Whoever remembers the epochs before the deletion, or those of the newer topic, knows that
    // these are newer.
    next.leader_epoch = last + 1;
    if (next.recovery.unclean_epoch != old.recovery.unclean_epoch)
      next.recovery.unclean_epoch = next.leader_epoch;
    next.partition_epoch = old.partition_epoch + 1;
    changes->Add(RecordOf(Uuid::FromBytes(topic.topic_id()), PartitionIndex(i), next));
  }
  Forget(topic, changes);
  if (changes->open_unit_bytes() > quorum_.max_unit_bytes()) {
    return KafkaStatus(
        KafkaError::kPolicyViolation,
        absl::StrFormat("both topics '%s' are too large to change places at once; delete the new "
                        "one first",
                        topic.name()));
  }
  return absl::OkStatus();
}

void DeletedTopicsControl::LoseReplica(NodeId broker, const ReplicationControl::Disks& disks,
                                       const std::set<TopicPartition>& kept, ChangeSet* changes) {
  using Leaving = ReplicationControl::Leaving;
  for (pb::DeletedTopicRecord& topic : DeletedTopics(changes->image())) {
    const Uuid id = Uuid::FromBytes(topic.topic_id());
    const bool compares_logs = KnowsCandidates(changes->image());
    bool changed = false;
    for (int32_t i = 0; i < topic.partitions_size(); ++i) {
      Partition& partition = *topic.mutable_partitions(i);
      if (compares_logs && partition.replicas_size() > 1) {
        changed |= DemoteCandidate(broker, disks, &partition);
        continue;
      }
      const bool is_only_copy = partition.replicas_size() == 1 && AwaitedLogs(partition) &&
                                partition.recovery().exclusions().empty();
      const ReplicaList whole = ListOf(is_only_copy ? partition.replicas() : partition.whole());
      if (!Contains(whole, broker)) continue;
      const Leaving leaving = disks.Of(PlacesOf(partition).DirectoryOf(broker));
      if (leaving == Leaving::kFenced) continue;
      // The last one is the best that is left, unless it has nothing.
      const bool all = leaving == Leaving::kDiskChanged;
      if (!all && (whole.size() == 1 || kept.contains({id, PartitionIndex(i)}))) continue;
      FillReplicas(Without(whole, broker), partition.mutable_whole());
      changed = true;
      if (!partition.whole().empty()) continue;
      PartitionState state = PlacesOf(partition);
      for (const ReplicaExclusion& exclusion : disks.ExclusionsFor(broker, state)) {
        state.recovery.exclusions.push_back(exclusion);
        *partition.mutable_recovery() = RecoveryToProto(state.recovery);
      }
    }
    if (!changed) continue;
    changes->EndUnit();
    Put(std::move(topic), changes);
    changes->EndUnit();
  }
}

void DeletedTopicsControl::Reinstate(NodeId broker, const ReplicationControl::Disks& disks,
                                     ChangeSet* changes) {
  for (pb::DeletedTopicRecord& topic : DeletedTopics(changes->image())) {
    bool changed = false;
    for (Partition& partition : *topic.mutable_partitions()) {
      const bool has_complete_replica = !IntactCandidatesOf(partition).empty();
      if (has_complete_replica || disks.RightDiskOf(broker, PlacesOf(partition)) == nullptr)
        continue;
      // A partition that awaits its logs is still elected by them.
      if (partition.whole().empty()) partition.add_whole(broker.value());
      partition.mutable_recovery()->clear_exclusions();
      changed = true;
    }
    if (!changed) continue;
    Put(std::move(topic), changes);
    changes->EndUnit();
  }
}

std::string DeletedTopicsControl::WhyNeeded(const MetadataImage& image, NodeId broker) {
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    for (const Partition& partition : topic.partitions()) {
      const PartitionState places = PlacesOf(partition);
      const ReplicaList whole = IntactCandidatesOf(partition);
      const auto is_substitute = [&](NodeId id) {
        const BrokerImage* const other = image.FindBroker(id);
        return id != broker && other != nullptr && other->HasDirectoryOf(places);
      };
      if (!Contains(places.replicas, broker) || std::ranges::any_of(whole, is_substitute)) continue;
      return absl::StrFormat(
          "%s the only whole copy of the deleted topic %s: restore that, or wait until it is gone",
          Contains(whole, broker) ? "has" : "may have", topic.name());
    }
  }
  return "";
}

void DeletedTopicsControl::RemoveExpired(ChangeSet* changes) const {
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(changes->image())) {
    if (Left(topic) > Millis(0)) continue;
    Forget(topic, changes);
    changes->EndUnit();
  }
  ForgetVoidMarkers(changes);
}

bool DeletedTopicsControl::MakeSpace(NodeId broker, ChangeSet* changes) {
  const pb::DisksRecord disks = DisksOf(changes->image(), broker);
  const std::vector<pb::DeletedTopicRecord> topics = DeletedTopics(changes->image());
  const pb::DeletedTopicRecord* oldest = nullptr;
  for (const pb::DeletedTopicRecord& topic : topics) {
    if (topic.kept_until_ms() == kKeptUntilRestored || !TakesScarceSpace(topic, broker, disks))
      continue;
    if (oldest == nullptr || topic.deleted_ms() < oldest->deleted_ms()) oldest = &topic;
  }
  if (oldest != nullptr) Forget(*oldest, changes);
  return oldest != nullptr;
}

std::optional<Micros> DeletedTopicsControl::UntilNextExpiry(const MetadataImage& image) const {
  if (HasVoidMarkers(image)) return Micros(0);
  std::optional<Micros> next;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    const Micros left = std::max<Micros>(Left(topic), Micros(0));
    next = std::min(next.value_or(left), left);
  }
  return next;
}

Millis DeletedTopicsControl::Left(const pb::DeletedTopicRecord& topic) const {
  return Millis(topic.kept_until_ms() - clock_.WallNow()) - clock_.AddedAge(topic.deleted_ms());
}

}  // namespace quorate
