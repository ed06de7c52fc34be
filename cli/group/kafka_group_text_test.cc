#include "cli/group/kafka_group_text.h"

#include "gtest/gtest.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

// The texts are those of Kafka 4.3.1's tool.

constexpr char kMember[] = "console-consumer-ce0e091f-98aa-46cb-a3e1-448244742e6e";

GroupView Billing() {
  GroupView group;
  group.id = "billing";
  group.state = "Empty";
  group.coordinator = 1;
  group.positions[{"a-topic-with-quite-a-long-name-in-it", 0}] = {.committed = 1, .end = 2};
  group.positions[{"orders", 0}] = {.committed = 3, .committed_epoch = 5, .end = 4};
  return group;
}

GroupView Busy() {
  GroupView group;
  group.id = "busy";
  group.state = "Stable";
  group.assignor = "range";
  group.coordinator = 1;
  group.members = {{kMember, "console-consumer", "127.0.0.1", "", {{"orders", 1}, {"orders", 0}}}};
  group.positions[{"orders", 0}] = {.committed = 4, .end = 4};
  group.positions[{"orders", 1}] = {.committed = -1, .end = 7};
  return group;
}

TEST(KafkaGroupTextTest, ListsNamesOrColumns) {
  const std::vector<GroupLine> groups = {{"billing", "Empty", "Classic", "consumer", 1}};
  EXPECT_EQ(KafkaListText(groups, false, false), "billing\n");
  EXPECT_EQ(KafkaListText(groups, false, true),
            "GROUP                     STATE               \n"
            "billing                   Empty               \n");
  EXPECT_EQ(KafkaListText(groups, true, true),
            "GROUP                     TYPE                 STATE               \n"
            "billing                   Classic              Empty               \n");
}

TEST(KafkaGroupTextTest, OffsetsWithoutMembers) {
  EXPECT_EQ(KafkaStateNote(Billing()), "\nConsumer group 'billing' has no active members.\n");
  EXPECT_EQ(KafkaOffsetsText(Billing(), false),
            "\nGROUP           TOPIC                                PARTITION  CURRENT-OFFSET  "
            "LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID\n"
            "billing         a-topic-with-quite-a-long-name-in-it 0          1               2     "
            "       "
            "   1               -               -               -\n"
            "billing         orders                               0          3               4     "
            "       "
            "   1               -               -               -\n");
  EXPECT_NE(KafkaOffsetsText(Billing(), true)
                .find("orders                               0          5               3  "),
            std::string::npos);
  GroupView fresh;
  fresh.id = "fresh";
  EXPECT_EQ(KafkaOffsetsText(fresh, false), "");
}

TEST(KafkaGroupTextTest, OffsetsOfMembers) {
  EXPECT_EQ(KafkaStateNote(Busy()), "");
  EXPECT_EQ(
      KafkaOffsetsText(Busy(), false),
      "\nGROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG        "
      "     CONSUMER-ID                                           HOST            CLIENT-ID\n"
      "busy            orders          0          4               4               0          "
      "     console-consumer-ce0e091f-98aa-46cb-a3e1-448244742e6e /127.0.0.1      "
      "console-consumer\n"
      "busy            orders          1          -               7               -          "
      "     console-consumer-ce0e091f-98aa-46cb-a3e1-448244742e6e /127.0.0.1      "
      "console-consumer\n");
}

TEST(KafkaGroupTextTest, Members) {
  EXPECT_EQ(KafkaMembersText(Billing(), false),
            "\nGROUP           CONSUMER-ID     HOST            CLIENT-ID       #PARTITIONS     \n");
  EXPECT_EQ(
      KafkaMembersText(Busy(), false),
      "\nGROUP           CONSUMER-ID                                           HOST            "
      "CLIENT-ID        #PARTITIONS     \n"
      "busy            console-consumer-ce0e091f-98aa-46cb-a3e1-448244742e6e /127.0.0.1      "
      "console-consumer 2               \n");
  EXPECT_EQ(
      KafkaMembersText(Busy(), true),
      "\nGROUP           CONSUMER-ID                                           HOST            "
      "CLIENT-ID        #PARTITIONS     CURRENT-EPOCH   CURRENT-ASSIGNMENT   TARGET-EPOCH    "
      "TARGET-ASSIGNMENT   \n"
      "busy            console-consumer-ce0e091f-98aa-46cb-a3e1-448244742e6e /127.0.0.1      "
      "console-consumer 2               -               orders:0,1           -               "
      "-                   \n");
  GroupView lasting = Busy();
  lasting.members[0].instance_id = "one";
  EXPECT_NE(KafkaMembersText(lasting, false).find(" GROUP-INSTANCE-ID HOST "), std::string::npos);
}

TEST(KafkaGroupTextTest, State) {
  EXPECT_EQ(
      KafkaStateText(Busy(), "127.0.0.1:27163", false),
      "\nGROUP           COORDINATOR (ID)          ASSIGNMENT-STRATEGY  STATE                "
      "#MEMBERS\n"
      "busy            127.0.0.1:27163  (1)      range                Stable               1\n");
  EXPECT_EQ(KafkaStateText(Billing(), "127.0.0.1:27163", true),
            "\nGROUP           COORDINATOR (ID)          ASSIGNMENT-STRATEGY  STATE                "
            "GROUP-EPOCH     TARGET-ASSIGNMENT-EPOCH   #MEMBERS\n"
            "billing         127.0.0.1:27163  (1)      -                    Empty                "
            "-               -                         0\n");
}

TEST(KafkaGroupTextTest, NewOffsets) {
  const std::map<std::string, GroupOffsets> groups = {
      {"billing", {{{"a-topic-with-quite-a-long-name-in-it", 0}, 2}, {{"orders", 0}, 4}}}};
  EXPECT_EQ(KafkaResetText(groups),
            "\nGROUP           TOPIC                                PARTITION  NEW-OFFSET\n"
            "billing         a-topic-with-quite-a-long-name-in-it 0          2\n"
            "billing         orders                               0          4\n");
  EXPECT_EQ(KafkaExportText(groups, false),
            "\"a-topic-with-quite-a-long-name-in-it\",0,2\norders,0,4\n");
  EXPECT_EQ(KafkaExportText({{"other", {{{"orders", 0}, 4}}}}, true), "other,orders,0,4\n");
}

TEST(KafkaGroupTextTest, Deletions) {
  const absl::Status busy = kafka::KafkaStatus(kafka::KafkaError::kNonEmptyGroup);
  EXPECT_EQ(KafkaDeletedText({{"a", absl::OkStatus()}, {"b", absl::OkStatus()}}),
            "Deletion of requested consumer groups ('a', 'b') was successful.\n");
  EXPECT_EQ(KafkaDeletedText({{"billing", absl::OkStatus()}, {"busy", busy}}),
            "\nError: Deletion of some consumer groups failed:\n"
            "* Group 'busy' could not be deleted due to: "
            "org.apache.kafka.common.errors.GroupNotEmptyException: The group is not empty.\n"
            "\nThese consumer groups were deleted successfully: 'billing'\n");
}

TEST(KafkaGroupTextTest, DeletedOffsets) {
  const auto error = [](kafka::KafkaError one) { return kafka::KafkaStatus(one); };
  EXPECT_EQ(
      KafkaDeletedOffsetsText("billing", absl::OkStatus(), {{{"orders", 0}, absl::OkStatus()}}),
      "Request succeeded for deleting offsets from group billing.\n"
      "\nTOPIC           PARTITION  STATUS         \n"
      "orders          0          Successful     \n");
  EXPECT_EQ(
      KafkaDeletedOffsetsText("billing", absl::OkStatus(),
                              {{{"nope", -1}, error(kafka::KafkaError::kUnknownTopicOrPartition)}}),
      "Request succeeded for deleting offsets from group billing.\n"
      "\nTOPIC           PARTITION  STATUS         \n"
      "nope            -          Error: org.apache.kafka.common.errors."
      "UnknownTopicOrPartitionException: This server does not host this topic-partition.\n");
  const absl::Status no_group = error(kafka::KafkaError::kGroupIdNotFound);
  EXPECT_EQ(KafkaDeletedOffsetsText("nope", no_group, {{{"orders", 0}, no_group}}),
            "\nError: The group id does not exist.\n"
            "\nTOPIC           PARTITION  STATUS         \n"
            "orders          0          Error: org.apache.kafka.common.errors."
            "GroupIdNotFoundException: The group id does not exist.\n");
}

}  // namespace
}  // namespace quorate
