#include "broker/control/lease_keeper.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/testing/fake_rpc.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr char kRenewLease[] = "Controller.RenewLease";

// Another thread, which runs nothing until it is told to.
class BlockedLoop final : public EventLoop {
 public:
  explicit BlockedLoop(const Clock* clock) : clock_(*clock) {}
  void Post(Task task) override { tasks.push_back(std::move(task)); }
  TimerId RunAt(MonoTime /*due*/, Task /*task*/) override { return TimerId::kNone; }
  bool Cancel(TimerId /*timer*/) override { return false; }
  bool OnLoop() const override { return is_caller; }
  const Clock& clock() const override { return clock_; }

  std::vector<Task> tasks;
  bool is_caller = false;

 private:
  const Clock& clock_;
};

class LeaseKeeperTest : public ::testing::Test {
 protected:
  void Postpone() {
    keeper_.Postpone(BrokerEpoch(7), {{NodeId(1), {"a", 1}}, {NodeId(2), {"b", 1}}});
  }
  int64_t BlockedMs() {
    pb::BrokerStall stall;
    stalls_.Measure(&stall);
    return stall.loop_ms();
  }

  TestLoop loop_;
  BlockedLoop data_loop_{&loop_.clock()};
  FakeRpcClient rpc_;
  StallMeter stalls_{{&data_loop_}, [] { return PendingIo{Millis(40), "/data/log"}; }};
  LeaseKeeper keeper_{{&loop_, &rpc_, &stalls_, "cluster", NodeId(5), Millis(500)}};
};

TEST_F(LeaseKeeperTest, IsQuietWhileHeartbeatsAreAnswered) {
  for (int i = 0; i < 10; ++i) {
    Postpone();
    loop_.Advance(Millis(700));
  }
  EXPECT_EQ(rpc_.made[kRenewLease], 0);
}

TEST_F(LeaseKeeperTest, ReportsAStallToAllControllersUntilItStops) {
  Postpone();
  loop_.Advance(Millis(2000));
  EXPECT_EQ(rpc_.made[kRenewLease], 2);  // one call at a time for each
  rpc_.Answer(kRenewLease, pb::RenewLeaseResponse());
  rpc_.Answer(kRenewLease, pb::RenewLeaseResponse());
  loop_.Advance(Millis(250));
  const auto request = rpc_.RequestOf<pb::RenewLeaseRequest>(kRenewLease);
  EXPECT_EQ(request.caller().broker_epoch(), 7);
  EXPECT_EQ(request.stall().loop_ms(), 1500);
  EXPECT_EQ(request.stall().io_ms(), 40);
  EXPECT_EQ(request.stall().path(), "/data/log");
  keeper_.Stop();
  loop_.Advance(Millis(2000));
  EXPECT_TRUE(rpc_.calls.empty());
}

TEST_F(LeaseKeeperTest, ALoopThatFinishesFsyncsOrTasksIsNotStalled) {
  EXPECT_EQ(BlockedMs(), 0);
  loop_.Advance(Millis(900));
  stalls_.NoteProgress();  // of another thread
  EXPECT_EQ(BlockedMs(), 900);
  data_loop_.is_caller = true;
  stalls_.NoteProgress();
  data_loop_.is_caller = false;
  loop_.Advance(Millis(300));
  EXPECT_EQ(BlockedMs(), 300);
  ASSERT_EQ(data_loop_.tasks.size(), 1U);
  data_loop_.tasks[0]();
  EXPECT_EQ(BlockedMs(), 0);
}

}  // namespace
}  // namespace quorate
