// A few short runs, so that `bazel test //...` sees the whole cluster; ./check runs many long ones.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "sim/cluster/mutants.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/simulation.h"
#include "sim/runner.h"
#include "sim/scenarios/directed.h"
#include "sim/seed_worker.h"
#include "sim/shrinker.h"

namespace quorate::sim {
namespace {

ScenarioOptions Short() {
  ScenarioOptions options;
  options.duration = Millis(8'000);
  return options;
}

RunResult RunQuietly(uint64_t seed, const ScenarioOptions& options = Short()) {
  FLAGS_logtostderr = false;
  FLAGS_minloglevel = google::GLOG_FATAL;
  return Simulation(MakeScenario(seed, options), /*loud=*/false).Run();
}

std::string Text(const RunResult& result) {
  std::string text;
  for (const Violation& violation : result.violations) {
    text += violation.checker + ": " + violation.text + "\n";
  }
  return text;
}

TEST(Simulation, ShortRunsPass) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = RunQuietly(seed);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    EXPECT_GT(result.acked, 0u) << "seed " << seed;
  }
}

TEST(Simulation, ASeedLeavesTheSameTraceEveryTime) {
  const RunResult first = RunQuietly(3);
  const RunResult second = RunQuietly(3);
  EXPECT_EQ(first.trace_hash, second.trace_hash);
  EXPECT_EQ(first.events, second.events);
  EXPECT_NE(first.trace_hash, RunQuietly(4).trace_hash);
}

TEST(Simulation, FiveNodesPass) {
  ScenarioOptions options = Short();
  options.nodes = 5;
  EXPECT_EQ(Text(RunQuietly(1, options)), "");
}

TEST(Simulation, ASparseRunPasses) {
  ScenarioOptions options = DefaultsOf(Profile::kSparse);
  options.duration = std::chrono::minutes(20);
  EXPECT_EQ(Text(RunQuietly(1, options)), "");
}

// Each excess happens, and ends in a safe halt; some of them leave partitions that refuse.
TEST(Simulation, WhatExceedsThePromiseEndsInASafeHalt) {
  ScenarioOptions options = DefaultsOf(Profile::kBeyond);
  options.duration = Millis(12'000);
  uint64_t refused = 0;
  for (uint64_t seed = 0; seed < kExcessKinds; ++seed) {
    RunResult result = RunQuietly(seed, options);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    EXPECT_GT(result.faults[ExcessName(static_cast<ExcessKind>(seed))], 0u);
    refused += result.effects["partitions that refuse after the excess"];
  }
  EXPECT_GT(refused, 0u);
}

// Each kind of fault fires when it is the only one asked for.
TEST(Simulation, EveryKindOfFaultFires) {
  for (int i = 0; i < kFaultKinds; ++i) {
    ScenarioOptions options = Short();
    options.kinds = {static_cast<FaultKind>(i)};
    uint64_t fired = 0;
    for (uint64_t seed = 1; seed <= 20 && fired == 0; ++seed) {
      const RunResult result = RunQuietly(seed, options);
      fired += result.injected.size();
      EXPECT_EQ(Text(result), "") << "seed " << seed;
    }
    EXPECT_GT(fired, 0u) << FaultName(static_cast<FaultKind>(i));
  }
}

TEST(Simulation, AConsumerGroupCommitsItsOffsets) {
  uint64_t commits = 0;
  for (uint64_t seed = 1; seed <= 20 && commits == 0; ++seed) {
    if (MakeScenario(seed, Short()).group_members == 0) continue;
    const RunResult result = RunQuietly(seed);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    commits = result.commits;
  }
  EXPECT_GT(commits, 0u);
}

TEST(Simulation, MixedGroupsConvertBothWaysAfterAnUpgrade) {
  ScenarioOptions options = Short();
  options.duration = Millis(40'000);
  options.kinds = std::vector{FaultKind::kCleanRestart};
  std::set<std::string> unseen = {"heartbeats before the upgrade",
                                  "members in an upgrade",
                                  "members in a downgrade",
                                  "members fenced",
                                  "late commits",
                                  "members paused beyond their session",
                                  "commits in mixed groups"};
  for (uint64_t seed = 1; seed <= 200 && !unseen.empty(); ++seed) {
    // Runs without an upgrade have more time with the new protocol.
    const Scenario scenario = MakeScenario(seed, options);
    if (scenario.mixed_group.members == 0 ||
        (scenario.upgrade_at != Micros(0)) != unseen.contains("heartbeats before the upgrade"))
      continue;
    const RunResult result = RunQuietly(seed, options);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    for (const auto& [effect, count] : result.effects) unseen.erase(effect);
  }
  EXPECT_EQ(unseen, std::set<std::string>());
}

// Else nothing that changes a right would be seen to do so.
TEST(Simulation, UsersAreLetDoSomeThingsAndNotOthers) {
  uint64_t granted = 0;
  uint64_t refused = 0;
  uint64_t read = 0;
  for (uint64_t seed = 1; seed <= 40 && (granted == 0 || refused == 0 || read == 0); ++seed) {
    if (MakeScenario(seed, Short()).users == 0) continue;
    RunResult result = RunQuietly(seed);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    granted += result.effects["wishes of users granted"];
    refused += result.effects["wishes of users refused"];
    read += result.effects["records read by users"];
  }
  EXPECT_GT(granted, 0u);
  EXPECT_GT(refused, 0u);
  EXPECT_GT(read, 0u);
}

TEST(Simulation, QuotasThrottleAndTokensAreUsed) {
  ScenarioOptions options = Short();
  options.duration = Millis(40'000);
  options.kinds = {FaultKind::kCutLink};
  std::set<std::string> unseen = {"ms throttled by producer_byte_rate",
                                  "ms throttled by consumer_byte_rate",
                                  "mutations over their quota",
                                  "tokens created for bob",
                                  "tokens renewed",
                                  "tokens expired",
                                  "token logins accepted",
                                  "token logins rejected"};
  for (uint64_t seed = 1; seed <= 400 && !unseen.empty(); ++seed) {
    const Scenario scenario = MakeScenario(seed, options);
    if (scenario.quota_samples == 0 || !scenario.has_tokens) continue;
    const RunResult result = RunQuietly(seed, options);
    EXPECT_EQ(Text(result), "") << "seed " << seed;
    for (const auto& [effect, count] : result.effects) {
      if (count > 0) unseen.erase(effect);
    }
  }
  EXPECT_EQ(unseen, std::set<std::string>());
}

// Points disturb a run, and the same ones each time; without them the run is another one.
TEST(Simulation, PointsFireAsTheSeedDecides) {
  ScenarioOptions options = Short();
  std::map<std::string, uint64_t> points;
  uint64_t seed = 0;
  const auto fired = [&points] {
    uint64_t sum = 0;
    for (const FaultPoint* point : FaultPoints()) {
      if (point->kind == FaultPoint::Kind::kBuggify) sum += points[std::string(point->name)];
    }
    return sum;
  };
  while (fired() == 0 && seed < 10) points = RunQuietly(++seed, options).points;
  EXPECT_GT(fired(), 0u);
  EXPECT_EQ(RunQuietly(seed, options).points, points);
  options.points = false;
  points = RunQuietly(seed, options).points;
  EXPECT_EQ(fired(), 0u);
}

TEST(Simulation, AFaultThatIsLeftOutDoesNotHappenAndLeavesTheEarlierOnes) {
  ScenarioOptions options = Short();
  options.duration = Millis(30'000);
  options.kinds = {FaultKind::kCutLink, FaultKind::kStorm};
  const RunResult all = RunQuietly(1, options);
  ASSERT_GE(all.injected.size(), 3u);
  const auto [number, kind] = all.injected[2];
  options.skipped = {{number, number}};
  const RunResult fewer = RunQuietly(1, options);
  EXPECT_EQ(fewer.injected.size() + 1, all.injected.size());
  EXPECT_EQ(fewer.injected[0], all.injected[0]);
  EXPECT_EQ(fewer.injected[1], all.injected[1]);
  for (const auto& [other, name] : fewer.injected) EXPECT_NE(other, number);
  options.without = {FaultKind::kStorm};
  for (const auto& [other, name] : RunQuietly(1, options).injected) EXPECT_EQ(name, "cut link");
}

// A known mistake is found, told in few lines, and shrunk to a smaller run that fails the same way.
TEST(Runner, AMutantIsShrunkToASmallerRunThatFailsInTheSameWay) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  RunnerOptions options;
  options.mutant = "truncate-to-own-high-watermark";
  options.scenario.duration = Millis(21'000);
  options.scenario.kinds = {FaultKind::kProcessCrash, FaultKind::kCutLink, FaultKind::kStorm};
  // Without the strange requests: a failure that depends on their timing takes hundreds of runs.
  options.scenario.skipped = {{kFirstStrangeNumber, (10 * kFirstStrangeNumber) - 1}};
  const auto faults_of = [](const SeedReport& report) { return std::ssize(report.injected); };
  SeedReport failure;
  constexpr uint64_t kKnownSeed = 14;  // Later ones take over if the simulator changes.
  for (uint64_t seed = kKnownSeed; seed <= 500 && faults_of(failure) < 4; ++seed) {
    SeedReport report = RunOne(options, seed);
    // The time to shrink grows with the faults.
    if (!report.passed && faults_of(report) <= 6) failure = std::move(report);
  }
  ASSERT_FALSE(failure.violations.empty());
  EXPECT_FALSE(failure.story.empty());
  EXPECT_LE(failure.story.size(), 25u);
  const ShrinkResult small = Shrink(options, failure.seed, failure);
  EXPECT_FALSE(small.report.passed);
  EXPECT_EQ(small.report.Checker(), failure.Checker());
  ASSERT_GE(faults_of(failure), 4);
  EXPECT_LT(faults_of(small.report), faults_of(failure));
  // What its reproduction line says is what ran.
  const SeedReport again = RunOne(small.options, failure.seed);
  EXPECT_EQ(again.Field("hash"), small.report.Field("hash"));
  EXPECT_EQ(again.violations, small.report.violations);
}

TEST(Mutants, EachRowOfTheTableHasItsSitesAndEachSiteHasARow) {
  const std::set<std::string_view> sites = MutantSites();
  std::set<std::string_view> rows;
  for (const Mutant& mutant : Mutants()) {
    EXPECT_TRUE(rows.insert(mutant.name).second) << mutant.name << " has two rows";
    const std::vector<std::string_view> enabled = SitesOfMutant(mutant.name);
    for (const std::string_view site : enabled)
      EXPECT_TRUE(sites.contains(site)) << "no site says " << site;
    EXPECT_EQ(std::ranges::count(enabled, mutant.name) > 0, sites.contains(mutant.name))
        << mutant.name << " does not enable its own sites";
  }
  for (const std::string_view site : sites)
    EXPECT_TRUE(rows.contains(site)) << site << " has no row";
}

// What a directed scenario brings about shows the mistakes of its id; but for these, by id or name,
// which need more luck than a script has: random runs find them (tests/sim/mutants).
const std::set<std::string> kFoundByRandomRuns = {"A1",
                                                  "A5",
                                                  "A6",
                                                  "B3",
                                                  "B6",
                                                  "F4",
                                                  "followers-delete-by-age",
                                                  "any-first-sequence",
                                                  "duplicates-across-transactions",
                                                  "sequences-across-epochs",
                                                  "send-unverified",
                                                  "trust-offsets-by-name"};

TEST(Runner, DirectedScenariosFindTheMistakesOfTheirIds) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  for (const Mutant& mutant : Mutants()) {
    const std::string option = mutant.options;
    const bool names_one = option.starts_with("--scenario ");
    RunnerOptions options;
    options.mutant = mutant.name;
    options.directed = names_one ? option.substr(option.find(' ') + 1) : mutant.scenario;
    if (FindDirectedScenario(options.directed) == nullptr) continue;
    if (kFoundByRandomRuns.contains(options.directed)) continue;
    if (kFoundByRandomRuns.contains(mutant.name)) continue;
    bool found = false;
    for (uint64_t seed = 1; seed <= 10 && !found; ++seed) found = !RunOne(options, seed).passed;
    EXPECT_TRUE(found) << options.directed << " with " << mutant.name;
  }
}

TEST(Runner, ARunThatDiesOfASignalStillTellsItsStory) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  RunnerOptions options;
  options.scenario = Short();
  options.scenario.abort_at = Millis(5'000);
  const SeedReport report = RunOne(options, 1);
  EXPECT_FALSE(report.passed);
  ASSERT_EQ(report.violations.size(), 1u);
  EXPECT_NE(report.violations[0].find("died of signal 6"), std::string::npos);
  EXPECT_FALSE(report.story.empty());
  EXPECT_LE(report.story.size(), 20u);
}

TEST(Runner, AFailedCheckIsNamedAndItsRunShrunk) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  RunnerOptions options;
  options.mutant = "active-before-first-commit";
  options.scenario.duration = Millis(15'000);
  SeedReport failure;
  constexpr uint64_t kQuickSeed = 5;  // Most failures of this mutant take longer to shrink.
  for (uint64_t seed = kQuickSeed; seed <= 50 && failure.injected.size() < 3; ++seed) {
    SeedReport report = RunOne(options, seed);
    if (report.Checker() == "crash") failure = std::move(report);
  }
  ASSERT_GE(failure.injected.size(), 3u);
  EXPECT_NE(failure.violations[0].find("CHECK failed: "), std::string::npos);
  const ShrinkResult small = Shrink(options, failure.seed, failure);
  EXPECT_EQ(small.report.Checker(), "crash");
  EXPECT_LT(small.report.injected.size(), failure.injected.size());
}

TEST(Runner, TheReproductionLineTellsTheTimeToTheMillisecond) {
  RunnerOptions options;
  options.scenario.duration = Millis(740'741);
  const std::string line = ReproductionLine(options, 7);
  const double minutes = std::stod(line.substr(line.rfind(' ')));
  EXPECT_EQ(std::llround(minutes * 60'000), 740'741) << line;
}

TEST(Runner, TheReproductionLineSaysAllThatDiffersFromTheDefaults) {
  RunnerOptions options;
  EXPECT_EQ(ReproductionLine(options, 7), "quorate simulate --seed 7");
  options.scenario.nodes = 5;
  options.scenario.duration = Millis(9'000);
  options.scenario.without = {FaultKind::kCutLink, FaultKind::kPause};
  options.scenario.skipped = {{3, 3}, {7, 12}};
  options.mutant = "x";
  EXPECT_EQ(ReproductionLine(options, 7),
            "quorate simulate --seed 7 --nodes 5 --minutes 0.15 --without cut-link,pause --skip "
            "3,7-12 --mutant x");
}

}  // namespace
}  // namespace quorate::sim
