// ConsumerGroupDescribe (69): epochs, members and assignments of groups of the consumer type.
#include "proto/kafka/messages/consumer_group_describe.h"

#include <memory>
#include <string>
#include <utility>

#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/answer_errors.h"
#include "broker/handlers/authorized_operations.h"
#include "broker/handlers/serve.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using DescribedConsumers = kafka::ConsumerGroupDescribeResponse;

// Collects the groups of one response, each of which may wait for a commit.
class ConsumerGroupDescriber {
 public:
  ConsumerGroupDescriber(const kafka::ConsumerGroupDescribeRequest& request,
                         Reply<DescribedConsumers> reply, ImagePtr image)
      : reply_(std::move(reply)),
        image_(std::move(image)),
        with_operations_(request.include_authorized_operations),
        left_(request.group_ids.size()) {
    for (const std::string& id : request.group_ids) response_.groups.emplace_back().group_id = id;
  }

  Access& access() { return reply_.access(); }

  void Take(size_t index, const ConsumerGroupDescription& group) {
    auto& out = response_.groups[index];
    hides_topic_ = false;
    for (const auto& [id, member] : group.members) out.members.push_back(MemberOf(id, member));
    if (!group.error.ok()) {
      out.error_code = Code(group.error.code);
      if (!group.error.message.empty()) out.error_message = group.error.message;
    } else if (hides_topic_) {
      out.members.clear();
      SetError(&out, KafkaError::kTopicAuthorizationFailed,
               "the group consumes a topic that this user may not describe");
    } else {
      out.group_state = group.state;
      out.group_epoch = group.epoch;
      out.assignment_epoch = group.target_epoch;
      out.assignor_name = group.assignor;
      if (with_operations_) out.authorized_operations = GroupOperations(access(), out.group_id);
    }
    if (--left_ == 0) reply_.Send(response_);
  }

 private:
  DescribedConsumers::Member MemberOf(const std::string& id, const StoredMember& member) {
    const MemberProfile& profile = *member.profile;
    DescribedConsumers::Member out;
    out.member_id = id;
    out.instance_id = profile.instance_id;
    out.rack_id = profile.rack;
    out.member_epoch = member.progress.epoch;
    out.client_id = profile.client_id;
    out.client_host = profile.client_host;
    out.subscribed_topic_names = profile.topics;
    out.subscribed_topic_regex = profile.pattern;
    out.member_type = profile.is_classic() ? 0 : 1;
    PartitionSet held = IdsOf(member.progress.assigned);
    for (const HeldPartition& one : member.progress.revoking) held.push_back(one.id);
    out.assignment = Named(SortedSet(std::move(held)));
    out.target_assignment = Named(*member.target);
    return out;
  }

  DescribedConsumers::Assignment Named(const PartitionSet& partitions) {
    DescribedConsumers::Assignment out;
    for (const TopicPartition& id : partitions) AddToTopicArray(id, &out.topic_partitions);
    for (auto& entry : out.topic_partitions) {
      const TopicImage* const topic = image_->FindTopic(entry.topic_id);
      if (topic == nullptr) continue;
      entry.topic_name = topic->name;
      if (!access().AllowsTopic(AclOperation::kDescribe, topic->name)) hides_topic_ = true;
    }
    std::erase_if(out.topic_partitions, [](const auto& entry) { return entry.topic_name.empty(); });
    return out;
  }

  Reply<DescribedConsumers> reply_;
  const ImagePtr image_;
  const bool with_operations_;
  size_t left_;
  bool hides_topic_ = false;  // in the group that is being taken
  DescribedConsumers response_;
};

void ConsumerGroupDescribe(const RequestContext& /*context*/,
                           const kafka::ConsumerGroupDescribeRequest& request,
                           Reply<DescribedConsumers> reply, GroupCoordinator* groups,
                           ImageView* images) {
  reply.access().AsksForEach(request.group_ids);
  if (request.group_ids.empty()) return reply.Send({});
  const auto describer =
      std::make_shared<ConsumerGroupDescriber>(request, std::move(reply), images->image());
  for (size_t i = 0; i < request.group_ids.size(); ++i) {
    const std::string& id = request.group_ids[i];
    ConsumerGroupDescription rejected;
    rejected.error = groups->consumers().CheckEnabled();
    // Tools then ask for the classic group.
    if (!rejected.error.ok()) rejected.error.code = KafkaError::kUnsupportedVersion;
    if (!describer->access().AllowsGroup(AclOperation::kDescribe, id))
      rejected.error = {KafkaError::kGroupAuthorizationFailed};
    if (rejected.error.ok()) {
      groups->consumers().Describe(
          id, [describer, i](const ConsumerGroupDescription& group) { describer->Take(i, group); });
    } else {
      describer->Take(i, rejected);
    }
  }
}

}  // namespace

void ServeConsumerGroupDescribe(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ConsumerGroupDescribe);
}

}  // namespace quorate
