// quorate chaos do, clock: what happens to a cluster, once.
#include "chaos/runner/chaos_events.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/error_reason.h"
#include "chaos/event_timing.h"
#include "cli/chaos/chaos_options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

struct EventOptions {
  ChaosOptions chaos;
  ChaosEvent event;
  std::map<std::string, std::string> timing;  // by chaos::kEventOptions
  std::string command_config;                 // for the cluster behind the proxy
};

// "quorate chaos do kill 1   # or 2, 3", for who named no node.
std::string WithNodes(const ChaosControl& control, const std::string& command) {
  std::vector<int32_t> nodes = NodesBehind(control).value_or(std::vector<int32_t>());
  if (nodes.empty()) return "";
  const std::string first = absl::StrFormat("%s %d", command, nodes.front());
  nodes.erase(nodes.begin());
  return nodes.empty() ? first : first + "   # or " + absl::StrJoin(nodes, ", ");
}

// What helps who was refused.
std::string NextFor(const EventOptions& options, const absl::Status& refusal) {
  const std::string command =
      "quorate chaos do" + ConfigToRepeat(options.command_config) + " " + options.event.name;
  if (HasReason(refusal, ErrorReason::kLosesMajority)) {
    return absl::StrFormat("%s %s --anyway", command, ShellWord(options.event.target));
  }
  int32_t number = 0;
  if (!absl::IsNotFound(refusal) || !absl::SimpleAtoi(options.event.target, &number)) return "";
  return WithNodes(options.chaos.control, command);
}

int Do(EventOptions options) {
  const auto timing = chaos::ParseEventTiming(options.event.name, options.timing);
  if (!timing.ok()) return ReportUsage(options.event.name, timing.status());
  options.event.timing = *timing;
  absl::StatusOr<ClusterAccess> login = ClusterAccess::ByFile("", options.command_config);
  if (!login.ok()) return ReportUsage("--command-config", login.status());
  ChaosControl& control = options.chaos.control;
  if (control.url.empty()) {
    const absl::StatusOr<ChaosControl> quickstart = QuickstartControl();
    if (!quickstart.ok()) {
      return ReportError(options.event.name + " not done", quickstart.status(),
                         absl::IsNotFound(quickstart.status())
                             ? "quorate quickstart   # or name a chaos proxy with --control"
                             : "");
    }
    control = *quickstart;
  }
  if (!control.quickstart || !options.command_config.empty()) control.login = *std::move(login);
  const absl::StatusOr<std::string> outcome = DoChaosEvent(options.chaos.control, options.event);
  if (!outcome.ok()) {
    return ReportChaos(options.event.name + " not done", outcome.status(),
                       NextFor(options, outcome.status()));
  }
  PrintLine(*outcome);
  return kExitDone;
}

struct JumpOptions {
  ChaosOptions chaos;
  std::string by;
};

int Jump(const JumpOptions& options) {
  const absl::Status jumped = JumpChaosClock(options.chaos.control, options.by);
  if (!jumped.ok()) return ReportChaos("the clock has not jumped", jumped);
  PrintLine("All existing data has aged by " + Printable(options.by));
  return kExitDone;
}

}  // namespace

void RegisterChaosEvents(Command chaos) {
  auto options = std::make_shared<EventOptions>();
  Command command = chaos.AddCommand("do", "Inject a single fault into the cluster");
  command.Add("event", &options->event.name, "The fault").Required().OneOf(ChaosEventNames());
  command.Add("target", &options->event.target, "The node, partition, group or producer; see below")
      .Required();
  command.Add("--for", &options->timing["for"], "How long the fault lasts, up to 24h");
  command.Add("--linger", &options->timing["linger"],
              "After kill or pause, the metadata still names the node for so long, as on Kafka");
  command.Add("--new-address", &options->timing["new-address"],
              "The node returns at a new address; say what the old one does: silent or refuse");
  command.Add("--warm-up", &options->timing["warm-up"],
              "The node returns, and accepts connections for so long before it responds");
  command.Add("--round-trip", &options->timing["round-trip"],
              "The round-trip time that slow-network adds, up to 1m (default: 300ms)");
  command.AddFlag("--anyway", &options->event.anyway,
                  "Proceed even if too few nodes would remain to accept writes");
  AddChaosOptions(command, &options->chaos);
  AddConfigOption(command, &options->command_config,
                  "Client properties file for connecting directly to the cluster");
  command.OnRun([options] { return Do(*options); });
  command.Footer(
      "A NODE is 2, all, controller, leader:TOPIC/0 or coordinator:GROUP.\n"
      "Without --control or $QUORATE_CHAOS, the fault goes to the quickstart cluster:\n"
      "  kill NODE: SIGKILL; the node restarts at once\n"
      "  stop, start, restart NODE: a clean shutdown; a stopped node waits for start\n"
      "  pause, resume NODE: SIGSTOP and SIGCONT\n"
      "  move-leader TOPIC/0, move-coordinator GROUP: another node takes over\n"
      "  lose-tail TOPIC/0: the leader crashes and loses unreplicated records, such as acks=1 "
      "writes\n"
      "  expire GROUP: the session of one member expires\n"
      "  fence TRANSACTIONAL-ID: its producer is fenced\n"
      "These need a cluster from `quorate cluster up --chaos`:\n"
      "  outage NODE --for 70s: it runs, but clients cannot reach it\n"
      "  reject-writes TOPIC --for 30s, or all: writes fail while reads work\n"
      "  isolate NODE: only clients can reach it\n"
      "  fill-disk, slow-disk NODE: its disk is full, or each sync is slow\n"
      "  stall-disk NODE: all its writes and syncs block\n"
      "  slow-network NODE: its traffic to and from other nodes is delayed\n"
      "  heal NODE: ends isolate, fill-disk, slow-disk, stall-disk and slow-network\n"
      "  reset-links NODE: its open connections to and from other nodes break once\n"
      "Examples:\n"
      "  quorate chaos do kill leader:orders/0\n"
      "  quorate chaos do stall-disk leader:orders/0 --for 5s\n"
      "  quorate chaos do kill 2 --for 40s --linger 9s --new-address silent\n"
      "  quorate chaos do expire billing");

  auto jump = std::make_shared<JumpOptions>();
  Command clock = chaos.AddCommand("clock", "Age all existing data by a duration");
  clock.Add("by", &jump->by, "+7d, +36h, +90m").Required();
  AddChaosOptions(clock, &jump->chaos);
  clock.OnRun([jump] { return Jump(*jump); });
  clock.Footer(
      "Ages records, tombstones, offsets of empty groups, producer ids and open transactions.\n"
      "Later writes are not affected. Expired data is removed within seconds.\n"
      "Example:\n"
      "  quorate chaos clock +7d");
}

}  // namespace quorate
