// chaos/report.h
//
// A verdict (chaos/verdict_json.h) as a page for people and as JUnit's XML for build servers.
//
// Pure.
#pragma once

#include <string>

#include "chaos/results/coverage.h"

namespace quorate::chaos {

// A finding's advice, as people read it; without one, whose fault it is.
std::string AdviceText(const std::string& advice);

// One page without outside resources: the findings, and what happened second by second. `subject`
// is what was judged.
std::string HtmlReport(const std::string& verdict, const std::string& subject);

// The same while the failures go on, without findings; a browser loads it again and again.
// `timeline`: a verdict that judges nothing. `progress`: how far it is.
std::string HtmlReportSoFar(const std::string& timeline, const std::string& subject,
                            const std::string& progress);

// A test for each kind of finding; accepted ones are skipped.
std::string JunitReport(const std::string& verdict, const std::string& subject);

// The element that ends a JUnit test suite.
std::string JunitOutput(const Coverage& coverage);

}  // namespace quorate::chaos
