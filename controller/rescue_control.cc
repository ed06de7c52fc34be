#include "controller/rescue_control.h"

#include "metadata/partition_health.h"
#include "proto/quorate/rescue.pb.h"

namespace quorate {

void RescueControl::OnLogs(const pb::TellLogsRequest& request, ChangeSet* changes) {
  for (const auto& log : request.partitions()) {
    if (log.topic_id().size() != 16) continue;
    const TopicPartition tp{Uuid::FromBytes(log.topic_id()), PartitionIndex(log.partition())};
    const PartitionState* const state = changes->image().FindPartition(tp);
    if (state == nullptr || !AwaitsLogs(*state)) continue;
    told_[tp][NodeId(request.caller().broker_id())] = {
        BrokerEpoch(request.caller().broker_epoch()),
        LeaderEpoch(log.leader_epoch()),
        {LeaderEpoch(log.last_epoch()), Offset(log.end_offset())}};
    MaybeElect(tp, PartitionState(*state), changes);
  }
}

void RescueControl::MaybeElect(const TopicPartition& tp, const PartitionState& state,
                               ChangeSet* changes) {
  const MetadataImage& image = changes->image();
  const CanLead can_lead = CanLeadIn(image, state);
  std::map<NodeId, Told>& told = told_[tp];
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
    if (furthest == kNoNode || of.end > told[furthest].end) furthest = id;
  }
  if (furthest == kNoNode) return;
  if (!has_all && !replication_.RulesFor(image, image.FindTopic(tp.topic_id)->name).unclean) return;
  told_.erase(tp);
  replication_.Update(tp, state, {.isr = {furthest}, .lost = {}, .recovered = has_all}, changes);
}

}  // namespace quorate
