#include "broker/replica/log_dirs/write_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

class WriteQueueTest : public ::testing::Test {
 protected:
  static DiskWork<int> Steps(int number, int count, std::vector<int>* ran) {
    for (int i = 0; i < count; ++i) {
      co_await OnDisk([&] {
        ran->push_back(number);
        return true;
      });
    }
    co_return number;
  }
  void Start(WriteQueue& queue, int number, int count = 1) {
    queue.Run(Steps(number, count, &ran_), [this](int result) { done_.push_back(result); });
  }

  TestLoop loop_;
  TestPool thread_{&loop_};
  DiskWriter writer_{&loop_.clock(), &thread_};
  std::vector<int> ran_;
  std::vector<int> done_;
};

TEST_F(WriteQueueTest, WithoutAWriterTheLoopWritesButLetsOthersIn) {
  WriteQueue queue(&loop_, nullptr, 100);
  Start(queue, 0, 2);
  EXPECT_EQ(done_, std::vector<int>({0}));
  for (int i = 1; i < 100; ++i) Start(queue, i);
  EXPECT_EQ(ran_.size(), WriteQueue::kMaxStepsPerGroup);
  loop_.Run();
  EXPECT_EQ(done_.size(), 100U);
  EXPECT_TRUE(std::ranges::is_sorted(done_));
  EXPECT_FALSE(queue.is_limited());
}

TEST_F(WriteQueueTest, AdmittedWritesEndWithinTheirTasksAndLetOthersIn) {
  WriteQueue queue(&loop_, nullptr, 100);
  for (int i = 0; i < 100; ++i) {
    queue.Admit([&, i] {
      Start(queue, i);
      EXPECT_EQ(std::ssize(done_), i + 1);
    });
  }
  size_t done_before_other_task = 0;
  loop_.Post([&] { done_before_other_task = done_.size(); });
  loop_.Run();
  EXPECT_EQ(done_before_other_task, WriteQueue::kMaxStepsPerGroup);
  EXPECT_EQ(done_.size(), 100U);
}

TEST_F(WriteQueueTest, ThePoolRelievesALoopWhoseAdmittedWritesWaitForTheDisk) {
  WriteQueue queue(&loop_, nullptr, 100, &thread_);
  const auto slow = [](TestLoop* loop, int* count) -> DiskWork<int> {
    co_return co_await OnDisk([&] {
      loop->Advance(Millis(50));
      return ++*count;
    });
  };
  thread_.hold = true;
  int count = 0;
  for (int i = 0; i < 20; ++i) queue.Admit([&] { queue.Run(slow(&loop_, &count), [](int) {}); });
  loop_.Run();
  EXPECT_EQ(count, WriteQueue::kMaxWaitOnLoop / Millis(50));
}

TEST_F(WriteQueueTest, ThePoolRelievesALoopThatKeepsWaitingForTheDisk) {
  WriteQueue queue(&loop_, nullptr, 100, &thread_);
  const auto slow = [](TestLoop* loop, int* count) -> DiskWork<int> {
    co_return co_await OnDisk([&] {
      loop->Advance(Millis(50));
      return ++*count;
    });
  };
  int count = 0;
  for (int i = 0; i < 4; ++i)
    queue.Run(
        slow(&loop_, &count), [](int) {}, /*may_create=*/true);
  EXPECT_EQ(count, 4);
  Start(queue, 1);
  EXPECT_TRUE(ran_.empty());
  loop_.Run();
  EXPECT_EQ(done_, std::vector<int>({1}));
  Start(queue, 2);
  EXPECT_EQ(done_, std::vector<int>({1, 2})) << "the loop writes again";
}

TEST_F(WriteQueueTest, ThePoolTakesOverOneWriteWithManySlowSteps) {
  WriteQueue queue(&loop_, nullptr, 100, &thread_);
  const auto slow = [](TestLoop* loop, int* count) -> DiskWork<int> {
    while (*count < 20) {
      co_await OnDisk([&] {
        loop->Advance(Millis(50));
        return ++*count;
      });
    }
    co_return *count;
  };
  thread_.hold = true;
  int count = 0;
  queue.Run(slow(&loop_, &count), [](int) {});
  EXPECT_EQ(count, 1 + WriteQueue::kMaxWaitOnLoop / Millis(50));
}

TEST_F(WriteQueueTest, WithAWriterWritesWaitAndThenGoInGroups) {
  WriteQueue queue(&loop_, &writer_, 0);
  thread_.hold = true;
  for (int i = 0; i < 50; ++i) Start(queue, i);
  loop_.Run();
  EXPECT_TRUE(ran_.empty());
  EXPECT_EQ(thread_.held.size(), 2U);
  thread_.Release();
  loop_.Run();
  EXPECT_EQ(done_.size(), 50U);
  EXPECT_TRUE(std::ranges::is_sorted(done_));
}

TEST_F(WriteQueueTest, WorkWithoutAStepEndsAtOnce) {
  WriteQueue queue(&loop_, &writer_, 0);
  thread_.hold = true;
  Start(queue, 1);
  Start(queue, 2, 0);
  EXPECT_EQ(done_, std::vector<int>({2}));
}

TEST_F(WriteQueueTest, RejectsOnlyWhileItIsFullAndStalled) {
  WriteQueue queue(&loop_, &writer_, 100);
  WriteQueue::Ticket ticket = queue.Hold(101);
  loop_.Advance(WriteQueue::kStallAfter);
  EXPECT_FALSE(queue.MustReject());
  thread_.hold = true;
  Start(queue, 1);
  EXPECT_FALSE(queue.MustReject());
  loop_.Advance(WriteQueue::kStallAfter);
  EXPECT_TRUE(queue.MustReject());
  ticket = queue.Hold(100);
  EXPECT_FALSE(queue.MustReject());
}

TEST_F(WriteQueueTest, StagedBytesAreBounded) {
  WriteQueue queue(&loop_, &writer_, 100);
  queue.Run(Steps(1, 1, &ran_), [ticket = queue.Stage(100)](int) {});
  EXPECT_FALSE(queue.HasRoom());
  bool had_room = false;
  queue.WhenRoom([&] { had_room = queue.HasRoom(); });
  loop_.Run();
  EXPECT_TRUE(had_room);
}

TEST_F(WriteQueueTest, CallbacksEndWithTheQueueAndTicketsOutliveIt) {
  auto queue = std::make_unique<WriteQueue>(&loop_, &writer_, 100);
  const WriteQueue::Ticket ticket = queue->Hold(1);
  Start(*queue, 1, 2);
  queue.reset();
  loop_.Run();
  EXPECT_EQ(ran_.size(), 1U);
  EXPECT_TRUE(done_.empty());
}

}  // namespace
}  // namespace quorate
