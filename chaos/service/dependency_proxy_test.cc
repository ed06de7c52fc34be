#include "chaos/service/dependency_proxy.h"

#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <memory>
#include <string>
#include <utility>

#include "base/sim/links.h"
#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/world.h"
#include "chaos/service/planned_calls.h"

namespace quorate::chaos {
namespace {

// Keeps what arrives; a server also sends it back.
struct CallEnd final : Connection::Handler {
  CallEnd(std::unique_ptr<Connection> given, bool echoes)
      : connection(std::move(given)), echoes(echoes) {
    connection->Start(this);
  }
  std::span<char> ReadBuffer() override { return buffer; }
  void OnRead(size_t length) override {
    got.append(buffer.data(), length);
    if (echoes) connection->Send({SharedBytes::FromString({buffer.data(), length})});
  }
  void OnClosed(const absl::Status& /*why*/) override { is_closed = true; }

  std::unique_ptr<Connection> connection;
  const bool echoes;
  std::array<char, 4096> buffer{};
  std::string got;
  bool is_closed = false;
};

class DependencyProxyTest : public testing::Test {
 protected:
  static constexpr Millis kCallTime{5000};

  void SetUp() override {
    internet_.AddHost("127.0.0.1");
    world_.RunAs(process_.loop(), [this] {
      listener_ = network_
                      .Listen({"127.0.0.1", 5432},
                              [this](std::unique_ptr<Connection> one) {
                                servers_.emplace_back(std::move(one), true);
                              })
                      .value();
      ASSERT_TRUE(proxy_.Start().ok());
    });
  }
  // On a new connection.
  const CallEnd& Call(const std::string& bytes) {
    world_.RunAs(process_.loop(), [&] {
      network_.Connect(proxy_.local(), kCallTime, [&](auto connection) {
        clients_.emplace_back(std::move(connection).value(), false)
            .connection->Send({SharedBytes::FromString(bytes)});
      });
    });
    world_.RunUntil(world_.now() + kCallTime);
    return clients_.back();
  }

  sim::World world_{1};
  sim::Links links_{world_};
  sim::Internet internet_{links_};
  sim::Process process_{world_, "127.0.0.1", 1};
  sim::SimNetwork network_{internet_, process_};
  PlannedCalls calls_{&process_.loop().clock()};
  DependencyProxy proxy_{{&process_.loop(), &network_, &calls_}, "db", {"127.0.0.1", 5432}};
  std::unique_ptr<Listener> listener_;
  std::deque<CallEnd> servers_;
  std::deque<CallEnd> clients_;
};

TEST_F(DependencyProxyTest, RelaysMoreThanItBuffers) {
  const std::string large(3 << 20, 'x');
  EXPECT_EQ(Call(large).got.size(), large.size());
}

TEST_F(DependencyProxyTest, ClosesBeforeTheCallOrInPlaceOfItsResponse) {
  calls_.Arm("db", DependencyDirector::Fate::kClose, Micros(0));
  EXPECT_TRUE(Call("first").is_closed);
  EXPECT_EQ(servers_.back().got, "");
  calls_.Arm("db", DependencyDirector::Fate::kDoomed, Micros(0));
  const CallEnd& doomed = Call("second");
  EXPECT_TRUE(doomed.is_closed && doomed.got.empty());
  EXPECT_EQ(servers_.back().got, "second");
  EXPECT_EQ(Call("third").got, "third");
}

TEST_F(DependencyProxyTest, CallsGetAnErrorInTheirProtocolForATime) {
  using namespace std::string_literals;
  const std::string http = "POST /charge HTTP/1.1\r\n\r\n";
  calls_.ArmErrors("db", 429, 3 * kCallTime);
  EXPECT_EQ(Call("unknown").got, "unknown");
  EXPECT_FALSE(calls_.has_struck());
  const CallEnd& failed = Call(http);
  EXPECT_TRUE(failed.got.starts_with("HTTP/1.1 429 ") && failed.is_closed);
  EXPECT_EQ(servers_.back().got, "");
  EXPECT_TRUE(Call("*1\r\n$4\r\nPING\r\n").got.starts_with("-LOADING"));
  const std::string error = Call("Q\0\0\0\6;\0"s).got;
  EXPECT_TRUE(error.starts_with("E\0\0\0"s) && error[4] + 1 == std::ssize(error));
  world_.RunUntil(world_.now() + kCallTime);
  EXPECT_EQ(Call(http).got, http);
}

TEST_F(DependencyProxyTest, CallsHangAndNeverArrive) {
  calls_.Arm("db", DependencyDirector::Fate::kHang, 3 * kCallTime);
  const CallEnd& first = Call("first");
  EXPECT_FALSE(Call("second").is_closed || first.is_closed);
  world_.RunUntil(world_.now() + 2 * kCallTime);
  EXPECT_TRUE(first.is_closed && servers_.front().got.empty() && servers_.back().got.empty());
  EXPECT_EQ(Call("third").got, "third");
}

TEST_F(DependencyProxyTest, AnOutageEnds) {
  calls_.Arm("db", DependencyDirector::Fate::kClose, 3 * kCallTime);
  EXPECT_TRUE(Call("first").is_closed);
  EXPECT_TRUE(Call("second").is_closed);
  world_.RunUntil(world_.now() + 2 * kCallTime);
  EXPECT_EQ(Call("third").got, "third");
}

}  // namespace
}  // namespace quorate::chaos
