// A value is validated alike at the start, as a dynamic config, and for one listener.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "controller/config_control.h"
#include "gtest/gtest.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "node/node_config.h"
#include "node/node_settings.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr std::array kValues = {
    "", "0", "+0", "1", "-1", "-3", "0.5", "TRUE", "word", "2147483648", "9223372036854775807"};

absl::StatusOr<ServerConfig> StartWith(const std::string& lines,
                                       std::vector<std::string>* warnings = nullptr) {
  std::vector<std::string> ignored;
  return ParseServerConfig(
      NodeSettings(),
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
      "sasl.enabled.mechanisms=PLAIN\n" +
          lines,
      "server.properties", {}, warnings == nullptr ? &ignored : warnings);
}

class DynamicConfigs {
 public:
  DynamicConfigs() {
    config_.settings = &NodeSettings();
    EXPECT_TRUE(changes_.RequireLevel(MetadataLevel(), {}).ok());
    pb::MetadataRecord broker;
    broker.ParseFromString(testing::RegisterRecord(1, changes_.next_index().value()));
    changes_.Add(broker);
  }
  bool Set(const std::string& broker, std::string_view key, const std::string& value) {
    pb::AlterConfigsRequest request;
    auto* const resource = request.add_resources();
    resource->set_type(pb::ConfigRecord::BROKER);
    resource->set_name(broker);
    resource->add_entries()->set_name(std::string(key));
    resource->mutable_entries(0)->set_value(value);
    const PartitionLookup lookup{};
    const ReplicationControl replication(&config_, &lookup);
    pb::AlterConfigsResponse response;
    ConfigControl(&config_, &replication)
        .Alter(request, ConfigControl::Naming::kChanges, &changes_, &response);
    return response.resources(0).error() == 0;
  }

 private:
  ControllerConfig config_;
  ChangeSet changes_{MetadataImage(), LogIndex(0)};
};

TEST(ConfigPathsTest, ADynamicValueIsAcceptedExactlyIfTheStartAcceptsIt) {
  for (const ConfigKey& key : NodeSettings().keys()) {
    if (!key.is_dynamic) continue;
    EXPECT_NE(key.type, ConfigType::kPassword) << key.name << " would be in the metadata log";
    for (const char* value : kValues) {
      const std::string line = absl::StrFormat("%s=%s", key.name, value);
      // A bad override only gets a warning, because released versions started with it.
      std::vector<std::string> warnings;
      const bool starts = StartWith(line, &warnings).ok() &&
                          std::ranges::none_of(warnings, [](const std::string& one) {
                            return one.find("write IP:COUNT") != std::string::npos;
                          });
      EXPECT_EQ(DynamicConfigs().Set("", key.name, value), starts) << line;
      EXPECT_EQ(DynamicConfigs().Set("1", key.name, value),
                starts && key.name != "min.insync.replicas")
          << line;
    }
  }
}

TEST(ConfigPathsTest, AConstraintHoldsBetweenABrokersOwnValueAndTheDefault) {
  DynamicConfigs configs;
  ASSERT_TRUE(configs.Set("1", "log.cleaner.min.compaction.lag.ms", "100"));
  EXPECT_FALSE(configs.Set("", "log.cleaner.max.compaction.lag.ms", "99"));
  ASSERT_TRUE(configs.Set("", "log.cleaner.max.compaction.lag.ms", "100"));
  EXPECT_FALSE(configs.Set("1", "log.cleaner.min.compaction.lag.ms", "101"));
}

TEST(ConfigPathsTest, AnInvalidValueIsRejectedForAListenerAndForAMechanism) {
  for (const ConfigKey& key : NodeSettings().keys()) {
    for (const std::string value : kValues) {
      if (key.use == ConfigUse::kProtects || CheckConfigValue(key, value).ok()) continue;
      for (const char* prefix :
           {"", "listener.name.sasl_plaintext.", "listener.name.sasl_plaintext.plain."}) {
        const std::string line = absl::StrFormat("%s%s=%s", prefix, key.name, value);
        // An empty SASL setting of a mechanism asks for nothing.
        if (value.empty() && line.find(".plain.sasl.") != std::string::npos) continue;
        EXPECT_FALSE(StartWith(line).ok()) << line;
      }
    }
  }
}

TEST(ConfigPathsTest, TheLimitsOfAListenerAndOfAMechanismReachTheBroker) {
  const auto config = StartWith(
      "listener.name.sasl_plaintext.max.connections=7\n"
      "listener.name.sasl_plaintext.PLAIN.connections.max.reauth.ms=9");
  const NodeIdentity identity{"cluster", NodeId(1), {testing::TestUuid(1)}};
  const BrokerListenerConfig listener =
      MakeBrokerOptions(config.value(), identity).broker.listeners[0];
  EXPECT_EQ(listener.max_connections, 7U);
  EXPECT_EQ(listener.logins.sessions.at("PLAIN"), Millis(9));
}

TEST(ConfigPathsTest, TheLinesOfASecretWithoutBackslashesAreNotPrinted) {
  std::vector<std::string> warnings;
  ASSERT_TRUE(StartWith("ssl.keystore.key=begin\nhiddenOne\nhiddenTwo==\n", &warnings).ok());
  ASSERT_FALSE(warnings.empty());
  for (const std::string& line : warnings)
    EXPECT_EQ(line.find("hidden"), std::string::npos) << line;
}

}  // namespace
}  // namespace quorate
