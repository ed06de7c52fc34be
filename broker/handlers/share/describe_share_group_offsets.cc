// DescribeShareGroupOffsets (90): the start offset of each share partition from its share
// coordinator, and the lag from that and from its leader.
#include "proto/kafka/messages/describe_share_group_offsets.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/control/broker_links.h"
#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/serve.h"
#include "broker/replica/replica_requests.h"
#include "broker/share/share_service.h"
#include "proto/kafka/messages/list_offsets.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using ShareOffsets = kafka::DescribeShareGroupOffsetsResponse;
using ShareOffsetsOfGroup = ShareOffsets::DescribeShareGroupOffsetsResponseGroup;
using ShareOffset = ShareOffsets::DescribeShareGroupOffsetsResponsePartition;

// One request. Its response has all of its elements before the first pointer to one is taken.
class ShareOffsetsReader : public std::enable_shared_from_this<ShareOffsetsReader> {
 public:
  ShareOffsetsReader(Reply<ShareOffsets> reply, bool with_lag, ShareService* shares, ImagePtr image,
                     BrokerLinks* links)
      : all_(std::move(reply)),
        with_lag_(with_lag),
        shares_(shares),
        image_(std::move(image)),
        links_(links) {}

  void Start(const kafka::DescribeShareGroupOffsetsRequest& request) {
    all_.access().AsksForEach(request.groups);
    all_.response.groups.resize(request.groups.size());
    for (size_t i = 0; i < request.groups.size(); ++i) {
      const auto& asked = request.groups[i];
      ShareOffsetsOfGroup* const out = &all_.response.groups[i];
      out->group_id = asked.group_id;
      SetGroupError(
          CheckGroupRequest(all_.access(), AclOperation::kDescribe, asked.group_id, *shares_), out);
      if (out->error_code != 0) continue;
      if (!asked.topics) {
        // As in Kafka, an empty id is no error here; no group has it.
        if (!asked.group_id.empty()) ReadAll(out);
        continue;
      }
      for (const auto& topic : *asked.topics) AddTopic(topic.topic_name, topic.partitions, out);
      Read(out);
    }
    all_.Arrive();
  }

 private:
  void AddTopic(const std::string& name, const std::vector<int32_t>& partitions,
                ShareOffsetsOfGroup* out) {
    const bool is_allowed = all_.access().AllowsTopic(AclOperation::kDescribe, name);
    const TopicImage* const topic = is_allowed ? image_->FindTopicByName(name) : nullptr;
    auto& added = out->topics.emplace_back();
    added.topic_name = name;
    if (topic != nullptr) added.topic_id = topic->id;
    for (const int32_t index : partitions) {
      ShareOffset& partition = added.partitions.emplace_back();
      partition.partition_index = index;
      partition.start_offset = -1;
      if (!is_allowed) SetError(&partition, KafkaError::kTopicAuthorizationFailed);
    }
  }

  void ReadAll(ShareOffsetsOfGroup* out) {
    all_.Expect();
    shares_->Describe(
        out->group_id, [this, self = shared_from_this(), out](const ShareGroupDescription& group) {
          if (group.error.code != KafkaError::kGroupIdNotFound) SetGroupError(group.error, out);
          std::map<Uuid, std::vector<int32_t>> by_topic;
          for (const auto& [topic, index] : group.initialized)
            by_topic[topic].push_back(index.value());
          for (const auto& [id, partitions] : by_topic) {
            const TopicImage* const topic = image_->FindTopic(id);
            if (topic != nullptr &&
                all_.access().Shows(AclOperation::kDescribe, ResourceType::kTopic, topic->name))
              AddTopic(topic->name, partitions, out);
          }
          Read(out);
          all_.Arrive();
        });
  }

  void Read(ShareOffsetsOfGroup* group) {
    std::vector<StateCall> calls;
    std::vector<std::pair<TopicPartition, ShareOffset*>> outs;
    for (auto& topic : group->topics) {
      for (ShareOffset& partition : topic.partitions) {
        const TopicPartition id{topic.topic_id, PartitionIndex(partition.partition_index)};
        if (image_->FindPartition(id) == nullptr) continue;
        calls.push_back({StateCall::Kind::kSummary, {group->group_id, id}});
        outs.emplace_back(id, &partition);
      }
    }
    all_.Expect();
    shares_->store().CallAll(std::move(calls),
                             [this, self = shared_from_this(),
                              outs = std::move(outs)](const std::vector<StateResult>& results) {
                               for (size_t i = 0; i < outs.size(); ++i)
                                 Take(outs[i].first, results[i], outs[i].second);
                               all_.Arrive();
                             });
  }

  // The lag stays unknown if the leader does not answer.
  void Take(const TopicPartition& id, const StateResult& result, ShareOffset* out) {
    constexpr int16_t kListOffsetsVersion = 7;
    if (result.error != KafkaError::kNone) return SetError(out, result.error);
    out->start_offset = result.state.start;
    out->leader_epoch = std::max(result.state.leader_epoch.value(), 0);
    const NodeId leader = image_->FindPartition(id)->leader;
    if (!with_lag_ || out->start_offset < 0 || leader == kNoNode) return;
    kafka::ListOffsetsRequest request;
    request.replica_id = -1;
    request.topics.emplace_back().name = image_->FindTopic(id.topic_id)->name;
    auto& asked = request.topics.back().partitions.emplace_back();
    asked.partition_index = id.partition.value();
    asked.timestamp = kLatestTimestamp;
    all_.Expect();
    links_->Call(leader, request, kListOffsetsVersion,
                 [this, self = shared_from_this(), out, complete = result.complete_count](
                     const absl::StatusOr<kafka::ListOffsetsResponse>& response) {
                   if (response.ok() && !response->topics.empty()) {
                     for (const auto& end : response->topics[0].partitions) {
                       if (end.error_code != 0) continue;
                       out->lag = std::max<int64_t>(end.offset - out->start_offset - complete, 0);
                     }
                   }
                   all_.Arrive();
                 });
  }

  GatheredResponse<ShareOffsets> all_;
  const bool with_lag_;
  ShareService* const shares_;
  const ImagePtr image_;
  BrokerLinks* const links_;
};

void DescribeShareGroupOffsets(const RequestContext& context,
                               const kafka::DescribeShareGroupOffsetsRequest& request,
                               Reply<ShareOffsets> reply, ShareService* shares, ImageView* images,
                               BrokerLinks* links) {
  std::make_shared<ShareOffsetsReader>(std::move(reply), context.version() >= 1, shares,
                                       images->image(), links)
      ->Start(request);
}

}  // namespace

void ServeDescribeShareGroupOffsets(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeShareGroupOffsets);
}

}  // namespace quorate
