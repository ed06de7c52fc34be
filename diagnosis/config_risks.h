// diagnosis/config_risks.h
//
// The records that a change of topic or broker configs would delete, for previews.
#pragma once

#include "admin/configs.h"

namespace quorate {

// A sentence for each topic whose retention would drop or whose compaction would start. A broker's
// edits affect the topics that do not override them.
Partial<std::vector<std::string>> RecordsAtRisk(BrokerClients& clients, const ConfigEdits& edits);

}  // namespace quorate
