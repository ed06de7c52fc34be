#include "broker/auth/summed_log.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

using Lines = std::vector<std::string>;

class SummedLogTest : public ::testing::Test {
 protected:
  TestLoop loop;
  Lines lines;
  SummedLog log{&loop, "knocks", [this](const std::string& line) { lines.push_back(line); }};
};

TEST_F(SummedLogTest, TheFirstLineIsWrittenAtOnceAndItsRepeatsAreCounted) {
  for (int i = 0; i < 1000; ++i) log.Add("a");
  log.Add("b");
  EXPECT_EQ(lines, (Lines{"a", "b"}));
  loop.Advance(SummedLog::kInterval);
  EXPECT_EQ(lines, (Lines{"a", "b", "a (999 more in the last minute)"}));
}

TEST_F(SummedLogTest, AfterAQuietMinuteALineIsAFirstOneAgain) {
  log.Add("a");
  loop.Advance(SummedLog::kInterval);
  EXPECT_EQ(loop.timer_count(), 0u);
  log.Add("a");
  EXPECT_EQ(lines, (Lines{"a", "a"}));
}

TEST_F(SummedLogTest, OfTooManyDifferentLinesOnlyTheNumberIsWritten) {
  for (size_t i = 0; i < SummedLog::kMostLines + 7; ++i) log.Add(std::to_string(i));
  loop.Advance(SummedLog::kInterval);
  ASSERT_EQ(lines.size(), SummedLog::kMostLines + 1);
  EXPECT_EQ(lines.back(), "knocks of the last minute that were not written one by one: 7");
}

}  // namespace
}  // namespace quorate
