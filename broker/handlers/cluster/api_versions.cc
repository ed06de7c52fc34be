// ApiVersions (18): what this listener serves, and the cluster's features.
#include "proto/kafka/messages/api_versions.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/cluster/controller_port.h"
#include "broker/handlers/serve.h"
#include "metadata/features.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::ApiVersionsResponse;
using kafka::KafkaError;

ApiVersionsResponse::ApiVersion ToWire(const kafka::ApiVersionRange& range) {
  ApiVersionsResponse::ApiVersion out;
  out.api_key = static_cast<int16_t>(range.key);
  out.min_version = range.min_version;
  out.max_version = range.max_version;
  return out;
}

// KIP-511: letters, digits, '.', '-', beginning and ending with a letter or digit.
bool IsValidSoftwareText(const std::string& text) {
  if (text.empty()) return false;
  for (char c : text) {
    if (!absl::ascii_isalnum(c) && c != '.' && c != '-') return false;
  }
  return absl::ascii_isalnum(text.front()) && absl::ascii_isalnum(text.back());
}

void ApiVersions(const RequestContext& context, const kafka::ApiVersionsRequest& request,
                 Reply<ApiVersionsResponse> reply, HandlerRegistry& registry, ImageView* images,
                 const BrokerConfig* config) {
  ApiVersionsResponse response;
  if (context.version() >= 3 && (!IsValidSoftwareText(request.client_software_name) ||
                                 !IsValidSoftwareText(request.client_software_version))) {
    return reply.Refuse(KafkaError::kInvalidRequest);
  }
  if (const KafkaError error = CheckAddressee(request, config->cluster_id, config->node_id);
      error != KafkaError::kNone) {
    // The Java client closes only the connections to nodes that are still in its metadata. It
    // would wait forever on one that it opened just before it bootstrapped again.
    if (error == KafkaError::kRebootstrapRequired) reply.EndConnection();
    return reply.Refuse(error);
  }
  if (context.version() >= 3) {
    registry.connected().OnLibrary(context.connection->id, request.client_software_name,
                                   request.client_software_version);
  }
  for (const auto& range : registry.Served(context.internal())) {
    response.api_keys.push_back(ToWire(range));
  }
  if (context.version() >= 3) AddFeatures(*images->image(), context.version(), &response);
  response.is_quorate = request.client_software_name == "quorate-cli";
  reply.Send(response);
}

}  // namespace

KafkaError CheckAddressee(const kafka::ApiVersionsRequest& request, std::string_view cluster_id,
                          NodeId node) {
  const bool names_node = request.node_id != -1;
  if (request.cluster_id.has_value() != names_node) return KafkaError::kInvalidRequest;
  const bool is_for_another =
      names_node && (request.cluster_id != cluster_id || request.node_id != node.value());
  return is_for_another ? KafkaError::kRebootstrapRequired : KafkaError::kNone;
}

void AddFeatures(const MetadataImage& image, int16_t version, ApiVersionsResponse* out) {
  for (const Feature& feature : kFeatures) {
    // Before version 4 clients take a minimum of 0 for an error (KIP-584).
    if (feature.min > 0 || version >= 4) {
      auto& supported = out->supported_features.emplace_back();
      supported.name = std::string(feature.name);
      supported.min_version = feature.min;
      supported.max_version = feature.max;
    }
    const auto level = static_cast<int16_t>(FinalizedLevel(image, feature));
    if (level == 0) continue;
    auto& finalized = out->finalized_features.emplace_back();
    finalized.name = std::string(feature.name);
    finalized.min_version_level = level;
    finalized.max_version_level = level;
  }
  out->finalized_features_epoch = image.index().value();
}

void ServeApiVersions(HandlerRegistry& registry, const BrokerParts& parts) {
  registry.Register<kafka::ApiVersionsRequest, ApiVersionsResponse>(
      Listeners::kBoth, Rights::kNone,
      [&registry, images = std::get<ImageView*>(parts),
       config = std::get<const BrokerConfig*>(parts)](const RequestContext& context,
                                                      const kafka::ApiVersionsRequest& request,
                                                      Reply<ApiVersionsResponse> reply) {
        ApiVersions(context, request, std::move(reply), registry, images, config);
      });
}

}  // namespace quorate
