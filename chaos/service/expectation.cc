#include "chaos/service/expectation.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/printable.h"

namespace quorate::chaos {

ResultCounts CountResults(const std::vector<SinkContents>& sinks, int64_t inputs) {
  ResultCounts counts;
  for (const SinkContents& contents : sinks) {
    std::vector<int32_t>& of_sink = counts[contents.sink];
    of_sink.resize(inputs);
    for (const SeenResult& result : contents.results) {
      for (const int64_t number : result.inputs) {
        if (number <= inputs) ++of_sink[number - 1];
      }
    }
  }
  return counts;
}

absl::StatusOr<Expectation> Expectation::OfBaseline(ResultCounts first, const ResultCounts& second,
                                                    const InputSet& inputs) {
  QCHECK_EQ(first.size(), second.size());
  for (const auto& [sink, counts] : first) {
    const std::vector<int32_t>& again = second.at(sink);
    QCHECK(std::ssize(counts) == inputs.size() && again.size() == counts.size());
    const auto [one, other] = std::ranges::mismatch(counts, again);
    if (one == counts.end()) continue;
    const int64_t number = one - counts.begin() + 1;
    return absl::FailedPreconditionError(absl::StrFormat(
        "two runs without faults disagree: input %d (%s) had %s in %s, and then %d. If the results "
        "depend on time, chance or the order of partitions, check them with --verify-command",
        number, inputs.At(number).ToString(), Counted(*one, "result"), sink, *other));
  }
  Expectation expectation;
  expectation.baseline_ = std::move(first);
  return expectation;
}

int32_t Expectation::Of(const std::string& sink, int64_t number) const {
  const auto counts = baseline_.find(sink);
  if (counts == baseline_.end()) return 1;
  QCHECK(number >= 1 && number <= std::ssize(counts->second));
  return counts->second[number - 1];
}

std::string Expectation::Summary(const std::string& sink) const {
  const auto counts = baseline_.find(sink);
  if (counts == baseline_.end()) return "";
  return absl::StrFormat("%d of %d inputs have none", std::ranges::count(counts->second, 0),
                         counts->second.size());
}

Work CompareResults(const ServiceUnderTest& service, const std::vector<FedInput>& fed,
                    const SinkContents& contents) {
  const ServiceOptions& options = service.options;
  Work work{contents.sink, options.match == "key", {}, options.allow_duplicates, options.poison};
  work.baseline = service.expected.Summary(contents.sink);
  std::unordered_map<int64_t, std::vector<std::pair<int32_t, uint64_t>>> found;
  for (const SeenResult& result : contents.results) {
    for (const int64_t number : result.inputs)
      found[number].emplace_back(result.partition, result.hash);
  }
  std::map<int32_t, int64_t> last_done;  // offsets, by partition
  for (const FedInput& input : fed) {
    auto& results = found[input.number];
    if (!results.empty()) last_done[input.partition] = input.offset;
    const int32_t expected = service.expected.Of(contents.sink, input.number);
    if (std::ssize(results) == expected) continue;
    work.items.push_back({.input = {options.topic(), input.partition},
                          .offset = input.offset,
                          .name = service.inputs.IdOf(input.number),
                          .results = std::move(results),
                          .is_sent_twice = input.is_sent_twice,
                          .number = input.number,
                          .expected = expected,
                          .is_retried = input.is_retried});
  }
  for (WorkItem& item : work.items) item.is_overtaken = item.offset < last_done[item.input.second];
  return work;
}

}  // namespace quorate::chaos
