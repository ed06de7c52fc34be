#include "controller/config_control.h"

#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::Code;
using kafka::KafkaError;
using testing::ControllerHarness;
using testing::Replicas;
using Request = pb::AlterConfigsRequest;

// What can change while brokers run, what cannot, and what does nothing.
const ConfigTable& Settings() {
  static const ConfigTable table({{.name = "log.dirs", .type = ConfigType::kList},
                                  {.name = "max.connections",
                                   .type = ConfigType::kInt,
                                   .default_value = "100",
                                   .min = 0,
                                   .max = INT32_MAX,
                                   .is_dynamic = true},
                                  {.name = "metric.reporters",
                                   .type = ConfigType::kList,
                                   .default_value = "Jmx",
                                   .use = ConfigUse::kWithoutEffect,
                                   .is_dynamic = true},
                                  {.name = "ssl.key.password",
                                   .type = ConfigType::kPassword,
                                   .text = "it is not built yet",
                                   .use = ConfigUse::kProtects}});
  return table;
}

ControllerConfig WithSettings() {
  ControllerConfig config = ControllerHarness::Config();
  config.settings = &Settings();
  return config;
}

class ConfigControlTest : public ::testing::Test {
 protected:
  ConfigControlTest() {
    h.quorum.Lead();
    for (int id : {1, 2, 3}) h.StartBroker(id, id);
    h.CreateTopic("a", 1, 3);
  }

  struct Edit {
    std::string name;
    Request::Operation operation = Request::SET;
    std::string value = "";
  };
  static void AddResource(Request* request, pb::ConfigRecord::ResourceType type,
                          const std::string& resource, const std::vector<Edit>& edits) {
    request->mutable_caller()->set_cluster_id("cluster");
    request->mutable_caller()->set_broker_id(-1);
    auto* out = request->add_resources();
    out->set_type(type);
    out->set_name(resource);
    for (const Edit& edit : edits) {
      auto* entry = out->add_entries();
      entry->set_name(edit.name);
      entry->set_operation(edit.operation);
      if (edit.operation != Request::DELETE) entry->set_value(edit.value);
    }
  }
  int Alter(pb::ConfigRecord::ResourceType type, const std::string& resource,
            const std::vector<Edit>& edits) {
    Request request;
    AddResource(&request, type, resource, edits);
    const auto answer = h.Do<pb::AlterConfigsResponse>("AlterConfigs", request).resources(0);
    why = answer.error_message();
    return answer.error();
  }
  const std::string* Broker(const std::string& broker, const std::string& key) {
    return h.controller->committed().FindConfig(ConfigResourceType::kBroker, broker, key);
  }
  const std::string* Topic(const std::string& key) {
    return h.controller->committed().FindConfig(ConfigResourceType::kTopic, "a", key);
  }

  ControllerHarness h{WithSettings()};
  std::string why;  // the last change was refused
};

TEST_F(ConfigControlTest, ValuesAreSetAndDeleted) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "5"}}), 0);
  EXPECT_EQ(*Topic("retention.ms"), "5");
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::DELETE}}), 0);
  EXPECT_EQ(Topic("retention.ms"), nullptr);
}

// AlterConfigs of old clients.
TEST_F(ConfigControlTest, WhatIsNotNamedGoesWhereAllIsNamed) {
  Alter(pb::ConfigRecord::TOPIC, "a",
        {{"retention.ms", Request::SET, "5"}, {"segment.ms", Request::SET, "7"}});
  Request request;
  AddResource(&request, pb::ConfigRecord::TOPIC, "a", {{"segment.ms", Request::SET, "8"}});
  request.set_validate_only(true);
  EXPECT_EQ(h.Do<pb::AlterConfigsResponse>("ReplaceConfigs", request).resources(0).error(), 0);
  EXPECT_EQ(*Topic("retention.ms"), "5");
  request.set_validate_only(false);
  EXPECT_EQ(h.Do<pb::AlterConfigsResponse>("ReplaceConfigs", request).resources(0).error(), 0);
  EXPECT_EQ(Topic("retention.ms"), nullptr);
  EXPECT_EQ(*Topic("segment.ms"), "8");
  EXPECT_EQ(h.LastCause().trigger, "AlterConfigs");
}

TEST_F(ConfigControlTest, AChangeToTheSameValueIsNotLogged) {
  Alter(pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "5"}});
  const size_t before = h.quorum.log().size();
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "5"}}), 0);
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"segment.ms", Request::DELETE}}), 0);
  EXPECT_EQ(h.quorum.log().size(), before);
}

TEST_F(ConfigControlTest, ListsCanBeAppendedToAndSubtractedFrom) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"cleanup.policy", Request::APPEND, "compact"}}),
            0);
  EXPECT_EQ(*Topic("cleanup.policy"), "delete,compact");
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"cleanup.policy", Request::SUBTRACT, "delete"}}),
            0);
  EXPECT_EQ(*Topic("cleanup.policy"), "compact");
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::APPEND, "5"}}),
            Code(KafkaError::kInvalidConfig));
}

// Kafka since 4.2: without a policy nothing is deleted.
TEST_F(ConfigControlTest, TheLastElementCanBeTakenAway) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"cleanup.policy", Request::SUBTRACT, "delete"}}),
            0);
  EXPECT_EQ(*Topic("cleanup.policy"), "");
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"cleanup.policy", Request::APPEND, "compact"}}),
            0);
  EXPECT_EQ(*Topic("cleanup.policy"), "compact");
}

TEST_F(ConfigControlTest, AListIsAppendedToTheClustersDefault) {
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"log.cleanup.policy", Request::SET, "compact"}}),
            0);
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"cleanup.policy", Request::APPEND, "delete"}}),
            0);
  EXPECT_EQ(*Topic("cleanup.policy"), "compact,delete");
}

TEST_F(ConfigControlTest, ValuesAreStoredClean) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a",
                  {{"retention.ms", Request::SET, " 5 "}, {"preallocate", Request::SET, "True"}}),
            0);
  EXPECT_EQ(*Topic("retention.ms"), "5");
  EXPECT_EQ(*Topic("preallocate"), "true");
}

// MirrorMaker 2 deletes what its source has at the default, also what only the source knows.
TEST_F(ConfigControlTest, DeletingAnUnknownSettingDoesNothing) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a",
                  {{"message.format.version", Request::DELETE}, {"segment.ms", Request::SET, "7"}}),
            0);
  EXPECT_EQ(*Topic("segment.ms"), "7");
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"message.format.version", Request::SET, "3.0"}}),
            Code(KafkaError::kInvalidConfig));
}

TEST_F(ConfigControlTest, AResourceWithOneBadEntryIsLeftAlone) {
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a",
                  {{"retention.ms", Request::SET, "5"}, {"segment.bytes", Request::SET, "1"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(Topic("retention.ms"), nullptr);
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"nonsense", Request::SET, "1"}}),
            Code(KafkaError::kInvalidConfig));
}

TEST_F(ConfigControlTest, ResourcesFailOneByOne) {
  Request request;
  AddResource(&request, pb::ConfigRecord::TOPIC, "none", {{"retention.ms", Request::SET, "5"}});
  AddResource(&request, pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "5"}});
  AddResource(&request, pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "6"}});
  const auto response = h.Do<pb::AlterConfigsResponse>("AlterConfigs", request);
  EXPECT_EQ(response.resources(0).error(), Code(KafkaError::kUnknownTopicOrPartition));
  EXPECT_EQ(response.resources(1).error(), 0);
  EXPECT_EQ(response.resources(2).error(), Code(KafkaError::kInvalidRequest));
  EXPECT_EQ(*Topic("retention.ms"), "5");
}

TEST_F(ConfigControlTest, OneBrokerOrAllTakeWhatCanChangeWhileTheyRun) {
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"max.connections", Request::SET, " +5"}}), 0);
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "2", {{"max.connections", Request::SET, "6"}}), 0);
  EXPECT_EQ(*Broker("", "max.connections"), "5");
  EXPECT_EQ(*Broker("2", "max.connections"), "6");
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "2", {{"max.connections", Request::DELETE}}), 0);
  EXPECT_EQ(Broker("2", "max.connections"), nullptr);
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"metric.reporters", Request::APPEND, "A"}}), 0);
  EXPECT_EQ(*Broker("", "metric.reporters"), "Jmx,A");
}

TEST_F(ConfigControlTest, ABrokersSettingIsRefusedWithTheReason) {
  const auto refused = [this](const std::string& name, const std::string& value) {
    EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "1", {{name, Request::SET, value}}),
              Code(KafkaError::kInvalidConfig))
        << name;
    return why;
  };
  EXPECT_EQ(refused("max.connections", "-1"),
            "Invalid value '-1' for configuration max.connections: it must be an integer from 0 to "
            "2147483647");
  EXPECT_EQ(refused("log.dirs", "/d"),
            "config 'log.dirs' cannot be changed while the broker runs: set it in "
            "server.properties and start the broker anew");
  EXPECT_EQ(refused("ssl.key.password", "x"),
            "config 'ssl.key.password' cannot be changed while the broker runs: it is not built "
            "yet");
  EXPECT_EQ(refused("log.retention.hours", "1"),
            "config 'log.retention.hours' cannot be changed while the broker runs; "
            "log.retention.ms can");
  EXPECT_EQ(refused("max.conections", "1"), "Unknown broker config name: max.conections");
}

// A later version may have set it.
TEST_F(ConfigControlTest, WhatIsStoredOfAnUnknownSettingCanBeDeleted) {
  const std::string record = testing::BrokerConfigRecord("of.a.later.version", "1");
  ASSERT_TRUE(h.quorum.Propose(h.quorum.leader().term, {record}, "").ok());
  h.quorum.Follow(NodeId(7), /*keep_uncommitted=*/true);
  h.quorum.Lead();
  ASSERT_NE(Broker("", "of.a.later.version"), nullptr);
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"of.a.later.version", Request::DELETE}}), 0);
  EXPECT_EQ(Broker("", "of.a.later.version"), nullptr);
}

TEST_F(ConfigControlTest, BrokersTakeTheDefaultsOfTopics) {
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"log.retention.ms", Request::SET, "5"}}), 0);
  EXPECT_EQ(
      *h.controller->committed().FindConfig(ConfigResourceType::kBroker, "", "log.retention.ms"),
      "5");
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "1", {{"log.segment.bytes", Request::SET, "x"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "1", {{"log.dirs", Request::SET, "x"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"", Request::SET, "*"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "one", {{"log.retention.ms", Request::SET, "5"}}),
            Code(KafkaError::kInvalidRequest));
}

// KIP-966: one broker cannot see another minimum than the rest.
TEST_F(ConfigControlTest, TheMinimumOfInSyncReplicasIsNotPerBroker) {
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "1", {{"min.insync.replicas", Request::SET, "2"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"min.insync.replicas", Request::SET, "2"}}), 0);
}

// B10: with a smaller minimum commits go on without the eligible ones: they stop being so.
TEST_F(ConfigControlTest, LoweringTheMinimumClearsTheElrWithIt) {
  EXPECT_EQ(Alter(pb::ConfigRecord::BROKER, "", {{"min.insync.replicas", Request::SET, "2"}}), 0);
  h.Kill(3);
  h.Kill(2);
  EXPECT_EQ(h.Partition("a", 0).elr, Replicas({2}));
  EXPECT_EQ(Alter(pb::ConfigRecord::TOPIC, "a", {{"min.insync.replicas", Request::SET, "1"}}), 0);
  EXPECT_EQ(h.Partition("a", 0).elr, Replicas({}));
  EXPECT_EQ(h.quorum.log().back()->records.size(), 2u);  // one batch
}

TEST_F(ConfigControlTest, ValidateOnlyChangesNothing) {
  Request request;
  AddResource(&request, pb::ConfigRecord::TOPIC, "a", {{"retention.ms", Request::SET, "5"}});
  request.set_validate_only(true);
  EXPECT_EQ(h.Do<pb::AlterConfigsResponse>("AlterConfigs", request).resources(0).error(), 0);
  EXPECT_EQ(Topic("retention.ms"), nullptr);
}

TEST_F(ConfigControlTest, TheTopicsOfCoordinatorsStayCompacted) {
  const std::string offsets = "__consumer_offsets";
  h.CreateTopic(offsets, 1, 3, {{"cleanup.policy", "compact"}});
  const auto alter = [&](const std::vector<Edit>& edits) {
    return Alter(pb::ConfigRecord::TOPIC, offsets, edits);
  };
  EXPECT_EQ(
      alter({{"retention.ms", Request::SET, "1000"}, {"cleanup.policy", Request::SET, "delete"}}),
      Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(alter({{"cleanup.policy", Request::APPEND, "delete"}}),
            Code(KafkaError::kInvalidConfig));
  EXPECT_EQ(alter({{"segment.bytes", Request::SET, "2000000"}}), 0);
  EXPECT_EQ(alter({{"cleanup.policy", Request::DELETE}}), 0) << "it stays what it was";
  EXPECT_EQ(alter({{"cleanup.policy", Request::APPEND, "compact"}}), 0);
  EXPECT_EQ(alter({{"cleanup.policy", Request::SUBTRACT, "compact"}}),
            Code(KafkaError::kInvalidConfig));
}

}  // namespace
}  // namespace quorate
