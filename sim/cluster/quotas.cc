#include "sim/cluster/quotas.h"

#include <chrono>

#include "broker/broker.h"
#include "sim/checkers/throttle_checker.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {

void Quotas::Watch() {
  world_.ScheduleIn(std::chrono::seconds(2), nullptr, [this] { Watch(); });
  for (const auto& node : nodes_) {
    if (!node->started() || !node->process()->alive() || node->paused()) continue;
    const auto check = [this, id = node->id(),
                        incarnation = node->incarnation()](BrokerReadings readings) {
      CheckThrottledClients(id.value(), readings, verdict_);
      totals_[{id, incarnation}] = std::move(readings.throttle_totals);
    };
    node->Do([&] { node->broker().Read({}, check); });
  }
}

void Quotas::AddEffects(std::map<std::string, uint64_t>* effects) const {
  (*effects)["quota changes"] = changer_.changes();
  (*effects)["mutations over their quota"] = changer_.rejected_mutations();
  for (const auto& [process, totals] : totals_) {
    for (const ThrottleReading& total : totals) {
      (*effects)["ms throttled by " + std::string(total.quota)] +=
          static_cast<uint64_t>(total.time / Millis(1));
    }
  }
}

void Simulation::StartQuotas() {
  if (scenario_.quota_samples == 0) return;
  operators_.quotas =
      std::make_unique<Quotas>(world_, nodes_, verdict_, NewClient("quota-changer"), *this);
  operators_.quotas->Watch();
  if (!scenario_.script) operators_.quotas->changer().Start();
}

}  // namespace quorate::sim
