// What the contract of all networks (posix_network_test.cc) cannot see.
#include "base/posix/posix_connection.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <memory>
#include <span>

#include "base/posix/posix_clock.h"

namespace quorate {
namespace {

// Answers the first bytes, closes, and destroys the connection in the next turn of the loop.
class LastWord final : public Connection::Handler {
 public:
  LastWord(PosixEventLoop* loop, int fd)
      : loop_(loop), connection_(new (memory_) PosixConnection(loop, fd, {}, {})) {
    connection_->Start(this);
  }

  std::span<char> ReadBuffer() override { return buffer_; }
  void OnRead(size_t) override {
    connection_->Send({SharedBytes::FromString("no")});
    connection_->Close();
    loop_->Post([this] {
      std::destroy_at(connection_);
      std::memset(memory_, 0xff, sizeof(memory_));  // whoever calls it now crashes
      destroyed = true;
      loop_->Post([this] { loop_->Stop(); });
    });
  }
  void OnClosed(const absl::Status& why) override { ADD_FAILURE() << why; }

  bool destroyed = false;

 private:
  PosixEventLoop* const loop_;
  alignas(PosixConnection) unsigned char memory_[sizeof(PosixConnection)];
  PosixConnection* const connection_;
  std::array<char, 16> buffer_{};
};

TEST(PosixConnectionTest, TheLoopForgetsAConnectionThatWasClosedWhileItRead) {
  int ends[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
  ASSERT_EQ(write(ends[1], "hi", 2), 2);
  const PosixClock clock;
  PosixEventLoop loop(&clock);
  LastWord handler(&loop, ends[0]);
  loop.Run();
  EXPECT_TRUE(handler.destroyed);
  close(ends[1]);
}

}  // namespace
}  // namespace quorate
