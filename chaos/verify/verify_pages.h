// chaos/verify/verify_pages.h
//
// A conclusion as a page for people, and as JUnit's XML for build servers. `subject` names the
// cluster.
//
// Pure.
#pragma once

#include <string>

#include "chaos/verify/conclusion.h"

namespace quorate::verify {

// It has a timeline with one lane for each broker, and needs no outside resources.
std::string ConclusionHtml(const Conclusion& conclusion, const std::string& subject);

// It has a test case for each kind of violation, and one that has an error if the test is
// inconclusive.
std::string ConclusionJunit(const Conclusion& conclusion, const std::string& subject);

}  // namespace quorate::verify
