#include "node/node_config.h"

#include "gtest/gtest.h"
#include "metadata/testing/records.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

BrokerConfig BrokerWith(const std::string& setting) {
  std::vector<std::string> warnings;
  const auto config = ParseServerConfig(
      NodeSettings(),
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n",
      "server.properties", {setting}, &warnings);
  EXPECT_TRUE(config.ok()) << config.status();
  return MakeBrokerOptions(*config, {"cluster", NodeId(1), {testing::TestUuid(1)}}).broker;
}

TEST(NodeConfigTest, ASilentConnectionMayStayForEver) {
  EXPECT_EQ(BrokerWith("connections.max.idle.ms=5000").connections_max_idle, Millis(5000));
  for (const char* never : {"connections.max.idle.ms=-1", "connections.max.idle.ms=0"}) {
    EXPECT_GT(BrokerWith(never).connections_max_idle, std::chrono::years(1)) << never;
  }
}

// The options of node 1 whose file says log.cleaner.threads=3, with these records in the image.
BrokerOptions With(const std::vector<std::string>& records) {
  std::vector<std::string> warnings;
  const auto config = ParseServerConfig(
      NodeSettings(),
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
      "log.cleaner.threads=3\n",
      "server.properties", {}, &warnings);
  EXPECT_TRUE(config.ok()) << config.status();
  return MakeBrokerOptions(WithDynamicSettings(*config, testing::ImageOf(records)),
                           {"cluster", NodeId(1), {testing::TestUuid(1)}});
}

TEST(NodeConfigTest, ABrokersOwnSettingCountsBeforeThatOfAllAndThatBeforeTheFiles) {
  const std::string of_all = testing::BrokerConfigRecord("log.cleaner.threads", "4");
  const std::string own = testing::BrokerConfigRecord("log.cleaner.threads", "5", "1");
  const std::string of_another = testing::BrokerConfigRecord("log.cleaner.threads", "6", "2");
  EXPECT_EQ(With({}).replicas.compaction.threads, 3);
  EXPECT_EQ(With({of_all, of_another}).replicas.compaction.threads, 4);
  EXPECT_EQ(With({of_all, own}).replicas.compaction.threads, 5);
}

// Of another version, perhaps.
TEST(NodeConfigTest, AStoredSettingThatCannotBeCountsAsNotSet) {
  const BrokerOptions options = With({testing::BrokerConfigRecord("log.cleaner.threads", "many"),
                                      testing::BrokerConfigRecord("fetch.max.bytes", "2000"),
                                      testing::BrokerConfigRecord("of.a.later.version", "1")});
  EXPECT_EQ(options.replicas.compaction.threads, 3);
  EXPECT_EQ(options.broker.fetch_max_bytes, BrokerConfig().fetch_max_bytes);
}

}  // namespace
}  // namespace quorate
