// cli/shared/freshness.h
//
// A broker tells of the cluster what it last heard from the controllers. Where none is active that
// may be long out of date, and whoever shows it has to say so.
#pragma once

#include "absl/status/status.h"
#include "client/blocking/admin_client.h"

namespace quorate {

// OK if the broker's account of the cluster is fresh, or if it does not let us know. Waits for an
// election, at most `timeout_ms`. An error makes `client` unusable.
absl::Status CheckFresh(AdminClient& client, int timeout_ms);

// Says on stderr that what was shown may be old. Returns kExitNoAnswer.
int ReportStale(const AdminClient& client, const absl::Status& why);

}  // namespace quorate
