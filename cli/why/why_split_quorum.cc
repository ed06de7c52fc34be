// quorate why: nodes that do not form one quorum.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "admin/configs.h"
#include "base/status_macros.h"
#include "cli/why/why.h"
#include "client/blocking/admin_client.h"
#include "cluster/quorum_client.h"
#include "diagnosis/membership_findings.h"
#include "diagnosis/quorum_findings.h"
#include "diagnosis/troubles.h"
#include "metadata/config/config_text.h"
#include "node/config/server_config.h"
#include "raft/metadata_log_scan.h"
#include "raft/voters_record.h"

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

bool IsOnThisMachine(const ClientOptions& client) {
  return std::ranges::any_of(SplitList(client.access.servers()), [](const std::string& server) {
    return !IsOpenHost(ParseEndpoint(server).value_or(Endpoint()).host);
  });
}

// The views of the nodes that `quorum` does not hear from.
std::vector<QuorumView> ViewsOfOutsiders(const ClientOptions& client, BrokerClients& clients,
                                         const QuorumView& quorum) {
  std::vector<QuorumView> views;
  for (const Endpoint& controller : ConfiguredControllers(clients)) {
    const auto voter =
        std::ranges::find(quorum.replicas, controller.ToString(), &QuorumReplicaView::address);
    if (voter != quorum.replicas.end() && FollowsNow(quorum, *voter)) continue;
    // Another machine's loopback address is not this one's.
    if (!IsOpenHost(controller.host) && !IsOnThisMachine(client)) continue;
    const auto view = QueryQuorum({controller}, kSplitProbeTimeoutMs);
    if (view.ok() && view->leader_id == view->node_id) views.push_back(*view);
  }
  if (RescuesBefore(LogIndex(quorum.commit_index)) == 0) return views;
  const MetadataImage image = ReadPresentImage(client).value_or(MetadataImage());
  // Controllers that require TLS respond to nodes only.
  for (const BrokerTrouble& broker : TroublesIn(image).brokers) {
    const auto view = QueryQuorumOfBroker(client.access.At(broker.address), kSplitProbeTimeoutMs);
    if (view.ok()) views.push_back(*view);
  }
  return views;
}

WhyFindings SplitByRescue(const QuorumView& quorum, const std::vector<QuorumView>& outsiders) {
  if (RescuesBefore(LogIndex(quorum.commit_index)) == 0) return {};
  for (const QuorumView& other : outsiders) {
    const bool is_our_voter = std::ranges::any_of(quorum.replicas, [&other](const auto& replica) {
      return replica.voter && replica.node_id == other.leader_id;
    });
    if (other.cluster_id != quorum.cluster_id || other.leader_id < 0 || is_our_voter) continue;
    // The same advice on both sides, and for the later rescue if the other has not reached it.
    const auto rank = [](const QuorumView& view) {
      return std::pair(RescuesBefore(LogIndex(view.commit_index)), -view.leader_id);
    };
    const auto [dropped, kept] = std::ranges::minmax(quorum, other, {}, rank);
    WhyFinding split(Problem::kSplitByRescue, {.brokers = {kept.leader_id, dropped.leader_id}},
                     {{"kept", kept.leader_id}, {"dropped", dropped.leader_id}});
    if (RescuesBefore(LogIndex(other.commit_index)) > 0)
      split.because = Because::kRescuedSeparately;
    return {split};
  }
  return {};
}

// The nodes that are controllers according to the brokers' settings.
std::set<int32_t> IntendedControllers(BrokerClients& clients) {
  std::set<int32_t> nodes;
  BrokerSettings settings =
      SettingsOfBrokers(clients, {"process.roles", "controller.quorum.voters"})
          .IgnoreGaps("the other checks name them")
          .value_or(BrokerSettings());
  for (const auto& [broker, roles] : settings["process.roles"]) {
    if (std::ranges::count(SplitList(roles), "controller") > 0) nodes.insert(broker);
  }
  for (const auto& [broker, voters] : settings["controller.quorum.voters"]) {
    for (const std::string& voter : SplitList(voters)) {
      if (const auto id = ParseInteger(voter.substr(0, voter.find('@'))))
        nodes.insert(static_cast<int32_t>(*id));
    }
  }
  return nodes;
}

// The nodes that are or were voters of a dynamic quorum; nullopt if the log does not tell any more.
std::optional<std::set<int32_t>> FormerVoters(MetadataLogScan& log) {
  std::optional<std::set<int32_t>> former;
  if (log.begin() == LogIndex(0)) former.emplace();
  const absl::Status read =
      log.Read(log.begin(), [&former](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
        if (!batch.control()) return true;
        Q_ASSIGN_OR_RETURN(const ControlRecordType type, batch.ControlType());
        if (type != ControlRecordType::kRaftVoters) return true;
        Q_RETURN_IF_ERROR(batch.ForEachRecord([&former](LogIndex, std::string_view record) {
          const auto voters = DecodeVoters(record);
          if (!voters.ok()) return voters.status();
          if (!former) former.emplace();
          for (const NodeId node : voters->nodes()) former->insert(node.value());
          for (const raft::ReplicaKey& key : voters->removed()) former->insert(key.node.value());
          return absl::OkStatus();
        }));
        return true;
      });
  return read.ok() ? former : std::nullopt;
}

WhyFindings NeverJoined(BrokerClients& clients, const QuorumView& quorum, MetadataPast& past) {
  // A rescue drops voters without a record of that.
  if (RescuesBefore(LogIndex(quorum.commit_index)) > 0) return {};
  std::set<int32_t> nodes = IntendedControllers(clients);
  for (const QuorumReplicaView& replica : quorum.replicas) {
    if (replica.voter) nodes.erase(replica.node_id);
  }
  if (nodes.empty()) return {};
  const std::optional<std::set<int32_t>> former = FormerVoters(past.log());
  std::erase_if(nodes, [&former](int32_t node) { return !former || former->contains(node); });
  return ControllersOutsideQuorum(nodes, quorum);
}

}  // namespace

WhyFindings WhyServersDiffer(const ClientOptions& client) {
  const std::vector<std::string> servers = SplitList(client.access.servers());
  if (servers.size() < 2) return {};
  std::vector<QuorumAtAddress> quorums;
  for (const std::string& server : servers) {
    const auto view = QueryQuorumOfBroker(client.access.AtUnknown(server), kSplitProbeTimeoutMs);
    if (view.ok()) quorums.push_back({server, *view});
  }
  const std::optional<WhyFinding> finding = SeparateQuorums(quorums);
  return finding ? WhyFindings{*finding} : WhyFindings();
}

void AddMembershipFindings(const ClientOptions& client, BrokerClients& clients,
                           const QuorumView& quorum, MetadataPast* past, WhyFindings* findings) {
  if (clients.is_kafka()) return;  // These checks call the controllers in a protocol of our own.
  const std::vector<QuorumView> outsiders = ViewsOfOutsiders(client, clients, quorum);
  WhyFindings split = SplitByRescue(quorum, outsiders);
  const auto is_split = [](const WhyFinding& one) { return one.kind() == "quorum-split"; };
  if (!split.empty()) std::erase_if(*findings, is_split);  // This one has the better advice.
  if (split.empty() && std::ranges::none_of(*findings, is_split)) {
    std::vector<QuorumAtAddress> quorums = {{client.access.servers(), quorum}};
    for (const QuorumView& other : outsiders) {
      if (other.answered_at.port != 0) quorums.push_back({other.answered_at.ToString(), other});
    }
    if (const auto finding = SeparateQuorums(quorums)) split.push_back(*finding);
  }
  findings->insert(findings->begin(), split.begin(), split.end());
  if (past != nullptr) AddFindings(NeverJoined(clients, quorum, *past), findings);
}

WhyFindings WhyNoController(BrokerClients& clients, const std::string& error) {
  const std::set<Endpoint> controllers = ConfiguredControllers(clients);
  std::vector<std::string> silent;
  std::vector<QuorumView> views;
  for (const Endpoint& controller : controllers) {
    if (clients.is_kafka()) {
      if (!CheckReachable(controller.ToString(), kSplitProbeTimeoutMs).ok())
        silent.push_back("the controller at " + controller.ToString());
    } else if (const auto view = QueryQuorum({controller}, kSplitProbeTimeoutMs); view.ok()) {
      views.push_back(*view);
    } else {
      silent.push_back("the controller at " + controller.ToString());
    }
  }
  if (silent.size() == controllers.size()) silent.clear();  // They may respond only to nodes.
  for (const auto& [id, address] : clients.brokers()) {
    if (!clients.Reach(id).ok()) silent.push_back(absl::StrFormat("broker %d", id));
  }
  WhyFindings findings = {{Problem::kNoController, {}, {{"error", error}}}};
  if (!silent.empty()) findings[0].Explain(Because::kNoResponse, {{"silent", SomeOf(silent)}});
  if (const auto finding = ControllersWithoutVotes(views, controllers.size()))
    findings.push_back(*finding);
  return findings;
}

WhyFindings SilentLeaders(BrokerClients& clients, const MetadataImage& image,
                          const std::string& subject) {
  std::map<int32_t, std::vector<PartitionName>> led;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const std::string name = absl::StrFormat("%s/%d", topic.name, index.value());
      if (state.leader != kNoNode && (subject.empty() || subject == topic.name || subject == name))
        led[state.leader.value()].emplace_back(topic.name, index.value());
    }
  }
  WhyFindings findings;
  for (const auto& [leader, partitions] : led) {
    if (clients.Reach(leader).ok()) continue;
    findings.push_back(
        {Problem::kLeaderUnreachable, {.brokers = {leader}, .partitions = partitions}});
  }
  return findings;
}

}  // namespace quorate
