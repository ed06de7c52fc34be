#include "base/token_bucket.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

MonoTime At(int seconds) { return MonoTime(std::chrono::seconds(seconds)); }

TEST(TokenBucketTest, DebtIsRepaidAtTheCurrentRate) {
  TokenBucket bucket;
  bucket.Refill(At(0), 100, {}, 1);
  bucket.Take(500);
  EXPECT_EQ(bucket.WaitFor(0), Millis(4000));
  bucket.Refill(At(2), 400, {}, 1);
  EXPECT_EQ(bucket.WaitFor(0), Millis(500));
}

TEST(TokenBucketTest, SavingsAndWaitsAreBounded) {
  TokenBucket bucket;
  bucket.Refill(At(0), 100, {}, 1);
  bucket.Refill(At(1000), 100, {}, 1);
  EXPECT_EQ(bucket.tokens(), 1100);
  bucket.Take(1e300);
  EXPECT_EQ(bucket.WaitFor(0), TokenBucket::kMaxWait);
}

TEST(TokenBucketTest, ABucketInDebtIsNotIdle) {
  TokenBucket bucket;
  bucket.Refill(At(0), 100, {}, 1);
  bucket.Take(2100);
  EXPECT_FALSE(bucket.IsIdle(At(30), {}));
  EXPECT_TRUE(bucket.IsIdle(At(31), {}));
}

}  // namespace
}  // namespace quorate
