// admin/acl_access.h
//
// What ACLs add up to: what a principal may do, and who may use a topic. Wildcards, prefixes,
// address ranges, implied operations and denials count as they do in the authorizer. Super users
// and allow.everyone.if.no.acl.found are left to the caller.
//
// Pure.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "metadata/metadata_image.h"
#include "security/rights/acl.h"

namespace quorate {

// A principal, its hosts and a resource pattern, written as in an Acl.
struct AccessScope {
  std::string principal;
  ResourceType resource = ResourceType::kTopic;
  std::string name;
  PatternType pattern = PatternType::kLiteral;
  std::string host;

  auto operator<=>(const AccessScope&) const = default;
};

// The result of the ACLs that cover a whole scope. Narrower scopes can allow or deny more.
struct ScopeAccess {
  std::vector<AclOperation> allowed;
  std::vector<AclOperation> denied;  // by a DENY ACL
  std::vector<Acl> acls;
};

// True if the ACL's resource pattern matches this resource.
bool AppliesTo(const Acl& acl, ResourceType type, std::string_view name);

// The ACLs of `image` whose host can match a client, each with the principal that it matches.
std::vector<Acl> EffectiveAcls(const MetadataImage& image);

// The scopes that `acls` distinguish, sorted. Each of `principal` and `topic` that is not empty
// narrows them to itself.
std::vector<AccessScope> AccessScopes(const std::vector<Acl>& acls, const std::string& principal,
                                      const std::string& topic);

// Takes time with the number of ACLs.
ScopeAccess AccessIn(const std::vector<Acl>& acls, const AccessScope& scope);

}  // namespace quorate
