#include "cli/shared/acl_options.h"

#include <optional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

struct Resource {
  ResourceType type;
  std::string name;
};

absl::StatusOr<std::optional<Resource>> ResourceOf(const AclOptions& options) {
  std::vector<Resource> named;
  if (!options.topic.empty()) named.push_back({ResourceType::kTopic, options.topic});
  if (!options.group.empty()) named.push_back({ResourceType::kGroup, options.group});
  if (!options.transactional_id.empty()) {
    named.push_back({ResourceType::kTransactionalId, options.transactional_id});
  }
  if (const std::string& owner = options.user_principal; !owner.empty()) {
    const bool is_bare =
        owner != kAnyName && owner.find(':') == std::string::npos && !options.exact;
    named.push_back({ResourceType::kUser, is_bare ? "User:" + owner : owner});
  }
  if (!options.delegation_token.empty())
    named.push_back({ResourceType::kDelegationToken, options.delegation_token});
  if (options.cluster) named.push_back({ResourceType::kCluster, std::string(kClusterName)});
  if (named.size() > 1) {
    return absl::InvalidArgumentError(
        "only one of --topic, --group, --transactional-id, --cluster, --user-principal, "
        "--delegation-token");
  }
  return named.empty() ? std::nullopt : std::optional(named.front());
}

absl::StatusOr<std::vector<AclOperation>> OperationsOf(const AclOptions& options) {
  std::vector<AclOperation> operations;
  for (const std::string& word : options.operations) {
    const auto operation = AclOperationOf(absl::StrReplaceAll(word, {{"-", "_"}}));
    if (!operation) {
      return absl::InvalidArgumentError(
          absl::StrFormat("no operation '%s'; read, write, create, delete, alter, describe, "
                          "describe-configs, alter-configs and all are some",
                          word));
    }
    operations.push_back(*operation);
  }
  return operations;
}

}  // namespace

std::string PrincipalOf(const std::string& user) {
  return user.find(':') == std::string::npos ? "User:" + user : user;
}

absl::StatusOr<std::vector<Acl>> RulesToAdd(const AclOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::optional<Resource> resource, ResourceOf(options));
  Q_ASSIGN_OR_RETURN(const std::vector<AclOperation> operations, OperationsOf(options));
  if (!resource) {
    return absl::InvalidArgumentError(
        "specify a resource: --topic, --group, --transactional-id or --cluster");
  }
  if (options.has_host && options.host.empty())
    return absl::InvalidArgumentError("--host is empty");
  std::vector<Acl> rules;
  for (const AclOperation operation : operations) {
    rules.push_back({resource->type,
                     options.prefixed ? PatternType::kPrefixed : PatternType::kLiteral,
                     resource->name, PrincipalOf(options.user),
                     options.host.empty() ? std::string(kAnyName) : options.host, operation,
                     options.deny ? AclPermission::kDeny : AclPermission::kAllow});
  }
  return rules;
}

absl::StatusOr<std::vector<AclFilter>> RulesToRemove(const AclOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::optional<Resource> resource, ResourceOf(options));
  Q_ASSIGN_OR_RETURN(const std::vector<AclOperation> operations, OperationsOf(options));
  // An earlier version may have stored an ACL with an empty host.
  if (options.has_host && options.host.empty() && !options.exact)
    return absl::InvalidArgumentError("--host is empty");
  AclFilter filter;
  filter.principal = PrincipalOf(options.user);
  if (resource) {
    filter.resource = static_cast<int8_t>(resource->type);
    filter.name = resource->name;
  }
  if (options.has_host) filter.host = options.host;
  filter.permission =
      static_cast<int8_t>(options.deny ? AclPermission::kDeny : AclPermission::kAllow);
  if (options.prefixed) filter.pattern = static_cast<int8_t>(PatternType::kPrefixed);
  if (options.exact) {
    if (!resource || operations.empty())
      return absl::InvalidArgumentError("--exact needs an operation and a resource");
    filter.host = options.has_host ? options.host : std::string(kAnyName);
    if (!options.prefixed) filter.pattern = static_cast<int8_t>(PatternType::kLiteral);
  }
  if (operations.empty()) return std::vector{filter};
  std::vector<AclFilter> filters;
  for (const AclOperation operation : operations) {
    filter.operation = static_cast<int8_t>(operation);
    filters.push_back(filter);
  }
  return filters;
}

}  // namespace quorate
