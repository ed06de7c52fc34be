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
//   do kill 2 --for 40s --linger 9s --new-address silent      see event_timing.h
//   wait 30s
//   clock +7d
//   program kill                 also: pause 10s, zombie 6s, delay-kill 6s
//   program kill-before offset-commit,end-txn      also: kill-after
//   service billing kill         any of those, for one of several services
//   dependency db lose           also: disconnect, hang 5s, outage 5s, error 5s --status 429
//   input backlog                also the names of results/poison.h
//   begin rolling-restart        the steps up to `end` are a scenario: one fault, without pauses
//   end
//   nodes 5                      the size of the cluster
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
#include "chaos/results/result_line.h"

namespace quorate::chaos {

inline constexpr int kMaxPlanNodes = 9;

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
  std::string target;      // of an event; else the service or the dependency
  EventTiming timing;      // of an event
  std::string life;        // of a rule
  bool anyway = false;     // of an event
  absl::Duration time;     // of a pause, an outage or a wait
  std::string line;        // as in the plan
  int http_status = 0;     // of a dependency's error
  std::string scenario;    // the name of the one that it is in; empty: none
  bool continues = false;  // It is in the same scenario as the step before it.

  // A wait or a backlog only prepares one, and some events end one.
  bool is_fault() const {
    const bool mends =
        kind == Kind::kEvent && (what == "start" || what == "resume" || what == "heal");
    return kind != Kind::kWait && kind != Kind::kBacklog && !mends;
  }
  // For how long it goes on, at most, while the plan proceeds.
  Micros background_time() const;
  // How long it delays writes, or keeps the cluster or a dependency unavailable.
  FaultLimits limits() const;
  // Whether the plan waits for `time` once the step has struck.
  bool holds() const { return kind == Kind::kDelayKill || kind == Kind::kDependency; }
  bool acts_on_application() const {
    return kind >= Kind::kKillProgram && kind <= Kind::kKillAfter;
  }
};

// ERRORS: kInvalidArgument, naming the line.
absl::StatusOr<std::vector<PlanStep>> ParsePlan(const std::vector<std::string>& lines);

// What the line `nodes` says; 0 without one. REQUIRES: ParsePlan takes the lines.
int NodesOfPlan(const std::vector<std::string>& lines);

// Repeats each step that begins with `program` for each of `services`, which may be none.
// ERRORS: kInvalidArgument if a step names an unknown service or dependency.
absl::StatusOr<std::vector<PlanStep>> ForServices(const std::vector<PlanStep>& plan,
                                                  const std::vector<std::string>& services,
                                                  const std::vector<std::string>& dependencies);

}  // namespace quorate::chaos
