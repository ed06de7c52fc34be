#include "cluster/readiness.h"

#include <chrono>
#include <cstdio>
#include <string>

#include "absl/strings/str_format.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "client/blocking/admin_client.h"

namespace quorate {
namespace {

constexpr int kProbeTimeoutMs = 1000;
constexpr int kPauseMs = 5;

// OK if `node` answers and sees `expected` brokers.
absl::Status Probe(const ClusterAccess& access, const LocalNode& node, size_t expected,
                   bool awaits_replicas) {
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(access.At(node.client.ToString()), kProbeTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto response,
                     awaits_replicas ? MetadataOfAll(*client) : MetadataOf(*client, {}));
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.leader_id >= 0 && partition.isr_nodes.size() == partition.replica_nodes.size())
        continue;
      return absl::UnavailableError(absl::StrFormat("%s-%d is not in sync", topic.name.value_or(""),
                                                    partition.partition_index));
    }
  }
  if (response.brokers.size() < expected) {
    return absl::UnavailableError(absl::StrFormat("node %d sees %d of %d brokers", node.id.value(),
                                                  response.brokers.size(), expected));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status WaitUntilReady(LocalCluster& cluster, StopSignal& signals, int timeout_ms,
                            bool awaits_replicas) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  Q_ASSIGN_OR_RETURN(const ClusterAccess access, cluster.access());
  size_t ready = 0;
  absl::Status last;
  std::string event_before;
  while (ready < cluster.nodes().size()) {
    for (const std::string& event : cluster.Supervise()) {
      std::puts(event.c_str());
      event_before = event;
    }
    if (!cluster.alive()) return absl::UnavailableError("all nodes are down; " + event_before);
    last = Probe(access, cluster.nodes()[ready], cluster.nodes().size(), awaits_replicas);
    if (last.ok()) {
      ++ready;
      continue;
    }
    if (std::chrono::steady_clock::now() >= deadline) {
      return absl::DeadlineExceededError(
          absl::StrFormat("not ready within %d ms: %s", timeout_ms, std::string(last.message())));
    }
    if (signals.Wait(awaits_replicas ? 10 * kPauseMs : kPauseMs))
      return absl::CancelledError("stopped by a signal");
  }
  return absl::OkStatus();
}

}  // namespace quorate
