// DescribeCluster (60): the brokers, as the asker's listener sees them.
#include "proto/kafka/messages/describe_cluster.h"

#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/authorized_operations.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeClusterRequest;
using kafka::DescribeClusterResponse;
using kafka::KafkaError;

constexpr int8_t kBrokers = 1;
constexpr int8_t kControllers = 2;

DescribeClusterResponse Describe(const BrokerConfig* config, ImageView* images,
                                 const RequestContext& context,
                                 const DescribeClusterRequest& request, Access& access) {
  DescribeClusterResponse response;
  if (request.endpoint_type != kBrokers) {
    SetError(&response,
             request.endpoint_type == kControllers ? KafkaError::kMismatchedEndpointType
                                                   : KafkaError::kUnsupportedEndpointType,
             "this is a broker: it describes brokers only");
    return response;
  }
  response.cluster_id = config->cluster_id;
  const ImagePtr image = images->image();
  response.controller_id = AdminTarget(*image, config->node_id, context.listener()).value();
  for (const auto& [id, broker] : image->brokers()) {
    if (broker.fenced && !request.include_fenced_brokers) continue;
    const BrokerListener* address = broker.FindListener(context.listener());
    if (address == nullptr) continue;
    auto& out = response.brokers.emplace_back();
    out.broker_id = id.value();
    out.host = AdvertisedHost(*image, *address, context.connection->advertised_host);
    out.port = address->port;
    out.rack = RackOf(broker);
    out.is_fenced = broker.fenced;
  }
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations = ClusterOperations(access);
  }
  return response;
}

void DescribeCluster(const RequestContext& context, const DescribeClusterRequest& request,
                     Reply<DescribeClusterResponse> reply, const BrokerConfig* config,
                     ImageView* images) {
  reply.Send(Describe(config, images, context, request, reply.access()));
}

}  // namespace

void ServeDescribeCluster(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts, DescribeCluster);
}

}  // namespace quorate
