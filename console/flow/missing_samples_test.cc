#include "console/flow/missing_samples.h"

#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <string_view>

#include "console/flow/series.h"

namespace quorate {
namespace {

// Slots are written as characters: 'x' has a sample or is drawn, and '.' is not.
class MissingSamplesTest : public ::testing::Test {
 protected:
  void Reports(int32_t reporter, int32_t broker, std::string_view slots) {
    pb::Flow::Curves& curves = *totals.told[NodeId(reporter)].mutable_flow()->add_curves();
    curves.set_broker(broker);
    pb::Flow::Curve& curve = *curves.add_curves();
    for (const char slot : slots) curve.add_values(slot == 'x' ? 7 : kNotKnown);
    asked.set_slots(static_cast<int32_t>(slots.size()));
    registered.insert(broker);
  }
  std::string Drawn(SampleKind kind) {
    missing = FindMissingSamples(kind, asked, totals, registered);
    ClusterFlow flow;
    flow.curves.emplace_back(asked.slots(), 1);
    missing.OmitFrom(&flow);
    std::string drawn;
    for (const float value : flow.curves[0]) drawn += std::isnan(value) ? '.' : 'x';
    return drawn;
  }

  pb::ReadFlow asked;
  BrokersAnswers totals;
  std::set<int32_t> registered;
  MissingSamples missing;
};

TEST_F(MissingSamplesTest, ATopicIsNotDrawnForTheTimeInWhichADeadBrokerWasUp) {
  Reports(1, 1, "xxxxxxxx");
  Reports(1, 2, "xxxx....");
  EXPECT_EQ(Drawn(SampleKind::kTopicOrGroup), ".....xxx");
  EXPECT_EQ(missing.last_lost, (std::map<int32_t, size_t>{{2, 3}}));
  EXPECT_EQ(Drawn(SampleKind::kTotals), "xxxx.xxx");
  EXPECT_TRUE(missing.last_lost.empty());
}

TEST_F(MissingSamplesTest, ARestartedBrokerLacksOnlyTheSamplesOfItsEarlierProcess) {
  Reports(1, 1, "xxxxxxxxxx");
  Reports(1, 2, "xx.....xxx");
  Reports(2, 2, ".......xxx");
  EXPECT_EQ(Drawn(SampleKind::kTopicOrGroup), "...xxx.xxx");
}

TEST_F(MissingSamplesTest, NewBrokersAndThoseThatWereDownAllTheTimeLackNothing) {
  Reports(1, 1, "xxxxxx");
  for (const int32_t broker : {2, 3, 4}) Reports(broker, broker, "....xx");
  registered.insert(5);
  EXPECT_EQ(Drawn(SampleKind::kTopicOrGroup), "xxx.xx");
  EXPECT_TRUE(missing.last_lost.empty());
}

TEST_F(MissingSamplesTest, TotalsAreLostWithBothBrokersThatCopiedThem) {
  Reports(1, 1, "xxxxxx");
  Reports(1, 2, "xxx...");
  Reports(1, 3, "xxx...");
  registered.insert(4);
  EXPECT_EQ(Drawn(SampleKind::kTotals), "....xx");
  EXPECT_EQ(missing.last_lost, (std::map<int32_t, size_t>{{4, 2}}));
}

TEST_F(MissingSamplesTest, TheMeanOfFiveMinutesInWhichABrokerStoppedOrStartedIsNotDrawn) {
  asked.set_day(true);
  Reports(1, 1, "xxxxxxxxxx");
  Reports(1, 2, "xx.xxxxxxx");
  Reports(2, 2, "......xxxx");
  Reports(1, 3, "xxxxxxxxxx");
  EXPECT_EQ(Drawn(SampleKind::kTotals), "x.x.xx.xx.");
}

}  // namespace
}  // namespace quorate
