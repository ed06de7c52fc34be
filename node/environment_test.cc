#include "node/config/environment.h"

#include <map>

#include "gtest/gtest.h"
#include "node/config/server_config.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

std::map<std::string, std::string> Values(const std::vector<Property>& properties) {
  std::map<std::string, std::string> values;
  for (const Property& property : properties) values[property.key] = property.value;
  return values;
}

// What a node comes to that is told `variables` and nothing else.
ServerConfig ConfigOf(const std::vector<std::string>& variables) {
  std::vector<Property> properties = SettingsIn(variables);
  EXPECT_TRUE(AddDefaults({"quorate.allow.insecure.listeners=true"}, &properties).ok());
  EXPECT_TRUE(CompleteSettings(&properties).ok());
  std::vector<std::string> warnings;
  absl::StatusOr<ServerConfig> config =
      BuildServerConfig(NodeSettings(), properties, "variables", &warnings);
  EXPECT_TRUE(config.ok()) << config.status();
  return config.ok() ? *std::move(config) : ServerConfig{};
}

TEST(EnvironmentTest, NamesFollowTheRulesOfApacheKafkasImage) {
  const auto values = Values(SettingsIn({"KAFKA_NODE_ID=7", "KAFKA_A__B=1", "KAFKA_A___B=2",
                                         "KAFKA_A____B=3", "HOME=/root", "KAFKA=4", "KAFKA_=5"}));
  EXPECT_EQ(values, (std::map<std::string, std::string>{
                        {"node.id", "7"}, {"a_b", "1"}, {"a-b", "2"}, {"a-.b", "3"}}));
}

TEST(EnvironmentTest, TheOtherPrefixNamesTheSameSettingAndGivesWay) {
  EXPECT_EQ(Values(SettingsIn({"KAFKA_CFG_NODE_ID=7"})).at("node.id"), "7");
  EXPECT_EQ(Values(SettingsIn({"KAFKA_NODE_ID=8", "KAFKA_CFG_NODE_ID=7"})).at("node.id"), "8");
}

TEST(EnvironmentTest, ValuesAreTakenAsTheyAre) {
  const std::string odd = "  a=b \\n $HOME \"x\" 'y' #z\nsecond line\t\\";
  const std::vector<Property> settings = SettingsIn({"KAFKA_BROKER_RACK=" + odd});
  ASSERT_EQ(settings.size(), 1u);
  EXPECT_EQ(settings[0], (Property{"broker.rack", odd, 0, "KAFKA_BROKER_RACK"}));
}

TEST(EnvironmentTest, VariablesOfStartScriptsAndServiceLinksAreNoSettings) {
  EXPECT_TRUE(
      SettingsIn({"KAFKA_VERSION=4.3.1", "KAFKA_OPTS=-Dx", "KAFKA_HEAP_OPTS=-Xmx1G",
                  "KAFKA_JMX_OPTS=", "KAFKA_JMX_HOSTNAME=h", "KAFKA_JMX_PORT=9101",
                  "KAFKA_GC_LOG_OPTS=", "KAFKA_JVM_PERFORMANCE_OPTS=", "KAFKA_LOG4J_OPTS=",
                  "KAFKA_LOG4J_ROOT_LOGLEVEL=INFO", "KAFKA_LOG4J_LOGGERS=a=b",
                  "KAFKA_TOOLS_LOG4J_LOGLEVEL=WARN", "KAFKA_SERVICE_HOST=10.0.0.7",
                  "KAFKA_SERVICE_PORT=9092", "KAFKA_SERVICE_PORT_CLIENTS=9092",
                  "KAFKA_PORT=tcp://10.0.0.7:9092", "KAFKA_PORT_9092_TCP=tcp://10.0.0.7:9092",
                  "KAFKA_PORT_9092_TCP_ADDR=10.0.0.7", "KAFKA_CLUSTER_ID=c"})
          .empty());
}

TEST(EnvironmentTest, AFileMayHoldTheLinesOfAShell) {
  std::vector<std::string> warnings;
  const auto config =
      ParseServerConfig(NodeSettings(),
                        "export KAFKA_PROCESS_ROLES=broker,controller\nKAFKA_NODE_ID=\"7\"\n"
                        "export KAFKA_CONTROLLER_QUORUM_VOTERS='7@localhost:9093'\n"
                        "export PATH=/bin:$PATH\nlog.dirs=/data\n"
                        "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\n"
                        "controller.listener.names=CONTROLLER\n",
                        "node.env", {}, &warnings);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->node_id, NodeId(7));
  EXPECT_EQ(config->voters.size(), 1u);
  EXPECT_EQ(config->origins.find("node.id")->second, "node.env:2");
}

TEST(EnvironmentTest, ClusterIdHasThreeNames) {
  EXPECT_EQ(ClusterIdIn({"CLUSTER_ID=a", "KAFKA_KRAFT_CLUSTER_ID=b"}), "a");
  EXPECT_EQ(ClusterIdIn({"CLUSTER_ID=", "KAFKA_KRAFT_CLUSTER_ID=b"}), "b");
  EXPECT_EQ(ClusterIdIn({"KAFKA_CLUSTER_ID=c"}), "c");
  EXPECT_EQ(ClusterIdIn({"MY_CLUSTER_ID=d"}), "");
}

TEST(EnvironmentTest, DefaultsCountWhereNothingIsSaid) {
  std::vector<Property> properties = {{"node.id", "7"}, {"log.dir", "/data"}, {"broker.rack", " "}};
  ASSERT_TRUE(AddDefaults({"node.id=1", "log.dirs=/else", "broker.rack=r"}, &properties).ok());
  EXPECT_EQ(Values(properties), (std::map<std::string, std::string>{
                                    {"node.id", "7"}, {"log.dir", "/data"}, {"broker.rack", "r"}}));
  EXPECT_FALSE(AddDefaults({"node.id"}, &properties).ok());
}

TEST(EnvironmentTest, WithoutAnySettingsANodeOfItsOwnStarts) {
  const ServerConfig config = ConfigOf({});
  EXPECT_TRUE(config.is_broker && config.is_controller);
  EXPECT_EQ(config.node_id, NodeId(1));
  ASSERT_EQ(config.client_listeners.size(), 1u);
  EXPECT_EQ(config.client_listeners[0].bind, (Endpoint{"", 9092}));
  EXPECT_EQ(config.client_listeners[0].advertised, (Endpoint{"localhost", 9092}));
  EXPECT_EQ(config.controller_listener->bind, (Endpoint{"127.0.0.1", 9093}));
  EXPECT_EQ(config.Int("offsets.topic.replication.factor"), 1);
}

TEST(EnvironmentTest, ANodeConfiguredForZooKeeperIsOneOfItsOwn) {
  const ServerConfig config =
      ConfigOf({"KAFKA_BROKER_ID=1", "KAFKA_ZOOKEEPER_CONNECT=localhost:2181",
                "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                "KAFKA_INTER_BROKER_LISTENER_NAME=BROKER",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:32768,BROKER://10.0.0.7:9092"});
  EXPECT_TRUE(config.is_broker && config.is_controller);
  EXPECT_EQ(config.node_id, NodeId(1));
  ASSERT_EQ(config.client_listeners.size(), 2u);
  EXPECT_EQ(config.client_listeners[0].advertised, (Endpoint{"localhost", 32768}));
  EXPECT_EQ(config.controller_listener->bind, (Endpoint{"127.0.0.1", 9094}));
  ASSERT_EQ(config.voters.size(), 1u);
  EXPECT_EQ(config.voters[0].endpoint, (Endpoint{"127.0.0.1", 9094}));
}

TEST(EnvironmentTest, OneOfSeveralForZooKeeperIsRefused) {
  const auto complete = [](const std::vector<std::string>& variables) {
    std::vector<Property> properties = SettingsIn(variables);
    return CompleteSettings(&properties);
  };
  const std::string zookeeper = "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181";
  for (const char* sign : {"KAFKA_BROKER_ID=2", "KAFKA_DEFAULT_REPLICATION_FACTOR=3"}) {
    const absl::Status refused = complete({zookeeper, sign});
    EXPECT_TRUE(absl::IsInvalidArgument(refused)) << sign;
    EXPECT_NE(refused.message().find("controller.quorum.voters"), std::string::npos);
    EXPECT_TRUE(complete({zookeeper, sign, "KAFKA_PROCESS_ROLES=broker,controller"}).ok());
    EXPECT_TRUE(complete({sign}).ok()) << "nothing says that there are others";
  }
}

TEST(EnvironmentTest, ItsControllersListenerMayBeNamed) {
  const ServerConfig config =
      ConfigOf({"KAFKA_PROCESS_ROLES=controller", "KAFKA_NODE_ID=2",
                "KAFKA_LISTENERS=Quorum://:9193", "KAFKA_CONTROLLER_LISTENER_NAMES=QUORUM"});
  EXPECT_FALSE(config.is_broker);
  EXPECT_EQ(config.controller_listener->bind, (Endpoint{"", 9193}));
  EXPECT_EQ(config.voters[0].endpoint, (Endpoint{"127.0.0.1", 9193}));
}

TEST(EnvironmentTest, ListenersFollowTheAdvertisedOnes) {
  const ServerConfig config = ConfigOf(
      {"KAFKA_PROCESS_ROLES=broker", "KAFKA_NODE_ID=2", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093",
       "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://two:9092,PLAINTEXT_HOST://[::1]:29092",
       "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT"});
  ASSERT_EQ(config.client_listeners.size(), 2u);
  EXPECT_EQ(config.client_listeners[0].bind, (Endpoint{"", 9092}));
  EXPECT_EQ(config.client_listeners[1].bind, (Endpoint{"", 29092}));
  EXPECT_EQ(config.client_listeners[1].advertised, (Endpoint{"::1", 29092}));
}

TEST(EnvironmentTest, NothingIsMadeUpForANodeOfACluster) {
  for (const char* quorum : {"KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093",
                             "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=one:9093"}) {
    std::vector<Property> properties = SettingsIn({quorum});
    EXPECT_TRUE(CompleteSettings(&properties).ok());
    EXPECT_EQ(properties.size(), 1u) << quorum;
  }
  std::vector<Property> broker = SettingsIn({"KAFKA_PROCESS_ROLES=broker"});
  EXPECT_TRUE(CompleteSettings(&broker).ok());
  EXPECT_EQ(broker.size(), 1u);
}

TEST(EnvironmentTest, ErrorsNameTheVariable) {
  std::vector<std::string> warnings;
  const auto config =
      BuildServerConfig(NodeSettings(), SettingsIn({"KAFKA_NODE_ID=one"}), "variables", &warnings);
  ASSERT_FALSE(config.ok());
  EXPECT_TRUE(std::string(config.status().message()).starts_with("KAFKA_NODE_ID: node.id=one: "))
      << config.status();
}

TEST(EnvironmentTest, ConnectionAddressesReplaceNoConfiguredHostUnlessAsked) {
  const auto applies = [](const std::string& mode, std::vector<std::string> variables) {
    variables.push_back("KAFKA_QUORATE_ADVERTISE_CONNECTION_ADDRESS=" + mode);
    return ConfigOf(variables).client_listeners.at(0).advertises_connection_address;
  };
  const std::string advertised = "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092";
  EXPECT_FALSE(applies("false", {}));
  EXPECT_TRUE(applies("auto", {}));
  EXPECT_TRUE(applies("auto", {"KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:19092"}));
  EXPECT_FALSE(applies("auto", {"KAFKA_LISTENERS=PLAINTEXT://kafka:9092"}));
  EXPECT_FALSE(applies("auto", {advertised}));
  EXPECT_TRUE(applies("true", {advertised}));
  EXPECT_FALSE(applies(
      "auto", {"KAFKA_PROCESS_ROLES=broker", "KAFKA_NODE_ID=2", "KAFKA_LISTENERS=PLAINTEXT://:9092",
               "KAFKA_CONTROLLER_QUORUM_VOTERS=1@other:9093"}));
}

}  // namespace
}  // namespace quorate
