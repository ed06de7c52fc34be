#include "node/config/settled_settings.h"

#include <map>

#include "gtest/gtest.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

constexpr char kNode[] =
    "process.roles=broker, controller\n"
    "broker.id=1\n"
    "listeners=plaintext://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
    "controller.quorum.voters=1@127.0.0.1:9093\n";

std::map<std::string, SettledSetting> Settled(const std::string& more, bool defaults = false) {
  std::vector<std::string> warnings;
  auto config = ParseServerConfig(NodeSettings(), kNode + more, "f", {}, &warnings);
  EXPECT_TRUE(config.ok()) << config.status();
  std::map<std::string, SettledSetting> settings;
  if (!config.ok()) return settings;
  for (SettledSetting& setting : SettledSettings(*config, defaults)) {
    const std::string key = setting.key;
    EXPECT_TRUE(settings.try_emplace(key, std::move(setting)).second) << key << " stands twice";
  }
  return settings;
}

TEST(SettledSettingsTest, WhatMakesTheNodeIsAlwaysThereWithItsSource) {
  auto settings = Settled("");
  EXPECT_EQ(settings["process.roles"].value, "broker,controller");
  EXPECT_EQ(settings["node.id"].value, "1");
  EXPECT_EQ(settings["node.id"].from, "line 2");
  EXPECT_EQ(settings["listeners"].value, "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093");
  EXPECT_EQ(settings["advertised.listeners"].from, "line 3");
  EXPECT_EQ(settings["inter.broker.listener.name"].value, "PLAINTEXT");
  EXPECT_EQ(settings["controller.quorum.voters"].value, "1@127.0.0.1:9093");
  EXPECT_EQ(settings["log.dirs"].from, "default");
  EXPECT_EQ(settings["metadata.log.dir"].value, settings["log.dirs"].value);
}

TEST(SettledSettingsTest, OthersAreThereIfTheyAreSetAndDoSomething) {
  EXPECT_FALSE(Settled("").contains("num.partitions"));
  EXPECT_EQ(Settled("num.partitions=3\n")["num.partitions"].from, "line 5");
  EXPECT_FALSE(Settled("num.io.threads=3\npassword.encoder.secret=x\n").contains("num.io.threads"));
  EXPECT_FALSE(Settled("password.encoder.secret=x\n", true).contains("password.encoder.secret"));
  EXPECT_EQ(Settled("", true)["num.partitions"].from, "default");
}

TEST(SettledSettingsTest, OfSeveralKeysForOneMatterTheOneThatCounts) {
  auto settings = Settled("log.retention.ms=5\nlog.retention.hours=9\n", true);
  EXPECT_EQ(settings["log.retention.ms"].value, "5");
  EXPECT_FALSE(settings.contains("log.retention.hours"));
  EXPECT_FALSE(settings.contains("log.retention.minutes"));
}

TEST(SettledSettingsTest, PasswordsOfListenersAreHidden) {
  std::vector<std::string> warnings;
  const auto config = ParseServerConfig(
      NodeSettings(),
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
      "sasl.enabled.mechanisms=PLAIN\n"
      "listener.name.sasl_plaintext.plain.sasl.jaas.config=PlainLoginModule required "
      "user_bob=\"geheim\";\nlistener.name.sasl_plaintext.ssl.key.password=geheim\n",
      "server.properties", {}, &warnings);
  ASSERT_TRUE(config.ok()) << config.status();
  int hidden = 0;
  for (const SettledSetting& setting : SettledSettings(*config, false)) {
    EXPECT_EQ(setting.value.find("geheim"), std::string::npos) << setting.key;
    hidden += setting.value == "[hidden]" ? 1 : 0;
  }
  EXPECT_EQ(hidden, 2);
}

}  // namespace
}  // namespace quorate
