#include "cli/shared/offset_goal.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

using Kind = OffsetGoal::Kind;

constexpr WallMillis kNow = 1'766'000'000'000;  // 2025-12-17T19:33:20Z

TEST(OffsetGoalTest, EachOptionIsOneGoal) {
  EXPECT_EQ(*ParseGoal({.to_earliest = true}, kNow), (OffsetGoal{Kind::kEarliest, 0}));
  EXPECT_EQ(*ParseGoal({.to_latest = true}, kNow), (OffsetGoal{Kind::kLatest, 0}));
  EXPECT_EQ(*ParseGoal({.to_current = true}, kNow), (OffsetGoal{Kind::kCurrent, 0}));
  EXPECT_EQ(*ParseGoal({.to_offset = "120"}, kNow), (OffsetGoal{Kind::kOffset, 120}));
  EXPECT_EQ(*ParseGoal({.shift_by = "-10"}, kNow), (OffsetGoal{Kind::kShift, -10}));
  EXPECT_EQ(*ParseGoal({.to_datetime = "2025-12-17T00:00:00.000"}, kNow),
            (OffsetGoal{Kind::kSince, 1'765'929'600'000}));
  EXPECT_EQ(*ParseGoal({.by_duration = "PT1H"}, kNow),
            (OffsetGoal{Kind::kSince, kNow - 3'600'000}));
  EXPECT_EQ(*ParseGoal({.from_file = "f"}, kNow), (OffsetGoal{Kind::kFile, 0}));
}

TEST(OffsetGoalTest, NoneAndSeveralAreRefused) {
  EXPECT_NE(ParseGoal({}, kNow).status().message().find("--to-earliest"), std::string::npos);
  const auto two = ParseGoal({.to_latest = true, .to_offset = "1"}, kNow);
  EXPECT_EQ(two.status().message(), "--to-latest, --to-offset exclude each other; give only one");
}

TEST(OffsetGoalTest, NumbersAreChecked) {
  EXPECT_FALSE(ParseGoal({.to_offset = "-1"}, kNow).ok());
  EXPECT_FALSE(ParseGoal({.to_offset = "ten"}, kNow).ok());
  EXPECT_FALSE(ParseGoal({.shift_by = "1.5"}, kNow).ok());
}

TEST(OffsetGoalTest, TimesAsPeopleWriteThem) {
  for (const char* text :
       {"2025-12-17T01:30:00.000", "2025-12-17T01:30:00", "2025-12-17 01:30",
        "2025-12-17T01:30:00.000Z", "2025-12-17T02:30:00.000+01:00", "1765935000000"}) {
    const auto time = ParseTime(text);
    ASSERT_TRUE(time.ok()) << text << time.status();
    EXPECT_EQ(*time, 1'765'935'000'000) << text;
  }
  for (const char* text : {"yesterday", "", "12", "now", "-2h"}) {
    EXPECT_FALSE(ParseTime(text).ok()) << text;
  }
}

TEST(OffsetGoalTest, DurationsOfJavaAndShortOnes) {
  const std::pair<const char*, WallMillis> spans[] = {
      {"PT15M", 900'000},  {"P1D", 86'400'000},    {"P2DT3H4M5.5S", 183'845'500},
      {"pt1h", 3'600'000}, {"PT-6H", -21'600'000}, {"PT0S", 0},
      {"2h", 7'200'000},   {"1h30m", 5'400'000},   {"7d", 604'800'000}};
  for (const auto& [text, millis] : spans) {
    const auto span = ParseSpan(text);
    ASSERT_TRUE(span.ok()) << text << span.status();
    EXPECT_EQ(*span, millis) << text;
  }
  for (const char* text : {"", "P", "PT", "P1H", "PT1D", "PT1M1H", "P1", "PT1X", "1 week",
                           "P1.2.3D", "P99999999999D"}) {
    EXPECT_FALSE(ParseSpan(text).ok()) << text;
  }
}

TEST(OffsetLinesTest, WithAndWithoutTheGroup) {
  const auto lines = ParseOffsetLines({"orders,0,120", "", "  ", " other , orders , 1 , 7 "}, "g");
  ASSERT_TRUE(lines.ok()) << lines.status();
  EXPECT_EQ(*lines,
            (std::vector<OffsetLine>{{"g", {"orders", 0}, 120}, {"other", {"orders", 1}, 7}}));
}

TEST(OffsetLinesTest, QuotesAreTakenAndMade) {
  const std::string group = "a, \"b\"";
  const auto lines = ParseOffsetLines({CsvField(group) + ",\"t\",0,1"}, "");
  ASSERT_TRUE(lines.ok()) << lines.status();
  EXPECT_EQ((*lines)[0].group, group);
  EXPECT_EQ((*lines)[0].partition.first, "t");
  EXPECT_EQ(CsvField("orders-1"), "orders-1");
  EXPECT_EQ(CsvField("a-name-of-25-characters-x"), "\"a-name-of-25-characters-x\"");
}

TEST(OffsetLinesTest, SpreadsheetFormsGiveTheSameOffsets) {
  const std::vector<std::vector<std::string>> files = {
      {"topic,partition,offset", "orders,0,120", "topic,partition,offset"},
      {"sep=;", "orders;0;120;;", ";;;;"},
      {"Saved on Monday;;", "", R"("Topic";"Partition";"Offset")", R"("orders";"0";"120")"},
      {"LAG\tCURRENT-OFFSET\tPARTITION\tTOPIC\tGROUP", "5\t120\t0\torders\tg"},
      {"topic,partition,offset,new offset", "orders,0,7,120"},
      {"# before the upgrade", ",orders,0,120"}};
  for (const auto& file : files) {
    const auto lines = ParseOffsetLines(file, "g");
    ASSERT_TRUE(lines.ok()) << lines.status();
    EXPECT_EQ(*lines, (std::vector<OffsetLine>{{"g", {"orders", 0}, 120}})) << file[0];
  }
}

TEST(OffsetLinesTest, NoDoubtfulLineIsGuessedOrDropped) {
  const std::vector<std::pair<std::string, std::vector<std::string>>> files = {
      {"line 1", {"orders,zero,five", "orders,1,5"}},
      {"line 2", {"orders,1,5", "topic,partition,offset"}},
      {"header row needs", {"topic,partition,lag", "orders,1,5"}},
      {"more fields", {"topic,partition,offset", "orders,1,5,000"}},
      {"plain digits", {"orders;1;1,23E+11"}},
      {"plain digits", {"orders;1;1.000"}},
      {"another offset", {"orders,1,5", "g,orders,1,6"}}};
  for (const auto& [cause, file] : files)
    EXPECT_NE(ParseOffsetLines(file, "g").status().message().find(cause), std::string::npos)
        << file[0];
}

TEST(OffsetLinesTest, TheWrongLineIsNamed) {
  for (const char* line :
       {"orders,0", "orders,x,1", "orders,0,", ",0,1", "orders,-1,1", "a,b,orders,0,1"}) {
    const auto lines = ParseOffsetLines({"orders,0,1", line}, "g");
    EXPECT_NE(lines.status().message().find("line 2"), std::string::npos) << line;
  }
  EXPECT_FALSE(ParseOffsetLines({"orders,0,1"}, "").ok());
}

TEST(OffsetFile, ATruncatedOrAmbiguousLineIsRejected) {
  EXPECT_FALSE(ParseOffsetLines({"pay,0,\"5"}, "g").ok());
  EXPECT_FALSE(ParseOffsetLines({"pay,0,1,050", "pay,1,0"}, "g").ok());
  EXPECT_TRUE(ParseOffsetLines({"g,2026,1,50"}, "g").ok());
}

}  // namespace
}  // namespace quorate
