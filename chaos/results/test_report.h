// chaos/results/test_report.h
//
// TestReport is what a test of `quorate chaos` hands over, as a page for people and as JUnit's XML
// for build servers. All its strings are plain text, except `figures` and `style`.
//
// Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "chaos/results/result_line.h"

namespace quorate::chaos {

// See the top of this file.
struct TestReport {
  // One check, for JUnit.
  struct Case {
    enum class State { kPassed, kFailed, kError, kSkipped };
    std::string name;
    State state = State::kPassed;
    std::string text = {};  // why it has not passed; the first line is the message
  };
  // Something that was found, for the page.
  struct Card {
    std::string label;
    std::string text;
    bool is_bad = false;
    std::vector<std::pair<std::string, std::string>> details = {};  // each with a label
    std::string log = {};
    std::string command = {};  // that reproduces it
    std::string id = {};       // for links
  };

  std::string suite = "quorate chaos";
  std::string subject = {};  // the application or the cluster
  std::string title = {};    // follows the subject
  TestOutcome outcome = TestOutcome::kInconclusive;
  std::string result_line = {};
  std::string origin = {};   // the version and the date
  std::string command = {};  // that has run the test
  Micros duration{0};
  bool is_growing = false;                  // The test goes on, so a browser reloads the page.
  std::vector<std::string> undecided = {};  // why it cannot pass, even without a finding
  std::vector<std::string> checked = {};
  std::vector<std::string> not_checked = {};
  std::vector<Case> cases = {};
  std::vector<std::string> output = {};  // further lines for JUnit
  std::vector<Card> cards = {};
  std::string figures = {};  // HTML
  const char* style = "";    // for the figures
};

// One page without outside resources.
std::string HtmlOf(const TestReport& report);
// What was not checked is a skipped case, and a reason for doubt is an error.
std::string JunitOf(const TestReport& report);

// `text` as text within HTML or XML, also within quotes.
std::string Escaped(const std::string& text);

}  // namespace quorate::chaos
