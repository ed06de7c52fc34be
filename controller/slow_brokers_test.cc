// Brokers that are slow, and not dead.
#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>

#include "controller/testing/controller_harness.h"

namespace quorate {
namespace {

using testing::ControllerHarness;

class SlowBrokersTest : public ::testing::Test {
 protected:
  static ControllerConfig Defaults() {
    ControllerConfig config = ControllerHarness::Config();
    config.unclean_election_delay = ControllerConfig().unclean_election_delay;
    return config;
  }
  explicit SlowBrokersTest(const ControllerConfig& config = Defaults()) : h_(config) {
    h_.quorum.Lead();
    for (const int id : {1, 2, 3}) h_.StartBroker(id, id);
  }

  bool IsFenced(int id) {
    h_.quorum.CommitAll();
    return !h_.controller->committed().IsUnfenced(NodeId(id));
  }
  void Pass(Millis time, std::initializer_list<int> beating) {
    for (; time > Millis(0); time -= Millis(100)) {
      h_.loop.Advance(Millis(100));
      for (const int id : beating) h_.Beat(id);
    }
  }
  void Report(int id, int64_t io_ms, int64_t loop_ms) {
    pb::RenewLeaseRequest request;
    *request.mutable_caller() = h_.Caller(id);
    request.mutable_stall()->set_io_ms(io_ms);
    request.mutable_stall()->set_path("/data/a-0/0.log");
    request.mutable_stall()->set_loop_ms(loop_ms);
    EXPECT_EQ(h_.Do<pb::RenewLeaseResponse>("RenewLease", request).header().error(), 0);
  }
  pb::HeartbeatRequest Heartbeat(int id) {
    pb::HeartbeatRequest request;
    *request.mutable_caller() = h_.Caller(id);
    request.set_applied_index(h_.controller->committed().index().value());
    return request;
  }

  ControllerHarness h_;
};

TEST_F(SlowBrokersTest, ABrokenSessionFencesOnlyOnceAProbeIsRefused) {
  h_.network.outcome = absl::OkStatus();
  h_.BreakSession(1);
  Pass(Millis(1000), {2, 3});
  EXPECT_FALSE(IsFenced(1));
  h_.network.outcome = absl::UnavailableError("connection refused");
  h_.loop.Advance(Millis(50));
  EXPECT_TRUE(IsFenced(1));
  EXPECT_EQ(h_.LastCause().trigger, "broker-session-broken");
}

TEST_F(SlowBrokersTest, ABrokerThatCannotBeProbedKeepsItsLease) {
  h_.network.outcome = absl::DeadlineExceededError("connection timed out");
  h_.BreakSession(1);
  Pass(Millis(1400), {2, 3});
  EXPECT_FALSE(IsFenced(1));
  h_.loop.Advance(Millis(100));
  EXPECT_TRUE(IsFenced(1));
}

TEST_F(SlowBrokersTest, ANewControllerFencesItsPredecessorAtOnceOnlyIfThatHasEnded) {
  h_.network.outcome = absl::OkStatus();
  h_.quorum.Follow(NodeId(1), true);
  h_.quorum.Lead();
  h_.loop.Advance(Millis(1000));
  EXPECT_FALSE(IsFenced(1));
  h_.network.outcome = absl::UnavailableError("connection refused");
  h_.loop.Advance(Millis(50));
  EXPECT_TRUE(IsFenced(1));
  EXPECT_FALSE(IsFenced(2));
}

TEST_F(SlowBrokersTest, AStalledBrokerIsFencedAfterNineSecondsUntilItsDiskIsBack) {
  h_.CreateTopic("a", 3, 3);
  for (int ms = 0; ms < 9000; ms += 500) {
    Report(1, ms, 0);
    Pass(Millis(500), {2, 3});
    ASSERT_FALSE(IsFenced(1));
  }
  Report(1, 9000, 0);
  EXPECT_TRUE(IsFenced(1));
  EXPECT_EQ(h_.LastCause().trigger, "broker-stalled");
  EXPECT_EQ(h_.LastCause().reason, "broker 1's disk has stalled for 9 s, at /data/a-0/0.log");
  pb::HeartbeatRequest stalled = Heartbeat(1);
  stalled.mutable_stall()->set_io_ms(9500);
  EXPECT_TRUE(h_.Do<pb::HeartbeatResponse>("Heartbeat", stalled).is_fenced());
  EXPECT_FALSE(h_.Beat(1).is_fenced());
}

TEST_F(SlowBrokersTest, AStallFencesNobodyUnlessAnotherBrokerCanDoBetter) {
  Report(1, 20'000, 0);
  EXPECT_FALSE(IsFenced(1));  // it shares no partition
  h_.CreateTopic("a", 3, 3);
  for (const int ms : {8000, 10'000}) {
    for (const int id : {2, 3, 1}) Report(id, ms, ms);
  }
  EXPECT_FALSE(IsFenced(1) || IsFenced(2) || IsFenced(3));
  h_.Beat(2);
  Report(1, 0, 11'000);
  EXPECT_TRUE(IsFenced(1));
}

TEST_F(SlowBrokersTest, ASlowCommitDoesNotHoldUpAHeartbeat) {
  pb::HeartbeatRequest request = Heartbeat(1);
  request.set_want_shutdown(true);
  const auto answer = h_.Call<pb::HeartbeatResponse>("Heartbeat", request);
  h_.loop.Advance(Millis(250));
  ASSERT_TRUE(answer.done());
  EXPECT_FALSE((*answer).should_shutdown());
  EXPECT_EQ((*answer).lease_ms(), 1500);
  EXPECT_GT((*answer).lease_index(), h_.controller->committed().index().value());
}

TEST_F(SlowBrokersTest, ALapsedLeaseIsRenewedOnlyByAConfirmedController) {
  pb::HeartbeatRequest request = Heartbeat(1);
  request.set_confirm_lease(true);
  EXPECT_EQ(h_.Do<pb::HeartbeatResponse>("Heartbeat", request).lease_ms(), 1500);
  h_.quorum.leadership_confirmation = absl::FailedPreconditionError("no majority");
  EXPECT_EQ(h_.Do<pb::HeartbeatResponse>("Heartbeat", request).lease_ms(), -1);
}

class UncleanDelayTest : public SlowBrokersTest {
 protected:
  // The leader, alone in the ISR, is killed.
  UncleanDelayTest() {
    h_.CreateTopic("a", 1, 2, {{"unclean.leader.election.enable", "true"}});
    const PartitionState state = h_.Partition("a", 0);
    last_ = state.replicas[0].value();
    other_ = state.replicas[1].value();
    QCHECK_EQ(h_.AlterIsr("a", 0, {last_}), 0);
    h_.Kill(last_);
  }
  NodeId Leader() const { return h_.Partition("a", 0).leader; }

  int last_ = 0;
  int other_ = 0;
};

TEST_F(UncleanDelayTest, AnAutomaticElectionWaitsNineSecondsAlsoUnderANewController) {
  Pass(Millis(4000), {other_});
  h_.quorum.Follow(NodeId(101), true);
  h_.quorum.Lead();
  Pass(Millis(4900), {other_});
  EXPECT_EQ(Leader(), kNoNode);
  Pass(Millis(200), {other_});
  EXPECT_EQ(Leader(), NodeId(other_));
}

TEST_F(UncleanDelayTest, TheLastReplicaLeadsIfItReturnsAndIsThenAwaitedAnew) {
  Pass(Millis(8000), {other_});
  h_.OpenSession(last_);
  h_.Beat(last_);
  EXPECT_EQ(Leader(), NodeId(last_));
  h_.Kill(last_);
  Pass(Millis(8000), {other_});
  EXPECT_EQ(Leader(), kNoNode);
}

TEST_F(UncleanDelayTest, AnOperatorsElectionDoesNotWait) {
  pb::ElectLeadersRequest request;
  *request.mutable_caller() = h_.Caller(other_);
  request.set_unclean(true);
  request.set_all(true);
  h_.Do<pb::ElectLeadersResponse>("ElectLeaders", request);
  EXPECT_EQ(Leader(), NodeId(other_));
}

TEST_F(SlowBrokersTest, AReelectedControllerRejectsADelayedIsrChangeOfAnEarlierTerm) {
  h_.CreateTopic("a", 1, 3);
  pb::AlterPartitionRequest delayed = h_.Proposal("a", 0, {h_.Partition("a", 0).leader.value()});
  delayed.set_sequence(1);
  delayed.set_term(h_.Beat(1).header().term());
  h_.quorum.Follow(NodeId(101), true);
  h_.quorum.Lead();
  const auto response = h_.Do<pb::AlterPartitionResponse>("AlterPartition", delayed);
  EXPECT_EQ(h_.Partition("a", 0).isr.size(), 3U);
  delayed.set_term(response.header().term());
  h_.Do<pb::AlterPartitionResponse>("AlterPartition", delayed);
  EXPECT_EQ(h_.Partition("a", 0).isr.size(), 1U);
}

}  // namespace
}  // namespace quorate
