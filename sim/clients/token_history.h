// sim/clients/token_history.h
//
// What a TokenUser reports to the checkers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/cluster_clock.h"

namespace quorate::sim {

// The metadata and the clocks of one broker process at one moment.
struct BrokerMoment {
  uint64_t incarnation = 0;
  int64_t applied = 0;  // the index of its image
  MonoTime now;
  std::optional<ClusterClock::Reading> time;  // nullopt: it does not know the cluster time
  // Both times are those of the loop that is furthest ahead; another may be behind by this much.
  Micros lead{0};
};

// One authentication with a delegation token's correct password.
struct TokenLogin {
  int32_t broker = 0;
  std::string token_id;
  // The broker decided between these two, which are of one process.
  BrokerMoment before;
  BrokerMoment after;
  bool passed = false;
  int64_t session_ms = 0;  // if it passed; 0: unlimited
};

// Thread-compatible: lives outside of all simulated processes.
class TokenHistory {
 public:
  virtual ~TokenHistory() = default;
  // nullopt while the broker is down.
  virtual std::optional<BrokerMoment> MomentOf(int32_t broker) = 0;
  virtual void OnTokenLogin(const TokenLogin& login) = 0;
};

}  // namespace quorate::sim
