// security/rights/acl_advice.h
//
// What the rights that programs have used say about the cluster's ACLs: which are missing, and who
// would miss one that is taken away.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "security/rights/acl.h"

namespace quorate {

// Somebody needed a right, and had it or not.
struct NeededRight {
  std::string principal;
  std::string host;
  std::string client_id;
  ResourceType type = ResourceType::kTopic;
  std::string name;
  AclOperation operation = AclOperation::kRead;
  int64_t times = 0;
  int64_t last_ms = 0;  // wall clock

  auto operator<=>(const NeededRight&) const = default;
};

// Beside the ACLs, who may do what.
struct AclDefaults {
  std::set<std::string, std::less<>> super_users = {};
  bool allows_without_acl = false;
};

// The ACLs that are missing in `rules` for all that was needed, without those that others imply.
// None is for clients that did not log in: they would let in everybody. None helps where a DENY
// stands in the way, and none has a wildcard.
std::vector<Acl> MissingAcls(const std::vector<NeededRight>& needed, const std::vector<Acl>& rules,
                             const AclDefaults& defaults);

// A sentence for each request of an authenticated client that is denied even with those ACLs.
std::set<std::string> RemainingDenials(const std::vector<NeededRight>& needed,
                                       const std::vector<Acl>& rules, const AclDefaults& defaults);

// The command that allows a request which no DENY matches. It names the client's host if the
// principal's ACLs are limited to other hosts.
std::string AdviceForDenial(const NeededRight& denied, const std::vector<Acl>& rules);

// A sentence for each removed ACL whose principal keeps the access, or whose resource is now open.
std::set<std::string> RemovalWarnings(const std::vector<Acl>& removed,
                                      const std::vector<Acl>& remaining,
                                      const AclDefaults& defaults);

// An ACL of `before` whose resource has none in `after`, which is a subset of it.
std::optional<Acl> LastAclOfResource(const std::vector<Acl>& before, const std::vector<Acl>& after);

// Those that `before` allows and `after` does not.
std::vector<NeededRight> LostRights(const std::vector<NeededRight>& needed,
                                    const std::vector<Acl>& before, const std::vector<Acl>& after,
                                    const AclDefaults& defaults);

// Who a client is that did not say it.
inline constexpr std::string_view kAnonymous = "User:ANONYMOUS";

}  // namespace quorate
