#include "chaos/service/input_set.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "chaos/service/input_pace.h"

namespace quorate::chaos {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(InputSetTest, ReadsBinaryValuesAndWholeRecords) {
  const InputSet encoded = InputSet::Parse({"AAE=", "", "/w=="}, "base64", false).value();
  EXPECT_EQ(encoded.At(1).value, std::string("\0\1", 2));
  EXPECT_EQ(encoded.At(2).key, "2");
  EXPECT_EQ(encoded.At(2).line, 3);
  const InputRecord record = InputSet::Parse({R"({"key":null,"value":"?","value_base64":"/w==",)"
                                              R"("headers":[{"name":"id","value":null}]})"},
                                             "records", false)
                                 ->At(1);
  EXPECT_EQ(record.key, std::nullopt);
  EXPECT_EQ(record.value, "\xff");
  EXPECT_EQ(record.ToString(), "key null, value \\xff, header id=null");
  EXPECT_EQ(InputSet::Parse({"a", "", "b"}, "text", false)->size(), 3);
  EXPECT_EQ(InputSet::Parse({"a", "", "b"}, "text", true)->size(), 2);
}

TEST(InputSetTest, NamesTheLineThatItRefuses) {
  for (const char* line : {"[]", "{", R"({"id":1})", R"({"value":1})", R"({"value_base64":"*"})",
                           R"({"value":"","headers":{}})", R"({"value":"","headers":[{}]})"}) {
    EXPECT_THAT(InputSet::Parse({"", line}, "records", false).status().ToString(),
                HasSubstr("line 2"))
        << line;
  }
  EXPECT_FALSE(InputSet::Parse({"not base64!"}, "base64", false).ok());
  EXPECT_FALSE(InputSet::Parse({std::string(InputSet::kMaxRecordBytes, 'x')}, "text", false).ok());
  InputSet inputs = InputSet::Parse({"a", "", "b", "c"}, "text", true).value();
  EXPECT_THAT(inputs.SetIds({"x", "y", "x"}).ToString(), HasSubstr("lines 1 and 4"));
}

TEST(InputSetTest, AResultNamesAnyNumberOfInputs) {
  InputSet inputs;
  EXPECT_THAT(inputs.NamedIn("[1, 2]\n7 null"), ElementsAre(1, 2, 7));
  EXPECT_THAT(inputs.NamedIn("ord-1"), ElementsAre());
  inputs.Limit(3);
  ASSERT_TRUE(inputs.SetIds({"a", "b c", "a,b"}).ok());
  EXPECT_THAT(inputs.NamedIn(R"(["b c","a"])"), ElementsAre(2, 1));
  EXPECT_THAT(inputs.NamedIn("a,b"), ElementsAre(3));
}

TEST(InputPaceTest, AFileLastsUntilThePlanEnds) {
  InputPace pace(200, MonoTime());
  int64_t unsent = 200 - pace.TakeBurst(60);
  EXPECT_EQ(unsent, 175);
  const Millis plan(150'000);
  Millis last(0);
  for (Millis at(50); at <= plan; at += Millis(50)) {
    const int64_t due = pace.TakeDue(MonoTime() + at, unsent, plan - at);
    unsent -= due;
    if (due > 0) last = at;
    ASSERT_LE(at - last, InputPace::kLongestPause) << at.count();
  }
  EXPECT_EQ(unsent, 0);
  EXPECT_EQ(pace.Shortfall(plan), "");
  EXPECT_THAT(pace.Shortfall(2 * plan), HasSubstr("at least 400 lines"));
}

}  // namespace
}  // namespace quorate::chaos
