#include "proto/kafka/api.h"

#include <map>
#include <string>

#include "gtest/gtest.h"
#include "proto/kafka/header.h"
#include "proto/kafka/testing/all_messages.h"

namespace quorate::kafka {
namespace {

TEST(ApiTableTest, AgreesWithTheMessages) {
  std::map<int16_t, int> seen;
  for (const MessageKind& kind : AllMessages()) {
    if (kind.role != MessageRole::kRequest && kind.role != MessageRole::kResponse) continue;
    const ApiVersionRange* row = FindApi(kind.key);
    ASSERT_NE(row, nullptr) << kind.name;
    EXPECT_EQ(row->codec_min_version, kind.min_version) << kind.name;
    EXPECT_EQ(row->max_version, kind.max_version) << kind.name;
    EXPECT_EQ(row->first_flexible_version, kind.first_flexible_version) << kind.name;
    ++seen[kind.key];
  }
  EXPECT_EQ(seen.size(), ApiTable().size());
  for (const auto& [key, count] : seen) EXPECT_EQ(count, 2) << key;
}

TEST(ApiTableTest, UnknownKeysAreNotFound) {
  for (const int16_t key : {-1, 4, 7, 58, 93, 32767}) EXPECT_EQ(FindApi(key), nullptr) << key;
}

// Trap 2: clients pick old record formats unless Produce looks complete.
TEST(ApiTableTest, ProduceIsAdvertisedFromZeroAndDecodedFromThree) {
  const ApiVersionRange& produce = ApiFor(ApiKey::kProduce);
  EXPECT_EQ(produce.min_version, 0);
  EXPECT_FALSE(produce.Decodes(2));
  EXPECT_TRUE(produce.Decodes(3));
  EXPECT_FALSE(produce.Decodes(14));
}

TEST(HeaderVersionTest, FollowsTheFirstFlexibleVersion) {
  EXPECT_EQ(RequestHeaderVersion(ApiKey::kMetadata, 8), 1);
  EXPECT_EQ(RequestHeaderVersion(ApiKey::kMetadata, 9), 2);
  EXPECT_EQ(ResponseHeaderVersion(ApiKey::kMetadata, 8), 0);
  EXPECT_EQ(ResponseHeaderVersion(ApiKey::kMetadata, 9), 1);
}

// Trap 1.
TEST(HeaderVersionTest, ApiVersionsAnswersWithHeaderZeroAlways) {
  for (int16_t version = 0; version <= 5; ++version) {
    EXPECT_EQ(ResponseHeaderVersion(ApiKey::kApiVersions, version), 0);
  }
  EXPECT_EQ(RequestHeaderVersion(ApiKey::kApiVersions, 3), 2);
}

TEST(RequestHeaderTest, SurvivesTheRoundTrip) {
  for (const ApiVersionRange& api : ApiTable()) {
    for (int16_t version = api.min_version; version <= api.max_version; ++version) {
      for (const auto& client : {std::optional<std::string>(), std::optional<std::string>("me")}) {
        const RequestHeader header{static_cast<int16_t>(api.key), version, 77, client};
        Writer out;
        EncodeRequestHeader(out, header);
        Reader in(SharedBytes::FromString(out.ToString()));
        const auto decoded = DecodeRequestHeader(in);
        ASSERT_TRUE(decoded.ok()) << decoded.status();
        EXPECT_EQ(*decoded, header);
        EXPECT_EQ(in.remaining(), 0u);
      }
    }
  }
}

TEST(RequestHeaderTest, AnUnknownKeyIsUnimplemented) {
  Reader in(SharedBytes::FromString(std::string("\x00\x04\x00\x00\x00\x00\x00\x01\xff\xff", 10)));
  EXPECT_EQ(DecodeRequestHeader(in).status().code(), absl::StatusCode::kUnimplemented);
}

TEST(RequestHeaderTest, ApiVersionsOfAnyVersionIsRead) {
  Reader in(
      SharedBytes::FromString(std::string("\x00\x12\x00\x63\x00\x00\x00\x01\x00\x01x\x00", 12)));
  const auto header = DecodeRequestHeader(in);
  ASSERT_TRUE(header.ok()) << header.status();
  EXPECT_EQ(header->api_version, 99);
  EXPECT_EQ(header->client_id, "x");
}

TEST(RequestHeaderTest, ACutHeaderIsAnError) {
  const std::string whole("\x00\x03\x00\x09\x00\x00\x00\x01\x00\x01x\x00", 12);
  for (size_t length = 0; length < whole.size(); ++length) {
    Reader in(SharedBytes::Copy({whole.data(), length}));
    EXPECT_EQ(DecodeRequestHeader(in).status().code(), absl::StatusCode::kInvalidArgument);
  }
}

TEST(ResponseHeaderTest, SurvivesTheRoundTrip) {
  for (const int16_t version : {8, 9}) {
    Writer out;
    EncodeResponseHeader(out, ApiKey::kMetadata, version, 5);
    EXPECT_EQ(out.size(), version == 8 ? 4u : 5u);
    Reader in(SharedBytes::FromString(out.ToString()));
    const auto correlation_id = DecodeResponseHeader(in, ApiKey::kMetadata, version);
    ASSERT_TRUE(correlation_id.ok());
    EXPECT_EQ(*correlation_id, 5);
  }
}

}  // namespace
}  // namespace quorate::kafka
