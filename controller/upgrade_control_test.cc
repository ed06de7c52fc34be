#include "controller/upgrade_control.h"

#include <chrono>
#include <string>
#include <vector>

#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::Code;
using kafka::KafkaError;
using std::chrono::hours;
using testing::ControllerHarness;

class UpgradeControlTest : public ::testing::Test {
 protected:
  UpgradeControlTest() {
    h.quorum.Lead();
    h.StartBroker(1, 1);
  }
  static ControllerConfig Config() {
    ControllerConfig config = ControllerHarness::Config();
    config.lease = hours(1000);
    config.preferred_leader_interval = Micros(0);
    return config;
  }
  // All nodes run a version of this level.
  void Run(int32_t level) {
    h.SetLevels({1}, level);
    h.AskForLevel(1, level);
  }
  void AddUnseenVoter() {
    h.SetLevels({1}, MetadataLevel());
    std::vector<QuorumReplicaStatus> replicas = h.quorum.Status().replicas;
    replicas.push_back(replicas.back());
    replicas.back().node = NodeId(102);
    replicas.back().last_fetch_age_ms = -1;
    h.quorum.set_replicas(replicas);
  }
  int32_t LevelAfter(Micros time) {
    h.loop.Advance(time);
    h.AskForLevel(1, MetadataLevel());
    return FeatureLevel(h.controller->committed(), kMetadataLevelFeature, 0);
  }
  pb::UpgradeResponse Upgrade(bool finish) {
    pb::UpgradeRequest request;
    *request.mutable_caller() = h.Caller(1);
    request.set_finish(finish);
    return h.Do<pb::UpgradeResponse>("Upgrade", request);
  }
  bool Update(const std::string& feature, int32_t level, bool may_lower = false) {
    *features.mutable_caller() = h.Caller(1);
    auto* const update = features.add_updates();
    update->set_feature(feature);
    update->set_level(level);
    update->set_may_lower(may_lower);
    const int error = h.Do<pb::UpdateFeaturesResponse>("UpdateFeatures", features).header().error();
    features.clear_updates();
    EXPECT_TRUE(error == 0 || error == Code(KafkaError::kInvalidUpdateVersion)) << error;
    return error == 0;
  }
  int32_t Transactions() {
    return FeatureLevel(h.controller->committed(), "transaction.version", 2);
  }

  static constexpr int32_t kBefore = 6;  // the last one without drains
  ControllerHarness h{Config()};
  pb::UpdateFeaturesRequest features;
};

TEST_F(UpgradeControlTest, ANewClusterHasAllLevelsAtOnce) {
  h.SetLevels({1}, MetadataLevel());
  h.AskForLevel(1, kFirstLevelWithWayBack);  // as its first user does
  EXPECT_EQ(LevelAfter(Micros(0)), MetadataLevel());
}

TEST_F(UpgradeControlTest, ANewClusterDoesNotWaitForAControllerThatHasNotStarted) {
  AddUnseenVoter();
  EXPECT_EQ(LevelAfter(Micros(0)), MetadataLevel());
}

TEST_F(UpgradeControlTest, AClusterWithTopicsWaitsForAControllerThatIsDown) {
  h.CreateTopic("t", 1, 1);
  AddUnseenVoter();
  EXPECT_EQ(LevelAfter(Micros(0)), 0);
}

TEST_F(UpgradeControlTest, TheLevelRisesAWeekAfterTheLastNode) {
  Run(kBefore);
  EXPECT_EQ(LevelAfter(hours(200)), kBefore);
  EXPECT_EQ(Upgrade(false).way_back_ms(), -1);
  Run(MetadataLevel());
  EXPECT_EQ(LevelAfter(hours(167)), kBefore);
  EXPECT_EQ(Upgrade(false).way_back_ms(), 3'600'000);
  EXPECT_EQ(LevelAfter(hours(1)), MetadataLevel());
}

TEST_F(UpgradeControlTest, TheWeekBeginsAnewWhenANodeHasGoneBackOrTheControllerChanges) {
  Run(kBefore);
  Run(MetadataLevel());
  h.SetLevels({1}, kBefore);
  LevelAfter(hours(167));
  Run(MetadataLevel());
  EXPECT_EQ(LevelAfter(hours(167)), kBefore);
  h.quorum.Follow(NodeId(101), /*keep_uncommitted=*/true);
  h.quorum.Lead();
  EXPECT_EQ(LevelAfter(hours(167)), kBefore);
}

TEST_F(UpgradeControlTest, NothingNewIsWrittenUntilAPersonFinishes) {
  Run(kBefore);
  EXPECT_EQ(Upgrade(true).header().error(), Code(KafkaError::kUnsupportedVersion));
  Run(MetadataLevel());
  pb::ChangeBrokerRequest drain;
  *drain.mutable_caller() = h.Caller(1);
  drain.set_broker_id(1);
  drain.set_change(pb::ChangeBrokerRequest::DRAIN);
  const auto error = [&] {
    return h.Do<pb::ChangeBrokerResponse>("ChangeBroker", drain).header().error();
  };
  EXPECT_EQ(error(), Code(KafkaError::kUnsupportedVersion));
  EXPECT_EQ(Upgrade(true).metadata_level(), MetadataLevel());
  EXPECT_EQ(error(), 0);
}

TEST_F(UpgradeControlTest, AFeatureIsLoweredOnlyOnRequestAndRaisedAgain) {
  EXPECT_FALSE(Update("transaction.version", 1));
  features.set_validate_only(true);
  EXPECT_TRUE(Update("transaction.version", 1, /*may_lower=*/true));
  EXPECT_EQ(Transactions(), 2);
  features.set_validate_only(false);
  EXPECT_TRUE(Update("transaction.version", 1, /*may_lower=*/true));
  EXPECT_EQ(Transactions(), 1);
  EXPECT_TRUE(Update("transaction.version", 2));
  EXPECT_EQ(Transactions(), 2);
}

TEST_F(UpgradeControlTest, ALevelThatWouldChangeNothingIsRefusedWithAllOthersOfItsRequest) {
  EXPECT_TRUE(Update("metadata.version", 30));
  EXPECT_FALSE(Update("metadata.version", 31));
  EXPECT_FALSE(Update("share.version", 1));
  EXPECT_TRUE(Update("share.version", 0, /*may_lower=*/true));
  auto* const first = features.add_updates();
  first->set_feature("transaction.version");
  first->set_level(1);
  first->set_may_lower(true);
  EXPECT_FALSE(Update("eligible.leader.replicas.version", 0, /*may_lower=*/true));
  EXPECT_EQ(Transactions(), 2);
}

TEST_F(UpgradeControlTest, GroupConfigsAndTheGroupFeatureWaitForTheFinish) {
  Run(kBefore);
  Run(MetadataLevel());
  pb::AlterConfigsRequest request;
  *request.mutable_caller() = h.Caller(1);
  auto& resource = *request.add_resources();
  resource.set_type(pb::ConfigRecord::GROUP);
  resource.set_name("billing");
  auto& entry = *resource.add_entries();
  entry.set_name("consumer.session.timeout.ms");
  entry.set_value("50000");
  const auto error = [&] {
    return h.Do<pb::AlterConfigsResponse>("AlterConfigs", request).resources(0).error();
  };
  const auto level = [&] { return FinalizedLevel(h.controller->committed(), kGroupFeature); };
  EXPECT_EQ(error(), Code(KafkaError::kUnsupportedVersion));
  EXPECT_FALSE(Update("group.version", 1));
  EXPECT_EQ(level(), 0);
  Upgrade(true);
  EXPECT_EQ(error(), 0);
  EXPECT_EQ(level(), 1);
  EXPECT_TRUE(Update("group.version", 0, /*may_lower=*/true));
  EXPECT_EQ(level(), 0);
  entry.set_name("retention.ms");
  EXPECT_EQ(error(), Code(KafkaError::kInvalidConfig));
}

}  // namespace
}  // namespace quorate
