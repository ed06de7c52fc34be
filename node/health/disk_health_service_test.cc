#include "node/health/disk_health_service.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// The Raft loop, whose thread is another one.
class WatchedLoop final : public EventLoop {
 public:
  explicit WatchedLoop(EventLoop* runner) : runner_(runner) {}
  void Post(Task task) override {
    if (!is_blocked) runner_->Post(std::move(task));
  }
  TimerId RunAt(MonoTime /*due*/, Task /*task*/) override { return TimerId::kNone; }
  bool Cancel(TimerId /*timer*/) override { return false; }
  bool OnLoop() const override { return false; }
  const Clock& clock() const override { return runner_->clock(); }

  bool is_blocked = false;

 private:
  EventLoop* const runner_;
};

class DiskHealthServiceTest : public ::testing::Test, private RpcServer {
 protected:
  class Call final : public RpcCall {
   public:
    explicit Call(std::optional<pb::DescribeDiskResponse>* out) : out_(out) {}
    std::string_view request() const override { return ""; }
    void Reply(std::string response) override {
      ASSERT_TRUE(out_->emplace().ParseFromString(response));
    }
    void Fail(const absl::Status& status) override { ADD_FAILURE() << status; }
    void OnBroken(Task /*task*/) override {}

   private:
    std::optional<pb::DescribeDiskResponse>* const out_;
  };

  // Returns the response, which has to come within `time`.
  pb::DescribeDiskResponse Ask(Millis time) {
    response_.reset();
    handler_(std::make_unique<Call>(&response_));
    loop_.Advance(time);
    EXPECT_TRUE(response_.has_value());
    return response_.value_or(pb::DescribeDiskResponse());
  }

  void Register(std::string /*method*/, EventLoop* /*loop*/, Handler handler) override {
    handler_ = std::move(handler);
  }
  absl::Status Start(const Endpoint& /*at*/) override { return absl::OkStatus(); }
  void Stop() override {}

  Handler handler_;
  std::optional<pb::DescribeDiskResponse> response_;
  TestLoop loop_;
  WatchedLoop raft_loop_{&loop_};
  PendingIo io_;
  StallMeter stalls_{{&raft_loop_}, [this] { return io_; }};
  DiskHealthService service_{NodeId(4), &loop_, &stalls_, this};
};

TEST_F(DiskHealthServiceTest, RespondsAtOnceUnlessItHasToWaitForABlockedLoop) {
  EXPECT_EQ(Ask(Millis(20)).stall().loop_ms(), 0);
  io_ = {Millis(1500), "/m/log"};
  EXPECT_EQ(Ask(Millis(0)).stall().path(), "/m/log");
  io_ = {};
  raft_loop_.is_blocked = true;
  EXPECT_GE(Ask(DiskHealthService::kLoopPatience + Millis(20)).stall().loop_ms(), 1000);
}

TEST_F(DiskHealthServiceTest, RemembersSlowSyncsForAWhile) {
  service_.NoteSlowSync("/m/a", Millis(900));
  loop_.Advance(DiskHealthService::kSlowSyncMemory / 2);
  service_.NoteSlowSync("/m/b", Millis(300));
  pb::DescribeDiskResponse disk = Ask(Millis(20));
  EXPECT_EQ(disk.node_id(), 4);
  EXPECT_EQ(disk.slow_syncs(), 2);
  EXPECT_EQ(disk.longest_sync_path(), "/m/a");
  loop_.Advance(DiskHealthService::kSlowSyncMemory / 2);
  disk = Ask(Millis(20));
  EXPECT_EQ(disk.slow_syncs(), 1);
  EXPECT_EQ(disk.longest_sync_ms(), 300);
}

}  // namespace
}  // namespace quorate
