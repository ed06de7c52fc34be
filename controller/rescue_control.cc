#include "controller/rescue_control.h"

#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/rescue.pb.h"

namespace quorate {

void RescueControl::OnLogs(const pb::TellLogsRequest& request, ChangeSet* changes) {
  const auto take = [&](const pb::TellLogsRequest::Partition& log, Offset end) {
    if (log.topic_id().size() != 16) return;
    const TopicPartition tp{Uuid::FromBytes(log.topic_id()), PartitionIndex(log.partition())};
    const PartitionState* const state = changes->image().FindPartition(tp);
    if (state == nullptr || !AwaitsLogs(*state)) return;
    told_[tp][NodeId(request.caller().broker_id())] = {BrokerEpoch(request.caller().broker_epoch()),
                                                       LeaderEpoch(log.leader_epoch()),
                                                       {LeaderEpoch(log.last_epoch()), end}};
    MaybeElect(tp, PartitionState(*state), changes);
  };
  for (const auto& log : request.partitions()) take(log, Offset(log.end_offset()));
  for (const auto& log : request.unreadable()) take(log, kNoOffset);
}

void RescueControl::AllowUnclean(const pb::ElectLeadersResponse& accepted,
                                 const MetadataImage& image) {
  for (const auto& named : accepted.topics()) {
    for (const auto& partition : named.partitions()) {
      if (partition.error() != 0) continue;
      const TopicPartition tp{image.FindTopicByName(named.name())->id,
                              PartitionIndex(partition.partition())};
      const PartitionState& state = *image.FindPartition(tp);
      if (AwaitsLogs(state)) unclean_in_[tp] = state.leader_epoch;
    }
  }
}

void RescueControl::MaybeElect(const TopicPartition& tp, const PartitionState& state,
                               ChangeSet* changes) {
  const MetadataImage& image = changes->image();
  const CanLead can_lead = CanLeadIn(image, state);
  std::map<NodeId, Told>& told = told_[tp];
  const auto rank = [&](NodeId id) {
    return std::pair(told[id].end, !Contains(state.move.adding, id));
  };
  NodeId furthest = kNoNode;
  bool has_all = true;
  for (const NodeId id : state.replicas) {
    if (!can_lead(id)) {
      has_all = false;
      continue;
    }
    const Told& of = told[id];
    if (of.broker_epoch != image.FindBroker(id)->epoch || of.leader_epoch != state.leader_epoch) {
      return;
    }
    if (HasWrongDisk(id, state.recovery)) has_all = false;
    if (of.end.second < Offset(0)) {
      has_all = false;
    } else if (furthest == kNoNode || rank(id) > rank(furthest)) {
      furthest = id;
    }
  }
  if (furthest == kNoNode) return;
  const auto allowed = unclean_in_.find(tp);
  const bool unclean = (allowed != unclean_in_.end() && allowed->second == state.leader_epoch) ||
                       replication_.RulesFor(image, image.FindTopic(tp.topic_id)->name).unclean;
  if (!has_all && !unclean) return;
  told_.erase(tp);
  unclean_in_.erase(tp);
  replication_.Update(tp, state, {.isr = {furthest}, .lost = {}, .recovered = !unclean}, changes);
}

}  // namespace quorate
