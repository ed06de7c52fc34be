// DeleteShareGroupOffsets (92): deletes the state that an empty share group has for some topics.
#include "proto/kafka/messages/delete_share_group_offsets.h"

#include <set>
#include <utility>

#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/offset_audit.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/share/share_service.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using DeletedShares = kafka::DeleteShareGroupOffsetsResponse;

void DeleteShareGroupOffsets(const RequestContext& context,
                             const kafka::DeleteShareGroupOffsetsRequest& request,
                             Reply<DeletedShares> reply, ShareService* shares, ImageView* images,
                             const OffsetAudit::Sink* sink) {
  DeletedShares response;
  SetGroupError(CheckGroupRequest(reply.access(), AclOperation::kDelete, request.group_id, *shares),
                &response);
  if (response.error_code != 0) return reply.Send(response);
  const ImagePtr image = images->image();
  std::set<Uuid> topics;
  for (const auto& asked : request.topics) {
    const TopicImage* const topic = image->FindTopicByName(asked.topic_name);
    auto& out = response.responses.emplace_back();
    out.topic_name = asked.topic_name;
    const KafkaError refusal =
        CheckByName(reply.access(), AclOperation::kRead, asked.topic_name, topic);
    if (refusal != KafkaError::kNone) {
      SetError(&out, refusal);
      continue;
    }
    out.topic_id = topic->id;
    topics.insert(topic->id);
  }
  OffsetAudit audit(sink, context, pb::OffsetChange::OFFSETS_DELETED, request.group_id);
  shares->DeleteOffsets(
      request.group_id, std::move(topics),
      [reply = std::move(reply), response = std::move(response), audit = std::move(audit),
       image](const ShareService::Changed& changed) mutable {
        SetGroupError(changed.error, &response);
        if (!changed.error.ok()) response.responses.clear();
        for (auto& out : response.responses) {
          const auto failed = changed.failed.lower_bound({out.topic_id, PartitionIndex(0)});
          if (failed != changed.failed.end() && failed->first.topic_id == out.topic_id)
            SetError(&out, failed->second);
          if (out.error_code != 0) {
            out.topic_id = Uuid();
            continue;
          }
          for (const auto& [index, state] : image->FindTopic(out.topic_id)->partitions)
            audit.Add(out.topic_name, index.value());
        }
        audit.Record();
        reply.Send(response);
      });
}

}  // namespace

void ServeDeleteShareGroupOffsets(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DeleteShareGroupOffsets);
}

}  // namespace quorate
