#include "console/web/web_env.h"

#include "console/web/door.h"

namespace quorate {

bool WebEnv::Shows(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Shows(visitor, operation, type, name);
}

bool WebEnv::ShowsCluster() const {
  return Shows(AclOperation::kDescribe, ResourceType::kCluster, kClusterName) &&
         Shows(AclOperation::kDescribeConfigs, ResourceType::kCluster, kClusterName) &&
         !door->HidesAnyTopic(visitor);
}

absl::Status WebEnv::Check(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Check(visitor, operation, type, name);
}

}  // namespace quorate
