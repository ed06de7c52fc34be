#include "console/web/web_env.h"

#include "absl/strings/str_format.h"
#include "broker/http_auth/door.h"
#include "console/cluster_health.h"

namespace quorate {

bool WebEnv::Shows(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Shows(visitor, operation, type, name);
}

bool WebEnv::ShowsCluster() const {
  return Shows(AclOperation::kDescribe, ResourceType::kCluster, kClusterName) &&
         Shows(AclOperation::kDescribeConfigs, ResourceType::kCluster, kClusterName) &&
         !door->HidesMetadataLog(visitor);
}

absl::Status WebEnv::Check(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Check(visitor, operation, type, name);
}

Gaps WebEnv::BrokerGaps(std::string_view what, const Gaps& unreachable) const {
  Gaps gaps;
  for (const auto& [id, broker] : cluster->image()->brokers()) {
    if (broker.fenced)
      gaps.push_back(absl::StrFormat("%s of broker %d: it is down", what, id.value()));
  }
  for (const std::string& line : unreachable)
    gaps.push_back(absl::StrFormat("%s of %s", what, line));
  return gaps;
}

}  // namespace quorate
