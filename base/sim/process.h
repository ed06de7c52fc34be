// base/sim/process.h
//
// A Process is one running incarnation of a node: it has loops, a clock and randomness. Killing
// it drops all its events unrun. Streams and calls remember their processes, so a killed process
// is kept until the world's end.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/cluster_clock.h"
#include "base/event_loop.h"
#include "base/random.h"
#include "base/sim/world.h"
#include "base/task.h"

namespace quorate::sim {

// The clock of one process: the world's time, with its own idea of the wall clock. Time passes
// between any two looks that the process takes at it: a microsecond, and every few seconds the
// milliseconds for which a thread loses its core.
class SimClock final : public Clock {
 public:
  SimClock(World& world, const Process& process, uint64_t seed, Millis wall_skew)
      : world_(world), process_(process), wall_skew_(wall_skew), pauses_(seed) {}
  MonoTime Now() const override;
  // The same at the moment at which the event that runs began.
  MonoTime AtEvent() const {
    if (drift_ppm_ == 0 && world_base_ == local_base_) return world_.now();
    return DriftedNow();
  }
  WallMillis WallNow() const override;
  // Somebody set the wall clock.
  void Jump(Millis by) { wall_skew_ += by; }
  // From now on it runs `ppm` millionths fast (> 0) or slow. REQUIRES: |ppm| < 500,000.
  void SetDrift(int64_t ppm);
  bool drifts() const { return drift_ppm_ != 0 || world_base_ != local_base_; }
  // How long the world takes until this clock has gone on by `local`, rounded up.
  Micros WorldTimeFor(Micros local) const;

 private:
  MonoTime DriftedNow() const;
  void LoseCore(MonoTime now) const;

  World& world_;
  const Process& process_;
  Millis wall_skew_;
  mutable SeededRandom pauses_;
  mutable MonoTime latest_;  // that the process has seen
  mutable MonoTime floor_;   // that it has seen outside of its loops
  // The next pause comes after so many looks from this time on; zero: none is planned yet.
  mutable MonoTime pause_from_;
  mutable int64_t looks_left_ = 0;
  // Of a quartz that is off: local time is local_base_ at world_base_ and goes on at this rate.
  int64_t drift_ppm_ = 0;
  MonoTime world_base_;
  MonoTime local_base_;
};

// One thread's loop. Tasks from another loop of the process take a moment to arrive.
class SimEventLoop final : public EventLoop {
 public:
  SimEventLoop(World& world, Process& process, const SimClock& clock)
      : world_(world), process_(process), clock_(clock) {}

  void Post(Task task) override;
  TimerId RunAt(MonoTime due, Task task) override;
  bool Cancel(TimerId timer) override;
  bool OnLoop() const override;
  Process& process() { return process_; }
  const Clock& clock() const override;

  // When it can run its next event; in the past if it stands by.
  MonoTime free_at() const { return free_at_; }
  bool stands_still() const { return free_at_ > world_.now(); }
  // The longest time since the last call in which it ran nothing but what waited for the disk.
  Micros TakeLongestStand() { return std::exchange(longest_stand_, Micros(0)); }
  // The time until now does not count.
  void ForgetStand();

 private:
  friend class SimClock;
  friend class World;

  // As the real loop, it lets no other thread of its process touch its timers.
  void CheckOwner() const;
  // True if the event may run now; else it waits here for its turn.
  bool Admit(const World::Turn& turn);
  // Takes the first that waits; false if the loop stands still again, or nothing waits.
  bool TakeWaiting(World::Turn* next);
  void OpenLater();
  void StandStill(Micros time);

  World& world_;
  Process& process_;
  const SimClock& clock_;
  MonoTime free_at_;
  MonoTime latest_look_;  // at the clock
  MonoTime stands_since_;
  Micros longest_stand_{0};
  std::deque<World::Turn> waiting_;
  bool opening_ = false;      // an event that opens_loop is on its way
  MonoTime last_from_other_;  // when the latest task of another loop arrives
};

// One incarnation of one machine's server process. `host` names the machine.
class Process {
 public:
  Process(World& world, std::string host, uint64_t seed, Millis wall_skew = Millis(0));
  ~Process();  // kills it
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  World& world() { return world_; }
  const std::string& host() const { return host_; }
  SimEventLoop& loop() { return loop_; }
  // A node's other one.
  SimEventLoop& control_loop() { return control_loop_; }
  // The one that never waits for a disk.
  SimEventLoop& lease_loop() { return lease_loop_; }
  const SimEventLoop& lease_loop() const { return lease_loop_; }
  SimEventLoop& AddStreamLoop() { return stream_loops_.emplace_back(world_, *this, clock_); }
  std::deque<SimEventLoop>& stream_loops() { return stream_loops_; }
  const SimClock& clock() const { return clock_; }  // its machine's
  ClusterClock& cluster_clock() { return cluster_clock_; }
  const ClusterClock& cluster_clock() const { return cluster_clock_; }
  Random& random() { return random_; }
  MonoTime born() const { return born_; }
  // Rises with everything that runs as it: what has not risen has not changed its objects.
  uint64_t activity() const { return activity_; }
  // What is posted now comes that much later: for the end of work that took effect before it ended.
  void set_post_delay(Micros delay) { post_delay_ = delay; }
  Micros post_delay() const { return post_delay_; }
  // Set while one of its pools runs or destroys a piece of work.
  void set_on_pool(bool is_on_pool) { is_on_pool_ = is_on_pool; }
  bool is_on_pool() const { return is_on_pool_; }
  void JumpClock(Millis by) { clock_.Jump(by); }
  void SetClockDrift(int64_t ppm) { clock_.SetDrift(ppm); }

  // Stops it as SIGSTOP does: time goes on, its events wait. Resume runs them in their order.
  void Pause() { paused_ = alive_; }
  void Resume();
  bool paused() const { return paused_; }
  MonoTime resumed_at() const { return resumed_at_; }
  // It has as many files and streams open as it may: none can be opened until this is over.
  void set_out_of_descriptors(bool out) { out_of_descriptors_ = out; }
  bool out_of_descriptors() const { return out_of_descriptors_; }
  // Runs `task` once the process goes on, or is dead: for what its machine does with messages on
  // its behalf. REQUIRES: paused().
  void WhenResumed(Task task) { boundary_.push_back(std::move(task)); }

  bool alive() const { return alive_; }
  // True if its machine lost power: no kernel is left to tell its peers.
  bool died_silently() const { return died_silently_; }
  // From now on nothing of it runs, and what it sends while its objects are destroyed goes
  // nowhere. Peers see it at once, or, if `silently`, when their patience ends.
  void Kill(bool silently = false);
  // As Kill, but events are dropped by a later Kill: for death in the middle of its own event.
  void Freeze(bool silently);

 private:
  World& world_;
  const std::string host_;
  SimClock clock_;
  ClusterClock cluster_clock_{&clock_};  // of its node, if it is one
  SimEventLoop loop_;
  SimEventLoop control_loop_;
  SimEventLoop lease_loop_;
  std::deque<SimEventLoop> stream_loops_;
  SeededRandom random_;
  const MonoTime born_;
  Micros post_delay_{0};
  uint64_t activity_ = 0;
  bool alive_ = true;
  bool died_silently_ = false;
  bool paused_ = false;
  bool is_on_pool_ = false;
  MonoTime resumed_at_;
  bool out_of_descriptors_ = false;
  std::vector<World::Turn> held_;  // came up while paused; the world's
  std::vector<Task> boundary_;     // WhenResumed

  friend class World;
};

}  // namespace quorate::sim
