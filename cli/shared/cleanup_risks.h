// cli/shared/cleanup_risks.h
//
// What retention and compaction would remove if they were resumed, for a dry run.
#pragma once

#include <string>
#include <vector>

#include "cli/terminal/terminal.h"
#include "client/broker_channel.h"

namespace quorate {

// A line for each topic that would lose records, or one that says why that is not known. Only for
// `only_topic` unless that is empty.
std::vector<std::string> CleanupRiskLines(BrokerClients& clients, const ClientOptions& client,
                                          const std::string& only_topic);

}  // namespace quorate
