// cli/why/node_events.h
//
// What brokers remember of groups, clients and disks (node/event_journal.h), gathered from all that
// are up.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "cluster/cluster_files.h"
#include "cluster/group_view.h"
#include "diagnosis/client_troubles.h"

namespace quorate {

// Asks a question that is answered with events; gives them in order of time. `what` they are about
// is told of each broker that did not answer, in `missing`. BLOCKS.
std::vector<RememberedEvent> AskForEvents(BrokerClients& clients, const pb::NodeQuestion& question,
                                          const std::string& what,
                                          std::vector<std::string>* missing);

}  // namespace quorate
