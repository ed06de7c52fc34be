#include "admin/suggestion.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(SuggestionTest, QuotesValuesForTheShell) {
  EXPECT_EQ(Suggestion("why group {group}", "a b;{n}").text(), "quorate why group 'a b;{n}'");
  EXPECT_EQ(Suggestion("broker drain {n}", 4).text("slow"), "quorate broker drain 4   # slow");
  EXPECT_EQ(Suggestion("why").text(), "quorate why");
}

TEST(SuggestionTest, AValueWithADashIsNoOption) {
  EXPECT_EQ(Suggestion("group reset {group} --topic {topic}:{n}", "--all-groups", "-t", 3).text(),
            "quorate group reset --group=--all-groups --topic=-t:3");
}

}  // namespace
}  // namespace quorate
