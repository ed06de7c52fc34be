#include "chaos/scenarios.h"

#include <algorithm>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"

namespace quorate::chaos {
namespace {

using PlanLines = std::vector<std::string>;

// As Kubernetes does, it begins with the highest number.
PlanLines RestartEach(const std::string& name, int nodes, const char* options, const char* wait) {
  PlanLines lines = {"begin " + name};
  for (int node = nodes; node >= 1; --node) {
    lines.push_back(absl::StrFormat("# Broker %d restarts", node));
    lines.push_back(absl::StrFormat("do stop %d %s", node, options));
    lines.push_back(absl::StrFormat("wait %s", wait));
  }
  lines.emplace_back("end");
  return lines;
}

// Its machines lose their network, so connections to them hang and do not close.
PlanLines ZoneOutage(int nodes) {
  PlanLines lines = {"begin zone-outage"};
  for (int node = 1; node <= std::max(nodes / 3, 1); ++node) {
    lines.push_back(absl::StrFormat("# Broker %d is silent", node));
    lines.push_back(absl::StrFormat("do pause %d --for 90s --linger 9s", node));
  }
  lines.insert(lines.end(), {"wait 105s", "end"});
  return lines;
}

// Writes fail first, so that the outage meets records that the application has not delivered yet.
PlanLines WholeOutage(const std::string& name, const char* title, const char* step,
                      const char* wait) {
  return {"begin " + name,
          "# Too few replicas are left",
          "add produce -> NOT_ENOUGH_REPLICAS --for 3s",
          "wait 2s",
          title,
          step,
          wait,
          "end"};
}

}  // namespace

absl::StatusOr<PlanLines> Scenario(const std::string& name, int nodes) {
  if (name == "rolling-restart") return RestartEach(name, nodes, "--for 20s --warm-up 5s", "40s");
  if (name == "kubernetes-rollout")
    return RestartEach(name, nodes, "--for 20s --warm-up 5s --new-address silent", "45s");
  if (name == "broker-outage") {
    return PlanLines{"begin broker-outage", "# A leader crashes, and stays down",
                     "do kill leader:{topic}/0 --for 90s --linger 9s", "wait 105s", "end"};
  }
  if (name == "zone-outage") return ZoneOutage(nodes);
  // It exceeds librdkafka's delivery timeout of 300 s.
  if (name == "cluster-outage") {
    return WholeOutage(name, "# All brokers crash, and return at new addresses",
                       "do kill all --for 320s --new-address refuse", "wait 340s");
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("'%s' is none of %s", Printable(name),
                      absl::StrJoin(kScenarios, ", ", absl::StreamFormatter())));
}

std::vector<PlanLines> DefaultScenarios(int nodes) {
  constexpr int kMostRestarts = 3;
  return {
      RestartEach("short-rolling-restart", std::min(nodes, kMostRestarts), "--for 4s --warm-up 1s",
                  "10s"),
      {"begin new-address", "# A leader crashes, and returns at a new address",
       "do kill leader:{topic}/0 --for 10s --linger 9s --new-address refuse", "wait 20s", "end"},
      // An outage would also keep the application from committing what it has given up.
      {"begin rejected-writes", "# Writes fail beyond the usual timeouts, while commits succeed",
       "add produce -> NOT_ENOUGH_REPLICAS --for 65s", "wait 68s", "end"},
      WholeOutage("outage", "# The cluster is unreachable", "do outage all --for 70s", "wait 80s")};
}

// It has only faults that a real cluster can cause, and that a correct application survives. The
// kills come first, because an application that is started again has forgotten that it had stalled.
const std::vector<std::string>& DefaultPlan() {
  static const auto* const kPlan = new std::vector<std::string>{
      "# The application crashes",
      "program kill",
      "# The application is killed before its commit arrives",
      "program kill-before offset-commit,end-txn",
      "# A backlog builds up",
      "input backlog",
      "# The application is killed right after a commit",
      "program kill-after offset-commit,end-txn",
      "# Writes are delayed beyond the usual timeouts, and the application is killed",
      "program delay-kill 40s",
      "# A second instance takes over from a paused one",
      "program zombie 5s",
      "# Brokers reject writes",
      "add produce -> NOT_ENOUGH_REPLICAS",
      "# Produce responses are lost",
      "add produce share=50% -> close after",
      "# A write fails permanently",
      "add produce client={client} -> INVALID_RECORD once --for 15s",
      "# A leader crashes",
      "do kill leader:{topic}/0",
      "# Brokers reject fetches",
      "add fetch -> NOT_LEADER_OR_FOLLOWER",
      "# A coordinator crashes",
      "do kill coordinator:{group}",
      "# A leader loses unreplicated records",
      "do lose-tail {topic}/0",
      "# All responses are slow",
      "add any -> slow 300ms",
      "# The application is paused",
      "program pause 8s",
      "# A group member expires",
      "do expire {group}",
  };
  return *kPlan;
}

}  // namespace quorate::chaos
