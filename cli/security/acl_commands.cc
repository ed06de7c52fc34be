// quorate acl: the rules for what users may do.
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/commands/ask_once.h"
#include "cli/commands/commands.h"
#include "cli/security/acl_options.h"
#include "cli/security/acl_subjects.h"
#include "cli/security/as_node.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "metadata/levels.h"
#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/delete_acls.h"
#include "proto/kafka/messages/upgrade.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

using nlohmann::json;

int ListAcls(const AclOptions& options) {
  constexpr char kWhat[] = "rules not listed";
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok()) return ReportUnreached(kWhat, client.status(), options.client);
  AclFilter filter;
  if (!options.user.empty()) filter.principal = PrincipalOf(options.user);
  const auto acls = ReadAcls(**client, filter, options.client.timeout_ms);
  if (!acls.ok()) return ReportUnreached(kWhat, acls.status(), options.client);
  json rules = json::array();
  std::vector<std::vector<std::string>> rows;
  for (const Acl& acl : *acls) {
    const std::string type(NameOf(acl.resource));
    const std::string pattern(NameOf(acl.pattern));
    const std::string operation(NameOf(acl.operation));
    const std::string permission(NameOf(acl.permission));
    rows.push_back({acl.principal, permission, operation, type, acl.name, pattern, acl.host});
    rules.push_back({{"principal", acl.principal},
                     {"permission", permission},
                     {"operation", operation},
                     {"resource_type", type},
                     {"resource_name", acl.name},
                     {"pattern_type", pattern},
                     {"host", acl.host}});
  }
  if (options.client.json()) {
    PrintJson(json{{"schema", "quorate.acl.list/1"}, {"acls", rules}});
  } else {
    PrintTable({"PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST"},
               rows);
  }
  return kExitDone;
}

// The previous version stores any ACL, so the command checks too.
absl::Status CheckCanMatch(const Acl& acl, const ClientOptions& client) {
  if (const std::string why = WhyInvalid(acl); !why.empty())
    return absl::InvalidArgumentError("the ACL could never match: " + why);
  if (!NeedsNormalizing(acl)) return absl::OkStatus();
  const auto upgrade = AskOnce(client, kafka::UpgradeRequest{false, false, client.timeout_ms});
  if (!upgrade.ok() || upgrade->error_code != 0) {
    SayOnStderr("warning: the cluster did not confirm that it can match the host " +
                Printable(acl.host));
    return absl::OkStatus();
  }
  if (upgrade->metadata_level >= kHostRangesLevel) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the previous version would never match this host: upgrade every node, then run `quorate "
      "upgrade finish`");
}

int AddAcls(const AclOptions& options) {
  constexpr char kWhat[] = "no rule added";
  const auto rules = RulesToAdd(options);
  if (!rules.ok()) return ReportUsage(kWhat, rules.status());
  for (const Acl& rule : *rules) {
    if (const absl::Status valid = CheckCanMatch(rule, options.client); !valid.ok())
      return ReportError(kWhat, valid);
  }
  for (const std::string& warning : MappedSubjectWarnings(options.client, *rules))
    SayOnStderr("warning: " + warning);
  if (options.plan) return PlanAcls(options, *rules, {});
  kafka::CreateAclsRequest request;
  for (const Acl& rule : *rules) {
    if (const std::string why = WhyDoubtful(rule); !why.empty()) SayOnStderr("warning: " + why);
    auto& out = request.creations.emplace_back();
    out.resource_type = static_cast<int8_t>(rule.resource);
    out.resource_name = rule.name;
    out.resource_pattern_type = static_cast<int8_t>(rule.pattern);
    out.principal = rule.principal;
    out.host = rule.host;
    out.operation = static_cast<int8_t>(rule.operation);
    out.permission_type = static_cast<int8_t>(rule.permission);
  }
  return ChangeOnce(options.client, kWhat, request);
}

int RemoveAcls(const AclOptions& options) {
  constexpr char kWhat[] = "no rule removed";
  const auto filters = RulesToRemove(options);
  if (!filters.ok()) return ReportUsage(kWhat, filters.status());
  if (options.plan) return PlanAcls(options, {}, *filters);
  kafka::DeleteAclsRequest request;
  for (const AclFilter& filter : *filters) {
    auto& out = request.filters.emplace_back();
    out.resource_type_filter = filter.resource;
    out.pattern_type_filter = filter.pattern;
    out.resource_name_filter = filter.name;
    out.principal_filter = filter.principal;
    out.host_filter = filter.host;
    out.operation = filter.operation;
    out.permission_type = filter.permission;
  }
  const auto response = AskOnce(options.client, request);
  if (!response.ok()) return ReportUnreached(kWhat, response.status(), options.client);
  size_t removed = 0;
  std::vector<Acl> known;
  for (const auto& result : response->filter_results) {
    if (result.error_code != 0) {
      return ReportKafkaError(kWhat, result.error_code, result.error_message.value_or(""));
    }
    removed += result.matching_acls.size();
    for (const auto& acl : result.matching_acls) {
      const auto type = ResourceTypeOf(acl.resource_type);
      const auto pattern = PatternTypeOf(acl.pattern_type);
      const auto operation = AclOperationOf(acl.operation);
      const auto permission = AclPermissionOf(acl.permission_type);
      if (type && pattern && operation && permission)
        known.push_back(
            {*type, *pattern, acl.resource_name, acl.principal, acl.host, *operation, *permission});
      if (options.deny || permission != AclPermission::kDeny) continue;
      SayOnStderr(
          absl::StrFormat("warning: a DENY on %s was removed too, which may give the user access",
                          Printable(acl.resource_name)));
    }
  }
  PrintLine(absl::StrFormat("%d removed", removed));
  if (!known.empty()) WarnAfterRemoval(options.client, known);
  return kExitDone;
}

void AddResource(Command command, AclOptions* options) {
  command.Add("-t,--topic", &options->topic, "A topic");
  command.Add("-g,--group", &options->group, "A consumer group");
  command.Add("--transactional-id", &options->transactional_id, "A transactional id");
  command.AddFlag("--cluster", &options->cluster, "The cluster itself").OnlyTrue();
  const Option host =
      command.Add("--host", &options->host, "Only from this IP address or range (10.0.0.0/8)");
  command.BeforeRun([options, host] {
    options->has_host = host.given();
    return +kExitDone;
  });
}

void AddPlan(Command command, AclOptions* options) {
  command.AddFlag("--plan", &options->plan,
                  "Change nothing: say who would be refused what he uses now");
}

}  // namespace

void RegisterAclCommands(Command app) {
  Command acl = app.AddCommand("acl", "What users may do (authorizer.class.name makes it count)");
  const auto add = [&acl](const char* verb, const char* sentence, int (*run)(const AclOptions&)) {
    const auto options = std::make_shared<AclOptions>();
    Command command = acl.AddCommand(verb, sentence);
    AddClientOptions(command, &options->client);
    AddAsNode(command, &options->client);
    command.OnRun([options, run] { return run(*options); });
    return std::pair(command, options);
  };
  auto [list, list_options] = add("list", "Show all rules, or those for one user", &ListAcls);
  list.Add("--user", &list_options->user, "His name");
  auto [create, create_options] = add("add", "Allow a user something, or deny it", &AddAcls);
  create.Add("user,--user", &create_options->user, "His name; '*' is anybody").Required();
  create
      .Add("operation,--operation", &create_options->operations,
           "read, write, describe, ...; several")
      .TakesWords()
      .Required();
  AddResource(create, create_options.get());
  AddPlan(create, create_options.get());
  create.AddFlag("--prefixed", &create_options->prefixed, "All names that begin so");
  create.AddFlag("--deny", &create_options->deny, "Deny it: that wins over all that is allowed");
  create.Footer(
      "Examples:\n  quorate acl add billing read describe --topic orders\n"
      "  quorate acl add billing read --group billing- --prefixed");
  auto [remove, remove_options] = add("remove", "Take rules of a user away", &RemoveAcls);
  remove.Add("user,--user", &remove_options->user, "His name").Required();
  remove.Add("operation,--operation", &remove_options->operations, "Only these").TakesWords();
  AddResource(remove, remove_options.get());
  AddPlan(remove, remove_options.get());
  remove.AddFlag("--deny", &remove_options->deny, "Only those that deny").OnlyTrue();
  remove.AddFlag("--prefixed", &remove_options->prefixed, "Only those for a prefix").OnlyTrue();
  remove.AddFlag("--exact", &remove_options->exact,
                 "Only what `acl add` adds with the same arguments");
  auto [suggest, suggest_options] =
      add("suggest", "Name the rules that are missing for what clients do", &SuggestAcls);
  suggest.Add("--user", &suggest_options->user, "For one user");
  suggest.Footer(
      "It prints commands, to look at and to paste. quorate.authorizer.report.only=true lets\n"
      "clients go on meanwhile.");
}

}  // namespace quorate
