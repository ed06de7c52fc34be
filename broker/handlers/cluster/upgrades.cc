// UpdateFeatures (57) and Upgrade (31005): levels of features, and the way back of an upgrade;
// decided by the controller.
#include <optional>
#include <utility>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/messages/update_features.h"
#include "proto/kafka/messages/upgrade.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::UpdateFeaturesRequest;
using kafka::UpdateFeaturesResponse;
using kafka::UpgradeResponse;

// UpgradeType; 3 is a downgrade that may lose something, which none here does.
constexpr int8_t kUpgrade = 1;
constexpr int8_t kLastType = 3;

void UpdateFeatures(const RequestContext& context, UpdateFeaturesRequest request,
                    Reply<UpdateFeaturesResponse> reply, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  pb::UpdateFeaturesRequest forward;
  forward.set_validate_only(request.validate_only);
  for (const auto& update : request.feature_updates) {
    if (update.upgrade_type < kUpgrade || update.upgrade_type > kLastType) {
      return reply.Refuse(kafka::KafkaStatus(kafka::KafkaError::kInvalidUpdateVersion,
                                             "an unknown type of upgrade"));
    }
    auto* const out = forward.add_updates();
    out->set_feature(update.feature);
    out->set_level(update.max_version_level);
    out->set_may_lower(update.allow_downgrade || update.upgrade_type != kUpgrade);
  }
  const Micros timeout = AdminTimeout(request.timeout_ms);
  admin->Forward<pb::UpdateFeaturesResponse>(
      context, "Controller.UpdateFeatures", std::move(forward), timeout,
      [request = std::move(request),
       reply = std::move(reply)](const absl::StatusOr<pb::UpdateFeaturesResponse>& answer) mutable {
        auto response = ResponseWith<UpdateFeaturesResponse>(answer.status());
        for (const auto& update : request.feature_updates) {
          if (answer.ok()) response.results.push_back({update.feature, 0, std::nullopt});
        }
        reply.Send(response);
      });
}

void Upgrade(const RequestContext& context, const kafka::UpgradeRequest& request,
             Reply<UpgradeResponse> reply, AdminCalls* admin) {
  const AclOperation needed = request.finish ? AclOperation::kAlter : AclOperation::kDescribe;
  if (!reply.access().AllowsCluster(needed)) return reply.Refuse(NoRightOnCluster());
  pb::UpgradeRequest forward;
  forward.set_finish(request.finish);
  forward.set_validate_only(request.validate_only);
  admin->Forward<pb::UpgradeResponse>(
      context, "Controller.Upgrade", std::move(forward), AdminTimeout(request.timeout_ms),
      [reply = std::move(reply)](const absl::StatusOr<pb::UpgradeResponse>& answer) mutable {
        auto response = ResponseWith<UpgradeResponse>(answer.status());
        if (answer.ok()) {
          response.metadata_level = answer->metadata_level();
          response.way_back_ms = answer->way_back_ms();
          for (const auto& node : answer->nodes()) {
            response.nodes.push_back({node.node_id(), node.metadata_level()});
          }
        }
        reply.Send(response);
      });
}

}  // namespace

void ServeUpdateFeatures(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, UpdateFeatures);
}

void ServeUpgrade(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, Upgrade);
}

}  // namespace quorate
