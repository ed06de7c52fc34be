// DescribeClientQuotas (48): there are none. kafka-configs asks for them before it shows users.
#include "proto/kafka/messages/describe_client_quotas.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeClientQuotasRequest;
using kafka::DescribeClientQuotasResponse;
using kafka::KafkaError;

constexpr std::string_view kEntities[] = {"user", "client-id", "ip"};
// Ways to match a name.
constexpr int8_t kExactly = 0;
constexpr int8_t kAnyName = 2;  // 1 is the default of all

DescribeClientQuotasResponse QuotasErrorResponse(KafkaError error, std::string why) {
  DescribeClientQuotasResponse response;
  response.entries.reset();
  SetError(&response, error, std::move(why));
  return response;
}

DescribeClientQuotasResponse DescribeQuotas(const DescribeClientQuotasRequest& request) {
  std::set<std::string_view> seen;
  for (const auto& component : request.components) {
    const std::string& type = component.entity_type;
    if (type.empty())
      return QuotasErrorResponse(KafkaError::kInvalidRequest,
                                 "Unexpected empty filter component entity type");
    if (std::find(std::begin(kEntities), std::end(kEntities), type) == std::end(kEntities)) {
      return QuotasErrorResponse(KafkaError::kUnsupportedVersion,
                                 absl::StrFormat("Custom entity type '%s' not supported", type));
    }
    if (!seen.insert(type).second) {
      return QuotasErrorResponse(KafkaError::kInvalidRequest,
                                 "Duplicate filter component entity type: " + type);
    }
    if (component.match_type < kExactly || component.match_type > kAnyName) {
      return QuotasErrorResponse(
          KafkaError::kInvalidRequest,
          absl::StrFormat("Unexpected match type: %d", component.match_type));
    }
    if ((component.match_type == kExactly) != component.match.has_value()) {
      return QuotasErrorResponse(KafkaError::kInvalidRequest,
                                 "The way to match and the name do not fit");
    }
  }
  return {};
}

void DescribeClientQuotas(const RequestContext&, const DescribeClientQuotasRequest& request,
                          Reply<DescribeClientQuotasResponse> reply) {
  if (reply.access().AllowsCluster(AclOperation::kDescribeConfigs)) {
    return reply.Send(DescribeQuotas(request));
  }
  constexpr KafkaError kError = KafkaError::kClusterAuthorizationFailed;
  reply.Send(QuotasErrorResponse(kError, std::string(Message(kError))));
}

}  // namespace

void ServeDescribeClientQuotas(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeClientQuotas);
}

}  // namespace quorate
