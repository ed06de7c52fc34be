#include "broker/producer_wakeup.h"

#include <gtest/gtest.h>

#include <memory>

#include "base/testing/test_loop.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

TEST(ProducerWakeupTest, OnlyARecentLibrdkafkaRefreshesItsMetadata) {
  for (const char* library :
       {"librdkafka 2.10.0", "librdkafka 3.0.1", "confluent-kafka-python 2.12.0-rdkafka-2.12.1"})
    EXPECT_TRUE(RefreshesAfterDisconnect(library)) << library;
  for (const char* library : {"", "librdkafka 2.9.9", "apache-kafka-java 4.1.0",
                              "confluent-kafka-go 2.12.0-rdkafka-2.3.0"})
    EXPECT_FALSE(RefreshesAfterDisconnect(library)) << library;
}

TEST(ProducerWakeupTest, ABrokerDisconnectsOnceInItsTurnAndOnlyAfterSilence) {
  TestLoop loop;
  int disconnects = 0;
  ProducerWakeup wakeup(&loop, NodeId(3));
  std::vector<std::string> records = {testing::RegisterRecord(1, 0), testing::RegisterRecord(2, 1),
                                      testing::RegisterRecord(3, 2)};
  MetadataDelta delta;
  delta.previous = std::make_shared<const MetadataImage>(testing::ImageOf(records));
  delta.brokers = {NodeId(1)};
  records.push_back(testing::FenceRecord(1, 0, true));
  delta.batches.emplace_back().cause.trigger = "broker-session-broken";
  wakeup.OnImage(testing::ImageOf(records), delta, [&disconnects] { ++disconnects; });
  loop.Advance(Millis(10'000));
  delta.batches[0].cause.trigger = "broker-lease-expired";
  wakeup.OnImage(testing::ImageOf(records), delta, [&disconnects] { ++disconnects; });
  loop.Advance(Millis(900));
  EXPECT_EQ(disconnects, 0);
  loop.Advance(Millis(10'000));
  EXPECT_EQ(disconnects, 1);
}

}  // namespace
}  // namespace quorate
