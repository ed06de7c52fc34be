// cluster/readiness.h
#pragma once

#include "absl/status/status.h"
#include "cluster/local_cluster.h"
#include "node/stop_signal.h"

namespace quorate {

// Waits until every node answers Metadata and lists every node, supervising meanwhile.
// With `awaits_replicas`, every node must also see all replicas in sync.
// ERRORS: kDeadlineExceeded saying what is missing; kUnavailable if all nodes stay down;
// kCancelled after a signal.
absl::Status WaitUntilReady(LocalCluster& cluster, StopSignal& signals, int timeout_ms,
                            bool awaits_replicas = false);

}  // namespace quorate
