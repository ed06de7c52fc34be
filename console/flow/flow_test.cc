#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"
#include "console/flow/cluster_flow.h"
#include "console/flow/flow_book.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using testing::TestUuid;

constexpr int64_t kFirst = 30'000;  // a slot that begins one of the day

MonoTime At(int64_t sample) { return MonoTime() + Millis(sample * Series::kSlotMs); }

// Of a broker that has got 100 records a second, of which a group has read 60.
BrokerReadings After(int64_t samples) {
  BrokerReadings readings;
  readings.traffic.records_in = 1000 * samples;
  readings.topics.emplace_back(TestUuid(1), readings.traffic);
  readings.replicas.push_back(
      {{TestUuid(1), PartitionIndex(0)}, true, Offset(0), Offset(1000 * samples), 77});
  readings.groups.push_back(
      {"billing",
       2,
       {{"orders", PartitionIndex(0), Offset(600 * samples), kNoOffset, Offset(1000 * samples)}}});
  return readings;
}

FlowBook Sampled(int32_t broker, int64_t samples) {
  FlowBook book(NodeId(broker), At(0));
  for (int64_t i = 1; i <= samples; ++i) book.Sample(After(i), kFirst + i, At(i));
  return book;
}

pb::ReadFlow Totals() {
  pb::ReadFlow wanted;
  wanted.set_of_brokers(true);
  wanted.set_first_slot(kFirst);
  wanted.set_slots(10);
  return wanted;
}

TEST(Series, KeepsAnHourAndTheMeansOfADay) {
  Series series;
  for (int64_t i = 0; i < 400; ++i) series.Put(kFirst + i, static_cast<float>(i));
  EXPECT_TRUE(std::isnan(series.At(kFirst + 39, false)));
  EXPECT_EQ(series.At(kFirst + 40, false), 40);
  EXPECT_EQ(series.At(kFirst / 30, true), 14.5);
  series.Put(kFirst + 402, 1);
  EXPECT_TRUE(std::isnan(series.At(kFirst + 401, false)));
}

TEST(Series, BeginsAnewWhenTheClockIsSetFarBack) {
  Series series;
  series.Put(kFirst, 1);
  series.Put(7, 2);
  EXPECT_EQ(series.At(7, false), 2);
  EXPECT_TRUE(std::isnan(series.At(kFirst, false)));
}

TEST(FlowBook, TellsRatesSizesAndLag) {
  pb::ReadFlow wanted;
  wanted.set_topics(true);
  wanted.set_groups(true);
  const pb::Flow flow = Sampled(1, 9).Tell(wanted, After(10), At(10));
  EXPECT_EQ(flow.topics(0).records(), 10'000);
  EXPECT_EQ(flow.topics(0).bytes(), 77);
  EXPECT_EQ(flow.topics(0).writes(), 100);
  EXPECT_EQ(flow.groups(0).lag(), 4000);
  EXPECT_EQ(flow.groups(0).reads(), 60);
  EXPECT_EQ(flow.groups(0).writes(), 100);
  EXPECT_EQ(flow.groups(0).topics(0), "orders");
}

TEST(FlowBook, AGroupThatWasSetBackOrLacksALeaderHasNoRate) {
  pb::ReadFlow wanted;
  wanted.set_groups(true);
  BrokerReadings readings = After(10);
  readings.groups[0].positions[0].committed = Offset(0);
  EXPECT_TRUE(std::isnan(Sampled(1, 9).Tell(wanted, readings, At(10)).groups(0).reads()));
  readings.groups[0].positions[0].end = kNoOffset;
  EXPECT_TRUE(Sampled(1, 9).Tell(wanted, readings, At(10)).groups(0).lag_is_partial());
}

TEST(FlowBook, ThePartsOfAShareGroupAddUp) {
  pb::ReadFlow wanted;
  wanted.set_groups(true);
  BrokerReadings readings;
  readings.groups = {
      {"jobs", 2, {}},
      {.id = "jobs",
       .positions = {{"orders", PartitionIndex(0), Offset(10), Offset(0), Offset(30), 5}},
       .is_share_state = true}};
  const FlowBook book(NodeId(1), At(0));
  BrokersAnswers answers;
  *answers.told[NodeId(1)].mutable_flow() = book.Tell(wanted, readings, At(1));
  EXPECT_EQ(answers.told[NodeId(1)].flow().groups_size(), 1);
  readings.groups.erase(readings.groups.begin());
  *answers.told[NodeId(2)].mutable_flow() = book.Tell(wanted, readings, At(1));
  const pb::Flow::Group sum = SumOf(wanted, answers).groups.at("jobs");
  EXPECT_EQ(sum.members(), 2);
  EXPECT_EQ(sum.lag(), 30);
  EXPECT_EQ(sum.topics_size(), 1);
}

TEST(FlowBook, StaysBelowItsSizeAndKeepsTheBusiest) {
  FlowBook book(NodeId(1), At(0));
  BrokerReadings readings;
  for (int64_t sample = 1; sample <= 4; ++sample) {
    readings = {};
    for (int i = 1; i <= 20'000; ++i) {
      const Uuid id = Uuid::FromBytes(absl::StrFormat("%016d", i));
      readings.topics.emplace_back(id, TopicTraffic{.records_in = sample * (i == 7 ? 900'000 : i)});
      readings.groups.push_back(After(sample).groups[0]);
      readings.groups.back().id = std::to_string(i);
    }
    book.Sample(readings, kFirst + sample, At(sample));
    book.Keep(Sampled(static_cast<int32_t>(sample) + 1, 3).Tell(Totals(), {}, At(3)).curves(0),
              Totals());
  }
  EXPECT_LT(book.bytes(), FlowBook::kMostBytes);
  pb::ReadFlow wanted = Totals();
  wanted.set_of_topic(absl::StrFormat("%016d", 7));
  EXPECT_EQ(book.Tell(wanted, readings, At(4)).curves(0).curves(0).values(4), 90'000);
  wanted.set_of_group("19999");
  EXPECT_TRUE(book.Tell(wanted, readings, At(4)).has_no_curve());
}

TEST(ClusterFlow, ADeadBrokersPastStaysAndItsLastSlotIsNoFall) {
  FlowBook survivor = Sampled(1, 9);
  survivor.Keep(Sampled(2, 5).Tell(Totals(), {}, At(5)).curves(0), Totals());
  BrokersAnswers answers;
  *answers.told[NodeId(1)].mutable_flow() = survivor.Tell(Totals(), {}, At(9));
  const std::vector<float> written = SumOf(Totals(), answers).curves[kRecordsIn];
  EXPECT_EQ(written[5], 200);
  EXPECT_TRUE(std::isnan(written[6]));
  EXPECT_EQ(written[7], 100);
  // Told twice, it counts once.
  *answers.told[NodeId(2)].mutable_flow() = Sampled(2, 5).Tell(Totals(), {}, At(5));
  EXPECT_EQ(SumOf(Totals(), answers).curves[kRecordsIn][5], 200);
}

TEST(ClusterFlow, ATopicIsNotDrawnForTheTimeInWhichOneBrokerKeptOnlyBusierOnes) {
  const Uuid topic = TestUuid(1);
  FlowBook crowded(NodeId(2), At(0));
  for (int64_t sample = 1; sample <= 6; ++sample) {
    BrokerReadings readings;
    for (size_t i = 0; i < FlowBook::kTopicCurves; ++i) {
      readings.topics.emplace_back(Uuid::FromBytes(absl::StrFormat("%016d", i)),
                                   TopicTraffic{.records_in = 1000 * sample});
    }
    readings.topics.emplace_back(
        topic, TopicTraffic{.records_in = 100 * sample + 8900 * std::max<int64_t>(sample - 4, 0)});
    crowded.Sample(readings, kFirst + sample, At(sample));
  }
  pb::ReadFlow wanted = Totals();
  wanted.set_of_topic(topic.ToBytes());
  BrokersAnswers answers;
  *answers.told[NodeId(1)].mutable_flow() = Sampled(1, 6).Tell(wanted, {}, At(6));
  *answers.told[NodeId(2)].mutable_flow() = crowded.Tell(wanted, {}, At(6));
  const ClusterFlow flow = SumOf(wanted, answers);
  EXPECT_FALSE(flow.has_no_curve);
  EXPECT_TRUE(std::isnan(flow.curves[kRecordsIn][4]));
  EXPECT_EQ(flow.curves[kRecordsIn][5], 1000);
}

TEST(FlowBook, ADeadNeighbourStaysBesideTheOneInItsPlace) {
  FlowBook book(NodeId(1), At(0));
  for (int64_t sample = 1; sample < 9; ++sample) {
    book.Sample(After(sample), kFirst + sample, At(sample));
    for (const int32_t id : {2, sample < 4 ? 3 : 4}) {
      book.Keep(Sampled(id, sample).Tell(Totals(), {}, At(sample)).curves(0), Totals());
    }
  }
  EXPECT_EQ(book.Tell(Totals(), {}, At(9)).curves_size(), 4);
}

TEST(FlowBook, LagIsNotDrawnWhileALeaderIsMissing) {
  FlowBook book = Sampled(1, 3);
  BrokerReadings readings = After(4);
  readings.groups[0].positions[0].end = kNoOffset;
  for (int64_t sample = 4; sample < 7; ++sample) book.Sample(readings, kFirst + sample, At(sample));
  const pb::Flow::Curve lag = book.Tell(Totals(), {}, At(7)).curves(0).curves(kLag);
  EXPECT_EQ(lag.values(3), 1200);
  EXPECT_TRUE(std::isnan(lag.values(6)));
}

}  // namespace
}  // namespace quorate
