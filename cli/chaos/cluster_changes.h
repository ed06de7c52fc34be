// cli/chaos/cluster_changes.h
//
// ClusterChanges compares the user's topics, groups and settings before and after a maintenance,
// and adds what differs to the observation of `chaos verify`.
//
// Composition root code; owned by one thread. Calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "admin/inventory.h"
#include "chaos/verify/observation.h"
#include "cli/chaos/verify_options.h"

namespace quorate {

// See the top of this file.
class ClusterChanges {
 public:
  // `options` outlives it.
  explicit ClusterChanges(const VerifyOptions& options);

  // ERRORS: as TakeInventory.
  absl::Status Begin(BrokerClients& brokers);
  // A loss is a violation, and a change that was not announced is a reason for doubt.
  void Judge(const ClusterAccess& access, verify::Observation* seen);

 private:
  const VerifyOptions& options_;
  std::vector<std::string> excluded_;
  Inventory before_;
  Gaps gaps_;
};

}  // namespace quorate
