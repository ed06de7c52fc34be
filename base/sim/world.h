// base/sim/world.h
//
// World: a whole cluster's time, machines and links on one thread, decided by one seed. Everything
// that happens is an event with a time; the earliest runs next. Equal seeds give equal runs, which
// the trace hash shows.
//
// The events of a node are those of its Process (process.h). What waits for a disk on a loop holds
// that loop (World::Spend): its next events come later.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "base/task.h"

namespace quorate::sim {

class Process;
class SimEventLoop;

// Names a scheduled event.
struct EventKey {
  uint64_t sequence = 0;  // 0 = none; later ones have higher numbers
  uint32_t slot = 0;
};

class World {
 public:
  explicit World(uint64_t seed);
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  MonoTime now() const { return now_; }
  // Decides about faults and delays; nodes have their own streams.
  Random& random() { return random_; }

  // Runs `task` at `due` (not before now). It is dropped if `owner` (may be null) dies first.
  EventKey Schedule(MonoTime due, Process* owner, Task task);
  // Runs it as an event of `loop`, after those that wait for the loop already.
  EventKey Schedule(MonoTime due, SimEventLoop& loop, Task task);
  EventKey ScheduleIn(Micros delay, Process* owner, Task task) {
    return Schedule(now_ + delay, owner, std::move(task));
  }
  EventKey ScheduleIn(Micros delay, SimEventLoop& loop, Task task) {
    return Schedule(now_ + delay, loop, std::move(task));
  }
  // A timer of `loop`, whose clock may drift: not before that clock shows `due`.
  EventKey ScheduleTimer(MonoTime due, SimEventLoop& loop, Task task);
  // True if it had not run.
  bool Cancel(const EventKey& key);
  // Drops all events of a process.
  void DropEventsOf(Process* owner);
  // A process that was paused goes on: what was due meanwhile runs now, in its order.
  void Release(Process* owner);

  // Runs the next event; false if there is none.
  bool RunOne();
  // More events than this at one moment are a mistake: RunUntil returns before it is done.
  static constexpr uint64_t kStuck = 1'000'000;
  // Runs all events up to `until`, then sets the time to it.
  void RunUntil(MonoTime until);

  // Somebody looks at the world without being a part of it: `look` runs between two events, before
  // the first that is due after `at`, or at the end of a RunUntil to a later time. It schedules and
  // cancels nothing; it may say when to look again. The latest call replaces those before.
  void LookAfter(MonoTime at, std::function<void()> look) {
    look_after_ = at;
    look_ = std::move(look);
  }

  // The process whose event runs, or null.
  Process* current() const { return current_; }
  // The loop whose event runs; null for work on a pool and what comes from outside.
  SimEventLoop* current_loop() const { return current_loop_; }
  // Runs `task` now, inside another event or none, as an event of `process` would run: while its
  // loops do not run, or (the second) on `loop`.
  void RunAs(Process& process, Task task) { RunAs(process, nullptr, std::move(task)); }
  void RunAs(SimEventLoop& loop, Task task);

  // The event that runs waits for something: its loop stands still for so long after it, and what
  // it posts and sends from now on comes that much later. Without effect outside of loops.
  void Spend(Micros time);
  // By the event that runs, so far.
  Micros spent() const { return spent_; }

  // Folds a word into the trace hash.
  void Trace(uint64_t word);
  uint64_t trace_hash() const { return trace_hash_; }
  uint64_t events_run() const { return events_run_; }
  // The most events so far that ran one after the other while no time passed, and the most that one
  // of them scheduled.
  uint64_t most_at_once() const { return most_at_once_; }
  uint64_t most_by_one() const { return most_by_one_; }

 private:
  friend class Process;
  friend class SimEventLoop;

  struct Event {
    Process* owner = nullptr;
    SimEventLoop* loop = nullptr;
    bool opens_loop = false;  // runs nothing: the first that waits for the loop has its turn
    uint64_t sequence = 0;    // 0 = the slot is free
    MonoTime local_due;       // of a timer of a process whose clock drifts; else zero
    Task task;
  };
  // An event's turn. Those of dropped events stay until they come up.
  struct Turn {
    MonoTime due;
    uint64_t sequence = 0;
    uint32_t slot = 0;
    // For std::*_heap, which have the largest in front.
    bool operator<(const Turn& other) const {
      return due != other.due ? due > other.due : sequence > other.sequence;
    }
  };

  bool IsLive(const Turn& turn) const { return events_[turn.slot].sequence == turn.sequence; }
  // The next live turn not later than `until`, taken out; false if there is none.
  bool TakeNext(MonoTime until, Turn* next);
  bool IsDue(const Turn& turn);
  Task FreeSlot(uint32_t slot);
  void RunAs(Process& process, SimEventLoop* loop, Task task);
  void MaybeForgetDropped();
  void RunTurn(const Turn& turn);
  void LookBefore(MonoTime due);

  SeededRandom random_;
  MonoTime now_{Micros(1)};  // never the meaningless zero point
  uint64_t next_sequence_ = 1;
  std::vector<Event> events_;   // by slot
  std::vector<uint32_t> free_;  // slots
  std::vector<Turn> later_;     // a heap
  std::deque<Turn> posted_;     // due at the moment they were scheduled, in order
  size_t dropped_ = 0;          // turns in later_ whose events are gone, about
  Process* current_ = nullptr;
  SimEventLoop* current_loop_ = nullptr;
  Micros spent_{0};
  uint64_t trace_hash_ = 0xcbf29ce484222325u;
  uint64_t events_run_ = 0;
  MonoTime moment_;       // of the latest event
  uint64_t at_once_ = 0;  // events at this moment
  uint64_t most_at_once_ = 0;
  uint64_t most_by_one_ = 0;
  MonoTime look_after_ = MonoTime::Max();
  std::function<void()> look_;
};

}  // namespace quorate::sim
