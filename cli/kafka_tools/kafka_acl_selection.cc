#include "cli/kafka_tools/kafka_acl_selection.h"

#include <set>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

std::set<std::string> TrimmedWords(const std::vector<std::string>& words) {
  std::set<std::string> trimmed;
  for (const std::string& word : words) trimmed.emplace(absl::StripAsciiWhitespace(word));
  return trimmed;
}

std::string WhyFlagsConflict(KafkaAclFlags& flags) {
  const bool has_role = flags.producer || flags.consumer;
  bool has_principal = false;
  for (const AclPermission permission : {AclPermission::kAllow, AclPermission::kDeny}) {
    if (flags.principals[permission].empty() && !flags.hosts[permission].empty())
      return "--allow-host needs --allow-principal, and --deny-host needs --deny-principal";
    for (const std::string& principal : flags.principals[permission]) {
      if (principal.find(':') == std::string::npos) return "a principal has the form User:name";
      has_principal = true;
    }
  }
  // Otherwise --remove would delete every ACL of the resource.
  if (!has_principal && (has_role || !flags.operations.empty()))
    return "--operation, --producer and --consumer need --allow-principal or --deny-principal";
  if (has_role && (!flags.operations.empty() || !flags.principals[AclPermission::kDeny].empty()))
    return "--producer and --consumer exclude --operation and --deny-principal";
  if (has_role && flags.names[ResourceType::kTopic].empty())
    return "--producer and --consumer need --topic";
  if (flags.consumer && flags.names[ResourceType::kGroup].empty())
    return "--consumer needs --group";
  if (flags.consumer && !flags.producer &&
      (flags.cluster || !flags.names[ResourceType::kTransactionalId].empty()))
    return "--consumer excludes --cluster and --transactional-id";
  return flags.idempotent && !flags.producer ? "--idempotent needs --producer" : "";
}

absl::StatusOr<std::set<AclOperation>> SelectedOperations(const KafkaAclFlags& flags,
                                                          ResourceType type) {
  using enum AclOperation;
  using enum ResourceType;
  std::set<AclOperation> operations;
  if (flags.producer && type == kTopic) operations = {kWrite, kDescribe, kCreate};
  if (flags.producer && type == kTransactionalId) operations = {kWrite, kDescribe};
  if (flags.idempotent && type == kCluster) operations = {kIdempotentWrite};
  if (flags.consumer && type == kTopic) operations.insert({kRead, kDescribe});
  if (flags.consumer && type == kGroup) operations = {kRead};
  for (const std::string& word : TrimmedWords(flags.operations)) {
    const std::optional<AclOperation> operation = AclOperationOf(word);
    if (!operation) return absl::InvalidArgumentError("there is no operation '" + word + "'");
    operations.insert(*operation);
  }
  if (!flags.producer && !flags.consumer && operations.empty()) operations = {kAll};
  return operations;
}

}  // namespace

absl::StatusOr<std::vector<SelectedAcls>> SelectAcls(KafkaAclFlags flags) {
  const std::string word = absl::AsciiStrToLower(flags.pattern);
  const std::optional<PatternType> specific = PatternTypeOf(word);
  if (!specific && word != "any" && word != "match")
    return absl::InvalidArgumentError(
        "--resource-pattern-type must be literal, prefixed, any or match");
  if (const std::string why = WhyFlagsConflict(flags); !why.empty())
    return absl::InvalidArgumentError(why);
  const int8_t pattern = specific        ? static_cast<int8_t>(*specific)
                         : word == "any" ? kAnyNumber
                                         : kMatchNumber;
  if (flags.cluster || flags.idempotent)
    flags.names[ResourceType::kCluster] = {std::string(kClusterName)};
  std::vector<SelectedAcls> selected;
  for (const auto& [type, names] : flags.names) {
    Q_ASSIGN_OR_RETURN(const std::set<AclOperation> operations, SelectedOperations(flags, type));
    if (operations.empty()) continue;
    for (const std::string& name : TrimmedWords(names)) {
      if (name.empty()) return absl::InvalidArgumentError("a resource name is empty");
      SelectedAcls& one = selected.emplace_back();
      const bool is_cluster = type == ResourceType::kCluster;
      one.resource = {static_cast<int8_t>(type),
                      is_cluster ? static_cast<int8_t>(PatternType::kLiteral) : pattern, name};
      const PatternType own = PatternTypeOf(one.resource.pattern).value_or(PatternType::kLiteral);
      for (const auto& [permission, principals] : flags.principals) {
        if (flags.hosts[permission].empty()) flags.hosts[permission] = {"*"};
        for (const std::string& principal : TrimmedWords(principals)) {
          for (const std::string& host : TrimmedWords(flags.hosts[permission])) {
            for (const AclOperation operation : operations)
              one.acls.push_back({type, own, name, principal, host, operation, permission});
          }
        }
      }
    }
  }
  return selected;
}

}  // namespace quorate
