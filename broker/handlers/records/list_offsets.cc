// ListOffsets (2): offsets by time. A negative timestamp stands for a special offset, such as the
// latest; requests may name it from the version on that brought it.
#include "proto/kafka/messages/list_offsets.h"

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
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
using kafka::ListOffsetsRequest;
using kafka::ListOffsetsResponse;

constexpr int16_t kOffsetNotAvailableVersion = 5;

// The first request version that may ask for this timestamp; INT16_MAX if none.
int16_t FirstVersionOf(int64_t timestamp) {
  if (timestamp >= kEarliestTimestamp) return 1;
  switch (timestamp) {
    case kMaxTimestamp:
      return 7;
    case kEarliestLocalTimestamp:
      return 8;
    case kLatestTieredTimestamp:
      return 9;
    case kEarliestPendingUploadTimestamp:
      return 11;
    default:
      return INT16_MAX;
  }
}

struct OffsetPlace {
  size_t topic;
  size_t partition;
};

using AskedPartition = kafka::list_offsets_request::ListOffsetsPartition;
using AnsweredPartition = kafka::list_offsets_response::ListOffsetsPartitionResponse;

ListOffsetsQuery QueryFor(const ListOffsetsRequest& request, const Uuid& topic,
                          const AskedPartition& partition) {
  ListOffsetsQuery query;
  query.partition = {topic, PartitionIndex(partition.partition_index)};
  query.current_leader_epoch = LeaderEpoch(partition.current_leader_epoch);
  query.timestamp = partition.timestamp;
  query.any_replica = request.replica_id == kLooksIntoReplicas;
  query.for_replica = request.replica_id >= 0 || query.any_replica;
  query.isolation =
      request.isolation_level == 1 ? Isolation::kReadCommitted : Isolation::kReadUncommitted;
  return query;
}

void FillListedOffset(const ListOffsetsOutcome& outcome, int16_t version, bool internal,
                      AnsweredPartition* answer) {
  KafkaError error = ErrorByName(outcome.status);
  if (error == KafkaError::kOffsetNotAvailable && version < kOffsetNotAvailableVersion) {
    error = KafkaError::kLeaderNotAvailable;
  }
  answer->error_code = Code(error);
  if (!outcome.status.ok()) return;
  answer->offset = outcome.offset.value();
  answer->timestamp = outcome.timestamp;
  answer->leader_epoch = outcome.leader_epoch.value();
  if (internal) answer->log_start_offset = outcome.log_start_offset.value();
}

void ListOffsets(const RequestContext& context, const ListOffsetsRequest& request,
                 Reply<ListOffsetsResponse> reply, ImageView* images, ReplicaApi* replicas,
                 const BrokerConfig* config) {
  auto response = std::make_shared<ListOffsetsResponse>();
  const ImagePtr image = images->image();
  const bool follower = request.replica_id >= 0;
  std::vector<ListOffsetsQuery> queries;
  std::vector<OffsetPlace> places;
  absl::flat_hash_map<std::pair<std::string_view, int32_t>, int> named;  // how often
  named.reserve(request.topics.size());
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      ++named[{topic.name, partition.partition_index}];
    }
  }
  Access& access = reply.access();
  access.AsksForEach(request.topics);
  response->topics.resize(request.topics.size());
  for (size_t t = 0; t < request.topics.size(); ++t) {
    const auto& asked = request.topics[t];
    auto& out = response->topics[t];
    out.name = asked.name;
    out.partitions.resize(asked.partitions.size());
    const TopicImage* topic = image->FindTopicByName(asked.name);
    const bool allowed = access.AllowsTopic(AclOperation::kDescribe, asked.name);
    for (size_t p = 0; p < asked.partitions.size(); ++p) {
      const auto& partition = asked.partitions[p];
      auto& answer = out.partitions[p];
      answer.partition_index = partition.partition_index;
      const PartitionIndex index(partition.partition_index);
      KafkaError error = KafkaError::kNone;
      if (!allowed) {
        error = KafkaError::kTopicAuthorizationFailed;
      } else if (follower && !context.internal()) {
        error = KafkaError::kClusterAuthorizationFailed;
      } else if (topic == nullptr || topic->FindPartition(index) == nullptr) {
        error = KafkaError::kUnknownTopicOrPartition;
      } else if (context.version() < FirstVersionOf(partition.timestamp)) {
        error = KafkaError::kUnsupportedVersion;
      } else if (named[{asked.name, index.value()}] > 1) {
        error = KafkaError::kInvalidRequest;
      }
      if (error != KafkaError::kNone) {
        answer.error_code = Code(error);
        continue;
      }
      queries.push_back(QueryFor(request, topic->id, partition));
      places.push_back({t, p});
      if (!queries.back().for_replica &&
          IsMisaddressed(*topic->FindPartition(index), queries.back().current_leader_epoch,
                         config->node_id))
        reply.EndConnection();
    }
  }
  if (queries.empty()) return reply.Send(*response);
  replicas->ListOffsets(
      std::move(queries), [response, places = std::move(places), version = context.version(),
                           internal = context.internal(), reply = std::move(reply)](
                              const std::vector<ListOffsetsOutcome>& outcomes) mutable {
        QCHECK_EQ(outcomes.size(), places.size());
        for (size_t i = 0; i < outcomes.size(); ++i) {
          FillListedOffset(outcomes[i], version, internal,
                           &response->topics[places[i].topic].partitions[places[i].partition]);
        }
        reply.Send(*response);
      });
}

}  // namespace

void ServeListOffsets(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts, ListOffsets);
}

}  // namespace quorate
