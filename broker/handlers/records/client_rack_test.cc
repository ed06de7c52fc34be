#include "broker/handlers/records/client_rack.h"

#include <gtest/gtest.h>

#include <string>

#include "metadata/testing/records.h"

namespace quorate {
namespace {

class ClientRackTest : public ::testing::Test {
 protected:
  ClientRackTest() {
    config.rack = "a";
    config.replica_selector = kRackAwareSelector;
  }

  // Broker 1 is in rack a; 2 and the fenced 3 are in rack b.
  ReplicaList Near(const std::string& rack, const std::string& listener = "PLAINTEXT",
                   int32_t level = kFollowerFetchLevel) const {
    const MetadataImage image = quorate::testing::ImageOf(
        {quorate::testing::RegisterRecord(1, 0, false, "a"),
         quorate::testing::RegisterRecord(2, 1, false, "b"),
         quorate::testing::RegisterRecord(3, 2, true, "b"),
         quorate::testing::FeatureRecord(std::string(kMetadataLevelFeature), level)});
    return BrokersNear(rack, listener, config, image);
  }

  BrokerConfig config;
};

TEST_F(ClientRackTest, AConsumerGoesToLiveBrokersInItsRack) {
  EXPECT_EQ(Near("b"), ReplicaList{NodeId(2)});
}

TEST_F(ClientRackTest, TheLeaderServesAllOtherConsumers) {
  EXPECT_TRUE(Near("a").empty());
  EXPECT_TRUE(Near("").empty());
  EXPECT_TRUE(Near("unknown").empty());
  EXPECT_TRUE(Near("b", "EXTERNAL").empty());
  EXPECT_TRUE(Near("b", "PLAINTEXT", kFollowerFetchLevel - 1).empty());
  config.replica_selector = "com.example.Selector";
  EXPECT_TRUE(Near("b").empty());
}

TEST_F(ClientRackTest, TheLocalityNeedsBothRacks) {
  EXPECT_EQ(LocalityOf("a", config), Locality::kSameRack);
  EXPECT_EQ(LocalityOf("b", config), Locality::kOtherRack);
  EXPECT_EQ(LocalityOf("", config), Locality::kUnknown);
  EXPECT_EQ(LocalityOf("a", BrokerConfig()), Locality::kUnknown);
}

}  // namespace
}  // namespace quorate
