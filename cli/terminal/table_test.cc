#include "cli/terminal/table.h"

#include <sstream>
#include <string>

#include "cli/terminal/text.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(TableTest, ColumnsAreAlignedByCharacters) {
  EXPECT_EQ(FormatTable({"NAME", "N"}, {{"grün", "1"}, {"a", "22"}}, 0),
            "NAME  N\ngrün  1\na     22\n");
}

TEST(TableTest, ALongCellGoesOnInTheNextLine) {
  const std::string host = "quorate-0.quorate-headless.production.svc.cluster.local:9092";
  const std::string table =
      FormatTable({"BROKER", "ADDRESS", "STATE"}, {{"1", host, "up"}, {"2", "b:1", "up"}}, 40);
  std::istringstream lines(table);
  std::string joined;
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(DisplayWidth(line), 40u) << line;
    if (line.size() > 8) joined += line.substr(8, 25);
  }
  EXPECT_NE(joined.find(host), std::string::npos) << table;
}

TEST(TableTest, TextCannotMoveTheCursor) {
  EXPECT_EQ(FormatTable({"A"}, {{"x\x1b[A"}}, 0), "A\nx\\x1b[A\n");
}

TEST(TableTest, LinesEndWithoutBlanks) {
  EXPECT_EQ(FormatTable({"A", "B"}, {{"long", ""}, {"b", "c"}}, 0), "A     B\nlong\nb     c\n");
}

}  // namespace
}  // namespace quorate
