#include "base/posix/posix_event_loop.h"

#include <atomic>
#include <memory>
#include <thread>
#include <vector>

#include "base/blocking_pool_contract.h"
#include "base/event_loop.h"
#include "base/event_loop_contract.h"
#include "base/posix/contract_worlds.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

class PosixEventLoopWorld : public ThreadedWorld<EventLoopWorld> {
 public:
  PosixEventLoopWorld() { thread_.Start(); }
  EventLoop& loop() override { return *thread_.loop(); }
  void StopLoop() override { thread_.StopAndJoin(); }

 private:
  PosixClock clock_;
  LoopThread thread_{"test-loop", &clock_};
};

INSTANTIATE_TYPED_TEST_SUITE_P(Posix, EventLoopContract, PosixEventLoopWorld);

class PosixBlockingPoolWorld : public ThreadedWorld<BlockingPoolWorld> {
 public:
  PosixBlockingPoolWorld() { thread_.Start(); }
  EventLoop& loop() override { return *thread_.loop(); }
  BlockingPool& pool() override { return pool_; }

 private:
  PosixClock clock_;
  LoopThread thread_{"test-loop", &clock_};
  PosixBlockingPool pool_{3, "test-pool"};
};

INSTANTIATE_TYPED_TEST_SUITE_P(Posix, BlockingPoolContract, PosixBlockingPoolWorld);

TEST(PosixEventLoopTest, EachThreadsTasksRunInItsOrder) {
  constexpr int kThreads = 4;
  constexpr int kTasks = 20'000;
  PosixClock clock;
  LoopThread loop("test-loop", &clock);
  std::vector<std::vector<int>> seen(kThreads);
  std::atomic<int> left{kThreads * kTasks};
  loop.Start();
  std::vector<std::thread> threads;
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&, t] {
      for (int i = 0; i < kTasks; ++i) {
        loop.loop()->Post([&, t, i] {
          seen[t].push_back(i);
          --left;
        });
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_TRUE(RunThreadedLoopUntil(
      *loop.loop(), [&] { return left == 0; }, Millis(20'000)));
  loop.StopAndJoin();
  for (const std::vector<int>& order : seen) {
    for (int i = 0; i < kTasks; ++i) ASSERT_EQ(order[i], i);
  }
}

TEST(PosixEventLoopTest, WhatWasGivenBeforeTheStartRunsAfterIt) {
  PosixClock clock;
  LoopThread loop("test-loop", &clock);
  std::atomic<int> ran{0};
  loop.loop()->Post([&] { ++ran; });
  loop.loop()->RunAfter(Micros(0), [&] { ++ran; });
  EXPECT_EQ(ran, 0);
  loop.Start();
  EXPECT_TRUE(RunThreadedLoopUntil(
      *loop.loop(), [&] { return ran == 2; }, Millis(20'000)));
}

TEST(PosixEventLoopTest, StopBeforeRunMakesItReturnAtOnce) {
  PosixClock clock;
  PosixEventLoop loop(&clock);
  bool ran = false;
  loop.Post([&] { ran = true; });
  loop.Stop();
  loop.Run();
  EXPECT_FALSE(ran);
}

TEST(PosixEventLoopTest, StopLetsNoFurtherTaskRun) {
  PosixClock clock;
  PosixEventLoop loop(&clock);
  bool ran = false;
  auto token = std::make_shared<int>(0);
  loop.Post([&] { loop.Stop(); });
  loop.Post([&ran, token] { ran = true; });
  loop.Run();
  EXPECT_FALSE(ran);
  EXPECT_EQ(token.use_count(), 1);
}

// Posts and sets timers when destroyed, as a component's destructor may.
struct BusyAtEnd {
  PosixEventLoop* loop;
  std::shared_ptr<int> token;
  ~BusyAtEnd() {
    if (token == nullptr) return;
    loop->Post([token = token] {});
    loop->Cancel(loop->RunAfter(Millis(1), [token = token] {}));
    loop->RunAfter(Millis(1), [token = token] {});
  }
};

TEST(PosixEventLoopTest, DestructorsOfDroppedTasksMayUseTheLoop) {
  PosixClock clock;
  auto token = std::make_shared<int>(0);
  {
    PosixEventLoop loop(&clock);
    loop.RunAfter(Millis(1), [busy = std::make_unique<BusyAtEnd>(&loop, token)] {});
    loop.Post([busy = std::make_unique<BusyAtEnd>(&loop, token)] {});
    loop.Stop();
    loop.Run();
  }
  EXPECT_EQ(token.use_count(), 1);
}

TEST(PosixEventLoopTest, ATimerThatSetsItselfAgainDoesNotStarveTasks) {
  PosixClock clock;
  PosixEventLoop loop(&clock);
  std::function<void()> again = [&] { loop.RunAfter(Micros(0), [&] { again(); }); };
  loop.Post([&] {
    again();
    loop.RunAfter(Millis(1), [&] { loop.Post([&] { loop.Stop(); }); });
  });
  loop.Run();
}

TEST(PosixEventLoopTest, ASleepShorterThanAMillisecondIsKept) {
  PosixClock clock;
  LoopThread loop("test-loop", &clock);
  loop.Start();
  // The best of many: on a busy machine single ones are late.
  int64_t best = 1'000'000;
  for (int i = 0; i < 200; ++i) {
    int64_t took = 0;
    MonoTime set;
    OnThreadedLoop(*loop.loop(), [&] {
      set = clock.Now();
      loop.loop()->RunAfter(Micros(200), [&] { took = (clock.Now() - set).count(); });
    });
    RunThreadedLoopUntil(
        *loop.loop(), [&] { return took != 0; }, Millis(20'000));
    ASSERT_GE(took, 200);
    best = std::min(best, took);
  }
  EXPECT_LT(best, 900);
}

TEST(PosixBlockingPoolTest, DestructionRunsWhatIsQueued) {
  std::atomic<int> ran{0};
  {
    PosixBlockingPool pool(2, "test-pool");
    for (int i = 0; i < 1000; ++i) {
      pool.Run([&] {
        ++ran;
        pool.Run([&] { ++ran; });
      });
    }
  }
  EXPECT_EQ(ran, 2000);
}

TEST(PosixBlockingPoolTest, ItsWidthBoundsTheWorkThatRunsAtOnce) {
  PosixBlockingPool pool(1, "test-pool");
  std::atomic<int> inside{0};
  std::atomic<int> ended{0};
  for (int i = 0; i < 8; ++i) {
    pool.Run([&] {
      ++inside;
      while (inside < 8) std::this_thread::yield();
      ++ended;
    });
  }
  pool.SetWidth(8);
  while (ended < 8) std::this_thread::yield();
  pool.SetWidth(1);
  EXPECT_EQ(pool.width(), 1);
  inside = 0;
  for (int i = 0; i < 200; ++i) {
    pool.Run([&] {
      EXPECT_EQ(++inside, 1);
      std::this_thread::yield();
      --inside;
      ++ended;
    });
  }
  while (ended < 208) std::this_thread::yield();
}

TEST(PosixBlockingPoolTest, ItWidensOnlyForWorkThatWouldWait) {
  std::atomic<bool> may_end{false};
  PosixBlockingPool pool(1, "test-pool");
  pool.WidenOnDemand(3);
  for (const int expected : {1, 2, 3, 3}) {
    pool.Run([&] {
      while (!may_end) std::this_thread::yield();
    });
    EXPECT_EQ(pool.width(), expected);
  }
  may_end = true;
}

TEST(PosixBlockingPoolTest, PiecesOfWorkRunAtTheSameTime) {
  std::atomic<int> inside{0};
  PosixBlockingPool pool(2, "test-pool");
  // Each waits for the other.
  for (int i = 0; i < 2; ++i) {
    pool.Run([&] {
      ++inside;
      while (inside < 2) std::this_thread::yield();
    });
  }
}

}  // namespace
}  // namespace quorate
