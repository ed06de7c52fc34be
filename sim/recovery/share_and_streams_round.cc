#include "sim/recovery/share_and_streams_round.h"

#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "metadata/internal_topics.h"

namespace quorate::sim {
namespace {

std::vector<TopicPlan> TopicsToShare(const Scenario& scenario, const TopicPlan& own) {
  std::vector<TopicPlan> topics = scenario.topics;
  topics.push_back(own);
  return topics;
}

MixedGroupContext StreamsContext(RecoveryCluster& cluster, const TopicPlan& topic,
                                 GroupHistory& offsets, Verdict& owners) {
  const std::vector<PartitionName> tasks = PartitionsOf(topic);
  const std::string id = "streams-" + topic.name;
  return {.history = cluster.history(),
          .offsets = offsets,
          .owners = OwnerChecker(owners),
          .timeout = cluster.scenario().share_and_streams.timeout,
          .supported_from = MonoTime(),
          .tenure_of = [&cluster,
                        id](int32_t broker) { return cluster.view().TenureOf(id, NodeId(broker)); },
          .log = [](const std::string&) {},
          .id = id,
          .is_streams = true,
          .topics = {topic.name},
          .partitions = std::set<PartitionName>(tasks.begin(), tasks.end())};
}

}  // namespace

ShareAndStreamsRound::ShareAndStreamsRound(RecoveryCluster& cluster, const TopicPlan& topic,
                                           GroupHistory& offsets)
    : cluster_(cluster),
      share_("share-" + topic.name, TopicsToShare(cluster.scenario(), topic), cluster.scenario(),
             cluster.view(), cluster.history(), cluster.verdict()),
      streams_(StreamsContext(cluster, topic, offsets, ignored_)) {
  const ShareAndStreamsPlan& plan = cluster.scenario().share_and_streams;
  for (int i = 0; i < plan.members; ++i) {
    const std::string name = absl::StrFormat("%s-%d", topic.name, i);
    SimClient& consumer = cluster_.NewClient("share-" + name, share_.context().topics);
    cluster_.RunAs(consumer, [&, this] { share_.Start(consumer); });
    SimClient& member = cluster_.NewClient("streams-" + name, {topic.name});
    cluster_.RunAs(member, [&, this] { streams_.Start(member, i < plan.static_members); });
    clients_.insert(clients_.end(), {&consumer, &member});
  }
  cluster_.Await([&group = share_.context()] {
    return group.has_assignment ? "" : "a share group gets no partition: " + group.last_error;
  });
}

void ShareAndStreamsRound::OnIncomplete(const PartitionName& partition, Offset end,
                                        const LastAborts& aborts) {
  if (partition.topic == kShareStateTopic)
    return share_.OnStateLost(PartitionIndex(partition.index), cluster_.world().now());
  share_.OnRecordsLost(partition, end.value());
  for (const auto& [producer, offset] : aborts) {
    if (offset >= end.value()) share_.OnAbortLost(partition, producer, end.value());
  }
}

void ShareAndStreamsRound::Finish(bool may_lack_transactions) {
  share_.context().is_calm = true;
  streams_.Calm();
  if (may_lack_transactions) share_.OnTransactionsLost();
  cluster_.Await([this] { return share_.WhatIsMissing(cluster_.world().now()); });
  cluster_.Await([this] { return streams_.WhyNotSettled(); });
  for (const auto& [effect, count] : share_.context().effects) cluster_.CountEffect(effect, count);
  KillClients();
}

void ShareAndStreamsRound::KillClients() {
  for (const SimClient* const client : clients_) cluster_.Kill(*client);
}

}  // namespace quorate::sim
