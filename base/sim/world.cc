#include "base/sim/world.h"

#include <algorithm>
#include <utility>

#include "base/sim/process.h"

namespace quorate::sim {
namespace {

// 2026-01-01T00:00:00Z: where the wall clocks of all runs begin.
constexpr WallMillis kWallStart = 1767225600000;

// Longer delays mean "never".
constexpr Micros kNever = std::chrono::hours(24 * 365);

// An event that has waited so long hangs: its process is gone before anything hears from it.
constexpr Micros kHung = std::chrono::hours(1);

// Timer ids are a slot and the low bits of a sequence number.
constexpr int kSequenceBits = 40;
constexpr uint64_t kSequenceMask = (uint64_t{1} << kSequenceBits) - 1;

// From the post on one loop to the start on another: a thread wakes up.
constexpr int64_t kWakeLow = 2;
constexpr int64_t kWakeHigh = 100;

// How long a thread loses its core, in microseconds, and how much later, at most, the next time
// comes: then with one of the next looks at the clock.
constexpr int64_t kPauseLow = 50;
constexpr int64_t kPauseHigh = 25'000;
constexpr int64_t kBetweenPauses = 5'000'000;
constexpr int64_t kLooksBeforePause = 200;

}  // namespace

World::World(uint64_t seed) : random_(seed) {}

World::~World() = default;

EventKey World::Schedule(MonoTime due, Process* owner, Task task) {
  const uint64_t sequence = next_sequence_++;
  if (owner != nullptr && !owner->alive()) return {};  // A dead process schedules nothing.
  uint32_t slot = 0;
  if (free_.empty()) {
    slot = static_cast<uint32_t>(events_.size());
    events_.emplace_back();
  } else {
    slot = free_.back();
    free_.pop_back();
  }
  Event& event = events_[slot];
  event.owner = owner;
  event.loop = nullptr;
  event.opens_loop = false;
  event.sequence = sequence;
  event.local_due = MonoTime();
  event.task = std::move(task);
  if (due <= now_) {
    posted_.push_back({now_, sequence, slot});
  } else {
    later_.push_back({due, sequence, slot});
    std::push_heap(later_.begin(), later_.end());
  }
  return {sequence, slot};
}

EventKey World::Schedule(MonoTime due, SimEventLoop& loop, Task task) {
  const EventKey key = Schedule(due, &loop.process_, std::move(task));
  if (key.sequence != 0) events_[key.slot].loop = &loop;
  return key;
}

EventKey World::ScheduleTimer(MonoTime due, SimEventLoop& loop, Task task) {
  const SimClock& clock = loop.process_.clock();
  const Micros delay = std::max(due - clock.AtEvent(), Micros(0));
  const EventKey key = ScheduleIn(clock.WorldTimeFor(delay), loop, std::move(task));
  if (key.sequence != 0) events_[key.slot].local_due = due;
  return key;
}

Task World::FreeSlot(uint32_t slot) {
  Event& event = events_[slot];
  event.owner = nullptr;
  event.sequence = 0;
  free_.push_back(slot);
  return std::move(event.task);
}

bool World::Cancel(const EventKey& key) {
  if (key.sequence == 0 || events_[key.slot].sequence != key.sequence) return false;
  const Task dropped = FreeSlot(key.slot);  // Destroyed once all is consistent again.
  ++dropped_;
  MaybeForgetDropped();
  return true;
}

void World::MaybeForgetDropped() {
  if (later_.size() < 256 || dropped_ * 2 < later_.size()) return;
  std::erase_if(later_, [this](const Turn& turn) { return !IsLive(turn); });
  std::make_heap(later_.begin(), later_.end());
  dropped_ = 0;
}

void World::DropEventsOf(Process* owner) {
  std::vector<Task> dropped;
  for (uint32_t slot = 0; slot < events_.size(); ++slot) {
    if (events_[slot].sequence == 0 || events_[slot].owner != owner) continue;
    dropped.push_back(FreeSlot(slot));
    ++dropped_;
  }
  owner->held_.clear();
  const auto clear = [](SimEventLoop& loop) {
    loop.waiting_.clear();
    loop.opening_ = false;
  };
  clear(owner->loop_);
  clear(owner->control_loop_);
  clear(owner->lease_loop_);
  std::ranges::for_each(owner->stream_loops_, clear);
}

void World::Release(Process* owner) {
  for (const Turn& turn : std::exchange(owner->held_, {})) {
    later_.push_back(turn);
    std::push_heap(later_.begin(), later_.end());
  }
}

bool World::TakeNext(MonoTime until, Turn* next) {
  while (!posted_.empty() || !later_.empty()) {
    // Turns in the past are those of a process that was paused.
    if (posted_.empty() || (!later_.empty() && posted_.front() < later_.front())) {
      if (later_.front().due > until) return false;
      *next = later_.front();
      std::pop_heap(later_.begin(), later_.end());
      later_.pop_back();
      if (!IsLive(*next) && dropped_ > 0) --dropped_;
    } else {
      *next = posted_.front();
      posted_.pop_front();
    }
    if (!IsLive(*next)) continue;
    Process* const owner = events_[next->slot].owner;
    if (owner != nullptr && owner->paused()) {
      owner->held_.push_back(*next);
      continue;
    }
    if (owner == nullptr) return true;
    SimEventLoop* const loop = events_[next->slot].loop;
    if (events_[next->slot].opens_loop) {
      FreeSlot(next->slot);
      now_ = std::max(now_, next->due);
      if (loop->TakeWaiting(next)) return true;
    } else if (IsDue(*next) && (loop == nullptr || loop->Admit(*next))) {
      return true;
    }
  }
  return false;
}

bool World::IsDue(const Turn& turn) {
  const MonoTime local_due = events_[turn.slot].local_due;
  if (local_due == MonoTime()) return true;
  // The process' clock became slower since it asked for this timer: it is not yet due there.
  const SimClock& clock = events_[turn.slot].owner->clock();
  now_ = std::max(now_, turn.due);
  const MonoTime local = clock.AtEvent();
  if (local >= local_due) return true;
  later_.push_back({now_ + clock.WorldTimeFor(local_due - local), turn.sequence, turn.slot});
  std::push_heap(later_.begin(), later_.end());
  return false;
}

void World::LookBefore(MonoTime due) {
  if (due <= look_after_) return;
  look_after_ = MonoTime::Max();
  const std::function<void()> look = std::move(look_);
  look();
}

void World::RunTurn(const Turn& turn) {
  Process* const owner = events_[turn.slot].owner;
  SimEventLoop* const loop = events_[turn.slot].loop;
  Task task = FreeSlot(turn.slot);
  LookBefore(turn.due);
  now_ = std::max(now_, turn.due);
  if (std::exchange(moment_, now_) != now_) at_once_ = 0;
  ++events_run_;
  most_at_once_ = std::max(most_at_once_, ++at_once_);
  const uint64_t scheduled = next_sequence_;
  Trace(static_cast<uint64_t>(now_.since_zero().count()));
  Trace(turn.sequence);
  if (owner != nullptr) {
    if (!owner->alive()) return;
    ++owner->activity_;
  }
  current_ = owner;
  current_loop_ = loop;
  task();
  task = nullptr;  // What it holds is destroyed while its process is current.
  current_ = nullptr;
  current_loop_ = nullptr;
  if (const Micros spent = std::exchange(spent_, Micros(0)); spent > Micros(0)) {
    loop->StandStill(spent);
  }
  if (loop != nullptr) loop->OpenLater();
  most_by_one_ = std::max(most_by_one_, next_sequence_ - scheduled);
}

bool World::RunOne() {
  Turn turn;
  if (!TakeNext(MonoTime::Max(), &turn)) return false;
  RunTurn(turn);
  return true;
}

void World::RunAs(SimEventLoop& loop, Task task) { RunAs(loop.process_, &loop, std::move(task)); }

void World::RunAs(Process& process, SimEventLoop* loop, Task task) {
  Process* const outer = std::exchange(current_, &process);
  SimEventLoop* const outer_loop = std::exchange(current_loop_, loop);
  const Micros outer_spent = std::exchange(spent_, Micros(0));
  ++process.activity_;
  task();
  task = nullptr;
  current_ = outer;
  current_loop_ = outer_loop;
  if (const Micros spent = std::exchange(spent_, outer_spent); spent > Micros(0)) {
    loop->StandStill(spent);
  }
}

void World::Spend(Micros time) {
  if (current_loop_ != nullptr) spent_ += time;
}

void World::RunUntil(MonoTime until) {
  Turn turn;
  while (at_once_ < kStuck && TakeNext(until, &turn)) RunTurn(turn);
  LookBefore(until);
  now_ = std::max(now_, until);
}

void World::Trace(uint64_t word) {
  trace_hash_ = (trace_hash_ ^ word) * 0x9e3779b97f4a7c15u;
  trace_hash_ ^= trace_hash_ >> 32;
}

WallMillis SimClock::WallNow() const {
  return kWallStart + wall_skew_.count() +
         std::chrono::duration_cast<Millis>(world_.now().since_zero()).count();
}

const Clock& SimEventLoop::clock() const { return process_.cluster_clock(); }

MonoTime SimClock::DriftedNow() const {
  const int64_t elapsed = (world_.now() - world_base_).count();
  return local_base_ + Micros(elapsed + elapsed * drift_ppm_ / 1'000'000);
}

MonoTime SimClock::Now() const {
  const MonoTime now = AtEvent();
  if (world_.current() != &process_) return std::max(now, latest_);  // no look of its own
  if (now >= pause_from_ && looks_left_-- == 0) LoseCore(now);
  // The rest of the process must not see a time that never comes.
  const Micros spent = world_.spent() < kHung ? world_.spent() : Micros(0);
  SimEventLoop* const loop = world_.current_loop();
  if (loop == nullptr) return floor_ = latest_ = std::max(now + spent, latest_ + Micros(1));
  // An event that has waited for the disk runs ahead of the world, and of the other loops.
  MonoTime& look = loop->latest_look_;
  if (loop != &process_.lease_loop()) look = std::max(look, floor_);
  look = std::max(now + spent, look + Micros(1));
  latest_ = std::max(latest_, look);
  return look;
}

void SimClock::LoseCore(MonoTime now) const {
  if (pause_from_ != MonoTime()) world_.Spend(Micros(pauses_.Between(kPauseLow, kPauseHigh)));
  pause_from_ = now + Micros(pauses_.Between(0, kBetweenPauses));
  looks_left_ = pauses_.Between(0, kLooksBeforePause);
}

void SimClock::SetDrift(int64_t ppm) {
  local_base_ = AtEvent();
  world_base_ = world_.now();
  drift_ppm_ = ppm;
}

Micros SimClock::WorldTimeFor(Micros local) const {
  if (drift_ppm_ == 0) return local;
  const int64_t rate = 1'000'000 + drift_ppm_;
  // Two more for the roundings down of both readings.
  return Micros(
      static_cast<int64_t>(static_cast<double>(local.count()) * 1e6 / static_cast<double>(rate)) +
      2);
}

void SimEventLoop::Post(Task task) {
  MonoTime due = world_.now() + process_.post_delay() + world_.spent();
  if (world_.current_loop() != nullptr && world_.current_loop() != this) {
    // In their order: they come from one thread.
    due = std::max(due + Micros(world_.random().Between(kWakeLow, kWakeHigh)), last_from_other_);
    last_from_other_ = due;
  }
  world_.Schedule(due, *this, std::move(task));
}

bool SimEventLoop::OnLoop() const {
  return world_.current() == &process_ &&
         (world_.current_loop() == this ||
          (world_.current_loop() == nullptr && !process_.is_on_pool()));
}

void SimEventLoop::CheckOwner() const {
  if (world_.current() == &process_ && process_.alive()) AssertOnLoop();
}

TimerId SimEventLoop::RunAt(MonoTime due, Task task) {
  CheckOwner();
  due = std::min(due, clock_.AtEvent() + kNever);
  const EventKey key = clock_.drifts() ? world_.ScheduleTimer(due, *this, std::move(task))
                                       : world_.Schedule(due, *this, std::move(task));
  if (key.sequence == 0) return TimerId::kNone;
  return static_cast<TimerId>(uint64_t{key.slot} << kSequenceBits | key.sequence);
}

bool SimEventLoop::Cancel(TimerId timer) {
  CheckOwner();
  const uint64_t id = static_cast<uint64_t>(timer);
  return world_.Cancel({id & kSequenceMask, static_cast<uint32_t>(id >> kSequenceBits)});
}

bool SimEventLoop::Admit(const World::Turn& turn) {
  if (waiting_.empty() && std::max(turn.due, world_.now()) >= free_at_) return true;
  waiting_.push_back(turn);
  OpenLater();
  return false;
}

void SimEventLoop::OpenLater() {
  if (opening_ || waiting_.empty()) return;
  const EventKey key = world_.Schedule(free_at_, *this, [] {});
  opening_ = key.sequence != 0;
  if (opening_) world_.events_[key.slot].opens_loop = true;
}

bool SimEventLoop::TakeWaiting(World::Turn* next) {
  opening_ = false;
  while (!waiting_.empty() && !world_.IsLive(waiting_.front())) waiting_.pop_front();
  if (waiting_.empty()) return false;
  if (stands_still()) {  // a message came first
    OpenLater();
    return false;
  }
  *next = waiting_.front();
  waiting_.pop_front();
  return true;
}

void SimEventLoop::StandStill(Micros time) {
  const MonoTime now = world_.now();
  if (free_at_ < now) stands_since_ = now;
  free_at_ = std::max(free_at_, now) + time;
  longest_stand_ = std::max(longest_stand_, free_at_ - stands_since_);
}

void SimEventLoop::ForgetStand() {
  longest_stand_ = Micros(0);
  stands_since_ = std::max(free_at_, world_.now());
}

Process::Process(World& world, std::string host, uint64_t seed, Millis wall_skew)
    : world_(world),
      host_(std::move(host)),
      clock_(world, *this, ~seed, wall_skew),
      loop_(world, *this, clock_),
      control_loop_(world, *this, clock_),
      lease_loop_(world, *this, clock_),
      random_(seed),
      born_(world.now()) {}

Process::~Process() { Kill(); }

void Process::Kill(bool silently) {
  Freeze(silently);
  world_.DropEventsOf(this);
}

void Process::Freeze(bool silently) {
  if (!alive_) return;
  alive_ = false;
  died_silently_ = silently;
  Resume();
}

void Process::Resume() {
  if (!paused_) return;
  paused_ = false;
  resumed_at_ = world_.now();
  world_.Release(this);
  for (Task& task : std::exchange(boundary_, {})) {
    world_.ScheduleIn(Micros(0), nullptr, std::move(task));
  }
}

}  // namespace quorate::sim
