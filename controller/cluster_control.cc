#include "controller/cluster_control.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "controller/deleted_topics_control.h"
#include "controller/directory_choice.h"
#include "controller/level_gate.h"
#include "metadata/restored_broker.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

absl::Status CheckCluster(const ControllerConfig& config, const pb::CallerHeader& caller) {
  if (config.cluster_id.empty() || caller.cluster_id() == config.cluster_id) {
    return absl::OkStatus();
  }
  return KafkaStatus(
      KafkaError::kInconsistentClusterId,
      absl::StrFormat("this is cluster %s, not %s", config.cluster_id, caller.cluster_id()));
}

absl::Status CheckRegistration(const pb::RegisterBrokerRequest& request) {
  const auto invalid = [](const std::string& why) {
    return KafkaStatus(KafkaError::kInvalidRegistration, why);
  };
  if (request.caller().broker_id() < 0) return invalid("the broker id is negative");
  if (request.incarnation_id().size() != 16) return invalid("the incarnation id is no id");
  if (request.listeners_size() == 0) return invalid("there is no listener for clients");
  for (const std::string& id : request.log_directory_ids()) {
    if (id.size() != 16) return invalid("a log directory id is no id");
  }
  return absl::OkStatus();
}

absl::Status CheckRestoredDirectories(const BrokerImage* old,
                                      const pb::RegisterBrokerRequest& request, LogIndex now) {
  if (old == nullptr || !AwaitsRestoredBroker(*old)) return absl::OkStatus();
  // A rescue may have forgotten that the broker has joined, and elects by the logs in any case.
  const auto was_used = [](const auto& state) { return !state.noted_by().empty(); };
  if (RescuesBefore(now) > 0 && std::ranges::any_of(request.directory_states(), was_used))
    return absl::OkStatus();
  std::map<std::string, size_t> marks;
  for (const auto& state : request.directory_states()) ++marks[state.noted_by()];
  for (const auto& [mark, count] : marks) {
    if (mark == RestoredDirectoryMark(*old, count).ToBytes()) return absl::OkStatus();
  }
  return KafkaStatus(KafkaError::kInconsistentClusterId,
                     "this cluster was restored, and the broker lacks its part of that restore. "
                     "Check that log.dirs has all its directories, with their hidden files. If the "
                     "broker has run since the restore, the controllers have lost metadata: keep "
                     "its files, and rescue the quorum. Otherwise restore it into empty "
                     "directories, with the same --backup id and options as the other nodes");
}

// The process still has every log directory that it had.
bool HasDirectoriesOf(const BrokerImage& old, const pb::RegisterBrokerRequest& request) {
  return std::all_of(old.log_directories.begin(), old.log_directories.end(), [&](const Uuid& id) {
    const std::string bytes = id.ToBytes();
    return std::any_of(request.log_directory_ids().begin(), request.log_directory_ids().end(),
                       [&](const std::string& now) { return now == bytes; });
  });
}

// The broker says how it found each of its log directories.
bool TellsOfDirectories(const pb::RegisterBrokerRequest& request) {
  return request.directory_states_size() == request.log_directory_ids_size() &&
         request.directory_states_size() > 0;
}

// The processes of which the directory must have a note, unless somebody has put an old copy in its
// place. Empty: any will do.
std::vector<Uuid> ExpectedNotes(const BrokerImage& old, const Uuid& id) {
  for (size_t i = 0; i < old.log_directories.size() && i < old.noted_by.size(); ++i) {
    if (old.log_directories[i] != id || old.noted_by[i].is_zero()) continue;
    if (old.noted_by[i] == old.incarnation) return {old.incarnation};
    // The last process may have left its note and died before it could say so.
    return {old.noted_by[i], old.incarnation};
  }
  return {};
}

// How the replicas of a broker that registers anew stand. `by_directory`: the request tells how
// each log directory was found, and every node understands it.
ReplicationControl::Disks DisksOf(const BrokerImage& old, const pb::RegisterBrokerRequest& request,
                                  bool by_directory, const ChangeSet& changes) {
  const LogIndex now = changes.next_index();
  using Leaving = ReplicationControl::Leaving;
  // The marks of the last orderly stop are there: no note has to prove what they do.
  const bool nothing_lost = old.incarnation.ToBytes() == request.incarnation_id() ||
                            BrokerEpoch(request.previous_broker_epoch()) == old.epoch;
  ReplicationControl::Disks disks{
      .unknown = by_directory || nothing_lost ? Leaving::kFenced : Leaving::kUnclean, .known = {}};
  for (int i = 0; by_directory && i < request.log_directory_ids_size(); ++i) {
    const Uuid id = Uuid::FromBytes(request.log_directory_ids(i));
    const auto& state = request.directory_states(i);
    const Uuid noted_by =
        state.noted_by().size() == 16 ? Uuid::FromBytes(state.noted_by()) : Uuid();
    disks.found[id] = {noted_by, state.clean()};
    const std::vector<Uuid> expected = ExpectedNotes(old, id);
    // A rescue forgets the processes that used the directory after its copy was made.
    const bool is_newer = RescuesBefore(now) > RescuesBefore(LogIndex(old.epoch.value())) &&
                          state.noted_index() > old.epoch.value();
    const bool is_old_copy = !nothing_lost && !is_newer && !expected.empty() &&
                             std::ranges::count(expected, noted_by) == 0;
    if (is_old_copy) disks.expected[id] = expected;
    // The clean shutdown of an earlier process does not show that this is the newest copy.
    const bool is_clean =
        state.clean() && (noted_by == old.incarnation || AwaitsRestoredBroker(old) ||
                          !KnowsCandidates(changes.image()));
    Leaving& leaving = disks.known[id];
    leaving = nothing_lost  ? Leaving::kFenced
              : is_old_copy ? Leaving::kDiskChanged
              : is_clean    ? Leaving::kFenced
                            : Leaving::kUnclean;
    disks.unknown = std::max(disks.unknown, leaving);
  }
  if (!HasDirectoriesOf(old, request)) disks.unknown = Leaving::kDiskChanged;
  return disks;
}

pb::MetadataRecord RegistrationRecord(const pb::RegisterBrokerRequest& request, BrokerEpoch epoch,
                                      bool by_directory) {
  pb::MetadataRecord record;
  auto* out = record.mutable_register_broker();
  out->set_broker_id(request.caller().broker_id());
  out->set_incarnation_id(request.incarnation_id());
  out->set_broker_epoch(epoch.value());
  *out->mutable_listeners() = request.listeners();
  *out->mutable_replication_listener() = request.replication_listener();
  out->set_rack(request.rack());
  out->set_fenced(true);
  *out->mutable_log_directory_ids() = request.log_directory_ids();
  out->set_min_insync_replicas(request.min_insync_replicas());
  if (by_directory) {
    for (const auto& state : request.directory_states()) {
      out->add_noted_by(state.noted_by().size() == 16 ? state.noted_by() : Uuid().ToBytes());
    }
  }
  return record;
}

// A record that changes nothing of `broker` yet.
pb::MetadataRecord ChangeOf(const BrokerImage& broker) {
  pb::MetadataRecord record;
  record.mutable_broker_change()->set_broker_id(broker.id.value());
  record.mutable_broker_change()->set_broker_epoch(broker.epoch.value());
  return record;
}

bool SameListener(const BrokerListener& a, const pb::ListenerEndpoint& b) {
  return a.name == b.name() && a.host == b.host() && a.port == b.port() &&
         a.security_protocol == b.security_protocol();
}

// The registration holds what the request asks for, and has not begun to act.
bool IsRepeated(const BrokerImage& old, const pb::RegisterBrokerRequest& request) {
  // A live process that registers anew names the epoch it has; a copy that is late does not.
  const bool anew = !old.fenced && BrokerEpoch(request.previous_broker_epoch()) == old.epoch;
  if (old.incarnation.ToBytes() != request.incarnation_id() || anew || old.in_controlled_shutdown ||
      old.rack != request.rack() ||
      old.min_insync_replicas != std::max(request.min_insync_replicas(), 1) ||
      old.listeners.size() != static_cast<size_t>(request.listeners_size()) ||
      !SameListener(old.replication_listener, request.replication_listener()) ||
      old.log_directories.size() != static_cast<size_t>(request.log_directory_ids_size())) {
    return false;
  }
  for (size_t i = 0; i < old.listeners.size(); ++i) {
    if (!SameListener(old.listeners[i], request.listeners(static_cast<int>(i)))) return false;
  }
  return HasDirectoriesOf(old, request);
}

std::set<TopicPartition> KeptBy(const pb::RegisterBrokerRequest& request) {
  std::set<TopicPartition> kept;
  for (const auto& topic : request.kept()) {
    if (topic.topic_id().size() != 16) continue;
    for (const int32_t partition : topic.partitions()) {
      kept.insert({Uuid::FromBytes(topic.topic_id()), PartitionIndex(partition)});
    }
  }
  return kept;
}

}  // namespace

absl::Status ClusterControl::EpochGuard(const MetadataImage& image,
                                        const pb::CallerHeader& caller) const {
  Q_RETURN_IF_ERROR(CheckCluster(config_, caller));
  const BrokerImage* broker = image.FindBroker(NodeId(caller.broker_id()));
  if (broker == nullptr) {
    return KafkaStatus(KafkaError::kBrokerIdNotRegistered,
                       absl::StrFormat("broker %d is not registered", caller.broker_id()));
  }
  if (broker->epoch != BrokerEpoch(caller.broker_epoch())) {
    return KafkaStatus(
        KafkaError::kStaleBrokerEpoch,
        absl::StrFormat("broker %d is registered with epoch %d, not %d", caller.broker_id(),
                        broker->epoch.value(), caller.broker_epoch()));
  }
  return absl::OkStatus();
}

absl::Status ClusterControl::ClientGuard(const MetadataImage& image,
                                         const pb::CallerHeader& caller) const {
  if (caller.broker_id() < 0) return CheckCluster(config_, caller);
  return EpochGuard(image, caller);
}

absl::Status ClusterControl::Register(const pb::RegisterBrokerRequest& request, bool alive,
                                      ChangeSet* changes,
                                      const std::function<void(BrokerEpoch)>& on_epoch) const {
  Q_RETURN_IF_ERROR(CheckCluster(config_, request.caller()));
  Q_RETURN_IF_ERROR(CheckRegistration(request));
  Q_RETURN_IF_ERROR(CheckFollows(request.metadata_level(), changes->image()));
  const NodeId id(request.caller().broker_id());
  Q_RETURN_IF_ERROR(CheckSavesDiverged(id, request.metadata_level(), changes->image()));
  Q_RETURN_IF_ERROR(
      CheckRestoredDirectories(changes->image().FindBroker(id), request, changes->next_index()));
  // Its epoch would be an index that it has applied already, from another history.
  if (LogIndex(request.applied_index()) > changes->next_index()) {
    return KafkaStatus(
        KafkaError::kStaleBrokerEpoch,
        "the broker has metadata that this controller lacks. If it followed an earlier rescue that "
        "is lost, stop all nodes and rescue this controller again");
  }
  const bool by_directory = KnowsDirectories(changes->image()) && TellsOfDirectories(request);
  ReplicationControl::Disks disks{.unknown = ReplicationControl::Leaving::kUnclean, .known = {}};

  if (const BrokerImage* found = changes->image().FindBroker(id)) {
    const BrokerImage old = *found;
    // The old process has announced its shutdown, and the new one has found its clean-shutdown
    // mark.
    const bool has_stopped =
        old.in_controlled_shutdown && BrokerEpoch(request.previous_broker_epoch()) == old.epoch;
    if (alive && !has_stopped && old.incarnation.ToBytes() != request.incarnation_id()) {
      return KafkaStatus(
          KafkaError::kDuplicateBrokerRegistration,
          absl::StrFormat("another live process is registered as broker %d%s", id.value(),
                          old.listeners.empty() ? ""
                                                : ", at " + old.listeners.front().host + ":" +
                                                      std::to_string(old.listeners.front().port)));
    }
    disks = DisksOf(old, request, by_directory, *changes);
    if (IsRepeated(old, request)) {
      Reinstate(id, disks, changes);
      on_epoch(old.epoch);
      return absl::OkStatus();
    }
    // Else what an earlier process said of its disks, in a call that comes late, would make the
    // disks of the last one look like old copies.
    if (request.has_applied_index() && old.incarnation.ToBytes() != request.incarnation_id() &&
        LogIndex(request.applied_index()) <= LogIndex(old.epoch.value())) {
      return KafkaStatus(
          KafkaError::kStaleBrokerEpoch,
          absl::StrFormat("the process knew the metadata up to %d when it asked, and broker %d was "
                          "registered at %d",
                          request.applied_index(), id.value(), old.epoch.value()));
    }
    if (!old.fenced) SetFenced(old, true, changes);
  }
  // The registration comes last: a controller that fails half way leaves the old one in place, and
  // the process, registering again, is found as unclean again.
  replication_.RemoveBroker(id, disks, changes);
  changes->Then([this, id, disks, request, by_directory, on_epoch](ChangeSet* last) {
    DeletedTopicsControl::LoseReplica(id, disks, KeptBy(request), last);
    const BrokerEpoch epoch(last->next_index().value());
    last->Add(RegistrationRecord(request, epoch, by_directory));
    last->EndUnit();
    Reinstate(id, disks, last);
    on_epoch(epoch);
  });
  return absl::OkStatus();
}

void ClusterControl::Reinstate(NodeId id, const ReplicationControl::Disks& disks,
                               ChangeSet* changes) const {
  replication_.Reinstate(id, disks, changes);
  changes->Then([id, disks](ChangeSet* last) { DeletedTopicsControl::Reinstate(id, disks, last); });
}

void ClusterControl::SetFenced(const BrokerImage& broker, bool fenced, ChangeSet* changes) const {
  pb::MetadataRecord record = ChangeOf(broker);
  record.mutable_broker_change()->set_fenced(fenced);
  changes->Add(record);
  changes->EndUnit();
}

void ClusterControl::NoteDirectories(NodeId id, ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr || !KnowsDirectories(changes->image())) return;
  const std::vector<Uuid> all(broker->log_directories.size(), broker->incarnation);
  if (broker->noted_by == all) return;
  pb::MetadataRecord record = ChangeOf(*broker);
  record.mutable_broker_change()->set_noted(true);
  changes->Add(record);
  changes->EndUnit();
}

void ClusterControl::FailDirectories(NodeId id, const std::vector<Uuid>& failed,
                                     ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr || !KnowsMoves(changes->image())) return;
  std::vector<Uuid> all;  // a late heartbeat names fewer
  for (const Uuid& directory : broker->log_directories) {
    const bool is_named = std::find(failed.begin(), failed.end(), directory) != failed.end();
    if (is_named || broker->HasFailed(directory)) all.push_back(directory);
  }
  if (all == broker->failed_directories) return;
  pb::MetadataRecord record = ChangeOf(*broker);
  auto* const change = record.mutable_broker_change();
  for (const Uuid& one : all) change->mutable_failed_directories()->add_values(one.ToBytes());
  changes->Add(record);
  changes->EndUnit();
  replication_.RemoveFailed(id, changes);
}

void ClusterControl::ReturnDirectories(NodeId id, const std::vector<Uuid>& still_failed,
                                       ChangeSet* changes) const {
  const BrokerImage& broker = *changes->image().FindBroker(id);
  pb::MetadataRecord record = ChangeOf(broker);
  auto* const left = record.mutable_broker_change()->mutable_failed_directories();
  for (const Uuid& one : broker.failed_directories) {
    if (std::ranges::count(still_failed, one) > 0) left->add_values(one.ToBytes());
  }
  if (left->values_size() == std::ssize(broker.failed_directories)) return;
  changes->Add(record);
  changes->EndUnit();
  replication_.ElectLeaders(changes);
}

absl::Status ClusterControl::Unregister(NodeId id, ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr) {
    return KafkaStatus(KafkaError::kBrokerIdNotRegistered,
                       absl::StrFormat("broker %d is not registered", id.value()));
  }
  pb::MetadataRecord record;
  record.mutable_unregister_broker()->set_broker_id(id.value());
  record.mutable_unregister_broker()->set_broker_epoch(broker->epoch.value());
  if (!broker->fenced) SetFenced(BrokerImage(*broker), true, changes);
  replication_.RemoveBroker(id, ReplicationControl::Leaving::kFenced, changes);
  changes->Then([record](ChangeSet* last) {
    last->Add(record);
    last->EndUnit();
  });
  return absl::OkStatus();
}

void ClusterControl::Fence(NodeId id, ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr || broker->fenced) return;
  SetFenced(BrokerImage(*broker), true, changes);
  replication_.RemoveBroker(id, ReplicationControl::Leaving::kFenced, changes);
}

void ClusterControl::Unfence(NodeId id, ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr || !broker->fenced) return;
  SetFenced(BrokerImage(*broker), false, changes);
  replication_.ElectLeaders(changes);
}

void ClusterControl::BeginShutdown(NodeId id, ChangeSet* changes) const {
  const BrokerImage* broker = changes->image().FindBroker(id);
  if (broker == nullptr || broker->in_controlled_shutdown) return;
  pb::MetadataRecord record = ChangeOf(*broker);
  record.mutable_broker_change()->set_in_controlled_shutdown(true);
  changes->Add(record);
  changes->EndUnit();
  replication_.RemoveBroker(id, ReplicationControl::Leaving::kFenced, changes);
}

void ClusterControl::FinishRemovals(ChangeSet* changes) const {
  std::vector<NodeId> idle;
  std::vector<NodeId> failing;
  for (const auto& [id, broker] : changes->image().brokers()) {
    if (!broker.IsActive()) idle.push_back(id);
    if (!broker.failed_directories.empty()) failing.push_back(id);
  }
  for (NodeId id : failing) replication_.RemoveFailed(id, changes);
  for (NodeId id : idle) {
    replication_.RemoveBroker(id, ReplicationControl::Leaving::kFenced, changes);
  }
}

void ClusterControl::AllocateProducerIds(const pb::CallerHeader& caller, ProducerId first,
                                         int32_t count, ChangeSet* changes) const {
  pb::MetadataRecord record;
  record.mutable_producer_ids()->set_broker_id(caller.broker_id());
  record.mutable_producer_ids()->set_broker_epoch(caller.broker_epoch());
  record.mutable_producer_ids()->set_next_producer_id((first + count).value());
  changes->Add(record);
}

}  // namespace quorate
