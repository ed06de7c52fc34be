#include "chaos/runner/output_lines.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(OutputLinesTest, EachWholeLineGetsThePrefix) {
  OutputLines lines("| ");
  EXPECT_EQ(lines.Add("one\none\ntw"), "| one\n| one\n");
  EXPECT_EQ(lines.Add("o\nthree"), "| two\n");
  EXPECT_EQ(lines.EndRun(/*has_crashed=*/false), "| three\n");
  EXPECT_EQ(lines.Add("one\n"), "| one\n");
}

TEST(OutputLinesTest, AfterACrashRepeatedLinesAreOnlyCounted) {
  OutputLines lines("| ");
  lines.Add("Traceback\nKeyError\n");
  lines.EndRun(/*has_crashed=*/true);
  EXPECT_EQ(lines.Add("started again\nTraceback\nKeyError\n"), "| started again\n");
  EXPECT_EQ(lines.EndRun(/*has_crashed=*/true), "| (2 repeated lines left out)\n");
  lines.Add("a later run\n");
  EXPECT_EQ(lines.last_line(), "KeyError");
}

TEST(OutputLinesTest, TheReportGetsWhatATerminalLeavesOutButNoSecret) {
  OutputLines lines(" | ", /*is_brief=*/true);
  std::string shown;
  for (int i = 1; i <= 99; ++i) {
    lines.SetTime(MonoTime(Millis(100 * i)));
    shown += lines.Add("line " + std::to_string(i) + " password=x\n");
  }
  EXPECT_EQ(std::ranges::count(shown, '\n'), OutputLines::kBriefLines + 1);
  const std::string log = lines.Around(MonoTime(Millis(5000)), MonoTime());
  EXPECT_TRUE(log.starts_with("0:03 | line 31 password=[hidden]\n")) << log;
  EXPECT_TRUE(log.ends_with("0:06 | line 60 password=[hidden]\n")) << log;
}

TEST(OutputLinesTest, AnEndlessLineIsWrapped) {
  const std::string full(OutputLines::kMaxLineBytes, 'x');
  EXPECT_EQ(OutputLines("").Add(full + "y\n"), full + "\ny\n");
}

}  // namespace
}  // namespace quorate
