#include "controller/handover/requested_handovers.h"

#include <algorithm>
#include <string>

#include "metadata/partition_health.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

TopicPartition NamedPartition(const MetadataImage& image, const std::string& name, int32_t index) {
  const TopicImage* const topic = image.FindTopicByName(name);
  return {topic == nullptr ? Uuid() : topic->id, PartitionIndex(index)};
}

bool HasSuccessor(const PartitionState* state) {
  return state != nullptr && state->leader != kNoNode && state->isr.size() > 1;
}

}  // namespace

std::vector<TopicPartition> RequestedHandovers(const pb::ElectLeadersRequest& request,
                                               const MetadataImage& image,
                                               const PartitionLookup& lookup) {
  std::vector<TopicPartition> partitions;
  if (request.unclean()) return partitions;
  if (request.all())
    partitions.assign(lookup.not_preferred().begin(), lookup.not_preferred().end());
  for (const auto& topic : request.topics()) {
    for (const int32_t index : topic.partitions())
      partitions.push_back(NamedPartition(image, topic.name(), index));
  }
  std::erase_if(partitions, [&image](const TopicPartition& partition) {
    const PartitionState* const state = image.FindPartition(partition);
    return !HasSuccessor(state) || state->leader == state->replicas.front() ||
           !Contains(state->isr, state->replicas.front());
  });
  return partitions;
}

std::vector<TopicPartition> RequestedHandovers(const pb::MovePartitionsRequest& request,
                                               const MetadataImage& image, const PartitionLookup&) {
  std::vector<TopicPartition> partitions;
  for (const auto& topic : request.topics()) {
    for (const auto& asked : topic.partitions()) {
      const TopicPartition partition = NamedPartition(image, topic.name(), asked.partition());
      const PartitionState* const state = image.FindPartition(partition);
      const auto& target = asked.target().values();
      if (!HasSuccessor(state) || std::ranges::count(target, state->leader.value()) > 0) continue;
      const auto is_in_sync = [state](int32_t id) { return Contains(state->isr, NodeId(id)); };
      if (Contains(state->move.adding, state->leader) ||
          (!target.empty() && std::ranges::all_of(target, is_in_sync))) {
        partitions.push_back(partition);
      }
    }
  }
  return partitions;
}

std::vector<TopicPartition> RequestedHandovers(const pb::ChangeBrokerRequest& request,
                                               const MetadataImage& image,
                                               const PartitionLookup& lookup) {
  std::vector<TopicPartition> partitions;
  if (request.change() != pb::ChangeBrokerRequest::UNREGISTER || request.validate_only())
    return partitions;
  const NodeId broker(request.broker_id());
  for (const TopicPartition& partition : lookup.PartitionsOf(broker)) {
    const PartitionState* const state = image.FindPartition(partition);
    if (HasSuccessor(state) && state->leader == broker) partitions.push_back(partition);
  }
  return partitions;
}

}  // namespace quorate
