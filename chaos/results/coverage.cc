#include "chaos/results/coverage.h"

#include "absl/strings/str_join.h"

namespace quorate::chaos {

std::vector<std::string> Coverage::Lines() const {
  std::vector<std::string> lines;
  if (!checked.empty()) lines.push_back("checked: " + absl::StrJoin(checked, "; "));
  for (const std::string& property : not_checked) lines.push_back("not checked: " + property);
  return lines;
}

Coverage CoverageOf(const Evidence& evidence, const std::vector<Work>& works) {
  Coverage coverage;
  const auto add = [&coverage](bool is_checked, const std::string& property, const char* needs) {
    if (is_checked) {
      coverage.checked.push_back(property);
    } else {
      coverage.not_checked.push_back(property + " (" + needs + ")");
    }
  };
  if (!evidence.sent.empty()) add(true, "acknowledged records are in the log once", "");
  if (!evidence.unanswered.empty())
    add(false, "records sent with acks=0 are in the log", "needs acks=all");
  if (!evidence.has_consumers && works.empty()) {
    coverage.covers_results = !evidence.sent.empty() && evidence.unanswered.empty();
    add(false, "the application resends a record whose write failed",
        "needs --input and --results");
    return coverage;
  }
  add(true, "no offset reset skips records", "");
  add(!works.empty(), "the application keeps fetching",
      "needs --input of `chaos run` or `chaos sweep`");
  coverage.covers_results = !works.empty() && !works.front().results.empty();
  if (!coverage.covers_results)
    add(false, "each input has exactly one result",
        "needs --results TOPIC or --results-command CMD");
  for (const Work& work : works) {
    if (work.results.empty()) continue;
    add(true, "each input has a result in " + work.results, "");
    add(!work.allows_duplicates && (work.is_external() || !evidence.transactional_ids.empty()),
        "no input has two results in " + work.results +
            (work.has_poison ? ", unless it was sent twice" : ""),
        work.allows_duplicates
            ? "leave out --allow-duplicates"
            : "needs transactions; without them a duplicate after a crash is a note");
  }
  // A library keeps fetching for an application that hangs or crashes at one record.
  add(coverage.covers_results && works.front().has_poison, kPoisonProperty,
      coverage.covers_results ? "needs --poison"
                              : "needs --poison, and --results or --results-command");
  return coverage;
}

}  // namespace quorate::chaos
