#include "base/json_string.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(JsonStringTest, EscapesOnlyWhatJsonRequires) {
  std::string out = "[";
  AppendJsonString(std::string("\0\x1f\"\\/\b\f\n\r\t\x7f", 11) + "é", &out);
  EXPECT_EQ(out, "[\"\\u0000\\u001F\\\"\\\\/\\b\\f\\n\\r\\t\x7f" + std::string("é\""));
}

TEST(JsonStringTest, BytesStayPrintableAscii) {
  std::string out;
  AppendJsonBytes("a\"\\\n\x7f\xc3", 100, &out);
  EXPECT_EQ(out, R"("a\"\\\u000A\u007F\u00C3")");
  out.clear();
  AppendJsonBytes("abcdef", 3, &out);
  EXPECT_EQ(out, "\"abc");
}

}  // namespace
}  // namespace quorate
