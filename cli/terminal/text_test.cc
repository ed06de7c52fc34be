#include "cli/terminal/text.h"

#include <string>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(TextTest, ControlCharactersAreWrittenOut) {
  EXPECT_EQ(Printable("a\x1b[2Jb\nc\x7f\t"), "a\\x1b[2Jb\\x0ac\\x7f\\t");
  EXPECT_EQ(Printable("\xc2\x9b"
                      "31m"),
            "\\u009b31m");
  EXPECT_EQ(Printable("grün €"), "grün €");
}

TEST(TextTest, AShellReadsOneWord) {
  EXPECT_EQ(ShellWord("orders-1.eu"), "orders-1.eu");
  EXPECT_EQ(ShellWord("a b; rm x"), "'a b; rm x'");
  EXPECT_EQ(ShellWord("it's"), "'it'\\''s'");
  EXPECT_EQ(ShellWord(""), "''");
}

TEST(TextTest, WidthIsCountedInCharacters) { EXPECT_EQ(DisplayWidth("grün"), 4u); }

TEST(TextTest, OneIsNoPlural) {
  EXPECT_EQ(Counted(1, "finding"), "1 finding");
  EXPECT_EQ(Counted(0, "finding"), "0 findings");
}

TEST(TextTest, OnlyWellFormedUtf8Counts) {
  for (const char* good : {"", "a", "ü", "€", "😀", "\xf4\x8f\xbf\xbf", "\xef\xbf\xbd"}) {
    EXPECT_TRUE(IsUtf8(good)) << good;
  }
  for (const char* bad : {"\xff", "\x80", "\xc3", "\xc0\x80", "\xe0\x80\x80", "\xed\xa0\x80",
                          "\xf0\x80\x80\x80", "\xf4\x90\x80\x80", "\xf5\x80\x80\x80", "a\xc3z"}) {
    EXPECT_FALSE(IsUtf8(bad)) << Printable(bad);
  }
  EXPECT_TRUE(IsUtf8(std::string("a\0b", 3)));
}

}  // namespace
}  // namespace quorate
