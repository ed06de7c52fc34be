// OffsetDelete (47): a group forgets its place in partitions that none of its members reads.
#include "proto/kafka/messages/offset_delete.h"

#include <cstddef>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/offset_audit.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::OffsetDeleteRequest;
using kafka::OffsetDeleteResponse;

// Puts the coordinator's outcomes where no error is yet.
void FillDeletedOffsets(const GroupCoordinator::DeletedOffsets& outcome,
                        OffsetDeleteResponse* response, OffsetAudit* audit) {
  response->error_code = Code(outcome.error);
  if (outcome.error != KafkaError::kNone) response->topics.clear();
  size_t next = 0;
  for (auto& topic : response->topics) {
    for (auto& partition : topic.partitions) {
      if (partition.error_code == 0) partition.error_code = Code(outcome.partitions.at(next++));
      if (partition.error_code == 0) audit->Add(topic.name, partition.partition_index);
    }
  }
}

void OffsetDelete(const RequestContext& context, const OffsetDeleteRequest& request,
                  Reply<OffsetDeleteResponse> reply, ImageView* images, GroupCoordinator* groups,
                  const OffsetAudit::Sink* sink) {
  OffsetDeleteResponse response;
  Access& access = reply.access();
  if (!access.AllowsGroup(AclOperation::kDelete, request.group_id)) {
    return reply.Refuse(KafkaError::kGroupAuthorizationFailed);
  }
  std::vector<OffsetKey> keys;
  const ImagePtr image = images->image();
  for (const auto& topic : request.topics) {
    if (topic.partitions.empty()) continue;
    auto& out = response.topics.emplace_back();
    out.name = topic.name;
    const TopicImage* const known = image->FindTopicByName(topic.name);
    const KafkaError refusal = CheckByName(access, AclOperation::kRead, topic.name, known);
    for (const auto& partition : topic.partitions) {
      auto& result = out.partitions.emplace_back();
      result.partition_index = partition.partition_index;
      const PartitionIndex index(partition.partition_index);
      if (refusal != KafkaError::kNone) {
        result.error_code = Code(refusal);
      } else if (known->FindPartition(index) != nullptr) {
        keys.push_back({topic.name, partition.partition_index});
      } else {
        result.error_code = Code(KafkaError::kUnknownTopicOrPartition);
      }
    }
  }
  groups->DeleteOffsets(
      request.group_id, keys,
      [reply = std::move(reply), response = std::move(response),
       audit = OffsetAudit(sink, context, pb::OffsetChange::OFFSETS_DELETED, request.group_id)](
          const GroupCoordinator::DeletedOffsets& outcome) mutable {
        FillDeletedOffsets(outcome, &response, &audit);
        audit.Record();
        reply.Send(response);
      });
}

}  // namespace

void ServeOffsetDelete(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, OffsetDelete);
}

}  // namespace quorate
