// DeleteRecords (21): the oldest records of partitions go before their time.
#include "proto/kafka/messages/delete_records.h"

#include <glog/logging.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "broker/control/image_view.h"
#include "broker/handlers/offset_audit.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/replica/replica_api.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DeleteRecordsRequest;
using kafka::DeleteRecordsResponse;
using kafka::KafkaError;

struct Place {
  size_t topic;
  size_t partition;
};

KafkaError DeleteRecordsError(const MetadataImage& image, const std::string& name,
                              const TopicImage* topic, PartitionIndex partition) {
  if (IsInternalTopic(name) || IsOwnedByRegistry(image, name))
    return KafkaError::kInvalidTopicException;
  const bool there = topic != nullptr && topic->FindPartition(partition) != nullptr;
  return there ? KafkaError::kNone : KafkaError::kUnknownTopicOrPartition;
}

// Says in the server's log who deleted what.
void TellOfTrims(const DeleteRecordsResponse& response, const std::string& client) {
  for (const auto& topic : response.topics) {
    std::string trimmed;
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != 0) continue;
      trimmed += absl::StrFormat("%s%d from %d", trimmed.empty() ? "" : ", ",
                                 partition.partition_index, partition.low_watermark);
    }
    if (trimmed.empty()) continue;
    LOG(INFO) << topic.name << ": records deleted as " << client
              << " asked; the partitions begin: " << trimmed;
  }
}

void DeleteRecords(const RequestContext& context, const DeleteRecordsRequest& request,
                   Reply<DeleteRecordsResponse> reply, ImageView* images, ReplicaApi* replicas,
                   const OffsetAudit::Sink* sink) {
  auto response = std::make_shared<DeleteRecordsResponse>();
  const ImagePtr image = images->image();
  Access& access = reply.access();
  access.AsksForEach(request.topics);
  std::vector<TrimQuery> queries;
  std::vector<Place> places;
  for (const auto& asked : request.topics) {
    auto& out = response->topics.emplace_back();
    out.name = asked.name;
    const TopicImage* const topic = image->FindTopicByName(asked.name);
    const bool allowed = access.AllowsTopic(AclOperation::kDelete, asked.name);
    for (const auto& partition : asked.partitions) {
      auto& answer = out.partitions.emplace_back();
      answer.partition_index = partition.partition_index;
      answer.low_watermark = -1;
      const PartitionIndex index(partition.partition_index);
      const KafkaError refusal = allowed ? DeleteRecordsError(*image, asked.name, topic, index)
                                         : KafkaError::kTopicAuthorizationFailed;
      answer.error_code = Code(refusal);
      if (refusal != KafkaError::kNone) continue;
      queries.push_back(
          {{topic->id, index}, Offset(partition.offset), Millis(std::max(request.timeout_ms, 0))});
      places.push_back({response->topics.size() - 1, out.partitions.size() - 1});
    }
  }
  if (queries.empty()) return reply.Send(*response);
  std::string client = absl::StrFormat("client '%s' at %s", absl::CHexEscape(context.client_id()),
                                       context.connection->peer.host);
  replicas->Trim(
      std::move(queries), [response, places = std::move(places), client = std::move(client),
                           audit = OffsetAudit(sink, context, pb::OffsetChange::RECORDS_DELETED),
                           reply = std::move(reply)](const std::vector<TrimOutcome>& all) mutable {
        QCHECK_EQ(all.size(), places.size());
        for (size_t i = 0; i < all.size(); ++i) {
          auto& answer = response->topics[places[i].topic].partitions[places[i].partition];
          answer.error_code = Code(ErrorByName(all[i].status));
          answer.low_watermark = all[i].low_watermark.value();
          if (all[i].raised_to != kNoOffset)
            audit.Add(response->topics[places[i].topic].name, answer.partition_index, -1,
                      all[i].raised_to.value());
        }
        TellOfTrims(*response, client);
        audit.Record();
        reply.Send(*response);
      });
}

}  // namespace

void ServeDeleteRecords(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DeleteRecords);
}

}  // namespace quorate
