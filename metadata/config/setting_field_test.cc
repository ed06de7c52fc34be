#include "metadata/config/setting_field.h"

#include <cstdint>
#include <limits>
#include <string>

#include "gtest/gtest.h"

namespace quorate {
namespace {

struct Options {
  int16_t copies = 3;
  int64_t bytes = 1 << 20;
  size_t most = INT32_MAX;
  double rate = std::numeric_limits<double>::max();
  std::string rack;
  Micros pause = std::chrono::minutes(3);
};

using Field = SettingField<Options>;

TEST(SettingFieldTest, TheFieldHasTheTypeUnlessOnlySmallerNumbersAreAllowed) {
  EXPECT_EQ(TypeOf(Field(&Options::copies)), ConfigType::kShort);
  EXPECT_EQ(TypeOf(Field(&Options::bytes)), ConfigType::kLong);
  EXPECT_EQ(TypeOf(Field(&Options::bytes), INT32_MAX), ConfigType::kInt);
  EXPECT_EQ(TypeOf(Field(&Options::pause), INT32_MAX), ConfigType::kInt);
  EXPECT_EQ(TypeOf(Field(&Options::rate)), ConfigType::kDouble);
  EXPECT_EQ(TypeOf(Field(&Options::rack)), ConfigType::kString);
}

TEST(SettingFieldTest, ADurationIsCountedInTheUnitThatItsKeyNames) {
  const Field pause = &Options::pause;
  EXPECT_EQ(TextIn(pause, Options(), UnitOf("pause.ms")), "180000");
  EXPECT_EQ(TextIn(pause, Options(), UnitOf("pause.seconds")), "180");
  EXPECT_EQ(TextIn(pause, Options(), UnitOf("pause.minutes")), "3");
  Options options;
  Put(pause, "2", &options, UnitOf("pause.minutes"));
  EXPECT_EQ(options.pause, Micros(std::chrono::minutes(2)));
}

TEST(SettingFieldTest, ForEverIsATimeThatCanBeAddedTo) {
  Options options;
  Put(Field(&Options::pause), "9223372036854775807", &options);
  EXPECT_EQ(options.pause, kForEver);
  EXPECT_GT(options.pause + options.pause, kForEver);
}

TEST(SettingFieldTest, NumbersAreWrittenAsJavaWritesThem) {
  EXPECT_EQ(TextIn(Field(&Options::rate), Options()), "1.7976931348623157E308");
  EXPECT_EQ(NumberText(0.9), "0.9");
  EXPECT_EQ(TextIn(Field(&Options::most), Options()), "2147483647");
}

TEST(SettingFieldTest, WhatIsPutIsReadBack) {
  Options options;
  const auto put = [&options](const Field& field, const std::string& value) {
    Put(field, value, &options);
    return TextIn(field, options);
  };
  EXPECT_EQ(put(&Options::copies, "5"), "5");
  EXPECT_EQ(put(&Options::bytes, "-1"), "-1");
  EXPECT_EQ(put(&Options::most, "0"), "0");
  EXPECT_EQ(put(&Options::rate, "2.5"), "2.5");
  EXPECT_EQ(put(&Options::rack, "a"), "a");
  EXPECT_EQ(put(&Options::pause, "7"), "7");
}

}  // namespace
}  // namespace quorate
