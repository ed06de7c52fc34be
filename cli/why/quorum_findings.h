// cli/why/quorum_findings.h
//
// What is wrong with the controllers while one of them is still active.
//
// Pure.
#pragma once

#include "cluster/quorum_client.h"
#include "diagnosis/findings.h"

namespace quorate {

// Voters that do not follow the metadata log now, as `view`, the active controller's, has it. One
// whose broker is named down in `findings` already is named there, too.
void AddSilentVoters(const QuorumView& view, WhyFindings* findings);

}  // namespace quorate
