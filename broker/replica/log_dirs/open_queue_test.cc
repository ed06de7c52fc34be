#include "broker/replica/log_dirs/open_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

class OpenQueueTest : public ::testing::Test {
 protected:
  OpenQueueTest() { pool_.hold = true; }

  void Add(int count) {
    for (int i = 0; i < count; ++i)
      queue_.Add([] {},
                 [this, i](const absl::Status& status) {
                   (status.ok() ? opened_ : refused_).push_back(i);
                 });
  }
  // Returns how many logs the job has opened.
  size_t RunOldestJob() {
    const size_t before = opened_.size();
    Task job = std::move(pool_.held.front());
    pool_.held.pop_front();
    job();
    loop_.RunPosted();
    return opened_.size() - before;
  }

  TestLoop loop_;
  TestPool pool_{&loop_};
  std::unique_ptr<DiskJobs> disk_ = [this] {
    LogDirsEnv env{{&loop_, &pool_}};
    return std::make_unique<DiskJobs>(env, 1, nullptr);
  }();
  OpenQueue queue_{disk_.get()};
  std::vector<int> refused_;
  std::vector<int> opened_;
};

TEST_F(OpenQueueTest, FewLogsDoNotWaitForEachOther) {
  Add(10);
  while (!pool_.held.empty()) EXPECT_EQ(RunOldestJob(), 1u);
  EXPECT_EQ(opened_.size(), 10u);
}

TEST_F(OpenQueueTest, ThousandsOfLogsTakeFewTurnsAndFewThreads) {
  Add(10'000);
  int jobs = 0;
  for (; !pool_.held.empty(); ++jobs) {
    EXPECT_LE(std::ssize(pool_.held), pool_.width() / 2);
    EXPECT_LE(RunOldestJob(), OpenQueue::kMaxLogsPerJob);
  }
  EXPECT_LT(jobs, 300);
  EXPECT_EQ(opened_.size(), 10'000u);
  EXPECT_TRUE(std::ranges::is_sorted(opened_));
}

TEST_F(OpenQueueTest, TakesHalfOfAPoolThatHasWidened) {
  Add(100);
  EXPECT_EQ(pool_.held.size(), 2u);
  pool_.threads = 40;
  RunOldestJob();
  EXPECT_EQ(pool_.held.size(), 20u);
  pool_.threads = 4;
  RunOldestJob();
  EXPECT_EQ(pool_.held.size(), 19u);
}

TEST_F(OpenQueueTest, NoOpeningWaitsForADiskThatHangs) {
  Add(100);
  disk_->Hang();
  loop_.RunPosted();
  EXPECT_EQ(refused_.size(), 100U);
  EXPECT_EQ(RunOldestJob(), 0U);
}

TEST_F(OpenQueueTest, NoResultArrivesAfterTheDirectoryIsGone) {
  Add(3);
  disk_.reset();
  EXPECT_EQ(RunOldestJob(), 0u);
  EXPECT_EQ(pool_.held.size(), 1u);
}

}  // namespace
}  // namespace quorate
