// cli/why/why_first_use.h
//
// Consumer groups and transactions that cannot begin, as the cluster has too few brokers.
//
// BLOCKS.
#pragma once

#include <string>
#include <vector>

#include "cluster/group_view.h"
#include "diagnosis/findings.h"

namespace quorate {

// A finding for each. What could not be asked is added to `missing`.
WhyFindings WhyCannotBegin(BrokerClients& clients, std::vector<std::string>* missing);

}  // namespace quorate
