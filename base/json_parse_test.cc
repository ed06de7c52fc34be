#include "base/json_parse.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace quorate {
namespace {

TEST(JsonParseTest, ReadsExactlyOneValue) {
  EXPECT_EQ(ParseOwnJson(R"( {"a": [1]} )").dump(), R"({"a":[1]})");
  for (const char* const text : {"", "{", "1 2", "\"\xff\""})
    EXPECT_TRUE(ParseJson(text).is_discarded()) << text;
}

TEST(JsonParseTest, FindsTheFirstWrongByte) {
  EXPECT_EQ(FindJsonError("[1, 2]"), 0);
  EXPECT_EQ(FindJsonError("[1, x]"), 5);
  EXPECT_EQ(FindJsonError(""), 1);
}

}  // namespace
}  // namespace quorate
