#include "base/posix/descriptor_share.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <vector>

namespace quorate {
namespace {

class DescriptorShareTest : public ::testing::Test {
 protected:
  ~DescriptorShareTest() override {
    for (const auto& pair : pairs_) {
      for (const int fd : pair) close(fd);
    }
  }
  bool Connect(Millis after = Millis(1)) {
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, pairs_.emplace_back().data()), 0);
    now_ = now_ + after;
    return share_.Admit(pairs_.back()[0], now_);
  }
  bool IsShutDown(size_t index) const {
    char byte = 0;
    return recv(pairs_[index][1], &byte, 1, MSG_DONTWAIT) == 0;
  }

  size_t limit_ = 2;
  MonoTime now_;
  DescriptorShare share_{{[this] { return limit_; }, Millis(1000)}};
  std::vector<std::array<int, 2>> pairs_;
};

TEST_F(DescriptorShareTest, TheMostSilentPeerMakesRoom) {
  EXPECT_TRUE(Connect());
  EXPECT_TRUE(Connect());
  EXPECT_FALSE(Connect());
  EXPECT_TRUE(Connect(Millis(1000)));
  EXPECT_TRUE(IsShutDown(0));
  EXPECT_FALSE(IsShutDown(1));
}

TEST_F(DescriptorShareTest, AReusedDescriptorIsNeitherCountedNorShutDown) {
  for (int i = 0; i < 3; ++i) Connect();
  dup2(pairs_[2][0], pairs_[0][0]);
  EXPECT_TRUE(Connect(Millis(1000)));
  EXPECT_FALSE(IsShutDown(1));
  EXPECT_FALSE(IsShutDown(2));
}

TEST_F(DescriptorShareTest, SocketsCountUntilTheirOwnerClosesThem) {
  for (size_t i = 0; i < limit_ + DescriptorShare::kMaxClosing; ++i)
    EXPECT_TRUE(Connect(Millis(1000)));
  EXPECT_FALSE(Connect(Millis(1000)));
}

TEST_F(DescriptorShareTest, ALowerLimitEndsTheExcess) {
  limit_ = 20;
  for (int i = 0; i < 20; ++i) Connect();
  limit_ = 2;
  Connect(Millis(1000));
  EXPECT_TRUE(IsShutDown(17));
  EXPECT_FALSE(IsShutDown(18));
}

}  // namespace
}  // namespace quorate
