// sim/cluster/quotas.h
//
// Quotas has a run's QuotaChanger, and reads from the brokers' metrics whom they throttle.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/readings/broker_readings.h"
#include "sim/clients/quota_changer.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// Thread-compatible: lives outside of all simulated processes.
class Quotas {
 public:
  Quotas(World& world, const std::vector<std::unique_ptr<SimNode>>& nodes, Verdict& verdict,
         SimClient& client, History& history)
      : world_(world), nodes_(nodes), verdict_(verdict), changer_(client, history) {}

  // Checks the brokers now, and every two seconds from now on.
  void Watch();
  QuotaChanger& changer() { return changer_; }
  void AddEffects(std::map<std::string, uint64_t>* effects) const;

 private:
  World& world_;
  const std::vector<std::unique_ptr<SimNode>>& nodes_;
  Verdict& verdict_;
  QuotaChanger changer_;
  // By node and incarnation.
  std::map<std::pair<NodeId, uint64_t>, std::vector<ThrottleReading>> totals_;
};

}  // namespace quorate::sim
