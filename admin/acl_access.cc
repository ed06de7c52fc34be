#include "admin/acl_access.h"

#include <set>

#include "metadata/acls.h"
#include "security/rights/acl_index.h"
#include "security/rights/acl_validation.h"
#include "security/rights/address_range.h"

namespace quorate {
namespace {

std::vector<AclOperation> OperationsOn(ResourceType type) {
  using enum AclOperation;
  switch (type) {
    case ResourceType::kTopic:
      return {kRead, kWrite, kCreate, kDelete, kAlter, kDescribe, kDescribeConfigs, kAlterConfigs};
    case ResourceType::kGroup:
      return {kRead, kDelete, kDescribe, kDescribeConfigs, kAlterConfigs};
    case ResourceType::kCluster:
      return {kCreate,        kDelete,          kAlter,        kDescribe,
              kClusterAction, kDescribeConfigs, kAlterConfigs, kIdempotentWrite};
    case ResourceType::kTransactionalId:
      return {kWrite, kDescribe, kTwoPhaseCommit};
    case ResourceType::kDelegationToken:
      return {kDescribe};
    case ResourceType::kUser:
      return {kCreateTokens, kDescribeTokens};
  }
  return {};
}

bool CoversHosts(const std::string& outer, const std::string& inner) {
  if (outer == kAnyName) return true;
  const auto wide = AddressRange::Parse(outer);
  const auto narrow = AddressRange::Parse(inner);
  return wide && narrow && wide->prefix_bits <= narrow->prefix_bits &&
         narrow->Widened(wide->prefix_bits).bytes == wide->bytes;
}

bool CoversScope(const Acl& acl, const AccessScope& scope) {
  if (acl.principal != scope.principal && acl.principal != kAnybody) return false;
  if (!AppliesTo(acl, scope.resource, scope.name)) return false;
  // One name does not cover a prefix, and a prefix does not cover all names.
  const bool is_narrower =
      acl.pattern != scope.pattern &&
      (acl.pattern == PatternType::kLiteral ? acl.name != kAnyName : scope.name == kAnyName);
  return !is_narrower && CoversHosts(acl.host, scope.host);
}

}  // namespace

bool AppliesTo(const Acl& acl, ResourceType type, std::string_view name) {
  if (acl.resource != type) return false;
  if (acl.pattern == PatternType::kPrefixed) return name.starts_with(acl.name);
  return acl.name == name || acl.name == kAnyName;
}

std::vector<Acl> EffectiveAcls(const MetadataImage& image) {
  std::vector<Acl> effective;
  for (Acl& acl : AclsIn(image)) {
    const bool normalizes =
        NeedsNormalizing(acl) && MatchingOf(acl, image) == AclMatching::kNormalized;
    if (acl.host != kAnyName) {
      const auto range = AddressRange::Parse(acl.host);
      if (!range || (!normalizes && range->AddressText() != acl.host)) continue;
    }
    if (normalizes) acl.principal = NormalizedPrincipal(acl.principal);
    effective.push_back(std::move(acl));
  }
  return effective;
}

std::vector<AccessScope> AccessScopes(const std::vector<Acl>& acls, const std::string& principal,
                                      const std::string& topic) {
  std::set<AccessScope> scopes;
  for (const Acl& acl : acls) {
    AccessScope scope{acl.principal, acl.resource, acl.name, acl.pattern, acl.host};
    if (!principal.empty()) {
      if (acl.principal != principal && acl.principal != kAnybody) continue;
      scope.principal = principal;
    }
    if (!topic.empty()) {
      if (!AppliesTo(acl, ResourceType::kTopic, topic)) continue;
      scope.name = topic;
      scope.pattern = PatternType::kLiteral;
    }
    scopes.insert(std::move(scope));
  }
  return {scopes.begin(), scopes.end()};
}

ScopeAccess AccessIn(const std::vector<Acl>& acls, const AccessScope& scope) {
  // The authorizer's own index decides, as if the covering ACLs applied to every request.
  const std::string any(kAnyName);
  ScopeAccess access;
  AclIndex index;
  for (const Acl& acl : acls) {
    if (!CoversScope(acl, scope)) continue;
    access.acls.push_back(acl);
    index.Add({acl.resource, PatternType::kLiteral, any, std::string(kAnybody), any, acl.operation,
               acl.permission});
  }
  for (const AclOperation operation : OperationsOn(scope.resource)) {
    const AclDecision decision =
        index.Decide({kAnybody, any}, operation, scope.resource, any, false);
    if (decision.by) (decision.allowed ? access.allowed : access.denied).push_back(operation);
  }
  return access;
}

}  // namespace quorate
