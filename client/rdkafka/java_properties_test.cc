#include "client/rdkafka/java_properties.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(JavaProperties, BecomePropertiesThatLibrdkafkaAccepts) {
  ClientProperties properties = {
      {"auto.offset.reset", "none"},
      {"batch.size", "0"},
      {"buffer.memory", "33554432"},
      {"compression.type", "gzip"},
      {"compression.gzip.level", "9"},
      {"group.protocol", "CLASSIC"},
      {"max.request.size", "2147483647"},
      {"partition.assignment.strategy", "org.apache.kafka.clients.consumer.RoundRobinAssignor"},
      {"partitioner.ignore.keys", "true"},
      {"send.buffer.bytes", "-1"}};
  EXPECT_TRUE(TranslateJavaProperties(&properties).empty());
  EXPECT_TRUE(DropUnknown(&properties).empty());
  EXPECT_EQ(properties, (ClientProperties{{"auto.offset.reset", "error"},
                                          {"batch.size", "1"},
                                          {"queue.buffering.max.kbytes", "32768"},
                                          {"compression.type", "gzip"},
                                          {"compression.level", "9"},
                                          {"message.max.bytes", "1000000000"},
                                          {"partition.assignment.strategy", "roundrobin"},
                                          {"partitioner", "random"},
                                          {"socket.send.buffer.bytes", "0"}}));
}

TEST(JavaProperties, ThoseWithoutCounterpartAreReturnedAndMistakesStay) {
  const ClientProperties mistakes = {{"batch.size", "many"}, {"max.poll.record", "1"}};
  ClientProperties properties = mistakes;
  properties["max.poll.records"] = properties["metrics.num.samples"] = "1";
  EXPECT_EQ(TranslateJavaProperties(&properties),
            (std::vector<std::string>{"max.poll.records", "metrics.num.samples"}));
  EXPECT_EQ(properties, mistakes);
}

TEST(JavaProperties, IdempotenceYieldsToConflictingProperties) {
  const auto idempotence = [](const char* key, const char* value) {
    ClientProperties properties = {{key, value}};
    DefaultToIdempotence(&properties);
    return properties["enable.idempotence"];
  };
  EXPECT_EQ(idempotence("acks", "all"), "true");
  EXPECT_EQ(idempotence("acks", "-1"), "true");
  EXPECT_EQ(idempotence("acks", "1"), "");
  EXPECT_EQ(idempotence("retries", "0"), "");
  EXPECT_EQ(idempotence("max.in.flight.requests.per.connection", "6"), "");
  EXPECT_EQ(idempotence("enable.idempotence", "false"), "false");
}

}  // namespace
}  // namespace quorate
