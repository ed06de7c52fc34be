// AlterShareGroupOffsets (91): sets start offsets of an empty share group, which forgets what it
// has done with later records.
#include "proto/kafka/messages/alter_share_group_offsets.h"

#include <map>
#include <utility>

#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/offset_audit.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/share/share_service.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using AlteredShares = kafka::AlterShareGroupOffsetsResponse;

// The former start offset, which only the share coordinator has; see pb::OffsetChange.
constexpr int64_t kNotKnown = -2;

void AlterShareGroupOffsets(const RequestContext& context,
                            const kafka::AlterShareGroupOffsetsRequest& request,
                            Reply<AlteredShares> reply, ShareService* shares, ImageView* images,
                            const OffsetAudit::Sink* sink) {
  AlteredShares response;
  SetGroupError(CheckGroupRequest(reply.access(), AclOperation::kRead, request.group_id, *shares),
                &response);
  if (response.error_code != 0) return reply.Send(response);
  std::map<TopicPartition, int64_t> offsets;
  for (const auto& asked : request.topics) {
    const TopicImage* const topic = images->image()->FindTopicByName(asked.topic_name);
    const KafkaError refusal =
        CheckByName(reply.access(), AclOperation::kRead, asked.topic_name, topic);
    auto& out = response.responses.emplace_back();
    out.topic_name = asked.topic_name;
    if (refusal == KafkaError::kNone) out.topic_id = topic->id;
    for (const auto& partition : asked.partitions) {
      const PartitionIndex index(partition.partition_index);
      out.partitions.emplace_back().partition_index = index.value();
      if (refusal != KafkaError::kNone || topic->FindPartition(index) == nullptr) {
        SetError(&out.partitions.back(),
                 refusal != KafkaError::kNone ? refusal : KafkaError::kUnknownTopicOrPartition);
      } else {
        offsets[{topic->id, index}] = partition.start_offset;
      }
    }
  }
  OffsetAudit audit(sink, context, pb::OffsetChange::RESET, request.group_id);
  shares->AlterOffsets(
      request.group_id, offsets,
      [reply = std::move(reply), response = std::move(response), audit = std::move(audit),
       offsets](const ShareService::Changed& changed) mutable {
        SetGroupError(changed.error, &response);
        if (!changed.error.ok()) response.responses.clear();
        for (auto& topic : response.responses) {
          for (auto& out : topic.partitions) {
            const TopicPartition id{topic.topic_id, PartitionIndex(out.partition_index)};
            if (changed.failed.contains(id)) SetError(&out, changed.failed.at(id));
            if (out.error_code == 0)
              audit.Add(topic.topic_name, out.partition_index, kNotKnown, offsets.at(id));
          }
        }
        audit.Record();
        reply.Send(response);
      });
}

}  // namespace

void ServeAlterShareGroupOffsets(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterShareGroupOffsets);
}

}  // namespace quorate
