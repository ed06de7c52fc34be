// The fetches of consumers: A19, A24.
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/event_loop.h"
#include "proto/kafka/messages/fetch.h"
#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

// Sends `request` on the first consumer's connection to `node`. The result is empty on a failure.
kafka::FetchResponse FetchAt(Stage& stage, const SimNode& node,
                             const kafka::FetchRequest& request) {
  SimClient& client = stage.consumer(0).client();
  const auto response = std::make_shared<std::optional<kafka::FetchResponse>>();
  client.loop().Post([&client, broker = node.id().value(), request, response] {
    KafkaPeer* const peer = client.PeerOf(broker);
    if (peer == nullptr) return;
    peer->Call(12, request, std::chrono::seconds(4),
               [response](const absl::StatusOr<kafka::FetchResponse>& got) {
                 *response = got.value_or(kafka::FetchResponse());
               });
  });
  stage.Wait("a fetch gets a response", [&] { return response->has_value(); });
  return response->value_or(kafka::FetchResponse());
}

void ExpectWholeSessionFails(Stage& stage, const SimNode& node, int32_t leader_epoch,
                             kafka::KafkaError error) {
  kafka::FetchRequest request;
  request.session_epoch = 0;
  auto& topic = request.topics.emplace_back();
  topic.topic = "flush";
  topic.partitions.emplace_back().current_leader_epoch = leader_epoch;
  for (int i = 0; i < 4 && stage.ok(); ++i) {
    const kafka::FetchResponse response = FetchAt(stage, node, request);
    stage.Expect(response.session_id != 0, "the fetch has a session");
    stage.Expect(response.responses.size() == 1 &&
                     response.responses[0].partitions.at(0).error_code == Code(error),
                 "each fetch of the session gets " + std::string(kafka::Name(error)));
    request.topics.clear();
    request.session_id = response.session_id;
    ++request.session_epoch;
  }
}

void A19(Stage& stage) {
  SimNode& first = *stage.LeaderOf();
  stage.Restart(first, SimNode::End::kProcess, std::chrono::seconds(1));
  stage.WaitForAnotherLeader(&first);
  stage.WaitForAllInSync();
  stage.RunFor(std::chrono::seconds(10));  // The preferred replica leads again.
  if (!stage.ok()) return;
  const int32_t epoch = stage.State()->leader_epoch.value();
  for (const SimNode* node : {stage.LeaderOf(), stage.Follower()}) {
    ExpectWholeSessionFails(stage, *node, 0, kafka::KafkaError::kFencedLeaderEpoch);
    ExpectWholeSessionFails(stage, *node, epoch + 9, kafka::KafkaError::kUnknownLeaderEpoch);
  }
}

// The consumer reads from a follower until `fault` has taken that out of the ISR.
void ExpectReturnToLeader(Stage& stage, SimNode& follower, const std::function<void()>& fault) {
  if (!stage.ok()) return;
  SimConsumer& consumer = stage.consumer(0);
  const PartitionName partition{"flush", 0};
  const auto reads_on = [&](const std::string& what, Micros timeout) {
    const int64_t end = stage.At(*stage.LeaderOf())->end_offset.value();
    stage.Wait(
        what, [&] { return consumer.position(partition) > end; }, timeout);
  };
  stage.Wait("the consumer is sent to the follower in its rack",
             [&] { return consumer.preferred_replica(partition) == follower.id().value(); });
  reads_on("the consumer reads from the follower", std::chrono::seconds(2));
  fault();
  if (!stage.Wait("the follower leaves the ISR", [&] { return !stage.InIsr(follower); })) return;
  reads_on("the consumer returns to the leader", std::chrono::seconds(5));
}

void A24(Stage& stage) {
  SimNode& follower = *stage.Follower();
  stage.consumer(0).SetRack(RackOf(stage.scenario(), follower.id().value()));
  ExpectReturnToLeader(stage, follower, [&] { stage.CutBoth(follower, *stage.LeaderOf()); });
  stage.HealLinks();
  // Now the follower does not even learn that it is fenced.
  ExpectReturnToLeader(stage, follower, [&] { stage.Isolate(follower); });
  stage.HealLinks();
  ExpectReturnToLeader(stage, follower, [&] { stage.Crash(follower, SimNode::End::kProcess); });
}

}  // namespace

std::vector<DirectedScenario> FetchScenarios() {
  return {
      {"A19", "every fetch of a session with a wrong leader epoch gets the error", A19},
      {"A24", "a consumer's preferred replica lags, is fenced or is gone", A24,
       [](Scenario* scenario) { scenario->has_racks = true; }},
  };
}

}  // namespace quorate::sim
