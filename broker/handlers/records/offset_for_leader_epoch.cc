// OffsetForLeaderEpoch (23): where an epoch ends in our log (KIP-101, KIP-320).
#include "proto/kafka/messages/offset_for_leader_epoch.h"

#include <vector>

#include "base/check.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/records/misaddressed.h"
#include "broker/handlers/serve.h"
#include "broker/replica/replica_api.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::OffsetForLeaderEpochRequest;
using kafka::OffsetForLeaderEpochResponse;

void OffsetForLeaderEpoch(const RequestContext& context, const OffsetForLeaderEpochRequest& request,
                          Reply<OffsetForLeaderEpochResponse> reply, ImageView* images,
                          ReplicaApi* replicas, const BrokerConfig* config) {
  OffsetForLeaderEpochResponse response;
  const ImagePtr image = images->image();
  // A replica id means nothing outside the replication listener.
  const bool forged = request.replica_id >= 0 && !context.internal();
  Access& access = reply.access();
  access.AsksForEach(request.topics);
  for (const auto& asked : request.topics) {
    auto& out = response.topics.emplace_back();
    out.topic = asked.topic;
    const TopicImage* topic = image->FindTopicByName(asked.topic);
    const bool allowed = access.AllowsTopic(AclOperation::kDescribe, asked.topic);
    std::vector<EpochEndQuery> queries;
    std::vector<size_t> places;
    for (const auto& partition : asked.partitions) {
      auto& answer = out.partitions.emplace_back();
      answer.partition = partition.partition;
      const PartitionIndex index(partition.partition);
      if (!allowed) {
        answer.error_code = Code(KafkaError::kTopicAuthorizationFailed);
      } else if (forged) {
        answer.error_code = Code(KafkaError::kClusterAuthorizationFailed);
      } else if (topic == nullptr || topic->FindPartition(index) == nullptr) {
        answer.error_code = Code(KafkaError::kUnknownTopicOrPartition);
      } else {
        places.push_back(out.partitions.size() - 1);
        queries.push_back({{topic->id, index},
                           LeaderEpoch(partition.current_leader_epoch),
                           LeaderEpoch(partition.leader_epoch)});
        if (request.replica_id < 0 &&
            IsMisaddressed(*topic->FindPartition(index), queries.back().current_leader_epoch,
                           config->node_id))
          reply.EndConnection();
      }
    }
    if (queries.empty()) continue;
    const std::vector<EpochEndOutcome> outcomes = replicas->EndOffsetsFor(queries);
    QCHECK_EQ(outcomes.size(), queries.size());
    for (size_t i = 0; i < outcomes.size(); ++i) {
      auto& answer = out.partitions[places[i]];
      answer.error_code = Code(ErrorByName(outcomes[i].status));
      answer.leader_epoch = outcomes[i].end.epoch.value();
      answer.end_offset = outcomes[i].end.end_offset.value();
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeOffsetForLeaderEpoch(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts, OffsetForLeaderEpoch);
}

}  // namespace quorate
