#include "base/posix/scheduling.h"

#include <sys/resource.h>

#include <algorithm>

#include "base/posix/posix_blocking_pool.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(SchedulingTest, LowPriorityAppliesOnlyToThePoolsThreads) {
  const int before = getpriority(PRIO_PROCESS, 0);
  int in_pool = before;
  PosixBlockingPool(1, "low", PosixBlockingPool::Priority::kLow).Run([&in_pool] {
    in_pool = getpriority(PRIO_PROCESS, 0);
  });
  EXPECT_EQ(in_pool, std::min(before + 5, 19));
  EXPECT_EQ(getpriority(PRIO_PROCESS, 0), before);
}

}  // namespace
}  // namespace quorate
