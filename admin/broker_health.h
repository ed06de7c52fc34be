// admin/broker_health.h
//
// What the brokers have last reported to the active controller about their disks and links. This is
// the only source for a broker whose data loop is blocked, because that broker responds to no
// client.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "client/broker_channel.h"

namespace quorate {

// One broker's last report. Each duration is 0 if there is nothing to report.
struct BrokerHealth {
  Millis pending_io{0};    // the age of its oldest pending disk I/O
  std::string path = {};   // the file of that I/O; empty if an ACL hides it
  Millis blocked_loop{0};  // how long its data loop has made no progress
  Micros round_trip{0};    // to the active controller
};

// The reports of all brokers.
struct BrokerHealthView {
  int32_t controller = -1;  // the active one
  std::map<int32_t, BrokerHealth> brokers;
};

// Asks through any broker. ERRORS: as BrokerChannel; REQUEST_TIMED_OUT if no controller is active;
// UNSUPPORTED_VERSION from an older broker.
absl::StatusOr<BrokerHealthView> DescribeBrokerHealth(BrokerChannel& any);

}  // namespace quorate
