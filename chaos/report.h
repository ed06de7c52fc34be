// chaos/report.h
//
// A verdict (chaos/verdict_json.h) as a report.
//
// Pure.
#pragma once

#include <string>

#include "chaos/results/test_report.h"

namespace quorate::chaos {

// A finding's advice, as people read it; without one, whose fault it is.
std::string AdviceText(const std::string& advice);

// It has the findings, what happened second by second, and a case for each kind of finding.
// `subject` is what was judged.
TestReport ReportOfVerdict(const std::string& verdict, const std::string& subject);

// The same while the failures go on, without findings. `timeline`: a verdict that judges nothing.
// `progress`: how far it is.
TestReport ReportSoFar(const std::string& timeline, const std::string& subject,
                       const std::string& progress);

}  // namespace quorate::chaos
