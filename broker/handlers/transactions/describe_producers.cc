// DescribeProducers (61): who writes to a partition, and whose transaction is open in it.
#include "proto/kafka/messages/describe_producers.h"

#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/replica/replica_api.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeProducersRequest;
using kafka::DescribeProducersResponse;
using kafka::KafkaError;

void DescribeProducers(const RequestContext&, const DescribeProducersRequest& request,
                       Reply<DescribeProducersResponse> reply, ImageView* images,
                       ReplicaApi* replicas) {
  const ImagePtr image = images->image();
  DescribeProducersResponse response;
  Access& access = reply.access();
  access.AsksForEach(request.topics);
  for (const auto& asked : request.topics) {
    auto& topic_out = response.topics.emplace_back();
    topic_out.name = asked.name;
    const TopicImage* const topic = image->FindTopicByName(asked.name);
    const bool allowed = access.AllowsTopic(AclOperation::kRead, asked.name);
    for (const int32_t index : asked.partition_indexes) {
      auto& out = topic_out.partitions.emplace_back();
      out.partition_index = index;
      const PartitionIndex partition(index);
      if (!IsValidTopicName(asked.name)) {
        SetError(&out, KafkaError::kInvalidTopicException, "no topic can have this name");
        continue;
      }
      if (!allowed) {
        SetError(&out, KafkaError::kTopicAuthorizationFailed);
        continue;
      }
      if (topic == nullptr || topic->FindPartition(partition) == nullptr) {
        SetError(&out, KafkaError::kUnknownTopicOrPartition, "there is no such partition");
        continue;
      }
      const auto producers = replicas->Producers({topic->id, partition});
      if (!producers.has_value()) {
        out.error_code = Code(KafkaError::kNotLeaderOrFollower);
        continue;
      }
      for (const ProducerOutline& producer : *producers) {
        auto& state = out.active_producers.emplace_back();
        state.producer_id = producer.id.value();
        state.producer_epoch = producer.epoch.value();
        state.last_sequence = producer.last_sequence;
        state.last_timestamp = producer.last_timestamp;
        state.coordinator_epoch = producer.coordinator_epoch;
        state.current_txn_start_offset = producer.transaction_first_offset.value();
      }
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeDescribeProducers(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeProducers);
}

}  // namespace quorate
