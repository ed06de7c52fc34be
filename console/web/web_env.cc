#include "console/web/web_env.h"

#include "console/web/door.h"

namespace quorate {

bool WebEnv::Shows(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Shows(visitor, operation, type, name);
}

absl::Status WebEnv::Check(AclOperation operation, ResourceType type, std::string_view name) const {
  return door->Check(visitor, operation, type, name);
}

}  // namespace quorate
