// ListConfigResources (74): what has settings that DescribeConfigs tells.
#include "proto/kafka/messages/list_config_resources.h"

#include <set>
#include <string>
#include <utility>

#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::ListConfigResourcesRequest;
using kafka::ListConfigResourcesResponse;

// Of Kafka's ConfigResource.Type.
constexpr int8_t kTopic = 2;
constexpr int8_t kBroker = 4;
constexpr int8_t kBrokerLogger = 8;
constexpr int8_t kClientMetrics = 16;
constexpr int8_t kGroup = 32;

// Before version 1 clients ask for client metrics alone, of which there are none here.
std::set<int8_t> TypesOf(const ListConfigResourcesRequest& request, int16_t version) {
  if (version == 0) return {kClientMetrics};
  if (request.resource_types.empty()) return {kTopic, kBroker, kGroup};
  return {request.resource_types.begin(), request.resource_types.end()};
}

void ListConfigResources(const RequestContext& context, const ListConfigResourcesRequest& request,
                         Reply<ListConfigResourcesResponse> reply, ImageView* images) {
  ListConfigResourcesResponse response;
  if (!reply.access().AllowsCluster(AclOperation::kDescribeConfigs)) {
    return reply.Refuse(KafkaError::kClusterAuthorizationFailed);
  }
  const auto add = [&response](std::string name, int8_t type) {
    response.config_resources.push_back({std::move(name), type});
  };
  const ImagePtr image = images->image();
  for (const int8_t type : TypesOf(request, context.version())) {
    switch (type) {
      case kTopic:
        for (const auto& [id, topic] : image->topics()) add(topic.name, type);
        break;
      case kBroker:
        for (const auto& [id, broker] : image->brokers()) {
          if (!broker.fenced) add(std::to_string(id.value()), type);
        }
        break;
      case kGroup:
        for (const auto& [resource, configs] : image->configs()) {
          if (resource.type == ConfigResourceType::kGroup) add(resource.name, type);
        }
        break;
      case kBrokerLogger:
      case kClientMetrics:
        break;  // have none here
      default:
        return reply.Refuse(KafkaError::kUnsupportedVersion);
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeListConfigResources(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ListConfigResources);
}

}  // namespace quorate
