#include "chaos/results/coverage.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/skipped_records.h"

namespace quorate::chaos {
namespace {

bool LacksResults(const std::vector<Work>& works) {
  return std::ranges::any_of(works, [](const Work& work) {
    return !work.results.empty() && std::ranges::any_of(work.items, &WorkItem::lacks_results);
  });
}

// Each property belongs to some kinds of findings, which are checked only if all of them are.
class CoverageList {
 public:
  using Kinds = std::initializer_list<Finding::Kind>;

  void Add(bool is_checked, const std::string& property, const std::string& needs,
           Kinds kinds = {}) {
    is_checked ? coverage.checked.push_back(property)
               : coverage.not_checked.push_back(property + " (" + needs + ")");
    for (const Finding::Kind kind : kinds) {
      if (!is_checked) off_.insert(kind);
      off_.contains(kind) ? void(coverage.kinds.erase(KindName(kind)))
                          : void(coverage.kinds.insert(KindName(kind)));
    }
  }

  Coverage coverage;

 private:
  std::set<Finding::Kind> off_;
};

void AddResults(const Evidence& evidence, const std::vector<Work>& works, bool has_share_group,
                CoverageList* list) {
  using enum Finding::Kind;
  const bool is_transactional = !evidence.transactional_ids.empty() && !has_share_group;
  const char* const without_transactions =
      has_share_group ? "a share group delivers at least once, so a duplicate in a topic is a note"
                      : "needs transactions; without them a duplicate after a crash is a note";
  for (const Work& work : works) {
    if (work.results == kInvariant) {
      list->Add(!LacksResults(works) && !IsViolationExcused(evidence, work),
                "the invariant of --verify-command",
                LacksResults(works)
                    ? "it runs once all results are there"
                    : "a rule of the plan has made the application read inputs again",
                {kViolated});
    }
    if (work.results.empty() || work.results == kInvariant) continue;
    list->Add(true,
              work.baseline.empty()
                  ? "each input has a result in " + work.results
                  : absl::StrFormat("each input has its results of the baseline in %s (%s)",
                                    work.results, work.baseline),
              "", {kUnprocessed, kStopped});
    list->Add(!work.allows_duplicates && (work.is_external() || is_transactional),
              (work.baseline.empty() ? "no input has two results in " : "no input has more in ") +
                  work.results + (work.has_poison ? ", unless it was sent twice" : ""),
              work.allows_duplicates ? "leave out --allow-duplicates" : without_transactions,
              {kRepeated});
    if (work.allows_duplicates) list->coverage.kinds.erase(KindName(kDoubled));
  }
  if (list->coverage.covers_results && std::ranges::count(works, kInvariant, &Work::results) == 0)
    list->Add(false, "the content and the order of the results", "needs --verify-command");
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
  using enum Finding::Kind;
  CoverageList list;
  Coverage& coverage = list.coverage;
  if (!evidence.sent.empty())
    list.Add(true, "acknowledged records are in the log once", "", {kLost, kDoubled});
  if (!evidence.unanswered.empty())
    list.Add(false, "records sent with acks=0 are in the log", "needs acks=all");
  const bool has_share_group =
      std::ranges::any_of(evidence.groups, [](const auto& one) { return one.second.is_share; });
  const bool fetches = evidence.has_consumers || has_share_group;
  coverage.consumes = fetches;
  if (!fetches && works.empty()) {
    coverage.covers_results = false;
    coverage.unproven =
        "that all records of the application reach the log; feed it with --input-command, and name "
        "its topic with --results";
    list.Add(false, "the application resends a record whose write failed",
             "needs --input-command and --results");
    return coverage;
  }
  if (evidence.has_consumers) list.Add(true, "no offset reset skips records", "", {kSkipped});
  if (fetches) {
    list.Add(!works.empty(), "the application keeps fetching",
             "needs --input of `chaos run` or `chaos sweep`", {kStopped});
  }
  coverage.covers_results = std::ranges::any_of(works, [&](const Work& work) {
    return !work.results.empty() && !IsViolationExcused(evidence, work);
  });
  if (!coverage.covers_results) {
    list.Add(false, "each input has exactly one result",
             "needs --results TOPIC or --results-command CMD");
    coverage.unproven = std::string("that each input has its result; add ") +
                        (works.empty() ? "--input, and " : "") +
                        "--results, --results-command or --verify-command";
  }
  if (has_share_group) {
    list.Add(coverage.covers_results, "a share consumer stores a result before it acknowledges",
             "needs --results TOPIC or --results-command CMD");
  }
  AddResults(evidence, works, has_share_group, &list);
  // A library keeps fetching for an application that hangs or crashes at one record.
  if (!fetches) return coverage;
  list.Add(coverage.covers_results && works.front().has_poison, kPoisonProperty,
           coverage.covers_results ? "needs --poison"
                                   : "needs --poison, and --results or --results-command");
  return coverage;
}

}  // namespace quorate::chaos
