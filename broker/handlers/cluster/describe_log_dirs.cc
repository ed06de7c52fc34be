// DescribeLogDirs (35): this broker's log directories, and the size of each replica in them.
#include "proto/kafka/messages/describe_log_dirs.h"

#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "broker/replica/replica_api.h"
#include "proto/kafka/error.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::DescribeLogDirsRequest;
using kafka::DescribeLogDirsResponse;
using kafka::KafkaError;

std::optional<std::set<TopicPartition>> Wanted(const DescribeLogDirsRequest& request,
                                               const MetadataImage& image) {
  if (!request.topics) return std::nullopt;
  std::set<TopicPartition> wanted;
  for (const auto& asked : *request.topics) {
    const TopicImage* const topic = image.FindTopicByName(asked.topic);
    if (topic == nullptr) continue;
    for (const int32_t number : asked.partitions)
      wanted.insert({topic->id, PartitionIndex(number)});
  }
  return wanted;
}

DescribeLogDirsResponse ResponseOf(const std::vector<DirectoryOutline>& directories) {
  DescribeLogDirsResponse response;
  for (const DirectoryOutline& directory : directories) {
    auto& result = response.results.emplace_back();
    result.log_dir = directory.path;
    result.error_code = Code(directory.failed ? KafkaError::kKafkaStorageError : KafkaError::kNone);
    result.total_bytes = directory.total_bytes;
    result.usable_bytes = directory.usable_bytes;
    result.is_cordoned = directory.cordoned;
    for (const DirectoryOutline::Replica& replica : directory.replicas) {
      auto& partition = kafka::TopicEntry(result.topics, replica.topic).partitions.emplace_back();
      partition.partition_index = replica.partition.partition.value();
      partition.partition_size = replica.size_bytes;
      partition.offset_lag = replica.records_left;
      partition.is_future_key = replica.is_copy;
    }
  }
  return response;
}

void DescribeLogDirs(const RequestContext&, const DescribeLogDirsRequest& request,
                     Reply<DescribeLogDirsResponse> reply, ImageView* images,
                     ReplicaApi* replicas) {
  if (!reply.access().AllowsCluster(AclOperation::kDescribe)) {
    // Before version 3 an empty answer says so.
    return reply.Refuse(KafkaError::kClusterAuthorizationFailed);
  }
  replicas->DescribeDirectories(
      Wanted(request, *images->image()),
      [reply = std::move(reply)](const std::vector<DirectoryOutline>& directories) mutable {
        reply.Send(ResponseOf(directories));
      });
}

}  // namespace

void ServeDescribeLogDirs(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeLogDirs);
}

}  // namespace quorate
