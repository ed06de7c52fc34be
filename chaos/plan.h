// chaos/plan.h
//
// The failures that `quorate chaos run` has happen, one after the other; a line each, as they would
// be typed behind `quorate chaos`:
//
//   # Brokers reject writes
//   add produce topic=orders -> NOT_ENOUGH_REPLICAS --for 3s
//   do kill leader:{topic}/0
//   do stall-disk 2 --for 3s     also: slow-network 2 --round-trip 150ms; 5s by default
//   do stop all --for 70s        also: kill, pause, isolate; the plan goes on meanwhile
//   wait 30s
//   clock +7d
//   program kill                 also: pause 10s, zombie 6s, delay-kill 6s
//   program kill-before offset-commit,end-txn      also: kill-after
//   service billing kill         any of those, for one of several services
//   dependency db lose           also: disconnect, outage 5s
//   input backlog                also the names of results/poison.h
//
// {topic}, {group} and {client} stand for what the program uses: its first topic and group, each of
// its clients. The comment above a step names it.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "chaos/event_timing.h"

namespace quorate::chaos {

struct PlanStep {
  enum class Kind {
    kRule,
    kEvent,
    kClock,
    kKillProgram,
    kPauseProgram,
    kZombie,
    kDelayKill,
    kKillBefore,
    kKillAfter,
    kBacklog,
    kPoison,
    kDependency,
    kWait
  };
  std::string title;
  Kind kind = Kind::kRule;
  std::string what;  // a rule, an event, a jump of the clock, requests, an input or a call's fault
  std::string target;   // of an event; else the service or the dependency
  EventTiming timing;   // of an event
  std::string life;     // of a rule
  bool anyway = false;  // of an event
  absl::Duration time;  // of a pause, an outage or a wait
  std::string line;     // as in the plan

  // A wait or a backlog only prepares one, and some events end one.
  bool is_fault() const {
    const bool mends =
        kind == Kind::kEvent && (what == "start" || what == "resume" || what == "heal");
    return kind != Kind::kWait && kind != Kind::kBacklog && !mends;
  }
  // For how long it goes on, at most, while the plan proceeds.
  Micros background_time() const;
  bool acts_on_application() const {
    return kind >= Kind::kKillProgram && kind <= Kind::kKillAfter;
  }
};

// ERRORS: kInvalidArgument, naming the line.
absl::StatusOr<std::vector<PlanStep>> ParsePlan(const std::vector<std::string>& lines);

// The pause before each step, and then the one after the last step. They share `time` equally, but
// there is none beside a `wait`, and none after a backlog, which the next step has to meet.
std::vector<Micros> PausesBefore(const std::vector<PlanStep>& plan, Micros time);

// Each kind of failure once.
const std::vector<std::string>& DefaultPlan();

// Repeats each step that begins with `program` for each of `services`, which may be none.
// ERRORS: kInvalidArgument if a step names an unknown service or dependency.
absl::StatusOr<std::vector<PlanStep>> ForServices(const std::vector<PlanStep>& plan,
                                                  const std::vector<std::string>& services,
                                                  const std::vector<std::string>& dependencies);

// In an order that follows from `seed`.
void Shuffle(uint64_t seed, std::vector<PlanStep>* plan);

}  // namespace quorate::chaos
