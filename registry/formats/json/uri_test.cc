#include "registry/formats/json/uri.h"

#include <gtest/gtest.h>

namespace quorate::json_schema {
namespace {

// RFC 3986, section 5.4.
TEST(UriTest, ResolvesAgainstAnAbsoluteBase) {
  const char* const cases[][2] = {
      {"g:h", "g:h"},           {"g", "http://a/b/c/g"},     {"./g", "http://a/b/c/g"},
      {"/g", "http://a/g"},     {"//g", "http://g"},         {"../g", "http://a/b/g"},
      {"", "http://a/b/c/d?q"}, {"../../../g", "http://a/g"}};
  for (const auto& [uri, resolved] : cases)
    EXPECT_EQ(ResolveUri("http://a/b/c/d?q", uri), resolved);
  EXPECT_EQ(ResolveUri("http://a", "g"), "http://a/g");
}

TEST(UriTest, ResolvesAgainstTheNameOfAnImport) {
  EXPECT_EQ(ResolveUri("types/line.json", "../money.json"), "money.json");
  EXPECT_EQ(ResolveUri("", "../money.json"), "../money.json");
}

// RFC 6901, sections 5 and 6.
TEST(UriTest, FollowsEscapedPointers) {
  const auto root = ParseJson(R"({"a/b": {"~ ": [0, 7]}, "": 1})", {.max_nesting = 3});
  EXPECT_EQ(FollowPointer(*root, SplitReference("x#/a~1b/~0%20/1").fragment)->text(), "7");
  EXPECT_EQ(FollowPointer(*root, "/")->text(), "1");
  EXPECT_EQ(FollowPointer(*root, "/a~1b/~0 /2"), nullptr);
}

}  // namespace
}  // namespace quorate::json_schema
