// quorate why: two controllers that were rescued separately, and each lead a quorum.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "admin/configs.h"
#include "cli/why/why.h"
#include "cluster/quorum_client.h"
#include "diagnosis/quorum_findings.h"
#include "diagnosis/troubles.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

constexpr int kSplitProbeTimeoutMs = 500;

std::set<Endpoint> ConfiguredControllers(BrokerClients& clients) {
  std::set<Endpoint> controllers;
  const auto settings = SettingsOfBrokers(clients, {"controller.quorum.voters",
                                                    "controller.quorum.bootstrap.servers"})
                            .IgnoreGaps("the other checks name them");
  if (!settings.ok()) return controllers;
  for (const auto& [key, values] : *settings) {
    for (const auto& [broker, list] : values) {
      for (const absl::string_view entry : absl::StrSplit(list, ',')) {
        const std::string address(absl::StripAsciiWhitespace(entry.substr(entry.find('@') + 1)));
        if (const auto endpoint = ParseEndpoint(address)) controllers.insert(*endpoint);
      }
    }
  }
  return controllers;
}

// The views of the nodes that `quorum` does not hear from.
std::vector<QuorumView> ViewsOfOutsiders(const ClientOptions& client, BrokerClients& clients,
                                         const QuorumView& quorum) {
  std::vector<QuorumView> views;
  for (const Endpoint& controller : ConfiguredControllers(clients)) {
    if (std::ranges::count(quorum.replicas, controller.ToString(), &QuorumReplicaView::address) > 0)
      continue;
    const auto view = QueryQuorum({controller}, kSplitProbeTimeoutMs);
    if (view.ok() && view->leader_id == view->node_id) views.push_back(*view);
  }
  const MetadataImage image = ReadPresentImage(client).value_or(MetadataImage());
  // Controllers that require TLS respond to nodes only.
  for (const BrokerTrouble& broker : TroublesIn(image).brokers) {
    const auto view = QueryQuorumOfBroker(client.access.At(broker.address), kSplitProbeTimeoutMs);
    if (view.ok()) views.push_back(*view);
  }
  return views;
}

}  // namespace

WhyFindings WhySplitQuorum(const ClientOptions& client, BrokerClients& clients,
                           const QuorumView& quorum) {
  if (RescuesBefore(LogIndex(quorum.commit_index)) == 0) return {};
  for (const QuorumView& other : ViewsOfOutsiders(client, clients, quorum)) {
    const bool is_our_voter = std::ranges::any_of(quorum.replicas, [&other](const auto& replica) {
      return replica.voter && replica.node_id == other.leader_id;
    });
    if (other.cluster_id != quorum.cluster_id || other.leader_id < 0 || is_our_voter) continue;
    // The same advice on both sides, and for the later rescue if the other has not reached it.
    const auto rank = [](const QuorumView& view) {
      return std::pair(RescuesBefore(LogIndex(view.commit_index)), -view.leader_id);
    };
    const auto [dropped, kept] = std::ranges::minmax(quorum, other, {}, rank);
    return {{.kind = "quorum-split",
             .what = absl::StrFormat(
                 "the cluster is split: controllers %d and %d each lead a quorum of their own",
                 kept.leader_id, dropped.leader_id),
             .because = RescuesBefore(LogIndex(other.commit_index)) > 0
                            ? "they were rescued separately"
                            : "the quorum from before the rescue is running again",
             .next = absl::StrFormat("stop all nodes; move __cluster_metadata-0 out of the "
                                     "directories of every controller but %d; "
                                     "rescue controller %d again, without naming other "
                                     "directories; start it, then the others",
                                     kept.leader_id, kept.leader_id)}};
  }
  return {};
}

WhyFindings WhyNoController(BrokerClients& clients, const std::string& error) {
  const std::set<Endpoint> controllers = ConfiguredControllers(clients);
  std::vector<std::string> silent;
  std::vector<QuorumView> views;
  for (const Endpoint& controller : controllers) {
    if (const auto view = QueryQuorum({controller}, kSplitProbeTimeoutMs); view.ok()) {
      views.push_back(*view);
    } else {
      silent.push_back("the controller at " + controller.ToString());
    }
  }
  if (silent.size() == controllers.size()) silent.clear();  // They may respond only to nodes.
  for (const auto& [id, address] : clients.brokers()) {
    if (!clients.Reach(id).ok()) silent.push_back(absl::StrFormat("broker %d", id));
  }
  WhyFindings findings = {
      NoController(silent.empty() ? error : "there is no response from " + SomeOf(silent))};
  if (const auto finding = ControllersWithoutVotes(views, controllers.size()))
    findings.push_back(*finding);
  return findings;
}

WhyFindings SilentLeaders(BrokerClients& clients, const MetadataImage& image,
                          const std::string& subject) {
  std::map<int32_t, std::vector<std::string>> led;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const std::string name = absl::StrFormat("%s/%d", topic.name, index.value());
      if (state.leader != kNoNode && (subject.empty() || subject == topic.name || subject == name))
        led[state.leader.value()].push_back(name);
    }
  }
  WhyFindings findings;
  for (const auto& [leader, partitions] : led) {
    if (clients.Reach(leader).ok()) continue;
    findings.push_back(
        {.kind = "leader-unreachable",
         .what = "clients cannot read or write " + SomeOf(partitions),
         .because = absl::StrFormat(
             "the leader, broker %d, does not respond, and no controller can replace it", leader),
         .next = absl::StrFormat("start broker %d again", leader)});
  }
  return findings;
}

}  // namespace quorate
