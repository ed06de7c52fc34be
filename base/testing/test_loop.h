// base/testing/test_loop.h
//
// TestLoop runs tasks and timers on the test's thread, on a clock that only the test moves.
// TestPool runs blocking work there, too, but that work counts as off the loop.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "base/blocking_pool.h"
#include "base/event_loop.h"

namespace quorate {

class TestLoop final : public EventLoop {
 public:
  void Post(Task task) override { tasks_.push_back(std::move(task)); }
  TimerId RunAt(MonoTime due, Task task) override {
    AssertOnLoop();
    const uint64_t id = ++last_timer_;
    timers_.emplace(std::make_pair(due, id), std::move(task));
    return TimerId{id};
  }
  bool Cancel(TimerId timer) override {
    AssertOnLoop();
    for (auto it = timers_.begin(); it != timers_.end(); ++it) {
      if (it->first.second == static_cast<uint64_t>(timer)) {
        timers_.erase(it);
        return true;
      }
    }
    return false;
  }
  bool OnLoop() const override { return !is_on_pool; }
  const Clock& clock() const override { return clock_; }

  // Runs posted tasks until none is left.
  void RunPosted() {
    while (!tasks_.empty()) {
      Task task = std::move(tasks_.front());
      tasks_.pop_front();
      task();
    }
  }
  // Moves the clock on, running timers in order of their due times.
  void Advance(Micros by) {
    const MonoTime end = clock_.now + by;
    RunPosted();
    while (!timers_.empty() && timers_.begin()->first.first <= end) {
      auto node = timers_.extract(timers_.begin());
      clock_.now = std::max(clock_.now, node.key().first);
      node.mapped()();
      RunPosted();
    }
    clock_.now = end;
  }
  // Runs what is due now.
  void Run() { Advance(Micros(0)); }
  // Time passes while the loop is held up: what was due runs late, all at the end.
  void Stall(Micros time) { clock_.now = clock_.now + time; }
  void StepWallClock(Millis by) { clock_.wall_origin += by.count(); }
  size_t timer_count() const { return timers_.size(); }

  // Set while a TestPool runs or destroys a piece of work.
  static inline thread_local bool is_on_pool = false;

 private:
  struct TestClock final : Clock {
    MonoTime now{std::chrono::seconds(1000)};
    WallMillis wall_origin = 1'700'000'000'000;
    MonoTime Now() const override { return now; }
    WallMillis WallNow() const override {
      return wall_origin + std::chrono::duration_cast<Millis>(now.since_zero()).count();
    }
  };
  TestClock clock_;
  std::deque<Task> tasks_;
  std::map<std::pair<MonoTime, uint64_t>, Task> timers_;
  uint64_t last_timer_ = 0;
};

// Runs work as a task of its loop, or keeps it until the test lets it go.
class TestPool final : public BlockingPool {
 public:
  explicit TestPool(EventLoop* loop) : loop_(loop) {}
  void Run(Task work) override {
    if (!hold) return Start(std::move(work));
    held.push_back(std::move(work));
  }
  int width() const override { return threads; }
  void Release() {
    hold = false;
    for (; !held.empty(); held.pop_front()) Start(std::move(held.front()));
  }

  bool hold = false;
  int threads = kUsualWidth;
  std::deque<Task> held;

 private:
  void Start(Task work) {
    loop_->Post([work = std::move(work)]() mutable {
      TestLoop::is_on_pool = true;
      std::exchange(work, nullptr)();
      TestLoop::is_on_pool = false;
    });
  }

  EventLoop* const loop_;
};

}  // namespace quorate
