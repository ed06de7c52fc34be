#include "chaos/service/mismatch.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"

namespace quorate::chaos {
namespace {

constexpr size_t kMaxShownResults = 3;

// Explains one input whose results in one sink are not as expected.
class MismatchExplainer {
 public:
  MismatchExplainer(const ServiceUnderTest& service, const FaultFreeRun& run,
                    const SinkContents& contents, const WorkItem& item)
      : service_(service), options_(service.options), run_(run), contents_(contents), item_(item) {}

  std::string Lines(size_t differing) const {
    std::string text = absl::StrFormat(
        "  input    %d: %s\n  results  %s has %d for it, and %d expected; %d of %s differ\n",
        item_.number, service_.inputs.At(item_.number).ToString(), contents_.sink,
        item_.results.size(), item_.expected, differing, Counted(std::ssize(run_.fed), "input"));
    size_t shown = 0;
    for (const SeenResult& result : contents_.results) {
      const bool matters = item_.results.empty() || std::ranges::count(result.inputs, item_.number);
      if (!matters || result.shown.empty() || ++shown > kMaxShownResults) continue;
      absl::StrAppendFormat(&text, "           %s: %s\n", result.shown, WhatItNames(result));
    }
    return text + "  next     " + Advice();
  }

 private:
  static std::string WhatItNames(const SeenResult& result) {
    if (!result.inputs.empty()) return "names input " + Excerpt(absl::StrJoin(result.inputs, ", "));
    if (result.name.empty()) return "names no input";
    return absl::StrFormat("names '%s', which is no input's id", Excerpt(result.name));
  }

  bool IsAnyMatched() const {
    return std::ranges::any_of(contents_.results,
                               [](const SeenResult& one) { return !one.inputs.empty(); });
  }

  // Whether results carry an id that the inputs' contents have too.
  bool NamesOwnIds() const {
    const std::string& name = contents_.results.front().name;
    return name.size() > 1 && std::ranges::any_of(run_.fed, [&](const FedInput& input) {
             return absl::StrContains(service_.inputs.At(input.number).value.value_or(""), name);
           });
  }

  // A topic that the application has written and that no option names; empty if there is none.
  std::string OtherTopic() const {
    const auto known = options_.Topics();
    for (const std::string& topic : run_.final_topics) {
      if (!known.contains(topic)) return topic;
    }
    for (const std::string& topic : run_.final_topics) {
      const auto has_it = [&](const auto& kind) {
        return std::ranges::count(TopicsOf(kind), topic) > 0;
      };
      if (std::ranges::none_of(options_.results, has_it)) return topic;
    }
    return "";
  }

  std::string AdviceWithoutMatches() const {
    if (contents_.results.empty()) {
      const std::string other = OtherTopic();
      return other.empty() ? "the application stored no result: check its output and the options. "
                             "If it only needs more time, raise --stall-timeout"
                           : absl::StrFormat(
                                 "the application wrote to %s: if its results are "
                                 "there, use --results %s",
                                 other, other);
    }
    if (NamesOwnIds() && options_.input_id.empty()) {
      return "the inputs have ids of their own: add --input-id with a command that prints them, " +
             (IsIdCommand(options_.match) ? std::string("as --match does for the results")
                                          : std::string("such as 'jq -r .id'"));
    }
    return "say where a result names its inputs with --match (header:NAME, or a command such as "
           "'jq -r .id'). If it does not name them, as in a count, use --verify-command instead "
           "of --results";
  }

  std::string Advice() const {
    if (!IsAnyMatched()) return AdviceWithoutMatches();
    if (options_.expects_baseline()) {
      return "runs without faults disagree. If the results depend on time, chance or batching, "
             "check them with --verify-command";
    }
    if (!item_.lacks_results())
      return "if an input has several results by design, add --expect baseline";
    const std::string other = OtherTopic();
    const std::string filter =
        "if some inputs need no result by design, as in a filter, add --expect baseline; if one "
        "result covers several inputs, let --match print them all. Otherwise the service drops "
        "inputs even without a fault";
    if (other.empty() || contents_.sink == kResultStore) return filter;
    return absl::StrFormat("if %s is a dead-letter topic, use --results %s+%s; %s", other,
                           contents_.sink, other, filter);
  }

  const ServiceUnderTest& service_;
  const ServiceOptions& options_;
  const FaultFreeRun& run_;
  const SinkContents& contents_;
  const WorkItem& item_;
};

}  // namespace

std::string ExplainMismatch(const ServiceUnderTest& service, const FaultFreeRun& run,
                            bool is_baseline) {
  const auto has_match = [](const SinkContents& contents) {
    return std::ranges::any_of(contents.results,
                               [](const SeenResult& one) { return !one.inputs.empty(); });
  };
  if (is_baseline && std::ranges::any_of(run.sinks, has_match)) return "";
  for (const SinkContents& contents : run.sinks) {
    std::vector<WorkItem> items = CompareResults(service, run.fed, contents).items;
    std::erase_if(items, [&](const WorkItem& item) {
      return !item.lacks_results() && (item.is_retried || service.options.allow_duplicates);
    });
    if (!items.empty())
      return MismatchExplainer(service, run, contents, items.front()).Lines(items.size());
  }
  if (run.violation.empty()) return "";
  return absl::StrFormat(
      "  inputs   %d were sent\n  results  %s\n  next     it must hold for any number of inputs: "
      "{n} is that number, and their values are on its standard input",
      run.fed.size(), run.violation);
}

}  // namespace quorate::chaos
