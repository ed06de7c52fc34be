#include "broker/streams/topology_plan.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "metadata/testing/records.h"

namespace quorate {
namespace {

using Code = StreamsStatus::Code;

// "left" is repartitioned, and then joined with "right" into a store.
Topology JoinTopology() {
  Topology topology;
  topology.subtopologies.push_back({"0", {"left"}, {}, {}, {"shuffled"}, {}, {}});
  topology.subtopologies.push_back(
      {"1", {"right"}, {}, {{"log", 0, 0, {}}}, {}, {{"shuffled", 0, 0, {}}}, {{{0}, {}, {0}}}});
  return topology;
}

TopologyPlan PlanWith(const Topology& topology, const std::map<std::string, int>& topics) {
  std::vector<std::string> records;
  for (const auto& [name, partitions] : topics) {
    const Uuid id = testing::TestUuid(static_cast<int>(records.size()) + 1);
    records.push_back(testing::TopicRecord(name, id));
    for (int i = 0; i < partitions; ++i) records.push_back(testing::PartitionRecord(id, i, {1}));
  }
  return PlanTopology(topology, testing::ImageOf(records));
}

TEST(TopologyPlanTest, InternalTopicsFollowTheirSourcesAndCopartitioning) {
  const TopologyPlan plan = PlanWith(JoinTopology(), {{"left", 5}, {"right", 3}});
  EXPECT_EQ(plan.obstacle->code, Code::kMissingInternalTopics);
  EXPECT_EQ(plan.internal_partitions,
            (std::map<std::string, int32_t>{{"log", 3}, {"shuffled", 3}}));
  EXPECT_EQ(plan.tasks, (std::map<std::string, int32_t>{{"0", 5}, {"1", 3}}));
  EXPECT_FALSE(
      PlanWith(JoinTopology(), {{"left", 5}, {"right", 3}, {"log", 3}, {"shuffled", 3}}).obstacle);
}

TEST(TopologyPlanTest, MissingAndWronglyPartitionedTopicsAreNamed) {
  EXPECT_EQ(PlanWith(JoinTopology(), {{"left", 5}}).obstacle->detail,
            "Source topics are missing: right");
  EXPECT_EQ(PlanWith(JoinTopology(), {{"left", 5}, {"right", 3}, {"log", 2}}).obstacle->detail,
            "Internal topic log has 2 partitions, but needs 3");
  Topology fixed = JoinTopology();
  fixed.subtopologies[1].repartition_source_topics[0].partitions = 4;
  EXPECT_EQ(PlanWith(fixed, {{"left", 5}, {"right", 3}}).obstacle->code,
            Code::kIncorrectlyPartitionedTopics);
}

TEST(TopologyPlanTest, InvalidTopologiesAreRejected) {
  EXPECT_TRUE(CheckTopology(JoinTopology()).ok());
  std::vector<Topology> invalid(4, JoinTopology());
  invalid[0].subtopologies[0].repartition_sink_topics.clear();
  invalid[1].subtopologies[1].state_changelog_topics[0].partitions = 1;
  invalid[2].subtopologies[1].copartition_groups[0].source_topics = {1};
  invalid[3].subtopologies[1].subtopology_id = "0";
  for (const Topology& topology : invalid)
    EXPECT_EQ(CheckTopology(topology).code, kafka::KafkaError::kStreamsInvalidTopology);
}

}  // namespace
}  // namespace quorate
