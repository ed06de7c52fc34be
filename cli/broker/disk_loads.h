// cli/broker/disk_loads.h
//
// What brokers tell of the replicas on their disks, for the commands that plan moves between these.
//
// Calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/disk_plan.h"
#include "client/blocking/admin_client.h"

namespace quorate {

// Of the broker that `client` is connected to. ERRORS: as AdminClient; a KafkaStatus of a refusal.
// Log directories that have failed are left out, and added to `failed`.
absl::StatusOr<std::vector<DiskLoad>> DiskLoadsAt(AdminClient& client, int timeout_ms,
                                                  std::vector<std::string>* failed = nullptr);

}  // namespace quorate
