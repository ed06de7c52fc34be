// quorate acl: the rules for what users may do.
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "admin/nodes.h"
#include "base/printable.h"
#include "cli/security/acl_subjects.h"
#include "cli/security/as_node.h"
#include "cli/security/security_commands.h"
#include "cli/shared/acl_options.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "metadata/levels.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

using nlohmann::json;

int ListAcls(const AclOptions& options) {
  constexpr char kWhat[] = "ACLs not listed";
  AclFilter filter;
  if (!options.user.empty()) filter.principal = PrincipalOf(options.user);
  const auto acls = RunOnce(options.client, ReadAcls, filter);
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
  auto clients = ConnectBrokers(client);
  const auto upgrade = clients.ok() ? RequestUpgrade(*clients, /*finish=*/false, /*dry_run=*/false)
                                    : clients.status();
  if (!upgrade.ok()) {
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
  constexpr char kWhat[] = "no ACL added";
  const auto rules = RulesToAdd(options);
  if (!rules.ok()) return ReportUsage(kWhat, rules.status());
  if (const absl::Status valid = CheckNewAcls(*rules, options.client); !valid.ok())
    return ReportError(kWhat, valid);
  if (options.plan) return PlanAcls(options, *rules, {});

  const absl::Status added = RunOnce(options.client, CreateAcls, *rules);
  if (added.ok() && options.client.json())
    PrintJson(json{{"schema", "quorate.acl.add/1"}, {"added", rules->size()}});
  return added.ok() ? +kExitDone : ReportRejected(kWhat, added, options.client);
}

int RemoveAcls(const AclOptions& options) {
  constexpr char kWhat[] = "no ACL removed";
  const auto filters = RulesToRemove(options);
  if (!filters.ok()) return ReportUsage(kWhat, filters.status());
  const auto fits = [&filters](const Acl& acl) {
    return std::ranges::any_of(*filters, [&acl](const AclFilter& one) { return Fits(one, acl); });
  };
  const absl::Status closed =
      options.force ? absl::OkStatus() : CheckOpensNothing(options.client, fits);
  if (options.plan) {
    if (!closed.ok()) SayOnStderr("warning: " + std::string(closed.message()));
    return PlanAcls(options, {}, *filters);
  }
  if (!closed.ok()) return ReportRejected(kWhat, closed, options.client);
  const auto removed = RunOnce(options.client, DeleteAcls, *filters);
  if (!removed.ok()) return ReportRejected(kWhat, removed.status(), options.client);
  std::vector<Acl> known;
  for (const std::optional<Acl>& acl : *removed) {
    if (acl) known.push_back(*acl);
  }
  if (options.client.json()) {
    PrintJson(json{{"schema", "quorate.acl.remove/1"}, {"removed", removed->size()}});
  } else {
    PrintLine(absl::StrFormat("%d removed", removed->size()));
  }
  if (removed->empty() && !options.deny) SayOnStderr("A DENY is removed only with --deny");
  if (!known.empty()) WarnAfterRemoval(options.client, known);
  return kExitDone;
}

void AddResource(Command command, AclOptions* options) {
  command.Add("-t,--topic", &options->topic, "A topic");
  command.Add("-g,--group", &options->group, "A consumer group");
  command.Add("--transactional-id", &options->transactional_id, "A transactional id");
  command.Add("--user-principal", &options->user_principal,
              "The owner of delegation tokens: User:NAME");
  command.Add("--delegation-token", &options->delegation_token, "The id of a delegation token");
  command.AddFlag("--cluster", &options->cluster, "The cluster itself").OnlyTrue();
  const Option host =
      command.Add("--host", &options->host, "Only from this IP address or range (10.0.0.0/8)");
  command.BeforeRun([options, host] {
    options->has_host = host.given();
    return +kExitDone;
  });
}

void AddPlan(Command command, AclOptions* options) {
  command.AddFlag("--plan,--dry-run", &options->plan,
                  "Change nothing; show which users would lose access that they use now");
}

}  // namespace

absl::Status CheckNewAcls(const std::vector<Acl>& acls, const ClientOptions& client) {
  for (const Acl& acl : acls) Q_RETURN_IF_ERROR(CheckCanMatch(acl, client));
  for (const std::string& warning : MappedSubjectWarnings(client, acls))
    SayOnStderr("warning: " + warning);
  for (const Acl& acl : acls) {
    if (acl.principal == "User:") SayOnStderr("warning: the principal has an empty name");
    if (const std::string why = WhyDoubtful(acl); !why.empty()) SayOnStderr("warning: " + why);
  }
  return absl::OkStatus();
}

void RegisterAclCommands(Command app) {
  Command acl = app.AddCommand("acl", "Manage ACLs (enforced when authorizer.class.name is set)");
  const auto add = [&acl](const char* verb, const char* sentence, int (*run)(const AclOptions&)) {
    const auto options = std::make_shared<AclOptions>();
    Command command = acl.AddCommand(verb, sentence);
    AddClientOptions(command, &options->client);
    AddAsNode(command, &options->client);
    command.OnRun([options, run] { return run(*options); });
    return std::pair(command, options);
  };
  auto [list, list_options] = add("list", "List all ACLs, or those of one user", &ListAcls);
  list.Add("--user", &list_options->user, "The user name");
  auto [create, create_options] =
      add("add", "Add ACLs that allow or deny operations for a user", &AddAcls);
  create.Add("user,--user", &create_options->user, "The user name; '*' matches all users")
      .Required();
  create
      .Add("operation,--operation", &create_options->operations,
           "One or more operations: read, write, describe, ...")
      .TakesWords()
      .Required();
  AddResource(create, create_options.get());
  AddPlan(create, create_options.get());
  create.AddFlag("--prefixed", &create_options->prefixed, "Treat the resource name as a prefix");
  create.AddFlag("--deny", &create_options->deny,
                 "Deny the operations; a deny ACL overrides any allow ACL");
  create.Footer(
      "Examples:\n  quorate acl add billing read describe --topic orders\n"
      "  quorate acl add billing read --group billing- --prefixed");
  auto [remove, remove_options] =
      add("remove", "Remove ACLs that allow a user operations", &RemoveAcls);
  remove.Add("user,--user", &remove_options->user, "The user name").Required();
  remove.Add("operation,--operation", &remove_options->operations, "Only these").TakesWords();
  AddResource(remove, remove_options.get());
  AddPlan(remove, remove_options.get());
  remove
      .AddFlag("--deny", &remove_options->deny, "Remove deny ACLs instead, which can grant access")
      .OnlyTrue();
  remove.AddFlag("--force", &remove_options->force,
                 "Remove a resource's last ACL even if that opens it to all users");
  remove.AddFlag("--prefixed", &remove_options->prefixed, "Only prefixed ACLs").OnlyTrue();
  remove.AddFlag("--exact", &remove_options->exact,
                 "Only what `acl add` adds with the same arguments");
  auto [suggest, suggest_options] =
      add("suggest", "Suggest the missing ACLs, based on observed client requests", &SuggestAcls);
  suggest.Add("--user", &suggest_options->user, "Only this user");
  suggest.Footer(
      "Prints commands for you to review and run. With quorate.authorizer.report.only=true,\n"
      "clients keep working in the meantime.");
}

}  // namespace quorate
