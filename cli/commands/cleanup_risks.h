// cli/commands/cleanup_risks.h
//
// What retention and compaction would remove if they were resumed, for a dry run.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/commands/metadata_source.h"
#include "cluster/group_view.h"

namespace quorate {

// A sentence for each topic that would lose records; only for `only_topic` unless that is empty.
// ERRORS: as ReadPresentImage, KeepConfigsOf and ExcessOf.
absl::StatusOr<std::vector<std::string>> RisksOfResumedCleanup(BrokerClients& clients,
                                                               const ClientOptions& client,
                                                               const std::string& only_topic);

}  // namespace quorate
