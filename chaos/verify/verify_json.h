// chaos/verify/verify_json.h
//
// Pure.
#pragma once

#include <string>

#include "chaos/verify/conclusion.h"

namespace quorate::verify {

// An object of the schema quorate.chaos.verify/1, as docs/chaos-verify.md describes it.
std::string ConclusionJson(const Conclusion& conclusion);

}  // namespace quorate::verify
