// Client quotas and replication throttles: L5, L8.
#include <algorithm>
#include <optional>
#include <vector>

#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

// Each producer writes about 15 KB a second.
void WithQuotas(Scenario* scenario) {
  scenario->quota_samples = 11;
  scenario->producer.pause_high = Micros(100'000);
}

void WaitForQuotas(Stage& stage) {
  stage.Wait("the quotas are changed", [&] { return !stage.quotas().busy(); });
}

// Of the default client id, which would match a follower too. A rate of 0 removes the quota.
void SetDefaultQuota(Stage& stage, QuotaType type, double rate) {
  QuotaValues values = {};
  values[type] = rate;
  stage.quotas().Set({{std::nullopt, "", std::nullopt}}, values);
  WaitForQuotas(stage);
}

// The follower misses about 150 KB, and leaves the ISR.
void RestartBehind(Stage& stage, SimNode& follower) {
  follower.Crash(SimNode::End::kProcess);
  stage.RunFor(seconds(5));
  stage.Expect(!stage.InIsr(follower), "the follower leaves the ISR");
  follower.Start();
}

void L5(Stage& stage) {
  SimNode& follower = *stage.Follower();
  SimConsumer& consumer = stage.consumer(0);
  const auto read = [&] { return static_cast<uint64_t>(consumer.position({"flush", 0})); };

  SetDefaultQuota(stage, kFetchQuota, 2000);
  const uint64_t read_before = read();
  RestartBehind(stage, follower);
  stage.Wait(
      "the follower catches up", [&] { return stage.InIsr(follower); }, seconds(5));
  stage.Expect(read() > read_before, "the throttled consumer progresses");
  stage.Expect(read() < stage.Acked() / 2, "the quota holds the consumer back");

  SetDefaultQuota(stage, kFetchQuota, 0);
  stage.quotas().ThrottleReplication("flush", 2000);
  WaitForQuotas(stage);
  RestartBehind(stage, follower);
  stage.RunFor(seconds(5));
  const uint64_t acked = stage.Acked();
  consumer.Rewind();
  stage.Wait(
      "the consumer reads the whole log", [&] { return read() >= acked; }, seconds(1));
  stage.Expect(!stage.InIsr(follower), "the replication throttle holds the follower back");
  stage.quotas().ThrottleReplication("flush", 1 << 30);
  stage.WaitForAllInSync();
}

// Every producer gets an acknowledgement in each of `periods` of ten seconds.
void ExpectProducersProgress(Stage& stage, int periods) {
  for (; periods > 0; --periods) {
    std::vector<uint64_t> before;
    for (const auto& producer : stage.producers()) before.push_back(producer->acked());
    stage.RunFor(seconds(10));
    for (size_t i = 0; i < before.size(); ++i)
      stage.Expect(stage.producers()[i]->acked() > before[i], "each producer progresses");
  }
}

void L8(Stage& stage) {
  stage.RunFor(seconds(3));
  const uint64_t unthrottled = stage.Acked() / 3;  // per second
  SetDefaultQuota(stage, kProduceQuota, 3000);
  const uint64_t acked = stage.Acked();
  ExpectProducersProgress(stage, 1);
  stage.Expect((stage.Acked() - acked) / 10 < unthrottled / 2, "the quota holds producers back");
  if (!stage.ok()) return;
  stage.Restart(*stage.LeaderOf(), SimNode::End::kProcess, seconds(1));
  ExpectProducersProgress(stage, 1);

  // One batch now causes a pause beyond the request timeout.
  SetDefaultQuota(stage, kProduceQuota, 50);
  const uint64_t retries = stage.producers()[0]->retries();
  ExpectProducersProgress(stage, 3);
  stage.Expect(stage.producers()[0]->retries() > retries, "requests time out and are retried");

  stage.PauseProducers(true);
  SetDefaultQuota(stage, kProduceQuota, 0);
  stage.Wait(
      "removing the quota ends the pauses",
      [&] { return std::ranges::all_of(stage.producers(), &SimProducer::Idle); }, seconds(2));
}

}  // namespace

std::vector<DirectedScenario> QuotaScenarios() {
  return {
      {"L5", "client quotas spare followers, and replication throttles spare consumers", L5,
       WithQuotas},
      {"L8", "throttled producers progress through a failover and request timeouts", L8,
       WithQuotas},
  };
}

}  // namespace quorate::sim
