#include "base/sim/sim_pool.h"

#include <utility>

#include "base/sim/process.h"

namespace quorate::sim {

void SimPool::Run(Task work) {
  if (!process_.alive()) return;
  queue_.push_back(std::move(work));
  StartNext();
}

void SimPool::StartNext() {
  if (idle_threads_ == 0 || queue_.empty() || !process_.alive()) return;
  --idle_threads_;
  Task work = std::move(queue_.front());
  queue_.pop_front();
  World& world = process_.world();
  const Micros time(world.random().Between(latency_.low.count(), latency_.high.count()));
  const Micros effect =
      latency_.effect_early ? Micros(world.random().Between(0, time.count())) : time;
  const MonoTime begun = *running_.insert(world.now());
  world.ScheduleIn(effect, &process_,
                   [this, begun, rest = time - effect, work = std::move(work)]() mutable {
                     process_.set_post_delay(rest);
                     is_working_ = true;
                     process_.set_on_pool(true);
                     std::exchange(work, nullptr)();
                     process_.set_on_pool(false);
                     is_working_ = false;
                     rest = process_.post_delay();
                     process_.set_post_delay(Micros(0));
                     if (rest == Micros(0)) return EndOne(begun);
                     process_.world().ScheduleIn(rest, &process_, [this, begun] { EndOne(begun); });
                   });
}

void SimPool::Spend(Micros time) {
  if (is_working_) process_.set_post_delay(process_.post_delay() + time);
}

Micros SimPool::OldestRunning() const {
  return running_.empty() ? Micros(0) : process_.world().now() - *running_.begin();
}

void SimPool::EndOne(MonoTime begun) {
  running_.erase(running_.find(begun));
  ++idle_threads_;
  StartNext();
}

}  // namespace quorate::sim
