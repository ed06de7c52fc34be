// AlterClientQuotas (49): validated here, and stored by the controller.
#include "proto/kafka/messages/alter_client_quotas.h"

#include <map>
#include <set>
#include <string>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/answer_errors.h"
#include "broker/handlers/serve.h"
#include "metadata/quotas.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::AlterClientQuotasRequest;
using kafka::AlterClientQuotasResponse;

// The change as AlterQuotasRequest has it.
absl::StatusOr<pb::QuotaRecord> QuotaChangeOf(const AlterClientQuotasRequest::EntryData& entry) {
  QuotaEntity entity;
  for (const auto& one : entry.entity) {
    const auto part = QuotaEntityPartNamed(one.entity_type);
    if (!part) return absl::InvalidArgumentError("the entity types are user, client-id and ip");
    if (one.entity_name == "")
      return absl::InvalidArgumentError("the " + one.entity_type + " is empty");
    entity.names[*part] = one.entity_name.value_or("");
  }
  Q_RETURN_IF_ERROR(entity.Validate());
  QuotaValues values = {};
  std::set<std::string_view> keys;
  for (const auto& operation : entry.ops) {
    if (!keys.insert(operation.key).second)
      return absl::InvalidArgumentError("a quota is named twice");
    if (!operation.remove) Q_RETURN_IF_ERROR(entity.ValidateQuota(operation.key, operation.value));
    if (const auto type = QuotaTypeNamed(operation.key))
      values[*type] = operation.remove ? -1 : operation.value;
  }
  return RecordOf(entity, values).quota();
}

void AlterClientQuotas(const RequestContext& context, const AlterClientQuotasRequest& request,
                       Reply<AlterClientQuotasResponse> reply, AdminCalls* admin) {
  using enum kafka::KafkaError;
  const bool allowed = reply.access().AllowsCluster(AclOperation::kAlterConfigs);
  AlterClientQuotasResponse response;
  std::map<std::string, std::pair<size_t, pb::QuotaRecord>> changes;  // with the response's index
  for (const auto& entry : request.entries) {
    const absl::StatusOr<pb::QuotaRecord> change = QuotaChangeOf(entry);
    auto& out = response.entries.emplace_back();
    for (const auto& one : entry.entity) out.entity.push_back({one.entity_type, one.entity_name});
    if (!allowed) {
      SetError(&out, kClusterAuthorizationFailed);
    } else if (!change.ok()) {
      SetError(&out, kInvalidRequest, std::string(change.status().message()));
    } else {
      const auto [first, is_new] =
          changes.try_emplace(QuotaEntity::Of(*change).Key(), response.entries.size() - 1, *change);
      if (is_new) continue;
      for (auto* twin : {&out, &response.entries[first->second.first]})
        SetError(twin, kInvalidRequest, "the request names this entity twice");
    }
  }
  pb::AlterQuotasRequest forward;
  forward.set_validate_only(request.validate_only);
  for (const auto& [key, change] : changes) {
    if (response.entries[change.first].error_code == 0) *forward.add_changes() = change.second;
  }
  if (forward.changes().empty()) return reply.Send(response);
  admin->Forward<pb::AlterQuotasResponse>(
      context, "Controller.AlterQuotas", std::move(forward), kAdminTimeout,
      [response = std::move(response),
       reply = std::move(reply)](const absl::StatusOr<pb::AlterQuotasResponse>& result) mutable {
        for (auto& out : response.entries) {
          if (out.error_code == 0) SetError(&out, result.status());
        }
        reply.Send(response);
      });
}

}  // namespace

void ServeAlterClientQuotas(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterClientQuotas);
}

}  // namespace quorate
