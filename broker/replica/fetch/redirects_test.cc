#include "broker/replica/fetch/redirects.h"

#include <gtest/gtest.h>

#include <chrono>

namespace quorate {
namespace {

class RedirectsTest : public ::testing::Test {
 protected:
  // The high watermark is 100.
  bool Allow(int64_t offset, uint64_t connection = 1) {
    FetchPartition fetch;
    fetch.fetch_offset = Offset(offset);
    return redirects.Allow(connection, fetch, Offset(100), now);
  }

  Redirects redirects;
  MonoTime now = MonoTime() + std::chrono::hours(1);
};

TEST_F(RedirectsTest, AConsumerThatProgressesIsAlwaysRedirected) {
  for (int64_t offset = 0; offset < 10; ++offset) EXPECT_TRUE(Allow(offset));
}

TEST_F(RedirectsTest, AConsumerThatReturnsTwiceIsKeptLongerEachTime) {
  for (const int seconds : {10, 20, 40, 80, 160, 300, 300}) {
    EXPECT_TRUE(Allow(seconds));
    EXPECT_TRUE(Allow(seconds));
    EXPECT_FALSE(Allow(seconds));
    now = now + std::chrono::seconds(seconds - 1);
    EXPECT_FALSE(Allow(seconds + 1));
    now = now + std::chrono::seconds(1);
  }
}

TEST_F(RedirectsTest, OtherConsumersAtTheSameOffsetDoNotCount) {
  for (uint64_t connection = 1; connection < 10; ++connection) EXPECT_TRUE(Allow(0, connection));
}

TEST_F(RedirectsTest, ARegularReturnOnAnIdlePartitionIsNoFailure) {
  for (int i = 0; i < 10; ++i, now = now + std::chrono::minutes(5)) EXPECT_TRUE(Allow(100));
}

TEST_F(RedirectsTest, TheEntriesOfClosedConnectionsExpire) {
  Allow(0, 1);
  now = now + Redirects::kMaxIdle;
  Allow(0, 2);
  now = now + Redirects::kMaxHold;
  Allow(0, 3);
  EXPECT_EQ(redirects.size(), 2U);
}

}  // namespace
}  // namespace quorate
