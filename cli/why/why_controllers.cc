// quorate why -c: asks the controllers first, because a broker that starts without an active
// controller responds to no client.
#include <algorithm>
#include <utility>

#include "cli/quorum/quorum_options.h"
#include "cli/terminal/terminal.h"
#include "cli/why/cluster_approach.h"
#include "cli/why/why.h"
#include "cli/why/why_no_controller.h"
#include "client/blocking/admin_client.h"
#include "cluster/node_access.h"
#include "cluster/quorum_client.h"
#include "diagnosis/copies/running_controllers.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/membership_findings.h"

namespace quorate {
namespace {

// Without a login or servers of the user's own, the brokers are asked as the node would ask them.
void UseAccessOfNode(const std::string& config_file, ClientOptions* client) {
  const auto as_node = AsNode(config_file);
  if (!as_node.ok() || !client->access.security().file.empty() ||
      client->access.servers() != client->default_servers)
    return;
  client->access = *as_node;
  client->default_servers = as_node->servers();  // Advice must not name the nodes' own port.
}

bool HasResponse(const std::vector<PolledController>& polled) {
  return std::ranges::any_of(polled, [](const PolledController& one) { return one.view.ok(); });
}

// A node that is starting accepts connections long before it responds.
bool AnyBrokerResponds(const ClientOptions& client) {
  return AdminClient::Connect(client.access, kQuickMs).ok() && UnresponsiveServers(client).empty();
}

int WhyWithActiveController(const WhyOptions& options, WhyFindings disks) {
  WhyFindings silent = UnresponsiveServers(options.place.client);
  if (silent.empty()) return WhyCluster(options, disks);
  for (WhyFinding& finding : silent) {
    finding.Explain(Because::kHasController);
    finding.remedies = {{Remedy::kCheckServer}};
  }
  AddFindings(std::move(silent), &disks);
  return Conclude(options, std::move(disks), {}, {"brokers and topics"}, "");
}

}  // namespace

int WhyWithControllers(WhyOptions options, const std::string& config_file) {
  const auto given = ControllersOf({options.place.client, "", config_file});
  if (!given.ok()) return ReportUsage("why", given.status());
  const std::vector<Endpoint>& controllers = given->endpoints;
  const WhyFindings disks = ControllerDiskFindings(
      QueryControllerDisks(controllers, kDoctorReachMs, given->certificates));
  UseAccessOfNode(config_file, &options.place.client);
  // The stalled node may be the only broker too.
  if (std::ranges::count(disks, "controller-stalled", &WhyFinding::kind) > 0)
    options.place.client.timeout_ms = std::min(options.place.client.timeout_ms, kDoctorReachMs);
  std::vector<PolledController> polled = PollDirectly(controllers, kQuickMs, given->certificates);
  // Asked before the second poll, which then sees the controllers that have started meanwhile.
  const bool has_broker =
      disks.empty() && !HasResponse(polled) && AnyBrokerResponds(options.place.client);
  const auto has_leader_in = [](const PolledController& one) {
    return one.view.ok() && one.view->leader_id >= 0;
  };
  if (std::ranges::none_of(polled, has_leader_in))
    polled = PollDirectly(controllers, kDoctorReachMs, given->certificates);
  const bool has_leader = std::ranges::any_of(polled, has_leader_in);
  std::vector<QuorumAtAddress> leaders;
  for (const PolledController& one : polled) {
    if (one.view.ok() && one.view->leader_id == one.view->node_id)
      leaders.push_back({one.address, *one.view});
  }
  if (const auto split = SeparateQuorums(leaders))
    return Conclude(options, {*split}, {}, {"brokers and topics"}, "");
  if (has_leader) return WhyWithActiveController(options, disks);
  if (!HasResponse(polled) && disks.empty()) {
    // They may reject only this node, which the brokers would know.
    if (has_broker) return WhyCluster(options, {});
    if (!options.node_findings.empty()) return Conclude(options, {}, {}, {"the controllers"}, "");
    return ReportError(
        "controllers not asked",
        absl::UnavailableError("none responds; they are down, or do not accept this node"));
  }
  WhyFindings findings = disks;
  AddFindings(WhyNoControllerAmong(polled, ""), &findings);
  return Conclude(options, std::move(findings), {}, {"brokers and topics"}, "");
}

}  // namespace quorate
