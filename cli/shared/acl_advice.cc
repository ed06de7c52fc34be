// quorate acl suggest, and --plan of add and remove: what the rights that clients have used say of
// the rules.
#include "security/rights/acl_advice.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "admin/nodes.h"
#include "admin/outages.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/acl_options.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "history/moment.h"
#include "security/rights/acl_text.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

using nlohmann::json;

// What the brokers that answered remember.
struct Remembered {
  std::vector<NeededRight> needed;
  AclDefaults defaults;
  WallMillis since = 0;              // all of them remember everything from then on
  std::vector<std::string> missing;  // a line for each broker that did not tell
};

void AddUses(const pb::RightsUsed& used, Remembered* all) {
  for (const auto& one : used.uses()) {
    const auto type = ResourceTypeOf(one.resource_type());
    const auto operation = AclOperationOf(one.operation());
    if (!type || !operation) continue;  // a later version's
    all->needed.push_back({one.principal(), one.client_host(), one.client_id(), *type,
                           one.resource_name(), *operation, one.times(), one.last_ms()});
  }
  all->defaults.super_users.insert(used.super_users().begin(), used.super_users().end());
  all->defaults.allows_without_acl |= used.allows_without_acl();
  all->since = std::max(all->since, used.since_ms());
}

// Sums up what several brokers counted for the same client and permission.
std::vector<NeededRight> MergeUses(const std::vector<NeededRight>& uses) {
  const auto key = [](const NeededRight& one) {
    return std::tie(one.principal, one.host, one.client_id, one.type, one.name, one.operation);
  };
  std::map<decltype(key(uses[0])), size_t> indexes;
  std::vector<NeededRight> merged;
  for (const NeededRight& one : uses) {
    const auto [found, is_new] = indexes.emplace(key(one), merged.size());
    NeededRight& sum = is_new ? merged.emplace_back(one) : merged[found->second];
    if (!is_new) sum.times += one.times;
    sum.last_ms = std::max(sum.last_ms, one.last_ms);
  }
  return merged;
}

absl::StatusOr<pb::RightsUsed> AskForRights(BrokerClients& clients, int32_t broker,
                                            std::set<int32_t>* unlisted) {
  pb::NodeQuestion question;
  question.mutable_read_rights();
  Q_ASSIGN_OR_RETURN(const pb::NodeAnswer answer, AskNode(clients.At(broker), question));
  unlisted->insert(answer.unlisted_brokers().begin(), answer.unlisted_brokers().end());
  if (answer.rights_used().has_authorizer()) return answer.rights_used();
  return absl::FailedPreconditionError(
      "it has no authorizer and does not enforce ACLs (authorizer.class.name)");
}

// ERRORS: that of the first broker, if none told.
absl::StatusOr<Remembered> ReadRemembered(BrokerClients& clients) {
  Remembered all;
  bool is_filtered = false;
  std::set<int32_t> unlisted;
  absl::Status first = absl::UnavailableError("no broker is up");
  for (const auto& [id, address] : clients.brokers()) {
    const auto used = AskForRights(clients, id, &unlisted);
    if (used.ok()) {
      AddUses(*used, &all);
      is_filtered |= used->is_filtered();
      continue;
    }
    if (all.missing.empty()) first = used.status();
    all.missing.push_back(absl::StrFormat("broker %d did not respond: %s", id,
                                          Printable(std::string(used.status().message()))));
  }
  if (all.missing.size() == clients.brokers().size()) return first;
  all.needed = MergeUses(all.needed);
  for (const int32_t id : unlisted)
    all.missing.push_back(absl::StrFormat("broker %d lacks this listener and was not asked", id));
  AddGaps(DownBrokers(clients), &all.missing);
  if (is_filtered)
    all.missing.emplace_back("requests for resources that you may not describe are left out");
  return all;
}

json AclJson(const Acl& acl) {
  return {{"principal", acl.principal},
          {"operation", std::string(NameOf(acl.operation))},
          {"resource_type", std::string(NameOf(acl.resource))},
          {"resource_name", Printable(acl.name)}};
}

json AclJson(const NeededRight& one) {
  return {{"principal", one.principal},
          {"operation", std::string(NameOf(one.operation))},
          {"resource_type", std::string(NameOf(one.type))},
          {"resource_name", Printable(one.name)},
          {"client_id", Printable(one.client_id)},
          {"host", one.host},
          {"times", one.times},
          {"last_ms", one.last_ms}};
}

// "app at 10.0.0.1"
std::string Program(const NeededRight& one) {
  return (one.client_id.empty() ? "a client" : Printable(one.client_id)) + " at " + one.host;
}

// Commands that add the rules: one for each user and resource.
std::vector<std::string> CommandsFor(const std::vector<Acl>& rules, const ClientOptions& client) {
  std::map<std::tuple<std::string, ResourceType, std::string>, std::string> operations;
  for (const Acl& rule : rules) {
    std::string& words = operations[{rule.principal, rule.resource, rule.name}];
    words += (words.empty() ? "" : " ") + WordFor(rule.operation);
  }
  std::vector<std::string> commands;
  for (const auto& [key, words] : operations) {
    const auto& [principal, type, name] = key;
    commands.push_back("quorate " + WordsToAllow(principal, words, type, name) +
                       OptionsToRepeat(client));
  }
  return commands;
}

// Who has to log in before rights count: no rule can be for him.
std::set<std::string> ProgramsWithoutLogin(const std::vector<NeededRight>& needed) {
  std::set<std::string> programs;
  for (const NeededRight& one : needed) {
    if (one.principal == kAnonymous) programs.insert(Program(one));
  }
  return programs;
}

int PrintSuggestions(const AclOptions& options, const Remembered& all,
                     const std::vector<Acl>& acls) {
  std::vector<NeededRight> needed = all.needed;
  std::erase_if(needed, [&options](const NeededRight& one) {
    return !options.user.empty() && one.principal != PrincipalOf(options.user);
  });
  const std::vector<Acl> missing = MissingAcls(needed, acls, all.defaults);
  const std::set<std::string> denied = RemainingDenials(needed, acls, all.defaults);
  const std::set<std::string> strangers = ProgramsWithoutLogin(all.needed);
  if (options.client.json()) {
    json rules = json::array();
    for (const Acl& rule : missing) rules.push_back(AclJson(rule));
    PrintJson(json{{"schema", "quorate.acl.suggest/1"},
                   {"missing", rules},
                   {"still_denied", denied},
                   {"without_login", strangers},
                   {"since_ms", all.since},
                   {"not_asked", all.missing}});
    return kExitDone;
  }
  for (const std::string& command : CommandsFor(missing, options.client)) PrintLine(command);
  for (const std::string& line : denied) PrintLine("# " + line);
  if (missing.empty() && denied.empty() && all.missing.empty()) {
    PrintLine("# no ACL is missing for what clients have done since " + TimeText(all.since));
  } else {
    PrintLine("# for what clients have done since " + TimeText(all.since));
  }
  for (const std::string& program : strangers) {
    PrintLine(absl::StrFormat("# %s is not authenticated: no ACL can identify it", program));
  }
  for (const std::string& broker : all.missing) PrintLine("# " + broker);
  return kExitDone;
}

std::vector<Acl> Changed(const std::vector<Acl>& rules, const std::vector<Acl>& added,
                         const std::vector<AclFilter>& removed) {
  std::vector<Acl> changed;
  for (const Acl& rule : rules) {
    const bool goes =
        std::ranges::any_of(removed, [&](const AclFilter& filter) { return Fits(filter, rule); });
    if (!goes) changed.push_back(rule);
  }
  changed.insert(changed.end(), added.begin(), added.end());
  return changed;
}

void NoteAclChanges(const std::set<Acl>& before, const std::set<Acl>& after) {
  std::vector<Acl> changed;
  std::ranges::set_symmetric_difference(before, after, std::back_inserter(changed));
  if (changed.empty()) SayOnStderr("No ACL would change");
  for (const Acl& acl : changed) {
    SayOnStderr(Printable(absl::StrFormat(
        "Would %s: %s %s %s on %s %s (%s) from %s", after.contains(acl) ? "add" : "remove",
        acl.principal, NameOf(acl.permission), NameOf(acl.operation), NameOf(acl.resource),
        acl.name, NameOf(acl.pattern), acl.host)));
  }
}

std::string LostAccessText(const NeededRight& one) {
  return absl::StrFormat(
      "%s could not %s any more: %s did so %d times, last %s", Printable(UserOf(one.principal)),
      RightText(one.operation, one.type, one.name), Program(one), one.times, TimeText(one.last_ms));
}

int PrintLost(const AclOptions& options, const Remembered& all,
              const std::vector<NeededRight>& lost) {
  if (options.client.json()) {
    json rights = json::array();
    for (const NeededRight& one : lost) rights.push_back(AclJson(one));
    PrintJson(json{{"schema", "quorate.acl.plan/1"},
                   {"lost", rights},
                   {"since_ms", all.since},
                   {"not_asked", all.missing}});
  } else {
    for (const NeededRight& one : lost) PrintLine(LostAccessText(one));
    if (lost.empty()) {
      PrintLine("the ACLs allow every request seen since " + TimeText(all.since));
    }
    for (const std::string& broker : all.missing) PrintLine(broker);
  }
  return lost.empty() ? kExitDone : kExitProblemsFound;
}

// Both need what brokers remember, and the rules there are.
template <typename Action>
int WithRights(const AclOptions& options, std::string_view what, Action action) {
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    const auto all = ReadRemembered(clients);
    if (!all.ok()) return ReportUnreached(what, all.status(), options.client);
    const auto rules = ReadAcls(clients, {});
    if (!rules.ok()) return ReportUnreached(what, rules.status(), options.client);
    const int code = action(*all, *rules);
    return code == kExitDone && !all->missing.empty() ? +kExitPartly : code;
  });
}

}  // namespace

int SuggestAcls(const AclOptions& options) {
  return WithRights(options, "no ACLs suggested",
                    [&](const Remembered& all, const std::vector<Acl>& rules) {
                      return PrintSuggestions(options, all, rules);
                    });
}

absl::Status CheckOpensNothing(const ClientOptions& options,
                               const std::function<bool(const Acl&)>& is_removed) {
  Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options));
  const AclDefaults defaults = ReadRemembered(clients).value_or(Remembered()).defaults;
  if (!defaults.allows_without_acl) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const std::vector<Acl> before, ReadAcls(clients, {}));
  std::vector<Acl> after = before;
  std::erase_if(after, is_removed);
  const std::optional<Acl> last = LastAclOfResource(before, after);
  if (!last) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrFormat(
      "%s %s would have no ACL left, and allow.everyone.if.no.acl.found=true would open it to "
      "every user. Add another ACL for it first, or accept that with --force",
      absl::AsciiStrToLower(std::string(NameOf(last->resource))), Printable(last->name)));
}

void WarnAfterRemoval(const ClientOptions& options, const std::vector<Acl>& removed) {
  const absl::Status checked = [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options));
    Q_ASSIGN_OR_RETURN(std::vector<Acl> remaining, ReadAcls(clients, {}));
    const std::set<Acl> gone(removed.begin(), removed.end());  // this broker may lag
    std::erase_if(remaining, [&gone](const Acl& acl) { return gone.contains(acl); });
    const AclDefaults defaults = ReadRemembered(clients).value_or(Remembered()).defaults;
    for (const std::string& warning : RemovalWarnings(removed, remaining, defaults))
      SayOnStderr("warning: " + warning);
    return absl::OkStatus();
  }();
  if (!checked.ok())
    SayOnStderr("warning: the remaining ACLs were not checked: " +
                Printable(std::string(checked.message())));
}

void WarnOfLostAccess(const ClientOptions& options, const std::vector<Acl>& added,
                      const std::vector<Acl>& removed) {
  const absl::Status checked = [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options));
    Q_ASSIGN_OR_RETURN(const std::vector<Acl> before, ReadAcls(clients, {}));
    Q_ASSIGN_OR_RETURN(const Remembered all, ReadRemembered(clients));
    const std::set<Acl> gone(removed.begin(), removed.end());
    std::vector<Acl> after = Changed(before, added, {});
    std::erase_if(after, [&gone](const Acl& acl) { return gone.contains(acl); });
    for (const NeededRight& one : LostRights(all.needed, before, after, all.defaults))
      SayOnStderr("warning: " + LostAccessText(one));
    for (const std::string& broker : all.missing) SayOnStderr("warning: " + broker);
    return absl::OkStatus();
  }();
  if (!checked.ok())
    SayOnStderr("warning: the access that clients use was not checked: " +
                Printable(std::string(checked.message())));
}

int PlanAcls(const AclOptions& options, const std::vector<Acl>& added,
             const std::vector<AclFilter>& removed) {
  return WithRights(
      options, "cannot determine which users would lose a permission",
      [&](const Remembered& all, const std::vector<Acl>& rules) {
        const std::vector<Acl> changed = Changed(rules, added, removed);
        NoteAclChanges({rules.begin(), rules.end()}, {changed.begin(), changed.end()});
        const absl::Status allowed = RunOnce(options.client, CheckMayAlterCluster);
        if (!allowed.ok()) SayOnStderr("warning: " + std::string(allowed.message()));
        return PrintLost(options, all, LostRights(all.needed, rules, changed, all.defaults));
      });
}

}  // namespace quorate
