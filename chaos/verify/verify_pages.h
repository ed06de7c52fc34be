// chaos/verify/verify_pages.h
//
// Pure.
#pragma once

#include <string>

#include "chaos/results/test_report.h"
#include "chaos/verify/conclusion.h"

namespace quorate::verify {

// It has a timeline with one lane for each broker, and a case for each kind of violation that was
// checked. `subject` names the cluster.
chaos::TestReport ReportOfConclusion(const Conclusion& conclusion, const std::string& subject);

}  // namespace quorate::verify
