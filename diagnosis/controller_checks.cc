#include "diagnosis/controller_checks.h"

#include <algorithm>
#include <map>

#include "admin/configs.h"
#include "diagnosis/finding/wording.h"
#include "diagnosis/membership_findings.h"
#include "diagnosis/quorum_findings.h"
#include "metadata/config/config_text.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

std::vector<PolledController> PollControllersIfAble(BrokerClients& clients, Gaps* gaps) {
  if (clients.is_kafka()) return {};
  auto polled = PollControllers(clients);
  if (polled.ok()) return *std::move(polled);
  if (kafka::CarriedError(polled.status()) != kafka::KafkaError::kUnsupportedVersion)
    gaps->push_back("the controllers' own views: " + std::string(polled.status().message()));
  return {};
}

WhyFindings SecondQuorum(const QuorumView& quorum, const std::vector<PolledController>& polled) {
  std::vector<QuorumView> leaders;
  std::vector<QuorumAtAddress> quorums;
  std::string own_address = "this broker's controllers";
  for (const PolledController& one : polled) {
    if (!one.view.ok() || one.view->leader_id != one.view->node_id) continue;
    if (IsSameQuorum(quorum, *one.view)) {
      own_address = one.address;
      continue;
    }
    leaders.push_back(*one.view);
    quorums.push_back({one.address, *one.view});
  }
  if (WhyFindings split = SplitByRescue(quorum, leaders); !split.empty()) return split;
  quorums.insert(quorums.begin(), {own_address, quorum});
  const std::optional<WhyFinding> separate = SeparateQuorums(quorums);
  return separate ? WhyFindings{*separate} : WhyFindings();
}

std::set<NodeId> ForkedMembers(std::set<NodeId> forked, const MetadataImage& image,
                               const std::optional<QuorumView>& quorum) {
  // A node may have been decommissioned instead.
  std::erase_if(forked, [&](NodeId node) {
    return quorum && image.FindBroker(node) == nullptr &&
           std::ranges::none_of(quorum->replicas, [node](const auto& replica) {
             return replica.voter && replica.node_id == node.value();
           });
  });
  return forked;
}

WhyFindings NoControllerFindings(const std::vector<PolledController>& polled,
                                 const std::string& error) {
  std::vector<QuorumView> views;
  std::vector<std::string> silent;
  size_t unasked = 0;
  for (const PolledController& one : polled) {
    if (!one.view.ok()) {
      if (one.address.empty()) {
        ++unasked;
      } else {
        silent.push_back("the controller at " + one.address);
      }
    } else if (std::ranges::count(views, one.view->node_id, &QuorumView::node_id) == 0) {
      views.push_back(*one.view);  // A controller may have several addresses.
    }
  }
  const size_t listed = views.size() + silent.size() + unasked;
  // The settings of a dynamic quorum need not name every voter, but the longest log does.
  const auto longest = std::ranges::max_element(views, {}, &QuorumView::log_end);
  const size_t voters = std::max(listed, longest == views.end() ? 0 : longest->voter_count);
  if (voters > listed) silent.emplace_back("the voters that these settings do not name");
  if (const auto unset = VotersNotConfigured(views, voters)) return {*unset};
  if (const auto empty = AllControllersEmpty(views, voters)) return {*empty};
  WhyFindings findings = {{Problem::kNoController, {}, {{"error", error}}}};
  if (const auto without_votes = ControllersWithoutVotes(views, voters))
    findings.push_back(*without_votes);
  WhyFinding& first = findings.front();
  const Facts counts = {{"responding", views.size()}, {"voters", voters}};
  const auto surveying = std::ranges::find(views, kUnformattedRole, &QuorumView::role);
  // A follower may still name a leader that is gone, but not one outside the list.
  const auto has_leader = [&](const QuorumView& one) {
    return one.leader_id >= 0 && (one.leader_id == one.node_id || views.size() == voters);
  };
  if (std::ranges::any_of(views, has_leader) && 2 * views.size() > voters) {
    first.evidence["is_unconfirmed"] = true;
    if (findings.size() == 1) first.remedies = {{Remedy::kCheckControllerLinks}};
  } else if (surveying != views.end() && longest->log_end == 0) {
    first.Explain(Because::kAwaitsOthers, {{"controller", surveying->node_id}});
    first.remedies = {{Remedy::kStartAwaitedNodes}};
  } else if (2 * views.size() > voters) {
    first.Explain(Because::kAllRespond, counts);
    // Neither starting a controller nor a rescue helps those that run with their metadata.
    first.remedies = {{Remedy::kCheckControllerLinks}};
    if (findings.size() > 1) first.remedies.clear();
  } else if (!silent.empty() && unasked == 0) {
    first.Explain(Because::kFewRespond, counts);
    first.evidence["silent"] = SomeOf(silent);
  }
  return findings;
}

WhyFindings CheckVoterAddresses(BrokerClients& clients, const std::optional<QuorumView>& quorum) {
  std::map<int32_t, std::string> voters;
  const QuorumView view = quorum.value_or(QuorumView());
  for (const QuorumReplicaView& one : view.replicas) {
    if (one.voter && !one.address.empty()) voters[one.node_id] = one.address;
  }
  if (!voters.empty()) return DuplicateVoterAddresses(voters);
  BrokerSettings settings = SettingsOfBrokers(clients, {"controller.quorum.voters"})
                                .IgnoreGaps("the other checks name them")
                                .value_or(BrokerSettings());
  for (const auto& [broker, list] : settings["controller.quorum.voters"]) {
    for (const std::string& entry : SplitList(list)) {
      const size_t at = entry.find('@');
      if (const auto id = ParseInteger(entry.substr(0, at)))
        voters[static_cast<int32_t>(*id)] = entry.substr(at + 1);
    }
  }
  return DuplicateVoterAddresses(voters);
}

}  // namespace quorate
