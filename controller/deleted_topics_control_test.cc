#include "controller/deleted_topics_control.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "controller/testing/controller_harness.h"
#include "metadata/deleted_topics.h"
#include "metadata/internal_topics.h"
#include "metadata/kinds.h"
#include "metadata/owed_markers.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"
#include "proto/quorate/markers.pb.h"

namespace quorate {
namespace {

using kafka::Code;
using kafka::KafkaError;
using testing::ControllerHarness;

constexpr int64_t kRetentionMs = 60'000;

class DeletedTopicsTest : public ::testing::Test {
 protected:
  explicit DeletedTopicsTest(int64_t retention_ms = kRetentionMs) : h(Config(retention_ms)) {
    h.quorum.Lead();
    for (int id : {1, 2, 3}) h.StartBroker(id, id);
    TellLevels(MetadataLevel());
  }
  static ControllerConfig Config(int64_t retention_ms) {
    ControllerConfig config = ControllerHarness::Config();
    config.deleted_topic_retention_ms = retention_ms;
    return config;
  }
  void TellLevels(int level) {
    std::vector<QuorumReplicaStatus> replicas;
    for (int id : {ControllerHarness::kSelf, 1, 2, 3}) {
      QuorumReplicaStatus replica;
      replica.node = NodeId(id);
      replica.voter = id == ControllerHarness::kSelf;
      replica.last_fetch_age_ms = 1;
      replica.metadata_level = level;
      replicas.push_back(replica);
    }
    h.quorum.set_replicas(replicas);
  }
  static pb::CallerHeader Tool() {
    pb::CallerHeader caller;
    caller.set_cluster_id("cluster");
    caller.set_broker_id(-1);
    return caller;
  }
  // Returns until when it is kept.
  int64_t Delete(const std::string& name, bool now = false) {
    pb::DeleteTopicsRequest request;
    *request.mutable_caller() = Tool();
    request.add_topics()->set_name(name);
    request.set_now(now);
    const auto response = h.Do<pb::DeleteTopicsResponse>("DeleteTopics", request);
    EXPECT_EQ(response.topics(0).error(), 0);
    return response.topics(0).kept_until_ms();
  }
  int Restore(const std::string& name, const std::string& id = "") {
    pb::RestoreTopicsRequest request;
    *request.mutable_caller() = Tool();
    auto* topic = request.add_topics();
    if (id.empty()) {
      topic->set_name(name);
    } else {
      topic->set_topic_id(id);
    }
    return h.Do<pb::RestoreTopicsResponse>("RestoreTopics", request).topics(0).error();
  }
  void AskForSpace(int broker) {
    pb::HeartbeatRequest beat;
    *beat.mutable_caller() = h.Caller(broker);
    beat.set_applied_index(h.controller->committed().index().value());
    beat.set_needs_space(true);
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
  }
  size_t Kept() const { return DeletedTopics(h.controller->committed()).size(); }
  Uuid IdOf(const std::string& name) const { return h.Name(name, 0).topic_id; }

  ControllerHarness h;
};

TEST_F(DeletedTopicsTest, ATopicThatExceedsAUsualBatchComesBackInOneBatch) {
  h.CreateTopic("a", 300, 3);
  h.quorum.set_max_batch_bytes(4000);
  h.quorum.batches_per_unit = 15;
  EXPECT_GT(Delete("a"), 0);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_GT(h.quorum.log().back()->records.size(), 300U);
  EXPECT_EQ(h.Partition("a", 299).replicas.size(), 3U);
}

TEST_F(DeletedTopicsTest, ATopicComesBackAsItWas) {
  h.CreateTopic("a", 3, 2, {{"retention.ms", "5"}});
  const Uuid id = IdOf("a");
  const PartitionState before = h.Partition("a", 2);
  EXPECT_EQ(Delete("a"), h.loop.clock().WallNow() + kRetentionMs);
  EXPECT_EQ(h.controller->committed().FindTopicByName("a"), nullptr);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_EQ(IdOf("a"), id);
  EXPECT_EQ(*h.controller->committed().FindConfig(ConfigResourceType::kTopic, "a", "retention.ms"),
            "5");
  const PartitionState after = h.Partition("a", 2);
  EXPECT_EQ(after.replicas, before.replicas);
  EXPECT_EQ(after.isr, before.isr);
  EXPECT_EQ(after.leader, before.leader);
  EXPECT_GT(after.leader_epoch, before.leader_epoch) << "whoever knows the old one is fenced";
  EXPECT_GT(after.partition_epoch, before.partition_epoch);
  EXPECT_EQ(Kept(), 0u);
  EXPECT_EQ(Restore("a"), Code(KafkaError::kUnknownTopicOrPartition));
}

// librdkafka goes by the name, and takes a lower epoch than it has seen for old news.
TEST_F(DeletedTopicsTest, TheNextTopicOfTheNameHasHigherEpochs) {
  h.CreateTopic("a", 2, 1);
  LeaderEpoch last = h.Partition("a", 1).leader_epoch;
  for (int i = 0; i < 3; ++i) {
    Delete("a");
    h.CreateTopic("a", 1, 1);
    EXPECT_GT(h.Partition("a", 0).leader_epoch, last);
    last = h.Partition("a", 0).leader_epoch;
  }
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_GT(h.Partition("a", 0).leader_epoch, last) << "an older topic";
  h.CreateTopic("b", 1, 1);
  EXPECT_EQ(h.Partition("b", 0).leader_epoch, LeaderEpoch(0));
}

// An older version took the setting.
TEST_F(DeletedTopicsTest, TheOffsetsOfGroupsComeBackWithoutWhatWouldEmptyThem) {
  const std::string topic = "__consumer_offsets";
  h.CreateTopic(topic, 1, 1, {{"segment.bytes", "2000000"}});
  ASSERT_TRUE(h.quorum
                  .Propose(h.quorum.leader().term,
                           {testing::TopicConfigRecord(topic, "cleanup.policy", "delete")}, "")
                  .ok());
  h.quorum.Follow(NodeId(55), /*keep_uncommitted=*/true);
  h.quorum.Lead();
  ASSERT_NE(
      h.controller->committed().FindConfig(ConfigResourceType::kTopic, topic, "cleanup.policy"),
      nullptr);
  Delete(topic);
  EXPECT_EQ(Restore(topic), 0);
  const MetadataImage& image = h.controller->committed();
  EXPECT_EQ(image.FindConfig(ConfigResourceType::kTopic, topic, "cleanup.policy"), nullptr);
  EXPECT_NE(image.FindConfig(ConfigResourceType::kTopic, topic, "segment.bytes"), nullptr);
}

TEST_F(DeletedTopicsTest, ATopicThatIsDeletedNowIsGone) {
  h.CreateTopic("a", 1, 1);
  EXPECT_EQ(Delete("a", /*now=*/true), 0);
  EXPECT_EQ(Restore("a"), Code(KafkaError::kUnknownTopicOrPartition));
}

TEST_F(DeletedTopicsTest, TheLastOneOfANameComesBackUnlessTheIdIsNamed) {
  h.CreateTopic("a", 1, 1);
  const Uuid first = IdOf("a");
  Delete("a");
  h.loop.Advance(Millis(5));
  h.CreateTopic("a", 1, 1);
  const Uuid second = IdOf("a");
  Delete("a");
  EXPECT_EQ(Kept(), 2u);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_EQ(IdOf("a"), second);
  Delete("a");
  EXPECT_EQ(Restore("", first.ToBytes()), 0);
  EXPECT_EQ(IdOf("a"), first);
}

// Producers make a deleted topic anew within milliseconds.
TEST_F(DeletedTopicsTest, ANewerTopicOfTheNameMakesWay) {
  h.CreateTopic("a", 1, 1);
  const Uuid old_id = IdOf("a");
  Delete("a");
  h.CreateTopic("a", 2, 1, {{"retention.ms", "7"}});
  const Uuid new_id = IdOf("a");
  pb::RestoreTopicsRequest request;
  *request.mutable_caller() = Tool();
  request.add_topics()->set_name("a");
  const auto response = h.Do<pb::RestoreTopicsResponse>("RestoreTopics", request);
  ASSERT_EQ(response.topics(0).error(), 0);
  EXPECT_EQ(response.topics(0).displaced_name(), "a-meanwhile");
  EXPECT_EQ(response.topics(0).displaced_id(), new_id.ToBytes());
  EXPECT_EQ(IdOf("a"), old_id);
  EXPECT_EQ(Restore("a-meanwhile"), 0);
  EXPECT_EQ(IdOf("a-meanwhile"), new_id);
  const MetadataImage& image = h.controller->committed();
  EXPECT_EQ(image.FindTopic(new_id)->partitions.size(), 2u);
  const auto type = ConfigResourceType::kTopic;
  EXPECT_EQ(*image.FindConfig(type, "a-meanwhile", "retention.ms"), "7");
  EXPECT_EQ(*image.FindConfig(type, "a-meanwhile", "quorate.closed"), "true");
  EXPECT_EQ(image.FindConfigs(type, "a"), nullptr);
}

TEST_F(DeletedTopicsTest, TheNamesOfThoseThatMakeWayDiffer) {
  h.CreateTopic("a", 1, 1);
  Delete("a");
  for (const char* name : {"a-meanwhile", "a-meanwhile-2"}) {
    h.loop.Advance(Millis(5));
    h.CreateTopic("a", 1, 1);
    EXPECT_EQ(Restore("a"), 0);
    EXPECT_EQ(Restore(name), 0) << name;
    Delete("a");
  }
}

TEST_F(DeletedTopicsTest, ATopicOfCoordinatorsMakesNoWay) {
  const std::string topic = "__consumer_offsets";
  h.CreateTopic(topic, 1, 1);
  Delete(topic);
  h.CreateTopic(topic, 1, 1);
  EXPECT_EQ(Restore(topic), Code(KafkaError::kTopicAlreadyExists));
}

TEST_F(DeletedTopicsTest, ItGoesWhenItsTimeIsOver) {
  h.CreateTopic("a", 1, 1);
  Delete("a");
  h.loop.Advance(Millis(kRetentionMs - 1000));
  h.quorum.CommitAll();
  EXPECT_EQ(Kept(), 1u);
  h.loop.Advance(Millis(3000));
  h.quorum.CommitAll();
  EXPECT_EQ(Kept(), 0u);
  EXPECT_EQ(h.LastCause().trigger, "deleted-topic-expired");
}

TEST_F(DeletedTopicsTest, ClocksThatJumpDoNotEndItsTime) {
  constexpr WallMillis kYear = WallMillis{365} * 86'400'000;
  h.CreateTopic("a", 1, 1);
  Delete("a");
  h.machines_ahead = kYear;
  for (int id : {1, 2, 3}) h.Beat(id);
  EXPECT_EQ(h.clock.WallNow(), h.loop.clock().WallNow() + kYear);
  EXPECT_EQ(h.LastCause().trigger, "cluster-time");
  h.loop.Advance(std::chrono::milliseconds(kRetentionMs - 2000));
  h.quorum.CommitAll();
  EXPECT_EQ(Kept(), 1u);
  h.loop.Advance(std::chrono::seconds(4));
  h.quorum.CommitAll();
  EXPECT_EQ(Kept(), 0u);
}

TEST_F(DeletedTopicsTest, ANewControllerLetsThemGoToo) {
  h.CreateTopic("a", 1, 1);
  Delete("a");
  h.quorum.Follow(NodeId(55), /*keep_uncommitted=*/true);
  h.loop.Advance(Millis(2 * kRetentionMs));
  EXPECT_EQ(Kept(), 1u) << "that is up to the active one";
  h.quorum.Lead();
  h.loop.Advance(Millis(10));
  h.quorum.CommitAll();
  EXPECT_EQ(Kept(), 0u);
}

TEST_F(DeletedTopicsTest, AReplicaThatStoppedUncleanlyIsNotCountedOn) {
  h.CreateTopic("a", 1, 3);
  Delete("a");
  h.Kill(1);
  h.StartBroker(1, 11);  // without the epoch of a clean stop
  EXPECT_EQ(Restore("a"), 0);
  const PartitionState state = h.Partition("a", 0);
  EXPECT_EQ(state.replicas.size(), 3u);
  EXPECT_FALSE(Contains(state.isr, NodeId(1)));
  EXPECT_FALSE(Contains(state.elr, NodeId(1)));
  EXPECT_NE(state.leader, NodeId(1));
}

TEST_F(DeletedTopicsTest, AReplicaThatWasPutAwayOutlivesAnUncleanStop) {
  h.CreateTopic("a", 1, 3);
  const Uuid id = IdOf("a");
  Delete("a");
  h.Kill(1);
  pb::RegisterBrokerRequest request = h.Registration(1, 11);
  auto* kept = request.add_kept();
  kept->set_topic_id(id.ToBytes());
  kept->add_partitions(0);
  EXPECT_EQ(h.Do<pb::RegisterBrokerResponse>("RegisterBroker", request).header().error(), 0);
  h.OpenSession(1);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_TRUE(Contains(h.Partition("a", 0).isr, NodeId(1)));
}

TEST_F(DeletedTopicsTest, TheLastReplicaIsCountedOnUnlessItsDiskIsNew) {
  h.CreateTopic("a", 1, 1);
  const int replica = h.Partition("a", 0).leader.value();
  Delete("a");
  h.Kill(replica);
  h.StartBroker(replica, 11);
  EXPECT_EQ(Restore("a"), 0) << "it is the best that is left";
  Delete("a");
  h.Kill(replica);
  pb::RegisterBrokerRequest request = h.Registration(replica, 12);
  request.set_log_directory_ids(0, std::string(16, 'n'));
  EXPECT_EQ(h.Do<pb::RegisterBrokerResponse>("RegisterBroker", request).header().error(), 0);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_TRUE(h.Partition("a", 0).isr.empty() && h.Partition("a", 0).elr.empty());
}

TEST_F(DeletedTopicsTest, WithoutItsReplicasItWaitsForOneOfThem) {
  h.CreateTopic("a", 1, 1);
  const int replica = h.Partition("a", 0).leader.value();
  Delete("a");
  h.Kill(replica);
  EXPECT_EQ(Restore("a"), 0);
  EXPECT_EQ(h.Partition("a", 0).leader, kNoNode);
  EXPECT_TRUE(Contains(h.Partition("a", 0).elr, NodeId(replica)));
}

TEST_F(DeletedTopicsTest, ABrokerWithoutSpaceLetsTheOldestGoThatItHas) {
  for (const char* name : {"a", "b"}) {
    h.CreateTopic(name, 1, 3);
    Delete(name);
    h.loop.Advance(Millis(5));
  }
  AskForSpace(2);
  ASSERT_EQ(Kept(), 1u);
  EXPECT_EQ(DeletedTopics(h.controller->committed())[0].name(), "b");
}

TEST_F(DeletedTopicsTest, ATopicThatMadeWayOutlastsTheRetentionAndALackOfSpace) {
  h.CreateTopic("a", 1, 3);
  Delete("a");
  h.CreateTopic("a", 1, 3);
  const Uuid newer = IdOf("a");
  ASSERT_EQ(Restore("a"), 0);
  AskForSpace(2);
  h.loop.Advance(Millis(2 * kRetentionMs));
  ASSERT_EQ(Restore("a-meanwhile"), 0);
  EXPECT_EQ(IdOf("a-meanwhile"), newer);
  EXPECT_EQ(Delete("a-meanwhile"), h.loop.clock().WallNow() + kRetentionMs) << "like any topic now";
}

TEST_F(DeletedTopicsTest, NothingIsKeptWhileANodeCouldNotFollow) {
  TellLevels(2);
  h.CreateTopic("a", 1, 1);
  EXPECT_EQ(Delete("a"), 0);
  EXPECT_EQ(Kept(), 0u);
}

class WithoutRetentionTest : public DeletedTopicsTest {
 protected:
  WithoutRetentionTest() : DeletedTopicsTest(0) {}
};

TEST_F(WithoutRetentionTest, DeletedTopicsGoAtOnce) {
  h.CreateTopic("a", 1, 1);
  EXPECT_EQ(Delete("a"), 0);
  EXPECT_EQ(Kept(), 0u);
}

class OwedMarkersTest : public DeletedTopicsTest {
 protected:
  OwedMarkersTest() {
    h.CreateTopic(std::string(kTransactionTopic), 1, 3);
    h.CreateTopic("a", 1, 3);
    id = h.Name("a", 0);
    Delete("a");
    h.AskForLevel(1, MetadataLevel());
    *owe.mutable_caller() = h.Caller(1);
    marker->mutable_owed()->set_topic_id(id.topic_id.ToBytes());
    marker->mutable_owed()->set_producer_id(7);
    marker->set_deleted_ms(DeletedTopics(h.controller->committed()).at(0).deleted_ms());
  }
  std::vector<pb::OwedMarkerRecord> Owed() {
    return MarkersOwedTo(h.controller->committed(), id.topic_id);
  }
  size_t Owe() {
    h.Do<pb::MarkersResponse>("OweMarkers", owe);
    return Owed().size();
  }
  size_t Settle(LeaderEpoch epoch) {
    pb::SettleMarkersRequest request;
    *request.mutable_caller() = h.Caller(1);
    *request.add_markers()->mutable_owed() = marker->owed();
    request.mutable_markers(0)->set_leader_epoch(epoch.value());
    h.Do<pb::MarkersResponse>("SettleMarkers", request);
    return Owed().size();
  }

  TopicPartition id;
  pb::OweMarkersRequest owe;
  pb::OweMarkersRequest::Marker* const marker = owe.add_markers();
};

TEST_F(OwedMarkersTest, TheFirstOfAProducerCountsUntilThePresentLeaderHasWrittenIt) {
  EXPECT_EQ(Owe(), 1u);
  marker->mutable_owed()->set_commit(true);
  EXPECT_EQ(Owe(), 1u);
  EXPECT_FALSE(Owed()[0].commit());
  EXPECT_EQ(Settle(LeaderEpoch(0)), 1u) << "the topic is not back";
  Restore("a");
  EXPECT_EQ(Settle(LeaderEpoch(0)), 1u);
  EXPECT_EQ(Settle(h.Partition("a", 0).leader_epoch), 0u);
}

TEST_F(OwedMarkersTest, NeitherADeposedCoordinatorNorALateCallIsHeard) {
  marker->mutable_owed()->set_coordinator_epoch(5);
  EXPECT_EQ(Owe(), 0u);
  marker->mutable_owed()->set_coordinator_epoch(0);
  Restore("a");
  EXPECT_EQ(Owe(), 0u);
  h.loop.Advance(Millis(5));
  Delete("a");
  EXPECT_EQ(Owe(), 0u);
}

TEST_F(OwedMarkersTest, TheyGoWithTheirTopic) {
  EXPECT_EQ(Owe(), 1u);
  Restore("a");
  Delete("a", /*now=*/true);
  h.loop.Advance(Millis(10));
  h.quorum.CommitAll();
  h.loop.Run();
  EXPECT_TRUE(Owed().empty());
}

}  // namespace
}  // namespace quorate
