#include "registry/formats/json_number.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace quorate {
namespace {

TEST(JsonNumberTest, EqualValuesHaveOneSpelling) {
  for (const char* text : {"100", "100.0", "1e2", "1E+2", "0.1e3", "10000e-2"}) {
    EXPECT_EQ(JsonNumber::Of(text).ToString(), "100") << text;
  }
  EXPECT_EQ(JsonNumber::Of("-0.0").ToString(), "0");
  EXPECT_EQ(JsonNumber::Of("-25e-3").ToString(), "-0.025");
  EXPECT_EQ(JsonNumber::Of("12.50").ToString(), "12.5");
  EXPECT_EQ(JsonNumber::Of("1.5e999").ToString(), "15e998");
}

TEST(JsonNumberTest, ComparesExactly) {
  const std::vector<std::string> ascending = {"-1e99999999999999999999",
                                              "-10",
                                              "-9.5",
                                              "-0.01",
                                              "0",
                                              "1e-400",
                                              "0.5",
                                              "0.51",
                                              "1",
                                              "9223372036854775806",
                                              "9223372036854775807"};
  for (size_t a = 0; a < ascending.size(); ++a) {
    for (size_t b = 0; b < ascending.size(); ++b) {
      const int sign = JsonNumber::Of(ascending[a]).Compare(JsonNumber::Of(ascending[b]));
      EXPECT_TRUE((sign <=> 0) == (a <=> b)) << ascending[a] << " " << ascending[b];
    }
  }
}

TEST(JsonNumberTest, ConvertsIntegersThatFit) {
  EXPECT_EQ(JsonNumber::Of("-9223372036854775808").ToInt64(), std::numeric_limits<int64_t>::min());
  EXPECT_EQ(JsonNumber::Of("2.0e3").ToInt64(), 2000);
  for (const char* text : {"9223372036854775808", "0.5", "1e19", "1e999999999"}) {
    EXPECT_EQ(JsonNumber::Of(text).ToInt64(), std::nullopt) << text;
  }
}

TEST(JsonNumberTest, FindsTheMultiplesThatIntegersDo) {
  for (int value = -50; value <= 250; ++value) {
    for (int divisor = 1; divisor <= 50; ++divisor) {
      const JsonNumber hundredths = JsonNumber::Of(std::to_string(value) + "e-2");
      EXPECT_EQ(hundredths.IsMultipleOf(JsonNumber::Of(std::to_string(divisor) + "e-2")),
                value % divisor == 0);
    }
  }
}

}  // namespace
}  // namespace quorate
