#include "metadata/record_json.h"

#include "gtest/gtest.h"
#include "metadata/cause.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

TEST(RecordJsonTest, NamesTheTypeAndPrintsIdsAsKafkaDoes) {
  const Uuid id = TestUuid(1);
  EXPECT_EQ(RecordToJson(TopicRecord("a\"b", id)),
            "{\"type\":\"topic\",\"name\":\"a\\\"b\",\"topic_id\":\"" + id.ToString() + "\"}");
}

TEST(RecordJsonTest, ListsThatCanBeAbsentReadAsLists) {
  EXPECT_EQ(RecordToJson(IsrRecord(TestUuid(1), 3, {2, 1}, 2)),
            "{\"type\":\"partition_change\",\"topic_id\":\"" + TestUuid(1).ToString() +
                "\",\"partition\":3,\"leader\":2,\"isr\":[2,1]}");
}

TEST(RecordJsonTest, EnumsAreNames) {
  EXPECT_EQ(RecordToJson(TopicConfigRecord("a", "x", "1")),
            "{\"type\":\"config\",\"resource_type\":\"TOPIC\",\"resource_name\":\"a\","
            "\"name\":\"x\",\"value\":\"1\"}");
}

TEST(RecordJsonTest, SecretsAreHidden) {
  const ScramCredential credential{"salt", "stored", "server", 4096};
  EXPECT_EQ(
      RecordToJson(RecordOf("alice", ScramMechanism::kSha256, credential).SerializeAsString()),
      "{\"type\":\"user_credential\",\"user\":\"alice\",\"mechanism\":\"SCRAM_SHA_256\","
      "\"salt\":\"[hidden]\",\"stored_key\":\"[hidden]\",\"server_key\":\"[hidden]\","
      "\"iterations\":4096,\"gone\":false,\"old_stored_key\":\"\",\"old_server_key\":\"\","
      "\"old_until_ms\":0,\"superseded\":false}");
}

TEST(RecordJsonTest, BytesThatAreNoRecordGiveAnError) {
  EXPECT_EQ(RecordToJson("\xff\xff").find("{\"error\":"), 0u);
  EXPECT_EQ(RecordToJson(""), "{\"error\":\"an empty record\"}");
  EXPECT_NE(RecordToJson(std::string("\xfa\x06\x00", 3)).find("unknown type 111"),
            std::string::npos);
}

TEST(RecordJsonTest, ACauseHasItsFields) {
  EXPECT_EQ(CauseToJson(EncodeCause({.trigger = "CreateTopics", .principal = "User:a"})),
            "{\"trigger\":\"CreateTopics\",\"principal\":\"User:a\",\"broker_id\":-1,"
            "\"client_id\":\"\",\"request_id\":0,\"reason\":\"\","
            "\"client_host\":\"\"}");
}

TEST(RecordJsonTest, FieldsOfValueZeroAreThere) {
  pb::MetadataRecord record;
  record.mutable_partition()->add_replicas(0);
  EXPECT_EQ(RecordToJson(record.SerializeAsString()),
            "{\"type\":\"partition\",\"topic_id\":\"\",\"partition\":0,\"replicas\":[0],\"isr\":[],"
            "\"elr\":[],\"last_known_elr\":[],\"leader\":0,\"leader_epoch\":0,"
            "\"partition_epoch\":0,\"leader_recovering\":false,\"directories\":[]}");
}

// Each record type that there is, and that will be, with nothing set.
TEST(RecordJsonTest, EveryTypeShowsEveryFieldThatCannotBeAbsent) {
  const auto* types = pb::MetadataRecord::descriptor()->FindOneofByName("record");
  for (int i = 0; i < types->field_count(); ++i) {
    pb::MetadataRecord record;
    record.GetReflection()->MutableMessage(&record, types->field(i));
    const std::string json = RecordToJson(record.SerializeAsString());
    const auto* type = types->field(i)->message_type();
    for (int j = 0; j < type->field_count(); ++j) {
      const bool shown = json.find("\"" + type->field(j)->name() + "\":") != std::string::npos;
      EXPECT_EQ(shown, !type->field(j)->has_presence()) << json << " " << type->field(j)->name();
    }
  }
}

}  // namespace
}  // namespace quorate
