#include "admin/assignments.h"

#include <gtest/gtest.h>

#include "client/blocking/admin_client.h"
#include "client/blocking/testing/answering_broker.h"
#include "proto/kafka/messages/describe_cluster.h"

namespace quorate {
namespace {

TEST(ReplicationThrottle, CoversThePlanAndWhatIsInProgress) {
  const OngoingMoves ongoing = {{{"a", 1}, {{4}, {1}, {}, -1, {4, 1}}}};
  const ConfigEdits edits =
      ReplicationThrottle(ongoing, {{{"a", 0}, {1, 2}}}, {{{"a", 0}, {2, 3}}}, 500);
  EXPECT_EQ(edits.size(), 5u);  // four brokers and the topic
  EXPECT_EQ(edits.at({kTopicResource, "a"})[0].value, "0:1,0:2,1:1");
  EXPECT_EQ(edits.at({kTopicResource, "a"})[1].value, "0:3,1:4");
  EXPECT_EQ(edits.at({kBrokerResource, "4"})[0].value, "500");
}

TEST(ReplicationThrottle, AReplicaThatIsStillCopyingIsNoSource) {
  const OngoingMoves ongoing = {{{"a", 0}, {{2}, {1}, {}, -1, {2, 1}}}};
  const ConfigEdits edits =
      ReplicationThrottle(ongoing, {{{"a", 0}, {2, 1}}}, {{{"a", 0}, {2}}}, 500);
  EXPECT_EQ(edits.at({kTopicResource, "a"})[0].value, "0:1");
  EXPECT_EQ(edits.at({kTopicResource, "a"})[1].value, "0:2");
}

TEST(ProposeAssignments, SpreadsOverRacksAndRejectsWhatItCannotPlace) {
  kafka::DescribeClusterResponse cluster;
  cluster.brokers = {
      {1, "h", 1, "east"}, {2, "h", 2, "east"}, {3, "h", 3, "west"}, {4, "h", 4, std::nullopt}};
  AnsweringBroker broker;
  broker.Say<kafka::DescribeClusterRequest>(cluster);
  const auto client = *AdminClient::Connect(broker.access(), 20'000);
  const ReplicaAssignments current = {{{"a", 0}, {1, 2}}, {{"a", 1}, {1, 2}}};
  const ReplicaAssignments proposed = *ProposeAssignments(*client, current, {1, 2, 3}, true);
  ASSERT_EQ(proposed.size(), 2u);
  for (const auto& [name, ids] : proposed) {
    EXPECT_EQ(ids.size(), 2u);
    EXPECT_EQ(std::ranges::count(ids, 3), 1);
  }
  EXPECT_TRUE(ProposeAssignments(*client, current, {1, 4}, false).ok());
  for (const std::set<int32_t>& ids : {std::set{1, 4}, std::set{1}, std::set{1, 2, 9}})
    EXPECT_TRUE(absl::IsInvalidArgument(ProposeAssignments(*client, current, ids, true).status()));
}

}  // namespace
}  // namespace quorate
