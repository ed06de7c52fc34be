// client/rdkafka/retried_errors.h
//
// librdkafka retries some errors of a produce request until the record times out, and then reports
// only the timeout. The broker's error appears nowhere but in the debug log, so it is read there.
//
// Thread-safe. The state belongs to the process, because the log outlives a producer's owner.
#pragma once

#include "absl/status/status.h"

namespace quorate {

// Remembers the error if this line of the debug context "msg" reports one.
void NoteRetriedError(const char* log_line);

// The latest such Kafka error since the previous call, or OK.
absl::Status TakeRetriedError();

}  // namespace quorate
