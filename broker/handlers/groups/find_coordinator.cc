// FindCoordinator (10): the broker that serves a group, a transactional id or a share partition.
// The first one asked creates the topic that holds them.
#include "proto/kafka/messages/find_coordinator.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/fault_point.h"
#include "broker/control/image_view.h"
#include "broker/handlers/coordinator_kind.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/sure_leaders.h"
#include "broker/handlers/topics/topic_rules.h"
#include "metadata/config/config_text.h"
#include "metadata/features.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::FindCoordinatorRequest;
using kafka::FindCoordinatorResponse;
using kafka::KafkaError;

constexpr int8_t kGroupKey = 0;
constexpr int8_t kTransactionKey = 1;
constexpr int8_t kShareKey = 2;
constexpr int16_t kManyKeysVersion = 4;
constexpr int16_t kShareKeyVersion = 6;

struct Found {
  KafkaError error = KafkaError::kNone;
  std::string message;
  int32_t node = -1;
  std::string host;
  int32_t port = -1;
};

Found NotFound(KafkaError error, std::string message) {
  Found found;
  found.error = error;
  found.message = std::move(message);
  return found;
}

Found Find(ImageView* images, const CoordinatorKind& kind, const ConnectionInfo& connection,
           const std::string& key) {
  const ImagePtr image = images->image();
  const TopicImage* topic = image->FindTopicByName(kind.topic.name);
  const PartitionState* partition =
      topic == nullptr ? nullptr : topic->FindPartition(kind.partition_of(key));
  if (partition == nullptr || BUGGIFY("broker.no_coordinator", 0.1)) {
    return NotFound(KafkaError::kCoordinatorNotAvailable, kind.topic.name + " is not there yet");
  }
  const BrokerListener* address = LiveListener(*image, partition->leader, connection.listener);
  if (address == nullptr) {
    return NotFound(
        KafkaError::kCoordinatorNotAvailable,
        absl::StrFormat("%s-%d has no leader", kind.topic.name, kind.partition_of(key).value()));
  }
  Found found;
  found.node = partition->leader.value();
  found.host = AdvertisedHost(*image, *address, connection.advertised_host);
  found.port = address->port;
  return found;
}

std::vector<std::string> KeysOf(const RequestContext& context,
                                const FindCoordinatorRequest& request) {
  if (context.version() >= kManyKeysVersion) return request.coordinator_keys;
  return {request.key};
}

// "group:topicId:partition"; the group may contain colons.
bool IsShareKey(const std::string& key) {
  const std::vector<std::string> parts = absl::StrSplit(key, ':');
  return parts.size() >= 3 && !key.starts_with(':') && Uuid::Parse(parts[parts.size() - 2]) &&
         ParseInteger(parts.back());
}

// Why the client may not look for the coordinator of `key`; kNone if it may.
KafkaError CoordinatorKeyError(const RequestContext& context, int8_t key_type,
                               const std::string& key, Access& access) {
  if (key_type == kGroupKey && !access.AllowsGroup(AclOperation::kDescribe, key)) {
    return KafkaError::kGroupAuthorizationFailed;
  }
  if (key_type == kTransactionKey && !access.AllowsTransaction(AclOperation::kDescribe, key)) {
    return KafkaError::kTransactionalIdAuthorizationFailed;
  }
  if (key_type == kShareKey && context.version() >= kShareKeyVersion &&
      !access.AllowsCluster(AclOperation::kClusterAction)) {
    return KafkaError::kClusterAuthorizationFailed;
  }
  return KafkaError::kNone;
}

// Whether the client may look for any of the coordinators: else it has no topic made for them.
bool MayFindAny(const RequestContext& context, const FindCoordinatorRequest& request,
                Access& access) {
  if (access.IsOpen()) return true;
  const std::vector<std::string> keys = KeysOf(context, request);
  return std::any_of(keys.begin(), keys.end(), [&](const std::string& key) {
    return CoordinatorKeyError(context, request.key_type, key, access) == KafkaError::kNone;
  });
}

void RespondWithCoordinators(ImageView* images, const CoordinatorKind& kind,
                             const RequestContext& context, const FindCoordinatorRequest& request,
                             const Found* refused, Reply<FindCoordinatorResponse>& reply) {
  FindCoordinatorResponse response;
  const bool many = context.version() >= kManyKeysVersion;
  reply.access().NeedsNothing();  // for kinds of keys that there are none of, and without a key
  for (const std::string& key : KeysOf(context, request)) {
    const KafkaError refusal = CoordinatorKeyError(context, request.key_type, key, reply.access());
    const Found found = refusal != KafkaError::kNone
                            ? NotFound(refusal, std::string(Message(refusal)))
                        : refused != nullptr ? *refused
                                             : Find(images, kind, *context.connection, key);
    if (!many) {
      response.error_code = Code(found.error);
      response.error_message = found.message;
      response.node_id = found.node;
      response.host = found.host;
      response.port = found.port;
      break;
    }
    auto& out = response.coordinators.emplace_back();
    out.key = key;
    out.error_code = Code(found.error);
    out.error_message = found.message;
    out.node_id = found.node;
    out.host = found.host;
    out.port = found.port;
  }
  reply.Send(response);
}

void RespondWhenCoordinatorsAreSure(ImageView* images, ReplicaApi* replicas,
                                    const CoordinatorKind& kind, const RequestContext& context,
                                    FindCoordinatorRequest request,
                                    Reply<FindCoordinatorResponse> reply) {
  std::vector<PartitionIndex> partitions;
  for (const std::string& key : KeysOf(context, request)) {
    partitions.push_back(kind.partition_of(key));
  }
  const auto names = [name = kind.topic.name, partitions = std::move(partitions)](
                         const MetadataImage& image, NodeId leader) {
    const TopicImage* topic = image.FindTopicByName(name);
    return topic != nullptr &&
           std::any_of(partitions.begin(), partitions.end(), [&](PartitionIndex index) {
             const PartitionState* partition = topic->FindPartition(index);
             return partition != nullptr && partition->leader == leader;
           });
  };
  WhenLeadersAreSure(
      images, replicas, names,
      [images, kind, context, request = std::move(request), reply = std::move(reply)]() mutable {
        RespondWithCoordinators(images, kind, context, request, nullptr, reply);
      });
}

void FindCoordinator(const RequestContext& context, FindCoordinatorRequest request,
                     Reply<FindCoordinatorResponse> reply, ImageView* images, ReplicaApi* replicas,
                     TopicCreator* topics, GroupCoordinator* groups,
                     TransactionCoordinator* transactions, ShareCoordinator* shares) {
  const bool is_share = request.key_type == kShareKey && context.version() >= kShareKeyVersion &&
                        FinalizedLevel(*images->image(), kShareFeature) > 0 &&
                        std::ranges::all_of(KeysOf(context, request), IsShareKey);
  const CoordinatorKind kind = is_share ? ShareCoordinators(shares)
                               : request.key_type == kTransactionKey
                                   ? TransactionCoordinators(transactions)
                                   : GroupCoordinators(groups);
  if (request.key_type != kGroupKey && request.key_type != kTransactionKey && !is_share) {
    // Final for every client; COORDINATOR_NOT_AVAILABLE would let it ask for ever.
    const Found refused =
        NotFound(KafkaError::kInvalidRequest, "this cluster has no coordinator for such a key");
    return RespondWithCoordinators(images, kind, context, request, &refused, reply);
  }
  if (!MayFindAny(context, request, reply.access())) {
    return RespondWithCoordinators(images, kind, context, request, nullptr, reply);
  }
  EnsureTopic(kind, images, topics,
              [images, replicas, kind, context, request = std::move(request),
               reply = std::move(reply)](const absl::Status& status) mutable {
                if (!status.ok()) {
                  const Found refused =
                      NotFound(KafkaError::kCoordinatorNotAvailable, std::string(status.message()));
                  return RespondWithCoordinators(images, kind, context, request, &refused, reply);
                }
                RespondWhenCoordinatorsAreSure(images, replicas, kind, context, std::move(request),
                                               std::move(reply));
              });
}

}  // namespace

void ServeFindCoordinator(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, FindCoordinator);
}

}  // namespace quorate
