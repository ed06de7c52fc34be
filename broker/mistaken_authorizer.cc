#include "broker/mistaken_authorizer.h"

#include "metadata/acls.h"

namespace quorate {

AclDecision MistakenAuthorizer::Decide(const RightAsked& asked) const {
  if (settings().super_users.contains(asked.who.principal)) return {.allowed = true, .by = {}};
  AclIndex mistaken;
  for (Acl acl : AclsIn(*images_->image())) {
    if (bugs_.prefixes_are_names) acl.pattern = PatternType::kLiteral;
    if (bugs_.names_are_prefixes) acl.pattern = PatternType::kPrefixed;
    if (!bugs_.denials_lose || acl.permission == AclPermission::kAllow) mistaken.Add(acl);
  }
  return mistaken.Decide(asked.who, asked.operation, asked.type, asked.name, /*otherwise=*/false);
}

}  // namespace quorate
