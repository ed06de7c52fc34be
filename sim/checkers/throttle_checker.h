// sim/checkers/throttle_checker.h
//
// Client quotas never throttle a follower, nor any other request between brokers (L5).
#pragma once

#include <cstdint>
#include <string>

#include "absl/strings/str_format.h"
#include "broker/readings/broker_readings.h"
#include "checking/verdict.h"

namespace quorate::sim {

// Brokers have the client ids "broker" and "broker-N-fetcher". The readings name a client id
// whenever the quota's entity has one, the default included.
inline void CheckThrottledClients(int32_t node, const BrokerReadings& readings, Verdict& verdict) {
  for (const ThrottleReading& client : readings.throttled_clients) {
    if (!client.client_id.starts_with("broker")) continue;
    verdict.Add("throttles",
                absl::StrFormat("node %d throttles %s by %s", node, client.client_id,
                                std::string(client.quota)),
                {{}, -1, node});
  }
}

}  // namespace quorate::sim
