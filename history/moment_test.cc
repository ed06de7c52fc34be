#include "history/moment.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

constexpr WallMillis kNow = 1'797'833'019'360;  // 2026-12-21T06:03:39.360Z

std::string Parsed(std::string_view text) {
  const absl::StatusOr<Moment> moment = ParseMoment(text, kNow);
  if (!moment.ok()) return "refused: " + std::string(moment.status().message());
  if (moment->index) return "record " + std::to_string(moment->index->value());
  return moment->time ? TimeText(*moment->time) : "now";
}

TEST(MomentTest, ANumberIsARecordAndTheRestIsATime) {
  EXPECT_EQ(Parsed("12345"), "record 12345");
  EXPECT_EQ(Parsed("now"), "now");
  EXPECT_EQ(Parsed("-2h"), "2026-12-21T04:03:39.360Z");
  EXPECT_EQ(Parsed("-1h30m"), "2026-12-21T04:33:39.360Z");
  EXPECT_EQ(Parsed("-3d"), "2026-12-18T06:03:39.360Z");
  EXPECT_EQ(Parsed("2026-12-19"), "2026-12-19T00:00:00.000Z");
  EXPECT_EQ(Parsed("2026-12-19 03:14"), "2026-12-19T03:14:00.000Z");
  EXPECT_EQ(Parsed("2026-12-19 03:14:05"), "2026-12-19T03:14:05.000Z");
  EXPECT_EQ(Parsed("2026-12-19 03:14+02:00"), "2026-12-19T01:14:00.000Z");
}

TEST(MomentTest, ATimeAsItIsPrintedCanBeGivenBack) {
  EXPECT_EQ(Parsed(TimeText(kNow - 1)), TimeText(kNow - 1));
}

TEST(MomentTest, WhatIsNoMomentIsRefusedWithTheForms) {
  for (const char* text : {"", "yesterday", "-", "-2", "-h", "--2h", "2h", "12x", "-inf",
                           "-5000000d", "2026-13-01", "2026-12-19 25:00", "99999999999999999999"}) {
    EXPECT_TRUE(Parsed(text).starts_with("refused: '" + std::string(text) +
                                         "' is not a point in time: give"))
        << text << ": " << Parsed(text);
  }
}

TEST(MomentTest, TheFutureIsRefused) {
  EXPECT_EQ(Parsed("2027-01-01"),
            "refused: 2027-01-01T00:00:00.000Z is in the future: the time is now "
            "2026-12-21T06:03:39.360Z");
}

}  // namespace
}  // namespace quorate
