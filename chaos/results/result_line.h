// chaos/results/result_line.h
//
// The last line of an application's test:
//
//   FAILED: 1 finding; 2 clients, 1200 distinct records written, 17 faults injected
//
// Pure.
#pragma once

#include <string>

namespace quorate::chaos {

enum class TestOutcome { kPassed, kFailed, kInconclusive };

// The word of `outcome`, and then `figures`.
std::string ResultLine(TestOutcome outcome, const std::string& figures);

// These take a verdict (verdict_json.h) whose accepted findings are marked.
TestOutcome OutcomeOfVerdict(const std::string& verdict);
std::string ResultLineOfVerdict(const std::string& verdict);

}  // namespace quorate::chaos
