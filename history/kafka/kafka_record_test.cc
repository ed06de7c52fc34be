#include "history/kafka/kafka_record.h"

#include <gtest/gtest.h>

#include "history/kafka/testing/kafka_values.h"
#include "metadata/record_json.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kTopic({1});

// What `value` becomes, as JSON; or why it cannot be read.
std::string Translated(const std::string& value) {
  const absl::StatusOr<KafkaRecord> out = TranslateKafkaRecord(value);
  if (!out.ok()) return std::string(out.status().message());
  return out->record.empty() ? out->text : RecordToJson(out->record);
}

TEST(KafkaRecordTest, ABrokerKeepsWhatItsRegistrationSays) {
  EXPECT_EQ(Translated(KafkaBrokerValue(3, 25)),
            "{\"type\":\"register_broker\",\"broker_id\":3,\"incarnation_id\":\"" +
                Uuid({7}).ToString() +
                "\",\"broker_epoch\":25,\"listeners\":[{\"name\":\"PLAINTEXT\",\"host\":\"host\","
                "\"port\":9092,\"security_protocol\":\"PLAINTEXT\"}],\"rack\":\"\",\"fenced\":true,"
                "\"log_directory_ids\":[],\"min_insync_replicas\":0,\"noted_by\":[]}");
}

TEST(KafkaRecordTest, ABrokerThatShutsDownSaysSoInARecordOfItsOwn) {
  EXPECT_EQ(TranslateKafkaRecord(KafkaBrokerValue(3, 25))->more, "");
  EXPECT_EQ(RecordToJson(TranslateKafkaRecord(KafkaBrokerValue(3, 25, true))->more),
            "{\"type\":\"broker_change\",\"broker_id\":3,\"broker_epoch\":25,"
            "\"in_controlled_shutdown\":true}");
}

TEST(KafkaRecordTest, AChangeOfABrokerSaysOnlyWhatChanged) {
  const auto change = [](const TagList& tags) {
    const auto fields = [](kafka::Writer& out) {
      out.Int32(3);
      out.Int64(25);
    };
    return Translated(KafkaValue(17, 1, fields, tags));
  };
  const std::string begin = "{\"type\":\"broker_change\",\"broker_id\":3,\"broker_epoch\":25";
  EXPECT_EQ(change({}), begin + "}");
  EXPECT_EQ(change({Int8Tag(0, 1)}), begin + ",\"fenced\":true}");
  EXPECT_EQ(change({Int8Tag(0, -1)}), begin + ",\"fenced\":false}");
  EXPECT_EQ(change({Int8Tag(1, 1)}), begin + ",\"in_controlled_shutdown\":true}");
}

TEST(KafkaRecordTest, APartitionHasItsEligibleLeaders) {
  const std::string json =
      Translated(KafkaPartitionValue(kTopic, 2, {3, 1}, {Int8Tag(0, 1), IdsTag(1, {4})}));
  EXPECT_EQ(json, "{\"type\":\"partition\",\"topic_id\":\"" + kTopic.ToString() +
                      "\",\"partition\":2,\"replicas\":[3,1],\"isr\":[3,1],\"elr\":[4],"
                      "\"last_known_elr\":[],\"leader\":3,\"leader_epoch\":4,"
                      "\"partition_epoch\":9,\"leader_recovering\":true,\"directories\":[]}");
}

TEST(KafkaRecordTest, AChangeOfAPartitionSaysOnlyWhatChanged) {
  const std::string begin =
      "{\"type\":\"partition_change\",\"topic_id\":\"" + kTopic.ToString() + "\",\"partition\":1";
  EXPECT_EQ(Translated(KafkaChangeValue(kTopic, 1, {IdsTag(0, {2})})), begin + ",\"isr\":[2]}");
  EXPECT_EQ(Translated(KafkaChangeValue(kTopic, 1, {Int32Tag(1, -1)})), begin + ",\"leader\":-1}");
  EXPECT_EQ(Translated(KafkaChangeValue(kTopic, 1, {Int32Tag(1, -2)})), begin + "}");
  EXPECT_EQ(Translated(KafkaChangeValue(kTopic, 1, {IdsTag(2, {4, 5}), IdsTag(3, {1})})),
            begin + ",\"replicas\":[4,5]}");
}

TEST(KafkaRecordTest, SettingsOfTopicsAndBrokersAreSettings) {
  EXPECT_EQ(Translated(KafkaConfigValue(2, "orders", "retention.ms", "5")),
            "{\"type\":\"config\",\"resource_type\":\"TOPIC\",\"resource_name\":\"orders\","
            "\"name\":\"retention.ms\",\"value\":\"5\"}");
  EXPECT_EQ(Translated(KafkaConfigValue(32, "billing", "k", "5")),
            "{\"type\":\"config\",\"resource_type\":\"GROUP\",\"resource_name\":\"billing\","
            "\"name\":\"k\",\"value\":\"5\"}");
  EXPECT_EQ(Translated(KafkaConfigValue(16, "billing", "k", std::nullopt)),
            "{\"type\":\"ConfigRecord\",\"resource_type\":16,\"resource_name\":\"billing\","
            "\"name\":\"k\"}");
}

TEST(KafkaRecordTest, SecretsStayInTheLog) {
  EXPECT_EQ(Translated(KafkaUserValue("bob", "hunter2")),
            "{\"type\":\"UserScramCredentialRecord\",\"name\":\"bob\","
            "\"mechanism\":\"SCRAM-SHA-256\"}");
  for (const char* name : {"ssl.keystore.password", "listener.name.x.plain.sasl.jaas.config"}) {
    const std::string json = Translated(KafkaConfigValue(4, "1", name, "hunter2"));
    EXPECT_EQ(json.find("hunter2"), std::string::npos) << json;
  }
  const std::string token = Translated(KafkaValue(10, 0, [](kafka::Writer& out) {
    out.String("User:a", true);
    out.String("User:b", true);
    out.Array(std::vector<std::string>(), true);
    for (int i = 0; i < 3; ++i) out.Int64(i);
    out.String("hunter2", true);
  }));
  EXPECT_EQ(token,
            "{\"type\":\"DelegationTokenRecord\",\"owner\":\"User:a\",\"requester\":\"User:b\","
            "\"expires_ms\":2}");
}

TEST(KafkaRecordTest, WhatHasNoCounterpartKeepsItsNameAndWhatItSays) {
  EXPECT_EQ(Translated(KafkaNoOpValue()), "{\"type\":\"NoOpRecord\"}");
  EXPECT_EQ(Translated(KafkaValue(14, 0,
                                  [](kafka::Writer& out) {
                                    out.Count(1, true);
                                    out.String("user", true);
                                    out.NullableString(std::nullopt, true, true);
                                    out.Varint(0);
                                    out.String("producer_byte_rate", true);
                                    out.Int64(0x4090000000000000);
                                    out.Bool(false);
                                  })),
            "{\"type\":\"ClientQuotaRecord\",\"entity\":{\"user\":\"(default)\"},"
            "\"key\":\"producer_byte_rate\",\"value\":1024.0}");
  EXPECT_EQ(Translated(KafkaValue(99, 7, [](kafka::Writer&) {})), "{\"type\":\"record type 99\"}");
}

TEST(KafkaRecordTest, DamageAndLaterVersionsAreErrors) {
  EXPECT_EQ(Translated(KafkaValue(2, 1, [](kafka::Writer&) {})),
            "TopicRecord: version 1 is not supported by this tool, which reads versions up to 0");
  std::string cut = KafkaTopicValue("orders", kTopic);
  cut.resize(cut.size() - 5);
  EXPECT_EQ(TranslateKafkaRecord(cut).status().code(), absl::StatusCode::kDataLoss);
  EXPECT_EQ(TranslateKafkaRecord("").status().code(), absl::StatusCode::kDataLoss);
}

}  // namespace
}  // namespace quorate
