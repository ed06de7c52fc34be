#include "client/rdkafka/rdkafka_security.h"

#include <gtest/gtest.h>

#include <chrono>

#include "client/rdkafka/rdkafka_client.h"
#include "security/keys/authority.h"
#include "security/keys/key_store.h"

namespace quorate {
namespace {

constexpr int64_t kNowMs = 1'798'000'000'000;  // 2026-12-23

TEST(PropertiesOf, SayWhereAndNothingElseWithoutALogin) {
  EXPECT_EQ(PropertiesOf(ClusterAccess::WithoutLogin("a:1")),
            (ClientProperties{{"bootstrap.servers", "a:1"}}));
}

TEST(PropertiesOf, SayHowToLogIn) {
  const ClusterAccess access(
      "a:1",
      {.protocol = "SASL_PLAINTEXT", .mechanism = "PLAIN", .user = "alice", .password = "secret"});
  EXPECT_EQ(PropertiesOf(access), (ClientProperties{{"bootstrap.servers", "a:1"},
                                                    {"security.protocol", "sasl_plaintext"},
                                                    {"sasl.mechanism", "PLAIN"},
                                                    {"sasl.username", "alice"},
                                                    {"sasl.password", "secret"}}));
}

TEST(PropertiesOf, CarryKeysThatTheLibraryTakes) {
  const auto authority = Authority::Make("ca", kNowMs, std::chrono::hours(24));
  ASSERT_TRUE(authority.ok()) << authority.status();
  const auto alice = authority->Issue({.common_name = "alice", .for_client = true}, kNowMs);
  ASSERT_TRUE(alice.ok()) << alice.status();
  const auto store = ReadKeyStore(alice->key + alice->certificate, {});
  ASSERT_TRUE(store.ok()) << store.status();
  const auto entry = KeyOf(*store);
  ASSERT_TRUE(entry.ok()) << entry.status();
  ClientSecurity security{.protocol = "SSL"};
  security.keys = {entry->key, entry->chain, entry->chain};
  const ClientProperties properties = PropertiesOf(ClusterAccess("a:1", security));
  EXPECT_EQ(properties.at("ssl.key.pem"), alice->key);
  EXPECT_EQ(properties.at("ssl.certificate.pem"), alice->certificate);
  EXPECT_EQ(properties.at("ssl.endpoint.identification.algorithm"), "https");
  EXPECT_FALSE(properties.contains("enable.ssl.certificate.verification"));
  const auto consumer = Consumer::Create(ClusterAccess("a:1", security), {{"group.id", "g"}});
  EXPECT_TRUE(consumer.ok()) << consumer.status();
}

TEST(PropertiesOf, TrustAnybodyOnlyWhereTheSettingsDo) {
  const ClientProperties properties =
      PropertiesOf(ClusterAccess("a:1", {.protocol = "SSL", .check_host = false}));
  EXPECT_EQ(properties.at("enable.ssl.certificate.verification"), "false");
  EXPECT_EQ(properties.at("ssl.endpoint.identification.algorithm"), "none");
}

TEST(Consumer, ShowsNoSecretThatTheLibraryRefuses) {
  const absl::Status status =
      Consumer::Create(ClusterAccess::WithoutLogin("a:1"), {{"sasl.passwords", "sesame"}}).status();
  EXPECT_TRUE(absl::IsInvalidArgument(status));
  EXPECT_EQ(std::string(status.message()).find("sesame"), std::string::npos) << status;
}

}  // namespace
}  // namespace quorate
