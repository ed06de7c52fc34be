// The parts of a Partition, each alone.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/replica/fetch/fetch_watches.h"
#include "broker/replica/leader/ack_waiters.h"
#include "broker/replica/leader/append_queue.h"
#include "broker/replica/leader/isr_proposals.h"
#include "broker/replica/maintenance/replica_damage.h"
#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

const TopicPartition kPartition{Uuid({7}), PartitionIndex(0)};

// --- FetchWatches ---

TEST(FetchWatches, WakeThoseThatANewsConcerns) {
  std::vector<uint32_t> woken;
  FetchWatches watches([&](WatchKey key) { woken.push_back(key.second); });
  const auto told = [&] { return std::exchange(woken, {}); };
  FetchPartition fetch;
  fetch.fetch_offset = Offset(10);
  watches.Add({FetchId{1}, 1}, /*follower=*/false, fetch);
  watches.Add({FetchId{1}, 2}, /*follower=*/true, fetch);  // does not want to be told
  fetch.high_watermark = Offset(8);
  watches.Add({FetchId{1}, 3}, /*follower=*/true, fetch);
  watches.OnAppend();
  EXPECT_EQ(told(), (std::vector<uint32_t>{2, 3}));
  watches.OnHighWatermark(Offset(8));
  EXPECT_EQ(told(), std::vector<uint32_t>{1});
  watches.OnHighWatermark(Offset(9));
  EXPECT_EQ(told(), (std::vector<uint32_t>{1, 3}));
  watches.Remove({FetchId{1}, 1});
  watches.WakeAll();
  EXPECT_EQ(told(), (std::vector<uint32_t>{2, 3}));
}

TEST(FetchWatches, AFollowerLacksOnlyWhatItHolds) {
  FetchPartition fetch;
  fetch.fetch_offset = Offset(10);
  fetch.high_watermark = Offset(10);
  EXPECT_FALSE(LacksHighWatermark(fetch, Offset(20)));
  fetch.high_watermark = Offset(9);
  EXPECT_TRUE(LacksHighWatermark(fetch, Offset(20)));
}

// --- AckWaiters ---

struct AckWaitersTest : ::testing::Test {
  void Wait(int needed, Micros patience = std::chrono::seconds(30)) {
    AppendOutcome outcome;
    outcome.last_offset = Offset(needed - 1);
    acks.WaitForReplicas(Offset(needed), loop.Now() + patience, outcome, Done());
  }
  AppendDone Done() {
    return [this](const AppendOutcome& outcome) {
      told.emplace_back(outcome.last_offset.value(), kafka::ErrorFor(outcome.status));
    };
  }
  using Told = std::vector<std::pair<int64_t, KafkaError>>;

  TestLoop loop;
  AckWaiters acks{&loop, [](absl::Status why) {
                    AppendOutcome outcome;
                    outcome.status = std::move(why);
                    return outcome;
                  }};
  Told told;
};

TEST_F(AckWaitersTest, AreAnsweredInOrderOnceReplicasHaveThem) {
  Wait(5);
  Wait(3);
  Wait(9);
  acks.OnHighWatermark(Offset(5), /*enough=*/true);
  EXPECT_EQ(told, (Told{{2, KafkaError::kNone}, {4, KafkaError::kNone}}));
  acks.OnHighWatermark(Offset(9), /*enough=*/false);
  EXPECT_EQ(told.back(), std::make_pair(int64_t{8}, KafkaError::kNotEnoughReplicasAfterAppend));
  EXPECT_FALSE(acks.waits_for_replicas());
}

TEST_F(AckWaitersTest, AreRefusedInTimeBehindOnesThatWaitLonger) {
  Wait(3, std::chrono::seconds(30));
  Wait(5, Millis(100));
  loop.Advance(Millis(101));
  EXPECT_EQ(told, (Told{{-1, KafkaError::kRequestTimedOut}}));
  EXPECT_TRUE(acks.waits_for_replicas());
}

TEST_F(AckWaitersTest, AreRefusedWhenTheirTimeIsUp) {
  Wait(3, Millis(100));
  Wait(5, Millis(200));
  loop.Advance(Millis(150));
  EXPECT_EQ(told, (Told{{-1, KafkaError::kRequestTimedOut}}));
  loop.Advance(Millis(100));
  EXPECT_EQ(told.size(), 2u);
  EXPECT_EQ(loop.timer_count(), 0u);
}

TEST_F(AckWaitersTest, ThoseOfAFlushHaveNoDeadline) {
  AppendOutcome outcome;
  outcome.last_offset = Offset(1);
  acks.WaitForFlush(Offset(2), outcome, Done());
  loop.Advance(std::chrono::hours(1));
  acks.OnFlushed([](Offset needed) { return needed <= Offset(1); });
  EXPECT_TRUE(told.empty());
  acks.OnFlushed([](Offset needed) { return needed <= Offset(2); });
  EXPECT_EQ(told, (Told{{1, KafkaError::kNone}}));
}

// --- AppendQueue ---

TEST(AppendQueue, KeepsTheOrderWhetherReadOrNot) {
  TestLoop loop;
  TestPool pool(&loop);
  AppendQueue queue(&loop, {&pool}, [] {});
  for (int i = 0; i < 3; ++i) {
    AppendRequest request;
    request.origin = i == 1 ? AppendOrigin::kClient : AppendOrigin::kCoordinator;
    request.acks = static_cast<int16_t>(i);
    queue.Add(std::move(request), [](AppendOutcome) {});
  }
  const IntakeRules rules;
  const std::vector<AppendQueue::Entry> taken = queue.Take(&rules);
  ASSERT_EQ(taken.size(), 3u);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(taken[static_cast<size_t>(i)].request.acks, i);
  EXPECT_FALSE(taken[0].intake.has_value());
  ASSERT_TRUE(taken[1].intake.has_value());
  EXPECT_FALSE(taken[1].intake->status.ok());  // no batch at all
  EXPECT_TRUE(queue.empty());
}

TEST(AppendQueue, GivesThePoolOnlyAFewBatchesOfItsBacklogAtATime) {
  TestLoop loop;
  TestPool pool(&loop);
  AppendQueue queue(&loop, {&pool, /*is_dedicated=*/true}, [] {});
  RecordBatchBuilder builder;
  builder.Add(0, std::nullopt, std::string(300'000, 'x'));
  const SharedBytes batch = SharedBytes::FromString(builder.Build());
  for (int16_t i = 0; i < 10; ++i) {
    AppendRequest request;
    request.batches = batch;
    request.acks = i;
    queue.Add(std::move(request), [](AppendOutcome) {});
  }
  const IntakeRules rules;
  std::vector<int> order;
  for (const size_t on_pool : {4, 4, 2, 0}) {
    pool.hold = true;
    for (const AppendQueue::Entry& entry : queue.Take(&rules)) order.push_back(entry.request.acks);
    EXPECT_EQ(pool.held.size(), on_pool);
    pool.Release();
    loop.RunPosted();
  }
  EXPECT_EQ(order, (std::vector<int>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}));
}

// --- IsrProposals, ReplicaDamage ---

// Answers nothing by itself.
struct SilentController final : IsrUpdater {
  void WhenReady(Task task) override { task(); }
  void Submit(IsrProposal proposal, Done done) override {
    proposals.push_back(std::move(proposal));
    answers.push_back(std::move(done));
  }
  std::vector<IsrProposal> proposals;
  std::vector<Done> answers;
};

// Broker 1 leads; 2 follows and is in sync.
struct PartTest : ::testing::Test, IsrProposals::Owner, ReplicaDamage::Owner {
  PartTest() {
    env->pool = &pool;
    env->isr_updater = &controller;
    env->broker = NodeId(1);
    env->brokers = [](NodeId) { return BrokerView{BrokerEpoch(1), true, false}; };
    image.leader = NodeId(1);
    image.leader_epoch = LeaderEpoch(3);
    image.partition_epoch = PartitionEpoch(4);
    image.replicas = image.isr = {NodeId(1), NodeId(2)};
    current.TransitionTo(replica::Leading{LeaderState(
        NodeId(1), kPartition, image, Offset(0), Offset(0), std::chrono::seconds(10), loop.Now())});
  }
  Offset log_end() const override { return Offset(5); }
  void AdvanceHighWatermark() override {}
  void OnIsrChanged() override { ++isr_changes; }
  const PartitionState& metadata() const override { return image; }
  bool leads() const override { return current.Is<replica::Leading>(); }
  bool is_offline() const override { return false; }
  void OnStateWhileDamaged() override { ++damage_repeats; }

  // The follower has fetched nothing for longer than it may.
  void Lag() {
    current.As<replica::Leading>().progress.OnAppend(Offset(0), loop.Now());
    isr.ArmLagTimer();
    loop.Advance(std::chrono::seconds(11));
  }
  void Answer(const IsrOutcome& outcome) {
    auto answer = std::move(controller.answers.back());
    controller.answers.pop_back();
    answer(outcome);
  }

  TestLoop loop;
  TestPool pool{&loop};
  SilentController controller;
  PartitionEnv partition_env = testing::EnvOn(&loop);
  PartitionEnv* const env = &partition_env;
  PartitionState image;
  ReplicaState current;
  int isr_changes = 0;
  int damage_repeats = 0;
  IsrProposals isr{env, current, this};
  ReplicaDamage damage{env, kPartition, this};
};

TEST_F(PartTest, AReplicaThatLagsIsProposedToLeaveTheIsr) {
  Lag();
  ASSERT_EQ(controller.proposals.size(), 1u);
  EXPECT_EQ(controller.proposals[0].isr.size(), 1u);
  IsrOutcome outcome;
  outcome.leader = NodeId(1);
  outcome.leader_epoch = LeaderEpoch(3);
  outcome.partition_epoch = PartitionEpoch(5);
  outcome.isr = {NodeId(1)};
  Answer(outcome);
  EXPECT_EQ(isr_changes, 1);
  EXPECT_EQ(env->isr_shrinks, 1);
}

TEST_F(PartTest, AProposalOfUnknownOutcomeIsSentAgain) {
  Lag();
  loop.Advance(std::chrono::seconds(5));
  EXPECT_EQ(controller.proposals.size(), 1u);  // never a second copy
  IsrOutcome lost;
  lost.status = absl::UnavailableError("lost");
  Answer(lost);
  EXPECT_EQ(env->failed_isr_updates, 1);
  loop.Advance(Millis(50));
  EXPECT_EQ(controller.proposals.size(), 2u);
}

TEST_F(PartTest, AnAnswerToAnEarlierEpochIsOfNoConcern) {
  Lag();
  current.TransitionTo(replica::Following{NodeId(2), LeaderEpoch(4)});
  Answer({});
  EXPECT_EQ(isr_changes, 0);
}

TEST_F(PartTest, ALeaderWhoseLogIsDamagedGivesUpItsPlaceUntilTheImageTells) {
  damage.Set(true);
  damage.GiveUpPlace();
  damage.GiveUpPlace();  // asked once
  ASSERT_EQ(controller.proposals.size(), 1u);
  EXPECT_TRUE(controller.proposals[0].damaged);
  Answer({});
  loop.Advance(std::chrono::seconds(4));
  EXPECT_EQ(damage_repeats, 0);
  loop.Advance(std::chrono::seconds(2));
  EXPECT_EQ(damage_repeats, 1);
}

TEST_F(PartTest, ItStaysWhereNobodyElseCanLead) {
  damage.Set(true);
  damage.GiveUpPlace();
  IsrOutcome refusal;
  refusal.status = KafkaStatus(KafkaError::kEligibleLeadersNotAvailable);
  Answer(refusal);
  EXPECT_FALSE(damage.found());
}

}  // namespace
}  // namespace quorate
