#include "chaos/verify/cluster_timeline.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::verify {
namespace {

using ::testing::ElementsAre;

class ClusterTimelineTest : public ::testing::Test {
 protected:
  ClusterTimelineTest() {
    for (const int32_t source : {kNoBroker, 1, 2, 3}) Respond(source, {1, 2, 3}, 1, 0);
    timeline_.Begin();
  }

  // The listed brokers are also the ISR.
  void Respond(int32_t source, const std::vector<int32_t>& listed, int32_t leader, int32_t epoch,
               int port = 9092) {
    kafka::MetadataResponse response;
    for (const int32_t id : listed)
      response.brokers.push_back({id, "host", id == 1 ? port : 9092, {}});
    auto& topic = response.topics.emplace_back();
    topic.name = "t";
    auto& partition = topic.partitions.emplace_back();
    partition.leader_id = leader;
    partition.leader_epoch = epoch;
    partition.isr_nodes = listed;
    timeline_.OnMetadata(source, response, MonoTime());
  }
  std::vector<std::string> Events() const {
    std::vector<std::string> texts;
    for (const ClusterEvent& event : timeline_.events()) texts.push_back(event.Text());
    return texts;
  }

  ClusterTimeline timeline_{{{"t", 0}}};
};

TEST_F(ClusterTimelineTest, ABrokerThatIsCutOffDoesNotUndoWhatTheOthersSay) {
  for (int round = 0; round < 2; ++round) {
    Respond(2, {2, 3}, 2, 1);
    Respond(1, {1, 2, 3}, 1, 0);
    Respond(3, {2, 3}, 2, 1);
  }
  EXPECT_THAT(Events(), ElementsAre("broker 1 is no longer in the metadata", "broker 2 leads t-0",
                                    "broker 1 leaves the ISR of t-0"));
}

TEST_F(ClusterTimelineTest, AnIsrChangesWithinALeaderEpoch) {
  Respond(1, {1, 2}, 1, 0);
  Respond(2, {1, 2, 3}, 1, 0);
  EXPECT_THAT(timeline_.partitions().at({"t", 0}).isr, ElementsAre(1, 2));
}

TEST_F(ClusterTimelineTest, ABrokerIsFollowedToItsNewAddress) {
  timeline_.OnFailure(1, ClusterEvent::Kind::kUnreachable, MonoTime());
  timeline_.OnFailure(1, ClusterEvent::Kind::kSilent, MonoTime());
  Respond(2, {1, 2, 3}, 1, 0, /*port=*/9093);
  Respond(3, {1, 2, 3}, 1, 0);
  Respond(1, {1, 2, 3}, 1, 0, /*port=*/9093);
  EXPECT_THAT(Events(),
              ElementsAre("broker 1 is unreachable", "broker 1 has the new address host:9093",
                          "broker 1 responds again"));
}

}  // namespace
}  // namespace quorate::verify
