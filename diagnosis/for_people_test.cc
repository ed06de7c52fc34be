#include "diagnosis/for_people.h"

#include <gtest/gtest.h>

#include <cmath>

#include "diagnosis/flow_words.h"

namespace quorate {
namespace {

PartChange Changed(const std::string& path, bool minor) {
  return {StatePath::Parse(path).value(),
          PartChange::Kind::kChanged,
          {{{"field", "field", int64_t{2}, minor}, int64_t{1}}}};
}

TEST(ForPeople, WhatPeopleChangedComesFirstAndEpochsOnRequest) {
  const std::vector<PartChange> all = {Changed("orders/0", true), Changed("orders/1", false),
                                       Changed("brokers/2", true),
                                       Changed("configs/topics/orders/retention.ms", false)};
  std::vector<PartChange> changes = all;
  EXPECT_EQ(SortForPeople(false, &changes), 1U);
  ASSERT_EQ(changes.size(), 3U);
  EXPECT_EQ(changes[0].path, all[3].path);
  EXPECT_EQ(changes[2].path, all[1].path);
  changes = all;
  EXPECT_EQ(SortForPeople(true, &changes), 0U);
  EXPECT_EQ(changes.size(), 4U);
}

TEST(FlowWords, SayWhenAGroupWillHaveCaughtUp) {
  EXPECT_EQ(OutlookOf(0, 0, NAN, NAN).text, "up to date");
  EXPECT_EQ(OutlookOf(0, 1, 0, 0).text, "up to date; no new records");
  EXPECT_EQ(OutlookOf(9, 1, NAN, NAN).text, "not known yet");
  EXPECT_EQ(OutlookOf(500, 1, 100, 104).text, "keeping up");
  EXPECT_EQ(OutlookOf(18'000, 1, 200, 100).text, "catches up in 3 min");
  EXPECT_EQ(OutlookOf(18'000, 1, 55, 200).text, "lag grows by 145/s");
  EXPECT_EQ(OutlookOf(45, 0, 0, 9).text, "lag grows by 9/s, no consumers");
  EXPECT_EQ(OutlookOf(45, 0, 0, 0).text, "no consumers");
  EXPECT_EQ(OutlookOf(45, 2, 0, 0).text, "stalled");
  EXPECT_EQ(RateText(0.01), "0.1");
}

}  // namespace
}  // namespace quorate
