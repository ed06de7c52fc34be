// chaos/verify/logged_incidents.h
//
// Finds in a metadata log of Kafka or Quorate what the cluster's clients went through: brokers that
// left and returned, leader changes, and times in which too few replicas were in sync.
//
// The log has only the controller's decisions. A crash precedes its record by the session timeout,
// and a lost quorum leaves nothing but a gap before the next controller's first record.
//
// Calls BLOCK.
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "chaos/incident_plan.h"
#include "history/metadata_past.h"

namespace quorate::verify {

// The defaults of broker.session.timeout.ms.
inline constexpr Millis kKafkaSessionTimeout{9000};
inline constexpr Millis kQuorateSessionTimeout{1500};

// Which part of a log to read, and how.
struct LogRange {
  std::optional<LogIndex> begin;  // nullopt: the oldest state that the log has
  std::optional<LogIndex> end;    // exclusive; nullopt: the end of the log
  bool is_kafka = false;
  Millis session_timeout = kQuorateSessionTimeout;
  // The times of the two ends, if they were given as times; otherwise 0.
  WallMillis begin_time = 0;
  WallMillis end_time = 0;
};

// ERRORS: kOutOfRange if the range has no record, or thousands of incidents; as MetadataPast.
absl::StatusOr<chaos::Incidents> ReadIncidents(MetadataPast& past, const LogRange& range);

}  // namespace quorate::verify
