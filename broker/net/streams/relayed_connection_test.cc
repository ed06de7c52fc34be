#include "broker/net/streams/relayed_connection.h"

#include <span>
#include <string>
#include <vector>

#include "base/byte_order.h"
#include "base/posix/posix_network_world.h"
#include "broker/net/frame_reader.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

// Each byte makes a connection busy, and it returns after a quiet period.
template <int kPeriodMs>
class RelayedWorld : public PosixNetworkWorld {
 public:
  RelayedWorld() {
    first_.Start();
    second_.Start();
  }
  ~RelayedWorld() override {
    StopLoops();
    first_.StopAndJoin();
    second_.StopAndJoin();
  }
  Network& server() override { return *server_; }
  Network& client() override { return *client_; }
  const StreamLoops& server_streams() const { return server_streams_; }

 private:
  PosixClock clock_;
  LoopThread first_{"stream-0", &clock_};
  LoopThread second_{"stream-1", &clock_};
  StreamLoopOptions options_{{first_.loop(), second_.loop()}, 1, Millis(kPeriodMs)};
  StreamLoops server_streams_{&PosixNetworkWorld::server_loop(), options_};
  StreamLoops client_streams_{&PosixNetworkWorld::client_loop(), options_};
  Network* server_ = server_streams_.Wrap(&PosixNetworkWorld::server());
  Network* client_ = client_streams_.Wrap(&PosixNetworkWorld::client());
};

using StayingWorld = RelayedWorld<600'000>;
using ReturningWorld = RelayedWorld<0>;
INSTANTIATE_TYPED_TEST_SUITE_P(Staying, NetworkContract, StayingWorld);
INSTANTIATE_TYPED_TEST_SUITE_P(Returning, NetworkContract, ReturningWorld);

using StayingTest = NetworkContract<StayingWorld>;
using ReturningTest = NetworkContract<ReturningWorld>;
using Loads = std::vector<int64_t>;

TEST_F(StayingTest, ABusyConnectionOccupiesTheLeastLoadedLoopUntilItCloses) {
  const auto has = [this](const Loads& loads) {
    return EventuallyServer([&] { return world_.server_streams().Loads() == loads; });
  };
  const auto other = world_.server_streams().Assign();
  Join();
  EXPECT_TRUE(has({1, 0}));
  OnClient([this] { client_end_.Send("busy"); });
  EXPECT_TRUE(has({1, 1}));
  OnClient([this] { client_end_.connection_.reset(); });
  EXPECT_TRUE(has({1, 0}));
}

struct LendingHandler final : Connection::Handler {
  std::span<char> ReadBuffer() override { return reader.Space(); }
  BufferLoan LendBuffer() override {
    ++loans;
    return reader.Lend();
  }
  void OnRead(size_t length) override {
    reader.Commit(length);
    while (const auto frame = *reader.Next()) frames.emplace_back(frame->view());
  }
  void OnClosed(const absl::Status& /*why*/) override {}

  FrameReader reader{{}};
  std::vector<std::string> frames;
  int loans = 0;
};

TEST_F(ReturningTest, FramesOfAllSizesSurviveMovesInBothDirections) {
  LendingHandler handler;
  Listen(/*start=*/false);
  ASSERT_TRUE(Connect(at_).ok());
  ASSERT_TRUE(EventuallyServer([this] { return accepted_ != nullptr; }));
  OnServer([&] { accepted_->Start(&handler); });
  std::vector<std::string> sent;
  for (size_t size = 2; size < 3'000'000; size += size / 3 + 1) {
    std::string head(4, '\0');
    StoreBe32(head.data(), static_cast<int32_t>(size));
    sent.push_back(Pattern(size));
    OnClient([&] { client_end_.Send(head + sent.back()); });
  }
  EXPECT_TRUE(EventuallyServer([&] { return handler.frames.size() == sent.size(); }));
  EXPECT_TRUE(EventuallyServer([&] { return world_.server_streams().Loads() == Loads{0, 0}; }));
  OnServer([this] { accepted_.reset(); });
  EXPECT_TRUE(handler.frames == sent);
  EXPECT_GT(handler.loans, 0);
}

}  // namespace
}  // namespace quorate
