#include "cli/metadata/decision_text.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

DecisionLine FencingLine() {
  DecisionLine line;
  line.offset = LogIndex(212);
  line.time = 86'401'999;
  line.cause.principal = "controller:1";
  line.what = {{"fenced ", "broker 3"}, {"elected 2 leaders in ", "orders"}};
  line.why = "broker 3 lost its connection";
  return line;
}

TEST(DecisionTextTest, APipeGetsOneLineUnderTheHeading) {
  EXPECT_EQ(DecisionHeading(), "OFFSET  TIME (UTC)           WHO           WHAT [WHY]");
  EXPECT_EQ(DecisionText(FencingLine(), 0),
            "212     1970-01-02 00:00:01  controller:1  fenced broker 3; elected 2 leaders in "
            "orders [broker 3 lost its connection]");
}

TEST(DecisionTextTest, ATerminalWrapsBetweenWordsAndLeavesTheOffsetsFree) {
  EXPECT_EQ(DecisionText(FencingLine(), 80),
            "212     1970-01-02 00:00:01  controller:1  fenced broker 3; elected 2 leaders in\n"
            "        orders [broker 3 lost its connection]");
  EXPECT_TRUE(DecisionText(FencingLine(), 100)
                  .ends_with(" 3\n" + std::string(43, ' ') + "lost its connection]"));
}

TEST(DecisionTextTest, TextFromTheLogMovesNoCursor) {
  DecisionLine line = FencingLine();
  line.cause = {.client_id = "a\x1b[2J"};
  line.why = "b\nc";
  const std::string text = DecisionText(line, 0);
  EXPECT_EQ(text.find_first_of("\x1b\n"), std::string::npos) << text;
}

}  // namespace
}  // namespace quorate
