// quorate upgrade check, finish. The check asks only what the version before can answer, too: it is
// needed first while all nodes run that one.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/broker/broker_commands.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/table.h"
#include "cli/terminal/version.h"
#include "client/blocking/blocking_brokers.h"
#include "cluster/quorum_client.h"
#include "diagnosis/acl_findings.h"
#include "diagnosis/responsive_brokers.h"
#include "history/moment.h"
#include "metadata/diverged_brokers.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/restart_check.h"
#include "proto/kafka/messages/upgrade.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr Micros kUpgradePollInterval = Millis(250);
constexpr Micros kLinePause = std::chrono::seconds(10);
// The first release that has this command's metadata level.
constexpr char kFirstVersionOfLevel[] = "0.3.0";

struct UpgradeOptions {
  ClientOptions client;
  int node = -1;  // -1: all
  bool wait = false;
  bool allows_outage = false;
  bool dry_run = false;
  bool yes = false;
};

struct Restarts {
  std::map<NodeId, RestartCheck> nodes;
  int32_t level = 0;  // that the metadata log needs
  std::map<NodeId, std::string> diverged;
  WhyFindings acls;
};

// A wrong advertised address must not reach all brokers. Those that have one may restart.
void AwaitUnreachableBrokers(BrokerClients& brokers, const MetadataImage& image,
                             std::map<NodeId, RestartCheck>* nodes) {
  std::set<NodeId> unreachable;
  std::string waits_for;
  for (const auto& [id, address] : brokers.brokers()) {
    if (!image.IsUnfenced(NodeId(id)) || brokers.Reach(id).ok()) continue;
    unreachable.emplace(id);
    waits_for = absl::StrFormat("broker %d does not respond at %s", id, address);
  }
  for (auto& [id, check] : *nodes) {
    if (image.IsUnfenced(id) && !unreachable.contains(id) && check.waits_for.empty())
      check.waits_for = waits_for;
  }
}

absl::StatusOr<Restarts> LookAtRestarts(const UpgradeOptions& options) {
  const ClientOptions& client = options.client;
  Q_ASSIGN_OR_RETURN(BlockingBrokers brokers, ConnectBrokers(client));
  Q_ASSIGN_OR_RETURN(const QuorumView quorum, DescribeQuorum(brokers));
  std::map<NodeId, bool> voters;
  for (const QuorumReplicaView& replica : quorum.replicas) {
    const int64_t age = replica.last_caught_up_age_ms;
    if (!replica.voter) continue;
    voters[NodeId(replica.node_id)] = replica.node_id == quorum.leader_id || KeepsUp(age);
  }
  Q_ASSIGN_OR_RETURN(const MetadataImage image, ReadPresentImage(client));
  if (image.index().value() < quorum.commit_index) {
    return absl::AbortedError("the broker that was asked is behind the controller");
  }
  Restarts restarts{CheckRestarts(image, voters), FeatureLevel(image, kMetadataLevelFeature, 0),
                    DivergedBrokers(image), IneffectiveAcls(image)};
  // Last, so that it knows of each start that the image shows.
  BrokerHealthView health = ReadBrokerHealth(brokers);
  for (auto& [id, check] : restarts.nodes) {
    if (check.is_up && check.waits_for.empty()) check.waits_for = health.restart_waits[id.value()];
  }
  AwaitUnreachableBrokers(brokers, image, &restarts.nodes);
  if (options.node < 0) return restarts;
  std::erase_if(restarts.nodes, [&](const auto& one) { return one.first != NodeId(options.node); });
  if (!restarts.nodes.empty()) return restarts;
  return absl::InvalidArgumentError(absl::StrFormat("there is no node %d", options.node));
}

bool IsSafe(const RestartCheck& check) { return check.waits_for.empty() && check.costs.empty(); }

// Empty if each may be restarted.
std::string WaitsOf(const Restarts& restarts) {
  for (const auto& [id, check] : restarts.nodes) {
    if (!check.waits_for.empty())
      return absl::StrFormat("node %d: %s", id.value(), check.waits_for);
  }
  return "";
}

absl::StatusOr<kafka::UpgradeResponse> RequestUpgrade(const ClientOptions& client, bool finish,
                                                      bool dry_run) {
  Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(client));
  return quorate::RequestUpgrade(clients, finish, dry_run);
}

std::optional<int32_t> LevelOf(const std::optional<kafka::UpgradeResponse>& told, NodeId node) {
  if (!told) return std::nullopt;
  for (const auto& one : told->nodes) {
    if (one.id == node.value() && one.metadata_level >= 0) return one.metadata_level;
  }
  return std::nullopt;
}

// "this", "earlier", "later": compared with that of this command.
std::string VersionOf(const std::optional<kafka::UpgradeResponse>& told, NodeId node) {
  const std::optional<int32_t> level = LevelOf(told, node);
  if (!level) return "?";
  if (*level == MetadataLevel()) return "this";
  return *level < MetadataLevel() ? "earlier" : "later";
}

// VersionOf for the table. Nodes report only their metadata level, so the numbers are this
// command's.
std::string VersionNumberOf(const std::optional<kafka::UpgradeResponse>& told, NodeId node) {
  const std::optional<int32_t> level = LevelOf(told, node);
  if (!level) return "?";
  const size_t begin = kVersion.rfind(' ') + 1;
  const std::string own(kVersion.substr(begin, kVersion.rfind(')') - begin));
  if (*level == MetadataLevel()) return absl::StrFormat("%s to %s", kFirstVersionOfLevel, own);
  return *level < MetadataLevel() ? absl::StrFormat("older than %s", kFirstVersionOfLevel)
                                  : "newer than " + own;
}

std::string WayBackText(int32_t level, const std::optional<WallMillis>& until,
                        const ClientOptions& client) {
  if (level >= MetadataLevel()) {
    return absl::StrFormat("rollback: possible down to %s, which has the same metadata level",
                           kFirstVersionOfLevel);
  }
  if (level < kFirstLevelWithWayBack) {
    return "rollback: impossible after the last node is upgraded; the previous version does not "
           "support it";
  }
  if (!until) return "rollback: possible, also for some time after the last node is upgraded";
  return absl::StrFormat("rollback: possible until %s at least, or until: %s", TimeText(*until),
                         Suggest(client, Suggestion("upgrade finish")));
}

void PrintRestarts(const Restarts& restarts, const ClientOptions& client) {
  std::optional<kafka::UpgradeResponse> told;
  if (auto answer = RequestUpgrade(client, false, false); answer.ok()) told = *std::move(answer);
  std::optional<WallMillis> until;
  if (told && told->way_back_ms >= 0) until = PosixClock().WallNow() + told->way_back_ms;
  json out = {
      {"schema", "quorate.upgrade.check/1"},
      {"metadata_level", restarts.level},
      {"way_back", restarts.level < MetadataLevel() && restarts.level >= kFirstLevelWithWayBack},
      {"way_back_until_ms", until ? json(*until) : json()},
      {"nodes", json::array()}};
  std::vector<std::vector<std::string>> rows;
  for (const auto& [id, check] : restarts.nodes) {
    out["nodes"].push_back({{"node", id.value()},
                            {"version", VersionOf(told, id)},
                            {"up", check.is_up},
                            {"may_restart", IsSafe(check)},
                            {"waits_for", check.waits_for},
                            {"costs", check.costs}});
    std::string restart = !check.waits_for.empty() ? "not now: " + check.waits_for
                          : !IsSafe(check)         ? "no, and waiting does not help"
                          : check.is_up            ? "yes"
                                                   : "yes: it is down";
    for (const std::string& cost : check.costs) restart += "; while it is down, " + cost;
    rows.push_back({std::to_string(id.value()), VersionNumberOf(told, id), restart});
  }
  std::vector<std::string> risks;
  risks.reserve(restarts.diverged.size());
  for (const auto& [broker, partition] : restarts.diverged) {
    risks.push_back(absl::StrFormat(
        "broker %d missed an unclean election of %s. Do not roll back a controller before that "
        "broker has run this version: the previous one deletes the records that the leader lacks. "
        "If its replica was reassigned, this line stays, and the broker cannot go back",
        broker.value(), partition));
  }
  for (const WhyFinding& acl : restarts.acls)
    risks.push_back(
        absl::StrFormat("%s (%s): %s", WhatText(acl), BecauseText(acl), AdviceText(acl)));
  out["at_risk"] = risks;
  if (client.json()) return PrintJson(out);
  PrintTable({"NODE", "VERSION", "SAFE TO RESTART"}, rows);
  PrintLine(WayBackText(restarts.level, until, client));
  for (const std::string& risk : risks) PrintLine("at risk: " + Printable(risk));
}

int CheckUpgrade(const UpgradeOptions& options) {
  if (options.wait) CatchStopSignals();
  const PosixClock clock;
  const MonoTime begin = clock.Now();
  for (MonoTime said = begin; !Interrupted(); std::this_thread::sleep_for(kUpgradePollInterval)) {
    const absl::StatusOr<Restarts> restarts = LookAtRestarts(options);
    const std::string waits =
        restarts.ok() ? WaitsOf(*restarts) : std::string(restarts.status().message());
    if (restarts.ok() && (waits.empty() || !options.wait)) {
      PrintRestarts(*restarts, options.client);
      if (!waits.empty()) return kExitProblemsFound;
      const auto is_safe = [](const auto& node) { return IsSafe(node.second); };
      if (options.allows_outage || std::ranges::all_of(restarts->nodes, is_safe)) return kExitDone;
      SayOnStderr("A restart causes an outage. To accept that, add --allow-outage");
      return kExitProblemsFound;
    }
    const absl::Status& why = restarts.status();
    const bool is_final = absl::IsInvalidArgument(why) || absl::IsPermissionDenied(why);
    const bool is_behind = absl::IsAborted(why) && clock.Now() - begin < kLinePause;
    if (is_final || (!options.wait && !is_behind)) {
      return ReportUnreached("cluster not checked", why, options.client);
    }
    if (clock.Now() - said < kLinePause) continue;
    said = clock.Now();
    std::fprintf(stderr, "waiting: %s\n", Printable(waits).c_str());
  }
  return kExitInterrupted;
}

int Finish(const UpgradeOptions& options) {
  const ClientOptions& client = options.client;
  const auto before = RequestUpgrade(client, /*finish=*/false, false);
  auto after = before.ok() ? RequestUpgrade(client, /*finish=*/true, /*dry_run=*/true) : before;
  const bool rises = after.ok() && after->metadata_level > before->metadata_level;
  if (rises && !options.dry_run) {
    after = Confirmed(options.yes, "Finish the upgrade? Rollback is impossible afterwards.")
                ? RequestUpgrade(client, /*finish=*/true, false)
                : NotConfirmed();
  }
  if (!after.ok())
    return ReportError("upgrade not finished", after.status(),
                       Suggest(client, Suggestion("upgrade check")));
  if (client.json()) {
    const json out = {{"schema", "quorate.upgrade.finish/1"},
                      {"dry_run", options.dry_run},
                      {"changed", rises},
                      {"metadata_level", after->metadata_level}};
    PrintJson(out);
  } else if (!rises && after->metadata_level < MetadataLevel()) {
    PrintLine(
        "Nothing was finished: the active controller runs an earlier version than this command.");
  } else {
    PrintLine(!rises ? "No upgrade is under way."
              : options.dry_run
                  ? "Every node is upgraded: the upgrade can be finished."
                  : "The upgrade is finished: no earlier version can join the cluster.");
  }
  return kExitDone;
}

}  // namespace

void RegisterUpgradeCommands(Command app) {
  Command upgrade = app.AddCommand("upgrade", "Check and finalize a rolling upgrade");
  auto options = std::make_shared<UpgradeOptions>();
  Command check =
      upgrade.AddCommand("check", "Show whether each node is safe to restart, and if not, why");
  AddClientOptions(check, &options->client);
  check.Add("node,--node", &options->node, "Only this node").Between(0, INT32_MAX);
  check.AddFlag("--wait", &options->wait, "Wait until a restart is safe");
  check.AddFlag("--allow-outage", &options->allows_outage,
                "Exit with 0 despite an outage that no waiting avoids, as with one replica");
  check.OnRun([options] { return CheckUpgrade(*options); });
  check.Footer(
      "VERSION names the releases that have the node's metadata level.\n"
      "Exit code: 0 safe to restart, 4 not safe now.\n"
      "Examples:\n"
      "  quorate upgrade check\n"
      "  quorate upgrade check 2 --wait && systemctl restart quorate");

  RegisterTurnCommand(upgrade);

  options = std::make_shared<UpgradeOptions>();
  Command finish = upgrade.AddCommand(
      "finish", "Finalize the upgrade and enable new features; rollback is then impossible");
  AddClientOptions(finish, &options->client);
  finish.AddFlag("--dry-run", &options->dry_run, "Only check whether the upgrade can be finalized");
  finish.AddFlag("-y,--yes", &options->yes, "Do not ask");
  finish.OnRun([options] { return Finish(*options); });
  finish.Footer("Examples:\n  quorate upgrade finish --dry-run\n  quorate upgrade finish --yes");
}

}  // namespace quorate
