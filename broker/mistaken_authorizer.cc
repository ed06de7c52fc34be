#include "broker/mistaken_authorizer.h"

#include "base/fault_point.h"
#include "metadata/acls.h"

namespace quorate {

bool MistakenAuthorizer::IsEnabled() {
  return MUTANT("take-prefixes-for-names") || MUTANT("take-names-for-prefixes") ||
         MUTANT("let-denials-lose");
}

AclDecision MistakenAuthorizer::Decide(const RightAsked& asked) const {
  if (settings().super_users.contains(asked.who.principal)) return {.allowed = true, .by = {}};
  AclIndex mistaken;
  for (Acl acl : AclsIn(*images_->image())) {
    if (MUTANT("take-prefixes-for-names")) acl.pattern = PatternType::kLiteral;
    if (MUTANT("take-names-for-prefixes")) acl.pattern = PatternType::kPrefixed;
    if (!MUTANT("let-denials-lose") || acl.permission == AclPermission::kAllow) mistaken.Add(acl);
  }
  return mistaken.Decide(asked.who, asked.operation, asked.type, asked.name, /*otherwise=*/false);
}

}  // namespace quorate
