// cluster/quickstart/quickstart_client.h
//
// What commands ask of a running quickstart cluster: where it is, and node faults. All calls BLOCK.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "client/blocking/cluster_access.h"
#include "cluster/quickstart/quickstart_record.h"

namespace quorate {

// Returns the running quickstart cluster that has one of `servers`, "host:port,...". If `servers`
// is empty, that is the only one, or else the one at port 9092.
// ERRORS: kNotFound; kFailedPrecondition if the choice is ambiguous.
absl::StatusOr<QuickstartRecord> FindQuickstart(std::string_view servers);

// Injects a fault by its name in LocalCluster::Order. ENSURES: a process that it ends has exited.
// ERRORS: as LocalCluster::Order; kUnavailable if the cluster has ended; kDeadlineExceeded.
absl::Status InjectQuickstartFault(const QuickstartRecord& quickstart, NodeId node,
                                   const std::string& fault, bool anyway,
                                   bool awaits_service = true);

// The nodes that stay down or paused until a command brings them back. ERRORS: as above.
absl::StatusOr<std::vector<int32_t>> WithheldQuickstartNodes(const QuickstartRecord& quickstart);

// If `access` names only the first node of a quickstart cluster, and that does not respond, returns
// another of its nodes that responds with the recorded cluster id.
std::optional<std::string> SubstituteQuickstartNode(const ClusterAccess& access);

}  // namespace quorate
