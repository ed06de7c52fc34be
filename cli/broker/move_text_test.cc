#include "cli/broker/move_text.h"

#include <gtest/gtest.h>

#include <chrono>

#include "metadata/testing/records.h"

namespace quorate {
namespace {

const PartitionName kFirst("t", 0);
const PartitionName kSecond("t", 1);

TEST(ParseSpeed, TakesWhatPeopleWrite) {
  EXPECT_EQ(ParseSpeed("80MB"), 80'000'000);
  EXPECT_EQ(ParseSpeed(" 1.5 gb/s"), 1'500'000'000);
  EXPECT_EQ(ParseSpeed("2MiB"), 2 << 20);
  EXPECT_EQ(ParseSpeed("Unlimited"), 0);
  for (const char* wrong : {"", "80", "0", "-5MB", "fast", "nan", "1e30"}) {
    EXPECT_EQ(ParseSpeed(wrong), std::nullopt) << wrong;
  }
}

TEST(Summarize, CountsWhatIsCopiedAndSaysWhatIsAtRisk) {
  const Uuid topic = testing::TestUuid(1);
  const MetadataImage image =
      testing::ImageOf({testing::TopicRecord("t", topic), testing::PartitionRecord(topic, 0, {1}),
                        testing::PartitionRecord(topic, 1, {3, 1}),
                        testing::MoveRecord(topic, 1, {3, 2, 1}, {2}, {1})});
  const PlanSummary summary =
      Summarize(image, {{{topic, PartitionIndex(0)}, testing::Replicas({2})}},
                {{1, {0, 0, {{kFirst, 30}, {kSecond, 20}}}}, {2, {100, 55, {{kSecond, 5}}}}});
  EXPECT_EQ(
      Summarize(image, {{{topic, PartitionIndex(1)}, testing::Replicas({3, 1})}}, {}).risks.at(0),
      "t/1: this replaces a reassignment in progress");
  EXPECT_EQ(summary.moving.replicas, 2);
  EXPECT_EQ(summary.moving.bytes, 50);
  EXPECT_EQ(summary.moving.leaders, 1);
  EXPECT_EQ(summary.brokers.at(1).then.replicas, 0);
  EXPECT_EQ(summary.risks,
            (std::vector<std::string>{"t/0: only one replica is in sync until the copy is made",
                                      "the disks of broker 2 would be 95% full"}));
}

TEST(MoveProgress, CountsMovesThatAreOverAsCopied) {
  constexpr int64_t kMb = 1'000'000;
  const OngoingMove move{{2}, {1}, {1}, 1};
  const BrokerSpace leader{0, 0, {{kFirst, 100 * kMb}, {kSecond, 700 * kMb}}};
  MoveProgress progress;
  progress.Look({{kFirst, move}, {kSecond, move}}, {{1, leader}}, MonoTime(Micros(0)));
  EXPECT_EQ(progress.Line(), "0 of 2 replicas, 0 B of 800 MB");
  progress.Look({{kSecond, move}}, {{1, leader}, {2, {0, 0, {{kSecond, 100 * kMb}}}}},
                MonoTime(std::chrono::seconds(10)));
  EXPECT_EQ(progress.Line(), "1 of 2 replicas, 200 MB of 800 MB, 20 MB/s, 30 s left");
}

TEST(WaitsOf, NamesWhatNoCopyingBrings) {
  const OngoingMoves moves = {{kFirst, {{2}, {1}, {1}, 1}}, {kSecond, {{3}, {1}, {}, -1}}};
  EXPECT_EQ(WaitsOf(moves, [](int32_t) { return true; }), "t/1 for a leader");
  EXPECT_EQ(WaitsOf(moves, [](int32_t broker) { return broker != 2; }),
            "t/1 for a leader; t/0 for broker 2, which is down");
}

TEST(Summarize, WarnsOfFewerRacks) {
  const Uuid topic = testing::TestUuid(1);
  const MetadataImage image = testing::ImageOf(
      {testing::RegisterRecord(1, 0, false, "a"), testing::RegisterRecord(2, 1, false, "a"),
       testing::RegisterRecord(3, 2, false, "b"), testing::TopicRecord("t", topic),
       testing::PartitionRecord(topic, 0, {1, 3})});
  const TopicPartition id{topic, PartitionIndex(0)};
  EXPECT_EQ(Summarize(image, {{id, testing::Replicas({1, 2})}}, {}).risks,
            std::vector<std::string>{"t/0: the replicas would span only 1 rack"});
  EXPECT_TRUE(Summarize(image, {{id, testing::Replicas({2, 3})}}, {}).risks.empty());
}

}  // namespace
}  // namespace quorate
