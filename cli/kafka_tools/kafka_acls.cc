// kafka-acls. Its standard output is that of Kafka's tool, because scripts parse it.

#include <set>

#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "base/printable.h"
#include "cli/kafka_tools/kafka_acl_selection.h"
#include "cli/kafka_tools/kafka_commands.h"
#include "cli/security/security_commands.h"
#include "cli/shared/acl_options.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "client/broker_channel.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

struct KafkaAclOptions {
  ClientOptions client;
  KafkaAclFlags flags;
  bool add = false, remove = false, list = false;
  std::vector<std::string> listed_principals;
  std::string cluster_name;
  bool force = false;
  bool dry_run = false;
};

std::string AclResourceText(const Acl& acl) {
  return Printable(absl::StrFormat("ResourcePattern(resourceType=%s, name=%s, patternType=%s)",
                                   NameOf(acl.resource), acl.name, NameOf(acl.pattern)));
}

std::string AclEntryText(const Acl& acl) {
  return Printable(absl::StrFormat("(principal=%s, host=%s, operation=%s, permissionType=%s)",
                                   acl.principal, acl.host, NameOf(acl.operation),
                                   NameOf(acl.permission)));
}

// A paragraph for each resource. Kafka's tool has another `separator` when it adds.
void PrintAclsByResource(std::string_view title, const std::set<Acl>& acls,
                         std::string_view separator = "\n") {
  std::map<std::string, std::string> entries;
  for (const Acl& acl : acls) entries[AclResourceText(acl)] += "\t" + AclEntryText(acl) + "\n";
  for (const auto& [resource, lines] : entries)
    PrintLine(absl::StrFormat("%s ACLs for resource `%s`:%s%s", title, resource, separator, lines));
}

absl::StatusOr<std::set<Acl>> MatchingAcls(BrokerChannel& broker,
                                           const std::vector<AclFilter>& filters) {
  std::set<Acl> all;
  for (const AclFilter& filter : filters) {
    Q_ASSIGN_OR_RETURN(const std::vector<Acl> acls, ReadAcls(broker, filter));
    all.insert(acls.begin(), acls.end());
  }
  return all;
}

// The filters that match exactly the selected entries, or all entries of a resource without any.
std::vector<AclFilter> AclFiltersOf(const std::vector<SelectedAcls>& selected) {
  std::vector<AclFilter> filters;
  for (const auto& [resource, acls] : selected) {
    if (acls.empty()) filters.push_back(resource);
    for (const Acl& acl : acls)
      filters.push_back({resource.resource, resource.pattern, resource.name, acl.principal,
                         acl.host, static_cast<int8_t>(acl.operation),
                         static_cast<int8_t>(acl.permission)});
  }
  return filters;
}

absl::Status ListSelectedAcls(BrokerChannel& broker, const KafkaAclOptions& options,
                              const std::vector<SelectedAcls>& selected) {
  Q_ASSIGN_OR_RETURN(
      const std::set<Acl> acls,
      MatchingAcls(broker, selected.empty() ? std::vector{AclFilter()} : AclFiltersOf(selected)));
  if (options.listed_principals.empty()) PrintAclsByResource("Current", acls);
  for (const std::string& principal : options.listed_principals) {
    if (principal.find(':') == std::string::npos)
      return absl::InvalidArgumentError("a principal has the form User:name");
    PrintLine("ACLs for principal `" + Printable(principal) + "`");
    std::set<Acl> own = acls;
    std::erase_if(own, [&](const Acl& acl) { return acl.principal != principal; });
    PrintAclsByResource("Current", own);
  }
  return absl::OkStatus();
}

absl::Status AddSelectedAcls(BrokerChannel& broker, const KafkaAclOptions& options,
                             const std::vector<SelectedAcls>& selected) {
  if (!PatternTypeOf(options.flags.pattern))
    return absl::InvalidArgumentError("--add needs the pattern type literal or prefixed");
  if (selected.front().acls.empty())
    return absl::InvalidArgumentError("--add needs --allow-principal or --deny-principal");
  std::vector<Acl> added;
  for (const auto& [resource, acls] : selected) {
    Q_ASSIGN_OR_RETURN(const std::set<Acl> existing, MatchingAcls(broker, {resource}));
    for (const Acl& acl : acls) {
      if (existing.contains(acl)) {
        PrintLine(absl::StrFormat("Acl (pattern=%s, entry=%s) already exists.",
                                  AclResourceText(acl), AclEntryText(acl)));
      } else {
        added.push_back(acl);
      }
    }
  }
  Q_RETURN_IF_ERROR(CheckNewAcls(added, options.client));
  PrintAclsByResource(options.dry_run ? "Would add" : "Adding", {added.begin(), added.end()},
                      " \n ");
  return options.dry_run || added.empty() ? absl::OkStatus() : CreateAcls(broker, added);
}

absl::Status RemoveSelectedAcls(BrokerChannel& broker, const KafkaAclOptions& options,
                                const std::vector<SelectedAcls>& selected) {
  const std::vector<AclFilter> filters = AclFiltersOf(selected);
  if (options.dry_run || !options.force) {
    Q_ASSIGN_OR_RETURN(const std::set<Acl> matching, MatchingAcls(broker, filters));
    PrintAclsByResource("Would remove", matching);
    if (options.dry_run) return absl::OkStatus();
    if (!Confirmed(/*yes=*/false, "Remove these ACLs?"))
      return absl::FailedPreconditionError("not confirmed; --force confirms");
  }
  Q_ASSIGN_OR_RETURN(const auto removed, DeleteAcls(broker, filters));
  if (removed.empty()) SayOnStderr("warning: no ACL matched");
  return absl::OkStatus();
}

int RunKafkaAcls(const KafkaAclOptions& options) {
  constexpr char kWhat[] = "kafka-acls";
  if (options.add + options.remove + options.list != 1)
    return ReportUsage(
        kWhat, absl::InvalidArgumentError("give exactly one of --add, --remove and --list"));
  const auto selected = SelectAcls(options.flags);
  if (!selected.ok()) return ReportUsage(kWhat, selected.status());
  if (selected->empty() && !options.list)
    return ReportUsage(kWhat, absl::InvalidArgumentError(
                                  "give a resource, such as --topic, --group or --cluster"));
  const auto action = options.add      ? AddSelectedAcls
                      : options.remove ? RemoveSelectedAcls
                                       : ListSelectedAcls;
  absl::Status status;
  if (options.dry_run && !options.list) status = RunOnce(options.client, CheckMayAlterCluster);
  if (status.ok()) status = RunOnce(options.client, action, options, *selected);
  FlushOutput();
  return status.ok() ? +kExitDone : ReportUnreached(kWhat, status, options.client);
}

}  // namespace

void RegisterKafkaAcls(Command app) {
  const auto options = std::make_shared<KafkaAclOptions>();
  KafkaAclFlags& flags = options->flags;
  Command command = app.AddCommand(
      "kafka-acls", "Add, remove and list ACLs, with the flags and output of Kafka's tool");
  AddServerOptions(command, &options->client);
  command.AddFlag("--add", &options->add, "Add ACLs");
  command.AddFlag("--remove", &options->remove,
                  "Remove ACLs; without a principal, all of the resource");
  const Option list = command.AddFlag("--list", &options->list, "List ACLs");
  command.Add("--principal", &options->listed_principals, "List only those of this principal")
      .Needs(list);
  command.Add("--topic", &flags.names[ResourceType::kTopic], "A topic, or '*'");
  command.Add("--group", &flags.names[ResourceType::kGroup], "A consumer group");
  command.Add("--transactional-id", &flags.names[ResourceType::kTransactionalId],
              "A transactional id");
  command.Add("--delegation-token", &flags.names[ResourceType::kDelegationToken],
              "A delegation token");
  command.Add("--user-principal", &flags.names[ResourceType::kUser], "A user, as a resource");
  const Option cluster = command.AddFlag("--cluster", &flags.cluster, "The cluster").OnlyTrue();
  command.Add("cluster-name", &options->cluster_name, "May follow --cluster, as in older scripts")
      .OneOf({std::string(kClusterName)})
      .Needs(cluster);
  command
      .Add("--resource-pattern-type", &flags.pattern,
           "literal or prefixed; to list or remove, also any or match")
      .ShowDefault();
  for (const AclPermission permission : {AclPermission::kAllow, AclPermission::kDeny}) {
    const std::string verb = permission == AclPermission::kAllow ? "allow" : "deny";
    command
        .Add("--" + verb + "-principal", &flags.principals[permission],
             "A principal to " + verb + ", such as User:alice")
        .Excludes(list);
    command
        .Add("--" + verb + "-host", &flags.hosts[permission],
             "Its IP address or range (default: any)")
        .Excludes(list);
  }
  command.Add("--operation", &flags.operations, "Read, Write, Describe, ... (default: All)")
      .Excludes(list);
  command
      .AddFlag("--producer", &flags.producer,
               "What a producer needs on --topic and --transactional-id")
      .Excludes(list);
  command.AddFlag("--idempotent", &flags.idempotent, "Also IdempotentWrite on the cluster");
  command.AddFlag("--consumer", &flags.consumer, "What a consumer needs on --topic and --group")
      .Excludes(list);
  command.AddFlag("--force", &options->force, "Do not ask before removing");
  command.AddFlag("--dry-run", &options->dry_run, "Only show what would change");
  command.OnRun([options] { return RunKafkaAcls(*options); });
  command.Footer(
      "Resources, principals, hosts and operations may be repeated.\nExample:\n  quorate "
      "kafka-acls --add --allow-principal User:alice --producer --topic orders");
}

}  // namespace quorate
