// admin/broker_health.h
//
// What the brokers have last reported to the active controller about their disks and links. This is
// the only source for a broker whose data loop is blocked, because that broker responds to no
// client. Each controller reports on its own disk.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "client/broker_channel.h"

namespace quorate {

namespace pb {
class DescribeDiskResponse;
}

// One broker's last report. Each duration is 0 if there is nothing to report.
struct BrokerHealth {
  Millis pending_io{0};    // the age of its oldest pending disk I/O
  std::string path = {};   // the file of that I/O; empty if an ACL hides it
  Millis blocked_loop{0};  // how long its data loop has made no progress
  Micros round_trip{0};    // to the active controller
  // Where another process has tried to register with this id, and when it last did.
  std::string duplicate_address = {};
  WallMillis duplicate_time = 0;
};

// What a controller says about its disk.
struct ControllerDisk {
  BrokerHealth stall = {};  // without a round trip
  int slow_syncs = 0;       // lately
  Millis longest_sync{0};
  std::string longest_sync_path = {};  // empty if an ACL hides it
};
using ControllerDisks = std::map<int32_t, ControllerDisk>;
void AddControllerDisk(const pb::DescribeDiskResponse& response, ControllerDisks* disks);

// The reports of all nodes.
struct BrokerHealthView {
  int32_t controller = -1;  // the active one; without one, there are no `brokers`
  std::map<int32_t, BrokerHealth> brokers;
  ControllerDisks controller_disks = {};
  // By node: what its restart waits for, besides what the metadata shows.
  std::map<int32_t, std::string> restart_waits = {};
};

// Asks through any broker. ERRORS: as BrokerChannel; REQUEST_TIMED_OUT if no controller responds;
// UNSUPPORTED_VERSION from an older broker.
absl::StatusOr<BrokerHealthView> DescribeBrokerHealth(BrokerChannel& any);

}  // namespace quorate
