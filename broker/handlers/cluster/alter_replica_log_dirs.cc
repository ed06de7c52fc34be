// AlterReplicaLogDirs (34): moves replicas between the log directories of this broker.
#include "proto/kafka/messages/alter_replica_log_dirs.h"

#include <cstdint>
#include <map>
#include <string>

#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "broker/replica/replica_api.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::AlterReplicaLogDirsRequest;
using kafka::AlterReplicaLogDirsResponse;
using kafka::KafkaError;

// The directory for each partition of each topic; of two the later one.
std::map<std::string, std::map<int32_t, const std::string*>> Wishes(
    const AlterReplicaLogDirsRequest& request) {
  std::map<std::string, std::map<int32_t, const std::string*>> wishes;
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      if (topic.partitions.empty()) continue;
      auto& partitions = wishes[topic.name];
      for (const int32_t number : topic.partitions) partitions[number] = &directory.path;
    }
  }
  return wishes;
}

void AlterReplicaLogDirs(const RequestContext&, const AlterReplicaLogDirsRequest& request,
                         Reply<AlterReplicaLogDirsResponse> reply, ImageView* images,
                         ReplicaApi* replicas) {
  const bool is_allowed = reply.access().AllowsCluster(AclOperation::kAlter);
  const ImagePtr image = images->image();
  AlterReplicaLogDirsResponse response;
  for (const auto& [name, partitions] : Wishes(request)) {
    const TopicImage* const topic = image->FindTopicByName(name);
    auto& result = response.results.emplace_back();
    result.topic_name = name;
    for (const auto& [number, directory] : partitions) {
      const TopicPartition id{topic == nullptr ? Uuid() : topic->id, PartitionIndex(number)};
      const KafkaError error = is_allowed
                                   ? kafka::ErrorFor(replicas->MoveToDirectory(id, *directory))
                                   : KafkaError::kClusterAuthorizationFailed;
      result.partitions.push_back({number, Code(error)});
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeAlterReplicaLogDirs(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterReplicaLogDirs);
}

}  // namespace quorate
