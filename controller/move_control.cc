#include "controller/move_control.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "controller/balance.h"
#include "controller/deleted_topics_control.h"
#include "controller/level_gate.h"
#include "controller/report_error.h"
#include "metadata/disks.h"
#include "metadata/drains.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

absl::Status CheckKnowsMoves(const MetadataImage& image) {
  if (KnowsMoves(image)) return absl::OkStatus();
  return KafkaStatus(KafkaError::kUnsupportedVersion,
                     "the version before could not read this: upgrade every node, and end the way "
                     "back with `quorate upgrade finish`");
}

absl::Status Invalid(const std::string& why) {
  return KafkaStatus(KafkaError::kInvalidReplicaAssignment, why);
}

absl::StatusOr<ReplicaList> ParseTarget(const MetadataImage& image, const PartitionState& old,
                                        const pb::IntList& target) {
  ReplicaList replicas;
  for (const int32_t number : target.values()) {
    const NodeId id(number);
    if (Contains(replicas, id)) return Invalid(absl::StrFormat("broker %d is named twice", number));
    replicas.push_back(id);
    if (Contains(old.replicas, id)) continue;
    if (image.FindBroker(id) == nullptr) {
      return Invalid(absl::StrFormat("broker %d is not registered", number));
    }
    if (IsDrained(image, id)) {
      return Invalid(absl::StrFormat("broker %d is drained: `quorate broker undrain %d` ends that",
                                     number, number));
    }
    if (IsCordoned(image, id)) {
      return Invalid(absl::StrFormat("all log directories of broker %d are cordoned", number));
    }
  }
  if (replicas.empty()) return Invalid("no replicas are assigned");
  return replicas;
}

// The replicas that are known to have the most.
const ReplicaList& BestOf(const PartitionState& partition) {
  if (!partition.isr.empty()) return partition.isr;
  return partition.elr.empty() ? partition.last_known_elr : partition.elr;
}

absl::Status SetDrained(NodeId broker, bool drained, const QuorumStatus& quorum,
                        ChangeSet* changes) {
  if (IsDrained(changes->image(), broker) == drained) return absl::OkStatus();
  Q_RETURN_IF_ERROR(CheckKnowsMoves(changes->image()));
  pb::MetadataRecord record;
  record.mutable_drain()->set_broker_id(broker.value());
  record.mutable_drain()->set_gone(!drained);
  return changes->AddEntry(record, quorum);
}

}  // namespace

void MoveControl::Move(const pb::MovePartitionsRequest& request, ChangeSet* changes,
                       pb::MovePartitionsResponse* response) {
  if (std::ssize(reassigned_at_) > 2 * static_cast<int64_t>(changes->image().partition_count())) {
    std::erase_if(reassigned_at_, [changes](const auto& one) {
      return changes->image().FindPartition(one.first) == nullptr;
    });
  }
  std::map<TopicPartition, LogIndex> changed;  // A request may name a partition twice.
  DirectoryChoice choice(&lookup_, &reports_);
  for (const auto& topic : request.topics()) {
    auto* const answered = response->add_topics();
    answered->set_name(topic.name());
    const TopicImage* const found = changes->image().FindTopicByName(topic.name());
    const Uuid id = found == nullptr ? Uuid() : found->id;
    for (const auto& asked : topic.partitions()) {
      auto* const out = answered->add_partitions();
      out->set_partition(asked.partition());
      const TopicPartition tp{id, PartitionIndex(asked.partition())};
      // If the log refused an earlier request, it may never reach the index that was noted for it.
      if (const auto last = reassigned_at_.find(tp); last != reassigned_at_.end())
        last->second = std::min(last->second, changes->first_index());
      const LogIndex before = changes->next_index();
      ReportError(MoveOne(tp, request, asked, &choice, changes), out);
      if (changes->next_index() > before) changed[tp] = changes->next_index();
    }
  }
  for (const auto& [tp, index] : changed) reassigned_at_[tp] = index;
}

void MoveControl::Activate(LogIndex index) {
  active_since_ = index;
  reassigned_at_.clear();
}

bool MoveControl::IsLate(const TopicPartition& tp, const pb::MovePartitionsRequest& request) const {
  const auto last = reassigned_at_.find(tp);
  return request.has_log_index() && !MUTANT("accept-late-reassignments") &&
         LogIndex(request.log_index()) <
             (last == reassigned_at_.end() ? active_since_ : last->second);
}

absl::Status MoveControl::MoveOne(const TopicPartition& tp,
                                  const pb::MovePartitionsRequest& request,
                                  const pb::MovePartitionsRequest_Partition& asked,
                                  DirectoryChoice* choice, ChangeSet* changes) const {
  const PartitionState* const old = changes->image().FindPartition(tp);
  if (old == nullptr) return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  if (IsLate(tp, request)) {
    const bool is_done = asked.has_target()
                             ? std::ranges::equal(asked.target().values(), NumbersOf(old->Target()))
                             : old->move.empty();
    if (is_done) return absl::OkStatus();
    return KafkaStatus(KafkaError::kRequestTimedOut,
                       "the reassignment or the active controller changed while this request was "
                       "on its way: send it again if it still applies");
  }
  PartitionChange::Target target;
  target.bytes_per_second = std::max<int64_t>(request.bytes_per_second(), 0);
  if (!asked.has_target()) {
    if (old->move.empty()) return KafkaStatus(KafkaError::kNoReassignmentInProgress);
    target.replicas = MUTANT("keep-cancelled-replicas") ? old->replicas : old->Original();
    return Begin(tp, std::move(target), choice, changes);
  }
  Q_ASSIGN_OR_RETURN(target.replicas, ParseTarget(changes->image(), *old, asked.target()));
  // As in Apache Kafka, a move under way counts as done.
  if (request.keep_replication_factor() && target.replicas.size() != old->Target().size()) {
    return KafkaStatus(KafkaError::kInvalidReplicationFactor,
                       absl::StrFormat("the replication factor would change from %d to %d",
                                       old->Target().size(), target.replicas.size()));
  }
  return Begin(tp, std::move(target), choice, changes);
}

absl::Status MoveControl::Begin(const TopicPartition& tp, PartitionChange::Target target,
                                DirectoryChoice* choice, ChangeSet* changes) const {
  const MetadataImage& image = changes->image();
  const PartitionState old = *image.FindPartition(tp);
  if (target.replicas != old.replicas) Q_RETURN_IF_ERROR(CheckKnowsMoves(image));
  const ReplicaList dropped = Without(old.move.adding, target.replicas);
  const ReplicaList& best = BestOf(old);
  const ElectionRules rules = replication_.RulesFor(image, image.FindTopic(tp.topic_id)->name);
  const bool unclean = rules.unclean;
  const ReplicaList candidates = IntactCandidates(old);
  const bool drops_candidate = !InOrderOf(dropped, candidates).empty();
  if (!dropped.empty() && (drops_candidate ? IsElectedByLogs(old) : AwaitsLogs(old)) && !unclean) {
    return Invalid(
        absl::StrFormat("broker %d would leave, and may have the only complete log: start it, or "
                        "allow an unclean election",
                        dropped.front().value()));
  }
  if (!best.empty() && Without(best, dropped).empty() && !unclean) {
    return Invalid(absl::StrFormat(
        "broker %d would leave, and none that stays has all records: wait until one is in sync",
        best.front().value()));
  }
  const bool promises_two_copies = rules.min_insync_replicas > 1 && old.replication_factor() > 1;
  if (drops_candidate && promises_two_copies && Without(candidates, dropped).size() < 2 &&
      !unclean) {
    return Invalid(absl::StrFormat(
        "without broker %d, only one replica would have all committed records: keep it in the "
        "assignment, wait until another replica is in sync, or set min.insync.replicas=1",
        InOrderOf(dropped, candidates).front().value()));
  }
  const ReplicaList coming = Without(target.replicas, old.replicas);
  if (!coming.empty()) Q_RETURN_IF_ERROR(choice->CheckNotAllOutdated(image, target.replicas));
  const std::vector<Uuid> directories = choice->For(image, coming);
  for (size_t i = 0; i < directories.size(); ++i) target.directories[coming[i]] = directories[i];
  replication_.Update(tp, old, {.isr = old.isr, .lost = {}, .target = std::move(target)}, changes);
  return absl::OkStatus();
}

absl::Status MoveControl::CheckRemoval(const MetadataImage& image, NodeId id) const {
  const auto refuse = [id](const std::string& why) {
    return KafkaStatus(KafkaError::kPolicyViolation,
                       absl::StrFormat("broker %d %s", id.value(), why));
  };
  if (const size_t replicas = lookup_.PartitionsOf(id).size(); replicas > 0) {
    return refuse(absl::StrFormat("still has %s: drain it first", Counted(replicas, "replica")));
  }
  if (const std::string why = DeletedTopicsControl::WhyNeeded(image, id); !why.empty()) {
    return refuse(why);
  }
  if (const BrokerImage* const broker = image.FindBroker(id); broker && broker->IsActive()) {
    return refuse("still runs, and would register again: stop it first");
  }
  return absl::OkStatus();
}

absl::Status MoveControl::ChangeBroker(const pb::ChangeBrokerRequest& request,
                                       const QuorumStatus& quorum, ChangeSet* changes) const {
  using Request = pb::ChangeBrokerRequest;
  const NodeId id(request.broker_id());
  const MetadataImage& image = changes->image();
  const bool is_registered = image.FindBroker(id) != nullptr;
  // Partitions may name a broker that was unregistered.
  const bool is_named = IsDrained(image, id) || !lookup_.PartitionsOf(id).empty();
  if (!is_registered && (!is_named || request.change() == Request::UNREGISTER)) {
    return KafkaStatus(KafkaError::kResourceNotFound,
                       absl::StrFormat("broker %d is not registered", id.value()));
  }
  switch (request.change()) {
    case Request::DRAIN:
    case Request::UNDRAIN:
      return SetDrained(id, request.change() == Request::DRAIN, quorum, changes);
    case Request::REMOVE:
      Q_RETURN_IF_ERROR(CheckRemoval(image, id));
      if (!is_registered) return SetDrained(id, false, quorum, changes);
      [[fallthrough]];
    case Request::UNREGISTER:
      Q_RETURN_IF_ERROR(cluster_.Unregister(id, changes));
      NoteDisks(id, pb::DisksRecord(), changes);
      return SetDrained(id, false, quorum, changes);
    default:
      return KafkaStatus(KafkaError::kInvalidRequest, "an unknown change of a broker");
  }
}

void MoveControl::MaybeBalance(ChangeSet* changes) {
  const MetadataImage image = changes->image();
  if (config_.balance == AutoBalance::kOff || !KnowsMoves(image) || !lookup_.moving().empty()) {
    return;
  }
  std::map<NodeId, size_t> counts;
  size_t fewest = SIZE_MAX;
  size_t most = 0;
  for (const auto& [id, broker] : image.brokers()) {
    if (!TakesReplicas(image, id)) continue;
    if (!broker.IsActive()) return;
    const size_t count = counts[id] = lookup_.PartitionsOf(id).size();
    fewest = std::min(fewest, count);
    most = std::max(most, count);
  }
  const bool has_new_broker = 2 * fewest < most;
  if (counts.empty() || most < fewest + 2 || counts == planned_for_ ||
      (config_.balance == AutoBalance::kNewBrokers && !has_new_broker)) {
    return;
  }
  std::vector<PlannedMove> plan = PlanRebalance(image, {});
  if (plan.empty()) planned_for_ = std::move(counts);
  DirectoryChoice choice(&lookup_, &reports_);
  for (PlannedMove& move : plan) {
    IgnoreError(
        Begin(move.partition, {std::move(move.target), {}, kUsualMoveSpeed}, &choice, changes),
        "nothing moves, so no replica leaves at once");
  }
}

}  // namespace quorate
