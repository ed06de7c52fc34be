// chaos/incident_plan.h
//
// Turns what happened to a real cluster into a plan for a local one. Incidents that overlap form
// one scenario, whose name is the time at which it began. Quiet time between them is cut short.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "chaos/event_timing.h"

namespace quorate::chaos {

// Clients have so long to recover before the next incident, if it really came later.
inline constexpr Millis kLongestQuiet{20'000};

// Something that clients of the real cluster went through, in the time [begin, end).
struct Incident {
  enum class Kind { kCrash, kShutdown, kSilence, kIsolation, kLeaderChange, kFailingWrites };
  Kind kind = Kind::kCrash;
  WallMillis begin = 0;
  WallMillis end = 0;
  std::string source;   // "offset 812: broker 2 was fenced"
  int32_t broker = -1;  // of the first four kinds
  Millis linger{0};     // the time from a crash or a silence until the cluster noticed it
  OldAddress old_address = OldAddress::kKept;
};

// The story of one cluster.
struct Incidents {
  std::vector<int32_t> brokers;  // ascending; it has those of all incidents
  std::vector<Incident> incidents;
  std::vector<std::string> not_reproduced;
};

// A plan that repeats incidents.
struct IncidentScript {
  // For ParsePlan. Comments have each step's source, and what the plan cannot reproduce.
  std::vector<std::string> lines;
  std::vector<std::string> not_reproduced;
  Millis length{0};  // of its scenarios together; ParsePlan rejects a step of more than a day
};

IncidentScript IncidentPlan(Incidents story);

// Takes the lines of such a plan, and leaves out the scenarios that lie outside [from, to). It
// fills in only `lines`.
IncidentScript CutScript(const std::vector<std::string>& lines, WallMillis from, WallMillis to);

}  // namespace quorate::chaos
