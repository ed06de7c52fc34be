#include "chaos/results/coverage.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace quorate::chaos {
namespace {

bool LacksResults(const std::vector<Work>& works) {
  return std::ranges::any_of(works, [](const Work& work) {
    return !work.results.empty() && std::ranges::any_of(work.items, &WorkItem::lacks_results);
  });
}

}  // namespace

std::vector<std::string> Coverage::Lines() const {
  std::vector<std::string> lines;
  if (!checked.empty())
    lines.push_back("checked for violations of: " + absl::StrJoin(checked, "; "));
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
  const bool has_share_group =
      std::ranges::any_of(evidence.groups, [](const auto& one) { return one.second.is_share; });
  const bool fetches = evidence.has_consumers || has_share_group;
  if (!fetches && works.empty()) {
    coverage.covers_results = false;
    coverage.unproven =
        "that all records of the application reach the log; feed it with --input-command, and name "
        "its topic with --results";
    add(false, "the application resends a record whose write failed",
        "needs --input-command and --results");
    return coverage;
  }
  if (evidence.has_consumers) add(true, "no offset reset skips records", "");
  if (fetches) {
    add(!works.empty(), "the application keeps fetching",
        "needs --input of `chaos run` or `chaos sweep`");
  }
  coverage.covers_results =
      std::ranges::any_of(works, [](const Work& work) { return !work.results.empty(); });
  if (!coverage.covers_results) {
    add(false, "each input has exactly one result",
        "needs --results TOPIC or --results-command CMD");
    coverage.unproven = std::string("that each input has its result; add ") +
                        (works.empty() ? "--input, and " : "") +
                        "--results, --results-command or --verify-command";
  }
  if (has_share_group) {
    add(coverage.covers_results, "a share consumer stores a result before it acknowledges",
        "needs --results TOPIC or --results-command CMD");
  }
  const bool is_transactional = !evidence.transactional_ids.empty() && !has_share_group;
  const char* const without_transactions =
      has_share_group ? "a share group delivers at least once, so a duplicate in a topic is a note"
                      : "needs transactions; without them a duplicate after a crash is a note";
  for (const Work& work : works) {
    if (work.results == kInvariant)
      add(!LacksResults(works), "the invariant of --verify-command",
          "it runs once all results are there");
    if (work.results.empty() || work.results == kInvariant) continue;
    add(true,
        work.baseline.empty()
            ? "each input has a result in " + work.results
            : absl::StrFormat("each input has its results of the baseline in %s (%s)", work.results,
                              work.baseline),
        "");
    add(!work.allows_duplicates && (work.is_external() || is_transactional),
        (work.baseline.empty() ? "no input has two results in " : "no input has more in ") +
            work.results + (work.has_poison ? ", unless it was sent twice" : ""),
        work.allows_duplicates ? "leave out --allow-duplicates" : without_transactions);
  }
  // A library keeps fetching for an application that hangs or crashes at one record.
  if (!fetches) return coverage;
  add(coverage.covers_results && works.front().has_poison, kPoisonProperty,
      coverage.covers_results ? "needs --poison"
                              : "needs --poison, and --results or --results-command");
  return coverage;
}

}  // namespace quorate::chaos
