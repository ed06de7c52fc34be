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

TEST(OutputLinesTest, AnEndlessLineIsWrapped) {
  const std::string full(OutputLines::kMaxLineBytes, 'x');
  EXPECT_EQ(OutputLines("").Add(full + "y\n"), full + "\ny\n");
}

}  // namespace
}  // namespace quorate
