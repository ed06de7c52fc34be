// cli/metadata/decision_text.h
//
// The text of `quorate metadata log --oneline`:
//
//   OFFSET  TIME (UTC)           WHO           WHAT [WHY]
//   212     2026-12-19 03:14:07  controller:1  fenced broker 3; elected 2 leaders in orders [...]
//
// The columns have fixed widths, so that lines can be printed as they are read.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>

#include "history/decision_log.h"

namespace quorate {

std::string DecisionHeading();

// Has no control characters but the line breaks that it adds: if `width` > 0, it wraps between
// words to that many columns, and indents what follows, so that the offsets stand out.
std::string DecisionText(const DecisionLine& line, size_t width);

}  // namespace quorate
