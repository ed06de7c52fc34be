// DescribeClientQuotas (48): the quotas in this broker's image that match a filter.
#include "proto/kafka/messages/describe_client_quotas.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "metadata/kinds.h"
#include "metadata/quotas.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeClientQuotasRequest;
using kafka::DescribeClientQuotasResponse;
using kafka::KafkaError;

// Ways to match a name.
constexpr int8_t kExactly = 0;
constexpr int8_t kAnyName = 2;  // 1 is the default of all

DescribeClientQuotasResponse QuotasErrorResponse(KafkaError error, std::string why) {
  DescribeClientQuotasResponse response;
  response.entries.reset();
  SetError(&response, error, std::move(why));
  return response;
}

// REQUIRES: the filter is valid.
bool MatchesFilter(const QuotaEntity& entity, const DescribeClientQuotasRequest& filter) {
  QuotaEntity wanted = filter.strict ? QuotaEntity() : entity;
  for (const auto& component : filter.components) {
    const QuotaEntityPart part = *QuotaEntityPartNamed(component.entity_type);
    if (!entity.names[part] || component.match == "") return false;
    wanted.names[part] =
        component.match_type == kAnyName ? *entity.names[part] : component.match.value_or("");
  }
  return wanted.Key() == entity.Key();
}

DescribeClientQuotasResponse MatchingQuotas(const DescribeClientQuotasRequest& filter,
                                            const MetadataImage& image) {
  DescribeClientQuotasResponse response;
  for (const pb::MetadataRecord& record : EntriesOfKind(image, pb::MetadataRecord::kQuota)) {
    const QuotaEntity entity = QuotaEntity::Of(record.quota());
    if (!MatchesFilter(entity, filter)) continue;
    auto& out = response.entries->emplace_back();
    for (const size_t part : {kClientPart, kUserPart, kIpPart}) {
      const auto& name = entity.names[part];
      if (name)
        out.entity.push_back(
            {std::string(kQuotaEntityTypes[part]), name->empty() ? std::nullopt : name});
    }
    const QuotaValues values = QuotaValuesOf(record.quota());
    for (size_t type = 0; type < values.size(); ++type) {
      if (values[type] > 0) out.values.push_back({std::string(kQuotaKeys[type]), values[type]});
    }
  }
  return response;
}

DescribeClientQuotasResponse DescribeQuotas(const DescribeClientQuotasRequest& request,
                                            const MetadataImage& image) {
  std::set<std::string_view> seen;
  for (const auto& component : request.components) {
    const std::string& type = component.entity_type;
    if (type.empty())
      return QuotasErrorResponse(KafkaError::kInvalidRequest,
                                 "Unexpected empty filter component entity type");
    if (!QuotaEntityPartNamed(type)) {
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
  if (seen.contains("ip") && seen.size() > 1)
    return QuotasErrorResponse(KafkaError::kInvalidRequest,
                               "an address cannot be combined with a user or a client id");
  return MatchingQuotas(request, image);
}

void DescribeClientQuotas(const RequestContext&, const DescribeClientQuotasRequest& request,
                          Reply<DescribeClientQuotasResponse> reply, ImageView* images) {
  if (reply.access().AllowsCluster(AclOperation::kDescribeConfigs)) {
    return reply.Send(DescribeQuotas(request, *images->image()));
  }
  constexpr KafkaError kError = KafkaError::kClusterAuthorizationFailed;
  reply.Send(QuotasErrorResponse(kError, std::string(Message(kError))));
}

}  // namespace

void ServeDescribeClientQuotas(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeClientQuotas);
}

}  // namespace quorate
