// quorate simulate
#include "cli/simulate/simulate_command.h"

#include <glog/logging.h>

#include <charconv>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/fault_point.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"
#include "sim/cluster/mutants.h"
#include "sim/cluster/scenario.h"
#include "sim/runner.h"
#include "sim/scenarios/directed.h"

namespace quorate {
namespace {

// As typed.
struct SimulateOptions {
  sim::RunnerOptions runner;
  uint64_t seed = 0;  // 0 = not given
  bool obsolete_flag = false;
  std::string profile = "dense";
  double minutes = 0;  // 0 = as the profile has it
  std::vector<std::string> faults;
  std::vector<std::string> without;
  std::vector<std::string> skip;
  bool list_faults = false;
  bool list_mutants = false;
  bool list_scenarios = false;
  bool list_points = false;
  bool logs = false;
};

// "3" or "3-7".
bool ParseRange(const std::string& text, std::pair<int, int>* range) {
  const char* end = text.data() + text.size();
  auto result = std::from_chars(text.data(), end, range->first);
  if (result.ec != std::errc()) return false;
  range->second = range->first;
  if (result.ptr == end) return true;
  if (*result.ptr != '-') return false;
  result = std::from_chars(result.ptr + 1, end, range->second);
  return result.ec == std::errc() && result.ptr == end && range->first <= range->second;
}

// A whole number from 1 to `most`.
ValueCheck UpTo(uint64_t most) {
  return {"1 to " + std::to_string(most), [most](const std::string& text) {
            uint64_t number = 0;
            const auto [end, error] =
                std::from_chars(text.data(), text.data() + text.size(), number);
            const bool whole = error == std::errc() && end == text.data() + text.size();
            if (whole && number >= 1 && number <= most) return std::string();
            return "takes an integer from 1 to " + std::to_string(most) + ", not " + text;
          }};
}

// What is no number is in no range, and Between lets it through.
ValueCheck Minutes() {
  return {"0.001 to 1000000", [](const std::string& text) {
            char* end = nullptr;
            const double minutes = std::strtod(text.c_str(), &end);
            if (*end == '\0' && minutes >= 0.001 && minutes <= 1e6) return std::string();
            return "takes minutes from 0.001 to 1000000, not " + text;
          }};
}

// Room for all of --seeds above --first.
constexpr uint64_t kMostSeeds = 1'000'000'000;
constexpr uint64_t kLastSeed = 1'000'000'000'000'000'000;

// False with a message on stderr if a name is unknown.
bool ParseKinds(const std::vector<std::string>& names, std::vector<sim::FaultKind>* kinds) {
  for (const std::string& name : names) {
    if (name == "all" || name == "none") {
      std::fprintf(stderr, "error: %s stands alone, not in a list of faults\n", name.c_str());
      return false;
    }
    const auto kind = sim::FaultFromOption(name);
    if (!kind) {
      std::fprintf(stderr, "error: no kind of fault %s; see --list-faults\n", name.c_str());
      return false;
    }
    kinds->push_back(*kind);
  }
  return true;
}

// Fills options.runner; false with a message on stderr if something is wrong.
bool Complete(SimulateOptions* options) {
  sim::RunnerOptions& runner = options->runner;
  const bool chooses_faults =
      !options->faults.empty() || !options->without.empty() || !options->skip.empty();
  if (!sim::HasFaultPlan(*sim::ProfileFromName(options->profile)) && chooses_faults) {
    std::fprintf(stderr, "error: the faults of --profile %s cannot be chosen\n",
                 options->profile.c_str());
    return false;
  }
  const int nodes = runner.scenario.nodes;
  runner.scenario = sim::DefaultsOf(*sim::ProfileFromName(options->profile));
  runner.scenario.nodes = nodes;
  if (options->minutes > 0) {
    runner.scenario.duration = Millis(std::llround(options->minutes * 60'000));
  }
  if (options->seed > 0) {
    runner.first = options->seed;
    runner.seeds = 1;
  }
  if (options->faults == std::vector<std::string>{"all"}) {
    runner.scenario.all_kinds = true;
  } else if (!options->faults.empty()) {
    runner.scenario.kinds.emplace();
    const bool none = options->faults == std::vector<std::string>{"none"};
    if (!none && !ParseKinds(options->faults, &*runner.scenario.kinds)) return false;
  }
  std::vector<sim::FaultKind> without;
  if (!ParseKinds(options->without, &without)) return false;
  runner.scenario.without.insert(without.begin(), without.end());
  for (const std::string& text : options->skip) {
    if (ParseRange(text, &runner.scenario.skipped.emplace_back())) continue;
    std::fprintf(stderr, "error: --skip takes numbers and ranges such as 3,7-12, not %s\n",
                 text.c_str());
    return false;
  }
  return true;
}

int Simulate(SimulateOptions* options) {
  if (options->list_faults) {
    for (int kind = 0; kind < sim::kFaultKinds; ++kind) {
      std::puts(sim::FaultOption(static_cast<sim::FaultKind>(kind)).c_str());
    }
    return kExitDone;
  }
  if (options->list_points) {
    std::set<std::string> lines;
    for (const FaultPoint* point : FaultPoints()) {
      lines.insert(std::string(point->name) +
                   (point->kind == FaultPoint::Kind::kBuggify ? "  buggify" : "  failpoint"));
    }
    for (const std::string& line : lines) std::puts(line.c_str());
    return kExitDone;
  }
  if (options->list_mutants) {
    for (const sim::Mutant& mutant : sim::Mutants()) {
      std::printf("%s\t%s\t%s\n", mutant.scenario, mutant.name, mutant.options);
    }
    return kExitDone;
  }
  if (options->list_scenarios) {
    for (const sim::DirectedScenario& scenario : sim::DirectedScenarios()) {
      std::printf("%s\t%s\n", scenario.id, scenario.title);
    }
    return kExitDone;
  }
  if (!Complete(options)) return kExitUsage;
  FLAGS_logtostderr = options->logs;
  FLAGS_log_prefix = options->logs;  // costs time also for what nobody reads
  FLAGS_minloglevel = options->logs ? google::GLOG_INFO : google::GLOG_FATAL;
  google::InitGoogleLogging("quorate");
  return sim::RunSeeds(options->runner);
}

void AddPlanOptions(Command command, SimulateOptions* options) {
  Option scenario =
      command.Add("--scenario", &options->runner.directed,
                  "Reproduce the known failure with this id instead of injecting random faults");
  command
      .Add("--profile", &options->profile,
           "dense: busy clients, a fault every second or two, 1 minute; sparse: quiet clients, "
           "minutes between faults, 2 hours; elections: the metadata quorum alone, faults all the "
           "time, 20 seconds; beyond: as dense, and one fault beyond the guarantees, after which "
           "the cluster must recover or halt safely, 30 seconds; recovery: disasters, and an "
           "operator who recovers from them, 30 seconds; backup: as dense, with backups that are "
           "restored, 20 seconds; slow: disks and links that stay slow, with crashes, stalls and "
           "pauses, 1 minute; registry: as dense, with clients of the schema registry, 20 seconds")
      .OneOf({"dense", "sparse", "elections", "beyond", "recovery", "backup", "slow", "registry"})
      .Excludes(scenario);
  command
      .Add("--nodes", &options->runner.scenario.nodes,
           "Nodes (default: 3 to 5), all of them brokers, the first 3 or more "
           "controllers")
      .Between(3, 9)
      .Excludes(scenario);
  command.Add("--minutes", &options->minutes, "Simulated minutes of faults per run")
      .Check(Minutes())
      .Excludes(scenario);
  command
      .Add("--faults", &options->faults,
           "Kinds of faults: a list, all or none (default: a subset that each seed "
           "chooses)")
      .SplitAt(',')
      .Excludes(scenario);
  command
      .Add("--without", &options->without,
           "Skip the planned faults of these kinds and keep the rest of the plan")
      .SplitAt(',')
      .Excludes(scenario);
  command.Add("--skip", &options->skip, "Skip planned faults by number, such as 3,7-12")
      .SplitAt(',')
      .Excludes(scenario);
  command.Add("--mutant", &options->runner.mutant,
              "Enable a known bug to verify that the checks detect it");
  command.AddFlag("--list-scenarios", &options->list_scenarios,
                  "Print the directed scenarios: id, what happens");
  command.AddFlag("--list-faults", &options->list_faults, "Print the kinds of faults");
  command.AddFlag(
      "--list-points", &options->list_points,
      "Print the injection points in the code: disturbances (buggify) and crashes (failpoint)");
  command.AddFlag("--list-mutants", &options->list_mutants,
                  "Print the known bugs: id of the failure, name, the options that find it");
}

}  // namespace

void RegisterSimulateCommand(Command app) {
  auto options = std::make_shared<SimulateOptions>();
  sim::RunnerOptions& runner = options->runner;
  Command simulate =
      app.AddCommand("simulate", "Simulate whole clusters under faults and check every guarantee");
  Option seed = simulate.Add("--seed", &options->seed, "Run this seed").Check(UpTo(kLastSeed));
  simulate.Add("--seeds", &runner.seeds, "Run this many seeds")
      .Check(UpTo(kMostSeeds))
      .Excludes(seed);
  simulate.Add("--first", &runner.first, "First seed for --seeds")
      .Check(UpTo(kLastSeed))
      .Excludes(seed);
  simulate.Add("--jobs", &runner.jobs, "Number of seeds to run in parallel").Between(1, 256);
  AddPlanOptions(simulate, options.get());
  simulate.AddFlag("--new-calls", &options->obsolete_flag,
                   "Has no effect: misbehaving clients always send the newest requests too");
  simulate.AddFlag("--check-determinism", &runner.check_determinism,
                   "Run every tenth seed twice: both must leave the same trace");
  simulate.AddFlag("--until-found", &runner.until_found, "Stop at the first seed that fails");
  simulate.AddFlag("--shrink", &runner.shrink,
                   "Stop at the first seed that fails and look for a smaller run that does");
  simulate.AddFlag("--json", &runner.json, "One JSON object per seed, then one of totals");
  simulate.AddFlag("--loud", &runner.loud, "Print every event to stderr");
  simulate.AddFlag("--logs", &options->logs, "Print the nodes' logs to stderr");
  simulate.OnRun([options] { return Simulate(options.get()); });
  simulate.Footer(
      "Runs are deterministic: the same seed and binary give the same run. Faults\n"
      "stay within what the cluster is guaranteed to survive; sim/README.md says what is checked.\n"
      "Exit code 0: all runs passed; 1: one failed.\n"
      "Examples:\n"
      "  quorate simulate --seed 7 --loud\n"
      "  quorate simulate --seeds 500 --check-determinism\n"
      "  quorate simulate --seeds 100 --nodes 5 --faults pause,isolation,ring\n"
      "  quorate simulate --seeds 20 --profile sparse\n"
      "  quorate simulate --seeds 300 --mutant ack-before-isr --shrink");
}

}  // namespace quorate
