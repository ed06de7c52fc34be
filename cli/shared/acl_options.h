// cli/shared/acl_options.h
//
// What the commands under `quorate acl` have in common.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/terminal/terminal.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"

namespace quorate {

struct AclOptions {
  ClientOptions client;
  std::string user;
  std::vector<std::string> operations;
  std::string topic, group, transactional_id, user_principal, delegation_token;
  bool cluster = false;
  bool prefixed = false;
  bool deny = false;
  bool exact = false;  // remove only what `acl add` adds with the same arguments
  bool force = false;  // remove ACLs even if that opens a resource to all users
  bool has_host = false;
  std::string host;
  bool plan = false;  // say what it would come to, and change nothing
};

// "alice" or "User:alice".
std::string PrincipalOf(const std::string& user);

// The rules that `acl add` is to add. ERRORS: kInvalidArgument, in words for who typed it.
absl::StatusOr<std::vector<Acl>> RulesToAdd(const AclOptions& options);
// What fits those that `acl remove` is to remove. ERRORS: as RulesToAdd.
absl::StatusOr<std::vector<AclFilter>> RulesToRemove(const AclOptions& options);

// acl_advice.cc
//
// quorate acl suggest: the rules that are missing for what clients do.
int SuggestAcls(const AclOptions& options);
// ERRORS: kFailedPrecondition if removing those ACLs would open a resource to all users.
absl::Status CheckOpensNothing(const ClientOptions& options,
                               const std::function<bool(const Acl&)>& is_removed);
// Warns of the access that remains or opens after these ACLs were removed.
void WarnAfterRemoval(const ClientOptions& options, const std::vector<Acl>& removed);
// Warns of the access that clients use now, and would lose by this change.
void WarnOfLostAccess(const ClientOptions& options, const std::vector<Acl>& added,
                      const std::vector<Acl>& removed);
// Prints who would be refused what he uses, if the cluster had these rules more, and those that fit
// less. Returns the exit code.
int PlanAcls(const AclOptions& options, const std::vector<Acl>& added,
             const std::vector<AclFilter>& removed);

}  // namespace quorate
