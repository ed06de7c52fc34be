#include "console/web/schema_diff.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "console/web/line_diff.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// Each character of `before` and `after` is a line.
std::string DiffOfLetters(std::string_view before, std::string_view after, size_t context = 9) {
  std::string texts[2];
  for (const char letter : before) texts[0] += {letter, '\n'};
  for (const char letter : after) texts[1] += {letter, '\n'};
  std::string diff;
  for (const DiffLine& line : DiffLines(texts[0], texts[1], context))
    diff += " -+~"[static_cast<size_t>(line.kind)] + std::string(line.text);
  return diff;
}

TEST(LineDiffTest, KeepsAsManyLinesAsPossible) {
  EXPECT_EQ(DiffOfLetters("abcd", "axcdy"), " a-b+x c d+y");
  EXPECT_EQ(DiffOfLetters("abc", "cab"), "+c a b-c");
  EXPECT_EQ(DiffOfLetters("aa", "aaa"), " a a+a");
  EXPECT_EQ(DiffOfLetters("", "a"), "+a");
  EXPECT_EQ(DiffOfLetters("ab", "ab"), "");
}

TEST(LineDiffTest, SkipsLinesThatAreFarFromAChange) {
  EXPECT_EQ(DiffOfLetters("abcdefghi", "abdefgi", 1), "~ b-c d~ g-h i");
}

TEST(LineDiffTest, LineEndsMakeNoDifference) {
  EXPECT_TRUE(DiffLines("a\r\nb\r\n", "a\nb", 3).empty());
}

TEST(LineDiffTest, AVeryLongChangedPartCountsAsReplaced) {
  const std::string diff =
      DiffOfLetters("a" + std::string(2000, 'x') + "b", "c" + std::string(2000, 'x') + "d");
  EXPECT_THAT(diff, HasSubstr("-x-b+c+x"));
}

TEST(SchemaDiffTest, ShowsChangedLinesAsText) {
  const std::string diff = SchemaDiffHtml({"AVRO", R"({"name":"A","doc":"old"})"},
                                          {"AVRO", R"({ "name" : "A", "doc" : "<b>" })"})
                               .bytes();
  EXPECT_THAT(diff, HasSubstr("<del>-   &quot;doc&quot;: &quot;old&quot;</del>"));
  EXPECT_THAT(diff, HasSubstr("<ins>+   &quot;doc&quot;: &quot;&lt;b&gt;&quot;</ins>"));
  EXPECT_THAT(diff, HasSubstr("<span>    &quot;name&quot;"));
}

TEST(SchemaDiffTest, ANewVersionOfAReferenceIsAChange) {
  const StoredSchema before{"PROTOBUF", "message A {}", {{"id.proto", "id", 1}}};
  StoredSchema after = before;
  EXPECT_THAT(SchemaDiffHtml(before, after).bytes(), HasSubstr("do not differ"));
  after.references[0].version = 2;
  EXPECT_THAT(SchemaDiffHtml(before, after).bytes(),
              HasSubstr("<ins>+ reference id.proto: id, version 2</ins>"));
}

TEST(SchemaDiffTest, DoesNotCallSchemasEqualThatWereComparedInPart) {
  const std::string start(600'000, '\n');
  const std::string diff =
      SchemaDiffHtml({"PROTOBUF", start + "a"}, {"PROTOBUF", start + "b"}).bytes();
  EXPECT_THAT(diff, HasSubstr("too long"));
  EXPECT_THAT(diff, Not(HasSubstr("do not differ")));
}

}  // namespace
}  // namespace quorate
