// A test per promise of LeaderRole.
#include "broker/replica/leader/leader_role.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/replica/testing/handle_world.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// Keeps what it is asked for, and does not answer.
struct DeafController final : IsrUpdater {
  void Submit(IsrProposal proposal, Done) override { proposals.push_back(std::move(proposal)); }
  void WhenReady(Task task) override { is_busy ? postponed.push_back(std::move(task)) : task(); }
  std::vector<IsrProposal> proposals;
  std::vector<Task> postponed;
  bool is_busy = false;
};

// Broker 1 leads; 2 is in sync with it, 3 is not.
struct LeaderRoleTest : ::testing::Test, testing::HandleWorld, LeaderRole::Owner {
  LeaderRoleTest() {
    env->isr_updater = &controller;
    image.leader = NodeId(1);
    image.leader_epoch = LeaderEpoch(1);
    image.partition_epoch = PartitionEpoch(4);
    image.replicas = {NodeId(1), NodeId(2), NodeId(3)};
    image.isr = {NodeId(1), NodeId(2)};
    config.min_isr = 2;
    current.TransitionTo(leading.Begin(image));
  }

  void OnFlushed(const absl::Status& status) override {
    HandleWorld::OnFlushed(status);
    leading.AdvanceHighWatermark();
    leading.OnFlushed();
  }
  Offset high_watermark() const override { return committed; }
  void SetHighWatermark(Offset high_watermark) override {
    committed = high_watermark;
    leading.OnHighWatermark();
  }
  AppendOutcome Refusal(absl::Status why) const override {
    AppendOutcome outcome;
    outcome.status = std::move(why);
    return outcome;
  }
  ListOffsetsOutcome OffsetFor(const ListOffsetsQuery&) const override {
    ListOffsetsOutcome outcome;
    outcome.offset = committed;
    return outcome;
  }

  // Appends one record and has it acknowledged; the error appears when that is done.
  std::shared_ptr<std::optional<KafkaError>> Produce(int16_t acks) {
    auto told = std::make_shared<std::optional<KafkaError>>();
    AppendQueue::Entry entry;
    entry.request.acks = acks;
    entry.deadline = loop.Now() + std::chrono::seconds(30);
    entry.done = [told](const AppendOutcome& outcome) { *told = kafka::ErrorFor(outcome.status); };
    leading.BeforeAppend(handle.log()->end_offset());
    Append(1);
    leading.Acknowledge(std::move(entry), handle.log()->end_offset(), {});
    leading.AfterAppend();
    return told;
  }
  void Resign() {
    current.TransitionTo(replica::Following{NodeId(2), image.leader_epoch + 1});
    leading.End();
  }
  void FetchFrom(int replica, Offset offset, Offset log_start = Offset(0)) {
    FetchSpec spec;
    spec.internal = true;
    spec.replica = NodeId(replica);
    spec.replica_epoch = BrokerEpoch(1);
    FetchPartition fetch;
    fetch.fetch_offset = offset;
    fetch.log_start_offset = log_start;
    leading.OnFetch(spec, fetch);
  }

  DeafController controller;
  PartitionState image;
  Offset committed{0};
  LeaderRole leading{env, id, handle, config, current, this};
};

TEST_F(LeaderRoleTest, FollowersThatCatchUpWhileTheControllerIsBusyJoinTogether) {
  image.isr = {NodeId(1)};
  ++image.partition_epoch;
  leading.Update(image);
  controller.is_busy = true;
  for (const int follower : {2, 3, 2}) FetchFrom(follower, Offset(0));
  ASSERT_EQ(controller.postponed.size(), 1u);
  controller.postponed[0]();
  ASSERT_EQ(controller.proposals.size(), 1u);
  EXPECT_EQ(controller.proposals[0].isr.size(), 3u);
}

TEST_F(LeaderRoleTest, APostponedExpansionEndsWithTheLeadership) {
  controller.is_busy = true;
  FetchFrom(3, Offset(0));
  Resign();
  controller.postponed.at(0)();
  EXPECT_TRUE(controller.proposals.empty());
}

TEST_F(LeaderRoleTest, TheHighWatermarkRisesOnceTheInSyncReplicasHoldTheRecords) {
  Produce(-1);
  FetchFrom(2, Offset(1));
  EXPECT_EQ(committed, Offset(0));  // this replica has not flushed them
  Flush();
  EXPECT_EQ(committed, Offset(1));
}

TEST_F(LeaderRoleTest, AnAppendIsAcknowledgedByThoseItAsksFor) {
  const auto all = Produce(-1);
  const auto leader = Produce(1);
  EXPECT_EQ(*leader, KafkaError::kNone);
  EXPECT_FALSE(all->has_value());
  Flush();
  FetchFrom(2, Offset(1));
  EXPECT_EQ(*all, KafkaError::kNone);
}

TEST_F(LeaderRoleTest, WithoutALeaseNoTransactionalRetryIsAcknowledged) {
  Produce(-1);
  Flush();
  FetchFrom(2, Offset(1));
  ASSERT_EQ(committed, Offset(1));
  for (const bool holds_lease : {true, false}) {
    env->holds_lease = [holds_lease] { return holds_lease; };
    env->await_lease = [](Task) {};
    auto told = std::make_shared<std::optional<KafkaError>>();
    AppendQueue::Entry retry;
    retry.done = [told](const AppendOutcome& outcome) { *told = kafka::ErrorFor(outcome.status); };
    leading.AcknowledgeTransactionalRetry(std::move(retry), Offset(1), {});
    if (!holds_lease) Resign();
    EXPECT_EQ(*told, holds_lease ? KafkaError::kNone : KafkaError::kNotLeaderOrFollower);
  }
}

TEST_F(LeaderRoleTest, WithoutALeaseAcksOneWaitsForTheLeaseTheReplicasOrTheEnd) {
  std::vector<Task> waiting;
  env->holds_lease = [] { return false; };
  env->await_lease = [&](Task task) { waiting.push_back(std::move(task)); };
  const auto replicated = Produce(1);
  const auto leased = Produce(1);
  ASSERT_EQ(waiting.size(), 1U);
  Flush();
  FetchFrom(2, Offset(1));
  EXPECT_EQ(*replicated, KafkaError::kNone);
  image.isr = {NodeId(1)};
  image.partition_epoch = PartitionEpoch(5);
  leading.Update(image);
  EXPECT_EQ(*leased, std::nullopt);
  waiting.back()();
  EXPECT_EQ(*leased, KafkaError::kNone);
  const auto deposed = Produce(1);
  Resign();
  EXPECT_EQ(*deposed, KafkaError::kNotLeaderOrFollower);
}

TEST_F(LeaderRoleTest, BeforeAPreferredElectionAcksOneWaitsForTheReplicasForAWhile) {
  env->predicts_handovers = true;
  env->holds_lease = [] { return true; };
  image.replicas = {NodeId(3), NodeId(1), NodeId(2)};
  image.partition_epoch = PartitionEpoch(5);
  leading.Update(image);
  EXPECT_EQ(*Produce(1), KafkaError::kNone);  // the preferred replica is not in sync
  image.isr = image.replicas;
  image.partition_epoch = PartitionEpoch(6);
  leading.Update(image);
  const auto held_back = Produce(1);
  Flush();
  FetchFrom(2, Offset(2));
  EXPECT_EQ(*held_back, std::nullopt);
  FetchFrom(3, Offset(2));
  EXPECT_EQ(*held_back, KafkaError::kNone);
  loop.Stall(std::chrono::seconds(10));
  EXPECT_EQ(*Produce(1), KafkaError::kNone);
}

TEST_F(LeaderRoleTest, BeforeAReassignmentRemovesTheLeaderAcksOneWaitsForTheReplicas) {
  env->predicts_handovers = true;
  env->holds_lease = [] { return true; };
  image.replicas = {NodeId(2), NodeId(3), NodeId(1)};
  image.move = {.adding = {NodeId(3)}, .removing = {NodeId(1)}};
  image.partition_epoch = PartitionEpoch(5);
  leading.Update(image);
  EXPECT_EQ(*Produce(1), KafkaError::kNone);  // the new replica is still copying
  image.isr = image.replicas;
  image.partition_epoch = PartitionEpoch(6);
  leading.Update(image);
  const auto held_back = Produce(1);
  Flush();
  FetchFrom(2, Offset(2));
  EXPECT_EQ(*held_back, std::nullopt);
  FetchFrom(3, Offset(2));
  EXPECT_EQ(*held_back, KafkaError::kNone);
}

TEST_F(LeaderRoleTest, TheEndOfTheLogIsToldOnceItCoversWhatWasAcknowledged) {
  EXPECT_FALSE(leading.end_is_ahead());
  Produce(1);
  ASSERT_TRUE(leading.end_is_ahead());
  std::vector<Offset> told;
  const auto take = [&](const ListOffsetsOutcome& outcome) { told.push_back(outcome.offset); };
  leading.WaitForEnd({}, take);
  EXPECT_TRUE(told.empty());
  Flush();
  FetchFrom(2, Offset(1));
  EXPECT_EQ(told, std::vector<Offset>{Offset(1)});
}

TEST_F(LeaderRoleTest, TheEndOfTheLogIsToldAfterAMomentInAnyCase) {
  Produce(1);
  int told = 0;
  leading.WaitForEnd({}, [&](const ListOffsetsOutcome&) { ++told; });
  loop.Advance(Millis(199));
  EXPECT_EQ(told, 0);
  loop.Advance(Millis(1));
  EXPECT_EQ(told, 1);
}

TEST_F(LeaderRoleTest, WhoeverWaitsIsRefusedWhenTheRoleEnds) {
  const auto produced = Produce(-1);
  KafkaError trimmed = KafkaError::kNone;
  leading.WaitForTrim(Offset(0), std::chrono::seconds(30), [&](const TrimOutcome& outcome) {
    trimmed = kafka::ErrorFor(outcome.status);
  });
  Resign();
  EXPECT_EQ(*produced, KafkaError::kNotLeaderOrFollower);
  EXPECT_EQ(trimmed, KafkaError::kNotLeaderOrFollower);
  EXPECT_EQ(leading.state(), nullptr);
}

TEST_F(LeaderRoleTest, ANewerEpochOfTheSameLeaderKeepsWhoWaits) {
  const auto produced = Produce(-1);
  image.leader_epoch = LeaderEpoch(2);
  current.TransitionTo(leading.Begin(image));
  EXPECT_FALSE(produced->has_value());
  Flush();
  FetchFrom(2, Offset(1));
  EXPECT_EQ(*produced, KafkaError::kNone);
}

TEST_F(LeaderRoleTest, AppendsAreRefusedWhenTooFewReplicasAreInSync) {
  const auto produced = Produce(-1);
  image.isr = {NodeId(1)};
  image.partition_epoch = PartitionEpoch(5);
  leading.Update(image);
  EXPECT_FALSE(leading.HasMinIsr());
  EXPECT_EQ(*produced, KafkaError::kNotEnoughReplicasAfterAppend);
}

TEST_F(LeaderRoleTest, AReplicaThatHasCaughtUpIsProposedForTheIsr) {
  Flush();
  FetchFrom(3, Offset(0));
  ASSERT_EQ(controller.proposals.size(), 1u);
  EXPECT_EQ(controller.proposals[0].isr.size(), 3u);
}

TEST_F(LeaderRoleTest, ATrimIsDoneOnceAllInSyncReplicasStartThere) {
  Produce(-1);
  Flush();
  FetchFrom(2, Offset(1));
  ASSERT_TRUE(handle.log()->IncrementLogStartOffset(Offset(1)).ok());
  Offset low = kNoOffset;
  leading.WaitForTrim(Offset(1), std::chrono::seconds(30),
                      [&](const TrimOutcome& outcome) { low = outcome.low_watermark; });
  leading.CompleteTrims();
  EXPECT_EQ(low, kNoOffset);
  FetchFrom(2, Offset(1), /*log_start=*/Offset(1));
  EXPECT_EQ(low, Offset(1));
}

TEST_F(LeaderRoleTest, TheOthersHoldAllOnceTheyFetchedWhatWasAcknowledged) {
  Produce(1);
  EXPECT_FALSE(leading.OthersHoldAll());
  FetchFrom(2, Offset(1));
  EXPECT_TRUE(leading.OthersHoldAll());
}

TEST_F(LeaderRoleTest, AHandoverWaitsForEarlierRecordsAcrossEpochs) {
  EXPECT_EQ(*Produce(1), KafkaError::kNone);
  image.leader_epoch = LeaderEpoch(2);
  current.TransitionTo(leading.Begin(image));
  bool is_ready = false;
  leading.BeginHandover([&is_ready] { is_ready = true; });
  loop.Run();
  EXPECT_FALSE(is_ready);
  FetchFrom(2, Offset(1));
  loop.Run();
  EXPECT_TRUE(is_ready);
}

TEST_F(LeaderRoleTest, AHandoverHoldsAcksOneUntilItEnds) {
  leading.BeginHandover([] {});
  const auto produced = Produce(1);
  EXPECT_EQ(*produced, std::nullopt);
  leading.EndHandover();
  EXPECT_EQ(*produced, KafkaError::kNone);
}

TEST_F(LeaderRoleTest, ASilentFollowerLeavesTheIsrDuringAHandover) {
  image.isr = image.replicas;
  ++image.leader_epoch;
  current.TransitionTo(leading.Begin(image));
  Produce(1);
  leading.BeginHandover([] {});
  FetchFrom(3, Offset(1));
  loop.Advance(Handover::kFollowerTimeout);
  ASSERT_EQ(controller.proposals.size(), 1U);
  EXPECT_EQ(controller.proposals[0].isr, (std::vector<IsrMember>{{NodeId(1)}, {NodeId(3)}}));
}

}  // namespace
}  // namespace quorate
