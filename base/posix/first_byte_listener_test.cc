#include "base/posix/first_byte_listener.h"

#include <sys/socket.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/posix/posix_clock.h"
#include "base/posix/socket_address.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

// One loop, run by the test until something is handed over or a guest was sent away.
class FirstByteListenerTest : public ::testing::Test {
 protected:
  FirstByteListenerTest() {
    auto made =
        FirstByteListener::Make(&loop_, Endpoint{"127.0.0.1", 0}, [this](int socket, char first) {
          taken_ = {socket, first};
          loop_.Stop();
        });
    QCHECK(made.ok());
    listener_ = *std::move(made);
  }
  ~FirstByteListenerTest() override {
    if (taken_) close(taken_->first);
  }

  int Connect() {
    const SocketAddress to = AddressesWithoutLookup(listener_->local()).front();
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    EXPECT_EQ(connect(fd, to.get(), to.length), 0);
    return fd;
  }

  PosixClock clock_;
  PosixEventLoop loop_{&clock_};
  std::unique_ptr<FirstByteListener> listener_;
  std::optional<std::pair<int, char>> taken_;
};

TEST_F(FirstByteListenerTest, HandsOverASocketWithAllItsBytes) {
  const int silent = Connect();
  const int gone = Connect();
  close(gone);
  const int speaks = Connect();
  ASSERT_EQ(write(speaks, "hello", 5), 5);
  loop_.Run();
  ASSERT_TRUE(taken_);
  EXPECT_EQ(taken_->second, 'h');
  std::string bytes(5, '\0');
  EXPECT_EQ(read(taken_->first, bytes.data(), 5), 5);
  EXPECT_EQ(bytes, "hello");

  // Whoever is still silent when the listener goes is sent away.
  listener_.reset();
  EXPECT_EQ(read(silent, bytes.data(), 5), 0);
  close(silent);
  close(speaks);
}

TEST_F(FirstByteListenerTest, AnAddressOfAnotherMachineIsRefused) {
  const auto refused =
      FirstByteListener::Make(&loop_, Endpoint{"203.0.113.7", 0}, [](int, char) {});
  EXPECT_EQ(refused.status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace quorate
