#include "sim/slow/slow_scenario.h"

#include <algorithm>
#include <chrono>

#include "base/random.h"

namespace quorate::sim {
namespace {

// The bound itself, nothing, or anything in between.
Micros SlownessUpTo(Micros bound, Random& random) {
  const uint64_t lot = random.Below(10);
  return lot < 3 ? bound : lot < 5 ? Micros(0) : Micros(random.Between(0, bound.count()));
}

}  // namespace

Scenario MakeSlowScenario(uint64_t seed, const ScenarioOptions& options) {
  using std::chrono::seconds;
  SeededRandom random(seed ^ 0x736c6f77U);
  Scenario scenario;
  scenario.seed = seed;
  scenario.profile = Profile::kSlow;
  scenario.duration = options.duration;
  scenario.abort_at = options.abort_at;
  scenario.nodes = options.nodes == 0 ? static_cast<int>(random.Between(3, 4)) : options.nodes;
  if (scenario.nodes >= 5 && random.Chance(0.5)) scenario.controllers = 5;

  const Micros one_way = SlownessUpTo(Millis(150), random);
  scenario.links.high = std::max(one_way, scenario.links.high);
  scenario.links.low = scenario.links.high * random.Between(5, 10) / 10;
  const Micros common = SlownessUpTo(seconds(1), random);
  const bool are_alike = random.Chance(0.6);
  for (int i = 0; i < scenario.nodes; ++i)
    scenario.sync_times.push_back(are_alike ? common : SlownessUpTo(seconds(1), random));
  scenario.client_patience = 10;

  scenario.topics = {{.name = "flush", .partitions = 2, .durability = "flush-before-ack"}};
  scenario.producers = scenario.consumers = 1;
  scenario.transactors = 1;
  scenario.producer.pause_low = Millis(300);
  scenario.producer.pause_high = seconds(2);
  scenario.consumer.pause = Millis(500);
  scenario.stale_pause = seconds(2);
  scenario.replica_lag_ms = 30'000;
  scenario.settle_time = seconds(20);
  scenario.faults.restart_high = seconds(2);
  return scenario;
}

}  // namespace quorate::sim
