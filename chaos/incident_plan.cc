#include "chaos/incident_plan.h"

#include <algorithm>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/check.h"
#include "base/printable.h"
#include "chaos/plan.h"
#include "chaos/plan_units.h"

namespace quorate::chaos {
namespace {

constexpr char kScenarioLine[] = "begin %Y-%m-%dT%H:%M:%E3SZ";

// A node of the local cluster is a controller too, so two could not spare one.
int NodesForBrokers(size_t brokers) {
  return brokers == 2 ? 3 : std::clamp(static_cast<int>(brokers), 1, kMaxPlanNodes);
}

std::string PlanSeconds(WallMillis time) {
  return absl::StrFormat("%.1fs", std::max(0.1, static_cast<double>(time) / 1e3));
}

bool IsOfBroker(const Incident& incident) { return incident.kind <= Incident::Kind::kIsolation; }

std::string StepFor(const Incident& incident, const std::vector<int32_t>& brokers) {
  using enum Incident::Kind;
  const std::string duration = " --for " + PlanSeconds(incident.end - incident.begin);
  if (incident.kind == kLeaderChange) return "do move-leader {topic}/0";
  if (incident.kind == kFailingWrites) return "do reject-writes all" + duration;
  const auto broker = std::ranges::find(brokers, incident.broker);
  QCHECK(broker != brokers.end());
  const char* const event = incident.kind == kCrash      ? "kill"
                            : incident.kind == kShutdown ? "stop"
                            : incident.kind == kSilence  ? "pause"
                                                         : "isolate";
  std::string step = absl::StrFormat("do %s %d%s", event,
                                     (broker - brokers.begin()) % kMaxPlanNodes + 1, duration);
  if (incident.linger > Millis(0)) step += " --linger " + PlanSeconds(incident.linger.count());
  if (incident.old_address == OldAddress::kKept) return step;
  return step + " --new-address " +
         (incident.old_address == OldAddress::kSilent ? "silent" : "refuse");
}

// A local leader moves by a pause of its node, which the cluster cannot afford while one is away.
void DropCoveredLeaderChanges(Incidents* story) {
  const std::vector<Incident> all = story->incidents;
  const size_t dropped = std::erase_if(story->incidents, [&](const Incident& change) {
    return change.kind == Incident::Kind::kLeaderChange &&
           std::ranges::any_of(all, [&change](const Incident& one) {
             return IsOfBroker(one) && one.begin <= change.end &&
                    change.begin <= one.end + kLongestQuiet.count() / 4;
           });
  });
  if (dropped == 0) return;
  story->not_reproduced.push_back(Counted(static_cast<int64_t>(dropped), "further leader change") +
                                  " while a broker was away; the local cluster has its own");
}

// The most brokers that were away at once.
int64_t MostAway(const std::vector<Incident>& incidents) {
  int64_t most = 0;
  for (const Incident& incident : incidents) {
    most = std::max(most, std::ranges::count_if(incidents, [&incident](const Incident& one) {
                      return IsOfBroker(one) && one.begin <= incident.begin &&
                             incident.begin < one.end;
                    }));
  }
  return most;
}

// `until`: when the scenario is over.
void AddScenario(std::span<const Incident> incidents, WallMillis until,
                 const std::vector<int32_t>& brokers, std::vector<std::string>* lines) {
  const absl::Time begin = absl::FromUnixMillis(incidents.front().begin);
  lines->insert(lines->end(), {"", absl::FormatTime(kScenarioLine, begin, absl::UTCTimeZone())});
  for (size_t i = 0; i < incidents.size(); ++i) {
    lines->push_back("# " + Printable(incidents[i].source));
    lines->push_back(StepFor(incidents[i], brokers));
    const WallMillis wait =
        (i + 1 < incidents.size() ? incidents[i + 1].begin : until) - incidents[i].begin;
    if (wait >= 100 || i + 1 == incidents.size()) lines->push_back("wait " + PlanSeconds(wait));
  }
  lines->emplace_back("end");
}

}  // namespace

IncidentScript IncidentPlan(Incidents story) {
  DropCoveredLeaderChanges(&story);
  std::vector<Incident>& all = story.incidents;
  std::ranges::stable_sort(all, {}, &Incident::begin);
  const int nodes = NodesForBrokers(story.brokers.size());
  if (std::ssize(story.brokers) > nodes) {
    story.not_reproduced.push_back(absl::StrFormat("%d brokers; several share each of the %d nodes",
                                                   story.brokers.size(), nodes));
  }
  if (const int64_t away = MostAway(all); 2 * away >= nodes && away < std::ssize(story.brokers)) {
    story.not_reproduced.push_back(absl::StrFormat(
        "elections while %d brokers were away, because the local nodes are also the controllers",
        away));
  }
  IncidentScript script{{absl::StrFormat("nodes %d", nodes)}, story.not_reproduced};
  std::vector<std::string>& lines = script.lines;
  for (const std::string& what : story.not_reproduced)
    lines.push_back("# Not reproduced: " + Printable(what));
  WallMillis end = 0;
  for (size_t first = 0, next = 1; first < all.size(); ++next) {
    end = std::max(end, all[next - 1].end);
    if (next < all.size() && all[next].begin < end) continue;
    const WallMillis until =
        std::min(end + kLongestQuiet.count(), next < all.size() ? all[next].begin : INT64_MAX);
    AddScenario(std::span(all).subspan(first, next - first), until, story.brokers, &lines);
    script.length += Millis(until - all[first].begin);
    first = next;
  }
  return script;
}

IncidentScript CutScript(const std::vector<std::string>& lines, WallMillis from, WallMillis to) {
  IncidentScript script;
  for (auto line = lines.begin(); line != lines.end();) {
    absl::Time time;
    if (!absl::ParseTime(kScenarioLine, std::string(absl::StripAsciiWhitespace(*line)), &time,
                         nullptr)) {
      script.lines.push_back(*line++);
      continue;
    }
    std::vector<std::string> scenario;
    while (line != lines.end() &&
           (scenario.empty() || absl::StripAsciiWhitespace(scenario.back()) != "end"))
      scenario.push_back(*line++);
    const WallMillis begin = absl::ToUnixMillis(time);
    const Micros length = OwnTimeOf(ParsePlan(scenario).value_or(std::vector<PlanStep>()));
    if (begin < to && begin + length / Millis(1) >= from)
      script.lines.insert(script.lines.end(), scenario.begin(), scenario.end());
  }
  return script;
}

}  // namespace quorate::chaos
