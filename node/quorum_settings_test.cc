// How settings and variables decide which quorum a new node belongs to.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/random.h"
#include "node/automatic_voters.h"
#include "node/config/environment.h"
#include "node/config/image_variables.h"
#include "node/config/initial_controllers.h"
#include "node/config/signs_of_peers.h"
#include "node/first_voters.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;
using Variables = std::vector<std::string>;

constexpr char kTwoVoters[] = "1@a:9093:8WvUtSKjQ5ic0AfE7w7Iqg,2@b:9093:Q2yK2CZbT7mGtkq9HfZ3Xw";

ServerConfig InContainer(const Variables& variables) {
  std::vector<Property> settings = SettingsIn(variables);
  TranslateImageVariables(&settings);
  EXPECT_TRUE(AddDefaults({"quorate.allow.insecure.listeners=true"}, &settings).ok());
  EXPECT_TRUE(CompleteSettings(&settings).ok());
  std::vector<std::string> warnings;
  const auto config = BuildServerConfig(NodeSettings(), settings, "variables", &warnings);
  EXPECT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(warnings, ::testing::IsEmpty());
  return config.value();
}

ServerConfig Combined(Variables more) {
  more.insert(more.end(), {"KAFKA_CFG_PROCESS_ROLES=broker,controller", "KAFKA_CFG_NODE_ID=1",
                           "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093"});
  return InContainer(more);
}

std::string SignIn(const Variables& variables) {
  return SignOfPeers(SettingsIn(variables), variables);
}

TEST(QuorumSettingsTest, IgnoredListsAndReplicasSuggestPeers) {
  for (const std::string variable :
       {"KAFKA_CONTROLLER_QUORUM_VOTER=1@a:9093,2@b:9093", "KAFKA_CONTROLER_QORUM=1@a:1, 2@b:1",
        "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS_COMMAND=list", "KAFKA_NODE_ID_COMMAND=echo 2",
        "CONTROLLER_QUORUM_VOTERS=2@b:9093", "kafka_controller_quorum_voters=1@a:1,2@b:1",
        "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVER=a:9093", "KAFKA_MIN_INSYNC_REPLICAS=2",
        "KAFKA_DEFAULT_REPLICATION_FACTOR=3", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=2"}) {
    EXPECT_THAT(SignIn({variable}), HasSubstr(variable.substr(0, variable.find('='))));
  }
  EXPECT_THAT(SignIn({"KAFKA_NODE_ID=2", "KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093"}),
              HasSubstr("node 2 opens CONTROLLER://:9093"));
  EXPECT_THAT(SignIn({"KAFKA_CONTROLLER_QUORUM_VOTERS=", "KAFKA_LISTENERS=CONTROLLER://:9093"}),
              HasSubstr("voters is empty"));
}

TEST(QuorumSettingsTest, AnOrdinarySingleNodeSuggestsNone) {
  EXPECT_EQ(SignIn({"KAFKA_NODE_ID=7", "KAFKA_LISTENERS=CONTROLLER://localhost:9093",
                    "KAFKA_DEFAULT_REPLICATION_FACTOR=1", "KAFKA_CONTROLLER_QUORUM_VOTERS=",
                    "VOTERS=7@kafka:9093", "VOTER_SERVICE_PORT=tcp://10.0.0.7:80", "HOME=/root",
                    "KAFKA_TOPIC_VOTERS=voters", "KAFKA_CONTROLLER_BOOTSTRAP_SERVICE_HOST=10.0.0.7",
                    "KAFKA_CONTROLLER_BOOTSTRAP_PORT=tcp://10.0.0.7:9093",
                    "DATABASE=postgres://user1@db:5432"}),
            "");
}

TEST(QuorumSettingsTest, InitialControllersNameTheQuorumAndTheNodesAddress) {
  const ServerConfig config = Combined({std::string("KAFKA_INITIAL_CONTROLLERS=") + kTwoVoters});
  EXPECT_TRUE(config.voters.empty());
  EXPECT_EQ(config.bootstrap_servers, (std::vector<Endpoint>{{"a", 9093}, {"b", 9093}}));
  EXPECT_EQ(config.controller_listener->advertised.ToString(), "a:9093");
  EXPECT_TRUE(config.Bool("controller.quorum.auto.join.enable"));
  EXPECT_FALSE(IsOwnQuorumOnLoopback(config));
  EXPECT_TRUE(IsOwnQuorumOnLoopback(
      Combined({"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:9093"})));
  EXPECT_FALSE(IsOwnQuorumOnLoopback(
      Combined({"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:19093"})));
}

TEST(QuorumSettingsTest, AListHasEachNodeAndDirectoryOnce) {
  EXPECT_EQ(ParseInitialControllers(kTwoVoters)->at(1).ToString(),
            "2@b:9093:Q2yK2CZbT7mGtkq9HfZ3Xw");
  for (const char* list : {"1@a:9093", "a:9093:8WvUtSKjQ5ic0AfE7w7Iqg",
                           "1@a:1:8WvUtSKjQ5ic0AfE7w7Iqg,1@b:1:Q2yK2CZbT7mGtkq9HfZ3Xw",
                           "1@a:1:8WvUtSKjQ5ic0AfE7w7Iqg,2@b:1:8WvUtSKjQ5ic0AfE7w7Iqg"})
    EXPECT_FALSE(ParseInitialControllers(list).ok()) << list;
}

TEST(QuorumSettingsTest, FormatTakesTheFlagsThatKafkaTakes) {
  SeededRandom random(1);
  const ServerConfig dynamic = Combined({"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:9093"});
  const auto voters = [&random](const ServerConfig& config, const std::string& list) {
    const auto first = ChooseFirstVoters(config, {.initial_controllers = list}, random);
    return first.ok() ? std::ssize(first->voters.voters()) : -1;
  };
  EXPECT_EQ(voters(dynamic, kTwoVoters), 2);
  EXPECT_EQ(voters(dynamic, "2@b:9093:Q2yK2CZbT7mGtkq9HfZ3Xw"), 0);
  EXPECT_EQ(voters(dynamic, "1@a:1234:Q2yK2CZbT7mGtkq9HfZ3Xw"), -1);
  const ServerConfig fixed = Combined({"KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093"});
  EXPECT_EQ(voters(fixed, kTwoVoters), -1);
  EXPECT_TRUE(ChooseFirstVoters(fixed, {false, "", true}, random).ok());
}

TEST(QuorumSettingsTest, BitnamisInternalTopicsFitASmallQuorum) {
  const auto replicas = [](const std::string& voters) {
    return Combined({"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=" + voters})
        .Int("offsets.topic.replication.factor");
  };
  EXPECT_EQ(replicas("1@a:9093"), 1);
  EXPECT_EQ(replicas("1@a:9093,2@b:9093,3@c:9093"), 3);
  EXPECT_EQ(Combined({"KAFKA_LOGS_DIRS=/data"}).log_dirs.front(), "/data");
}

TEST(QuorumSettingsTest, OtherImagesNeedFewerVariables) {
  const ServerConfig local =
      InContainer({"KAFKA_LISTENERS=PLAINTEXT://:29092,CONTROLLER://:29093,PLAINTEXT_HOST://:9092",
                   "KAFKA_CONTROLLER_QUORUM_VOTERS=1@broker:29093"});
  EXPECT_TRUE(local.is_controller);
  EXPECT_EQ(local.client_listeners.size(), 2U);
  const ServerConfig old =
      InContainer({"KAFKA_ADVERTISED_HOST_NAME=kafka", "KAFKA_ADVERTISED_PORT=19092"});
  EXPECT_EQ(old.client_listeners.front().advertised.ToString(), "kafka:19092");
  EXPECT_EQ(old.client_listeners.front().bind.port, 9092);
}

TEST(QuorumSettingsTest, PathsCanStartAtTheFile) {
  const std::string text =
      "process.roles=broker\nnode.id=1\ncontroller.quorum.voters=2@h:1\n"
      "listeners=PLAINTEXT://localhost:9092\nlog.dirs=a, /b\nmetadata.log.dir=m\n";
  std::vector<std::string> warnings;
  const auto parse = [&](const std::string& mode) {
    return ParseServerConfig(NodeSettings(), text, "conf/f", {"quorate.relative.paths=" + mode},
                             &warnings)
        ->AllDirectories();
  };
  EXPECT_EQ(parse("config-file"), (Variables{"conf/a", "/b", "conf/m"}));
  EXPECT_EQ(parse("working-directory"), (Variables{"a", "/b", "m"}));
}

}  // namespace
}  // namespace quorate
