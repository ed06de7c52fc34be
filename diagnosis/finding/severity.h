// diagnosis/finding/severity.h
//
// The label of a finding, the same in the terminal and in the console.
//
// Pure.
#pragma once

#include <string_view>

#include "diagnosis/finding/links.h"

namespace quorate {

// "critical": clients are affected. "warning": they will be after one more failure, or in time.
// "note": it affects no client, but is not over. "resolved": it is over.
std::string_view SeverityOf(const FindingEntry& entry);

}  // namespace quorate
