// The faults that the nodes of a LocalCluster inject into themselves (node/faults/switches.h).
#include <algorithm>
#include <chrono>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/status_macros.h"
#include "cluster/local_cluster.h"

namespace quorate {
namespace {

using FaultClock = std::chrono::steady_clock;

constexpr Micros kSlowSync = Millis(200);
constexpr Micros kDefaultRoundTrip = Millis(300);

std::vector<int> PortsOf(const LocalNode& node) {
  return {node.client.port, node.controller.port, node.followers.port};
}

absl::Status NoChaos() {
  return absl::FailedPreconditionError(
      "faults of disks, links and clocks need a cluster from `quorate cluster up --chaos`");
}

}  // namespace

absl::Status LocalCluster::Afflict(LocalNode& node, std::string_view order,
                                   const FaultTiming& timing) {
  if (node.switches == nullptr) return NoChaos();
  const FaultClock::time_point end = timing.duration == Micros(0)
                                         ? FaultClock::time_point::max()
                                         : FaultClock::now() + timing.duration;
  if (order == "fill-disk") return node.switches->SetDiskFull(true);
  if (order == "slow-disk") return node.switches->SetDiskDelay(kSlowSync);
  if (order == "stall-disk") {
    node.stall_end = std::max(node.stall_end.value_or(end), end);
    return node.switches->SetDiskStalled(true);
  }
  if (order == "slow-network") {
    node.slow_network_end = std::max(node.slow_network_end.value_or(end), end);
    node.round_trip = timing.round_trip == Micros(0) ? kDefaultRoundTrip : timing.round_trip;
    return WriteLinks();
  }
  if (order == "reset-links") {
    if (node.held) return absl::FailedPreconditionError("the node is stopped, and has no links");
    ++node.resets;
    return WriteLinks();
  }
  if (order == "isolate") {
    node.isolated = true;
    node.isolation_end = std::max(node.isolation_end.value_or(end), end);
    return CutLinks();
  }
  QCHECK(order == "heal");
  return Heal(node);
}

absl::Status LocalCluster::Heal(LocalNode& node) {
  node.isolated = false;
  Q_RETURN_IF_ERROR(CutLinks());
  Q_RETURN_IF_ERROR(EndTimedFaults(node, FaultClock::time_point::max()));
  Q_RETURN_IF_ERROR(node.switches->SetDiskFull(false));
  return node.switches->SetDiskDelay(Micros(0));
}

absl::Status LocalCluster::EndTimedFaults(LocalNode& node, FaultClock::time_point now) {
  if (node.stall_end && *node.stall_end <= now) {
    Q_RETURN_IF_ERROR(node.switches->SetDiskStalled(false));
    node.stall_end.reset();
  }
  if (node.isolation_end && *node.isolation_end <= now) {
    node.isolated = false;
    Q_RETURN_IF_ERROR(CutLinks());
    node.isolation_end.reset();
  }
  if (node.slow_network_end && *node.slow_network_end <= now) {
    node.round_trip = Micros(0);
    Q_RETURN_IF_ERROR(WriteLinks());
    node.slow_network_end.reset();
  }
  return absl::OkStatus();
}

// Each end of a link sends nothing to the other one.
absl::Status LocalCluster::CutLinks() {
  for (const LocalNode& from : nodes_) {
    std::vector<int> ports;
    for (const LocalNode& to : nodes_) {
      if (&from == &to || (!from.isolated && !to.isolated)) continue;
      for (const int port : PortsOf(to)) ports.push_back(port);
    }
    Q_RETURN_IF_ERROR(from.switches->SetCuts(ports));
  }
  return absl::OkStatus();
}

// Each node delays and resets the connections and calls that it has opened.
absl::Status LocalCluster::WriteLinks() {
  for (const LocalNode& from : nodes_) {
    std::vector<ChaosSwitches::Link> links;
    for (const LocalNode& to : nodes_) {
      if (&from == &to) continue;
      for (const int port : PortsOf(to))
        links.push_back({port, std::max(from.round_trip, to.round_trip), from.resets + to.resets});
    }
    Q_RETURN_IF_ERROR(from.switches->SetLinks(links));
  }
  return absl::OkStatus();
}

absl::Status LocalCluster::Age(Millis by, WallMillis now) {
  for (const LocalNode& node : nodes_) {
    if (node.switches == nullptr) return NoChaos();
    Q_RETURN_IF_ERROR(node.switches->AddAge(now, by));
  }
  return absl::OkStatus();
}

}  // namespace quorate
