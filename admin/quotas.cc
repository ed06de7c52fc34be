#include "admin/quotas.h"

#include <algorithm>

#include "proto/kafka/messages/alter_client_quotas.h"
#include "proto/kafka/messages/describe_client_quotas.h"

namespace quorate {

absl::StatusOr<std::vector<EntityQuotas>> DescribeQuotas(BrokerChannel& broker,
                                                         const QuotaEntity& filter) {
  kafka::DescribeClientQuotasRequest request;
  for (size_t part = 0; part < filter.names.size(); ++part) {
    const auto& name = filter.names[part];
    if (!name) continue;
    auto& component = request.components.emplace_back();
    component.entity_type = kQuotaEntityTypes[part];
    component.match_type = name->empty() ? 1 : 0;  // the default, or this name
    component.match = name->empty() ? std::nullopt : name;
  }
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  std::vector<EntityQuotas> all;
  if (!response.entries) return all;
  for (const auto& entry : *response.entries) {
    EntityQuotas& out = all.emplace_back();
    for (const auto& one : entry.entity) {
      if (const auto part = QuotaEntityPartNamed(one.entity_type))
        out.entity.names[*part] = one.entity_name.value_or("");
    }
    for (const auto& one : entry.values) {
      if (const auto type = QuotaTypeNamed(one.key)) out.values[*type] = one.value;
    }
  }
  std::ranges::sort(all,
                    [](const auto& a, const auto& b) { return a.entity.names < b.entity.names; });
  return all;
}

absl::Status AlterQuotas(BrokerChannel& broker, const QuotaEntity& entity, const QuotaEdits& edits,
                         bool dry_run) {
  kafka::AlterClientQuotasRequest request;
  request.validate_only = dry_run;
  auto& entry = request.entries.emplace_back();
  for (size_t part = 0; part < entity.names.size(); ++part) {
    const auto& name = entity.names[part];
    if (name)
      entry.entity.push_back(
          {std::string(kQuotaEntityTypes[part]), name->empty() ? std::nullopt : name});
  }
  for (const auto& [key, value] : edits) entry.ops.push_back({key, value.value_or(0), !value});
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return CheckEach(response.entries);
}

}  // namespace quorate
