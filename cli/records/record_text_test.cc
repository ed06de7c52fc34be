#include <string>

#include "cli/records/input_record.h"
#include "cli/records/record_format.h"
#include "cli/shared/property.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

ConsumedRecord Record(std::optional<std::string_view> key, std::optional<std::string_view> value) {
  ConsumedRecord record;
  record.topic = "t";
  record.partition = 0;
  record.offset = 7;
  record.timestamp_ms = 5;
  record.key = key;
  record.value = value;
  return record;
}

TEST(JsonRecordTest, TextIsText) {
  EXPECT_EQ(JsonRecord(Record("k", std::nullopt)),
            R"({"headers":[],"key":"k","offset":7,"partition":0,"timestamp_ms":5,"topic":"t",)"
            R"("value":null})"
            "\n");
}

TEST(JsonRecordTest, BytesThatAreNoTextAreWholeInBase64) {
  ConsumedRecord record = Record("\xff\xfe",
                                 "\xff\xfe\x80"
                                 "bin");
  record.headers = {{"plain", "\x80"}, {"\xfe", std::nullopt}};
  const std::string json = JsonRecord(record);
  EXPECT_NE(json.find(R"("key_base64":"//4=")"), std::string::npos) << json;
  EXPECT_NE(json.find(R"("value_base64":"//6AYmlu")"), std::string::npos) << json;
  EXPECT_NE(json.find(R"({"name":"plain","value":"�","value_base64":"gA=="})"), std::string::npos)
      << json;
  EXPECT_NE(json.find(R"("name_base64":"/g==","value":null)"), std::string::npos) << json;
}

TEST(FormatRecordTest, BytesStayAsTheyAre) {
  const std::string value("a\0\xff", 3);
  EXPECT_EQ(FormatRecord(Record(std::nullopt, value), RecordFormat()), value + "\n");
}

TEST(FormatterPropertyTest, WhatIsNoPropertyIsRefused) {
  RecordFormat format;
  EXPECT_TRUE(ApplyFormatterProperty("print.key=TRUE", &format).ok());
  EXPECT_TRUE(format.key);
  for (const char* wrong : {"print.key", "print.key=yes", "print.keys=true", "=true"}) {
    EXPECT_EQ(ApplyFormatterProperty(wrong, &format).code(), absl::StatusCode::kInvalidArgument)
        << wrong;
  }
}

TEST(InputRecordTest, KeysAndHeadersStandBeforeTheValue) {
  LineFormat format;
  ASSERT_TRUE(ApplyReaderProperty("parse.key=true", &format).ok());
  ASSERT_TRUE(ApplyReaderProperty("parse.headers=true", &format).ok());
  const auto record = ParseLine("a:1,b:2\tk\tv\tw", format);
  ASSERT_TRUE(record.ok());
  EXPECT_EQ(record->key, "k");
  EXPECT_EQ(record->value, "v\tw");
  ASSERT_EQ(record->headers.size(), 2u);
  EXPECT_EQ(record->headers[1].value, "2");
  EXPECT_FALSE(ParseLine("no separator", format).ok());
}

TEST(ClientPropertiesTest, WhatIsGivenLastCountsForTheServersToo) {
  ClientProperties properties = {{"bootstrap.servers", "a:1"}};
  ASSERT_TRUE(ApplyClientProperties({"metadata.broker.list=b:2"}, &properties).ok());
  const ClusterAccess access = ClusterAccess::WithoutLogin("c:3");
  EXPECT_EQ(WithServersOf(properties, access).servers(), "b:2");
  EXPECT_EQ(WithServersOf({}, access).servers(), "c:3");
  EXPECT_EQ(AdminAccess(properties, access)->servers(), "b:2");
  ASSERT_TRUE(ApplyClientProperties({"security.protocol=SSL"}, &properties).ok());
  EXPECT_FALSE(AdminAccess(properties, access).has_value());
  EXPECT_FALSE(ApplyClientProperties({"acks"}, &properties).ok());
}

TEST(AdminAccessTest, HasTheLoginThatTheFileAsksForAndNotThatOfTheLibrary) {
  const ClusterAccess access("a:1", {.protocol = "SASL_SSL", .mechanism = "PLAIN"});
  EXPECT_EQ(AdminAccess({{"linger.ms", "5"}}, access)->security().protocol, "SASL_SSL");
  EXPECT_FALSE(AdminAccess({{"sasl.password", "secret"}}, access).has_value());
  EXPECT_TRUE(AdminAccess({{"security.protocol", "plaintext"}}, access)->security().is_plaintext());
  const ClusterAccess other("a:1", {.protocol = "SASL_SSL", .mechanism = "OAUTHBEARER"});
  EXPECT_FALSE(AdminAccess({}, other).has_value());
}

}  // namespace
}  // namespace quorate
