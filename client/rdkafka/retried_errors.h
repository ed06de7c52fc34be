// client/rdkafka/retried_errors.h
//
// librdkafka retries some errors of a produce request until the record times out, and then reports
// only the timeout. The broker's error appears nowhere but in the debug log, so it is read there.
// It also waits out quotas and retries failed logins, and reports those only to callbacks.
//
// Thread-safe. The state belongs to the process, because the log outlives a producer's owner.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace quorate {

// Remembers the error if this line of the debug context "msg" reports one.
void NoteRetriedError(const char* log_line);

// The latest such Kafka error since the previous call, or OK.
absl::Status TakeRetriedError();

// Remembers the throttle time of a response.
void NoteThrottle(int throttle_ms);
// Describes the throttling that is in effect or has just ended; empty if there is none.
std::string CurrentThrottle();
// A warning the first time that this finds the client throttled; otherwise empty.
std::string TakeThrottleWarning();

// Remembers why a login has failed.
void NoteFailedLogin(const char* reason);
// The latest failed login since the previous call, as kUnauthenticated, or OK.
absl::Status TakeFailedLogin();

}  // namespace quorate
