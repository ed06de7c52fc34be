// Clocks that are wrong, and what goes by its age: scenarios I7, I8.
#include <chrono>
#include <climits>

#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

constexpr auto kYear = std::chrono::hours(365 * 24);
constexpr size_t kBrief = 1;  // the first partition of BriefTopic, behind the only other one

int64_t StartOf(Stage& stage, size_t partition) {
  SimNode* const leader = stage.LeaderOf(partition);
  const auto at = leader == nullptr ? std::nullopt : stage.At(*leader, partition);
  return at ? at->log_start_offset.value() : -1;
}

// Records still go when their time has come.
void WaitForRetention(Stage& stage) {
  const int64_t start = StartOf(stage, kBrief);
  stage.Wait("records that are old go", [&] { return StartOf(stage, kBrief) > start; });
}

// The clock of a leader goes a year ahead, and of the next one that leads. Each keeps its records.
void I7(Stage& stage) {
  for (int i = 0; i < 3; ++i) {
    SimNode* const leader = stage.LeaderOf();
    if (leader == nullptr) break;
    leader->SetClockWrong(kYear, INT_MAX);
    stage.RunFor(seconds(4));
    leader->SetClockWrong(Millis(0), 0);
    stage.Restart(*leader, SimNode::End::kProcess, seconds(2));
    stage.WaitForAllInSync();
  }
  WaitForRetention(stage);
}

// All clocks go a year ahead at once, and later back; in the midst of that all nodes start anew.
void I7b(Stage& stage) {
  WaitForRetention(stage);
  for (const auto& node : stage.nodes()) node->SetClockWrong(kYear, INT_MAX);
  stage.RunFor(seconds(4));
  for (const auto& node : stage.nodes()) stage.Restart(*node, SimNode::End::kProcess, seconds(1));
  stage.WaitForAllInSync();
  WaitForRetention(stage);
  for (const auto& node : stage.nodes()) node->SetClockWrong(Millis(0), 0);
  stage.RunFor(seconds(4));
  WaitForRetention(stage);
}

// Leaders come and go while records get old: no replica lets go what no leader did.
void I8(Stage& stage) {
  for (int i = 0; i < 4; ++i) {
    WaitForRetention(stage);
    SimNode* const leader = stage.LeaderOf(kBrief);
    if (leader != nullptr) stage.Restart(*leader, SimNode::End::kProcess, seconds(1));
    stage.WaitForAllInSync();
  }
}

void KeepBriefly(Scenario* scenario) {
  scenario->producers = 1;
  scenario->brief_writers = 1;
}

}  // namespace

std::vector<DirectedScenario> ClockScenarios() {
  return {
      {"I7", "the clock of each leader is a year ahead for a while", I7, KeepBriefly},
      {"I7b", "all clocks go a year ahead at once, and all nodes restart", I7b, KeepBriefly},
      {"I8", "leaders come and go while retention takes records", I8, KeepBriefly},
  };
}

}  // namespace quorate::sim
