#include "chaos/silence.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "chaos/finding.h"

namespace quorate::chaos {
namespace {

using std::chrono::seconds;

// What is over sooner is what failures cost everywhere.
constexpr seconds kWorthAWord(10);

}  // namespace

std::optional<Silence> LongestSilence(const Evidence& evidence) {
  const std::vector<Second>& all = evidence.timeline;
  Silence longest;
  longest.of_readers =
      std::any_of(all.begin(), all.end(), [](const Second& one) { return one.read > 0; });
  std::optional<size_t> last;  // second in which something was done
  for (size_t i = 0; i < all.size(); ++i) {
    if ((longest.of_readers ? all[i].read : all[i].written) == 0) continue;
    const seconds length(last ? i - *last - 1 : 0);
    if (length > longest.length) {
      longest.length = length;
      longest.from = evidence.begin + seconds(*last + 1);
    }
    last = i;
  }
  if (longest.length < kWorthAWord) return std::nullopt;
  longest.beside = FailureBeside(evidence, longest.from);
  for (const Failure& one : evidence.failures) {
    const Micros overlap =
        std::min(one.until, longest.from + longest.length) - std::max(one.at, longest.from);
    if (2 * overlap > longest.length) longest.beside = one.what;
  }
  if (longest.of_readers && longest.beside == kProgramKilled) {
    longest.cause =
        "a member that did not leave its group keeps its partitions until session.timeout.ms has "
        "passed";
  }
  return longest;
}

std::string Silence::ToString(MonoTime begin) const {
  const auto at = std::chrono::duration_cast<seconds>(from - begin).count();
  std::string text = absl::StrFormat(
      "no record was %s for %d s from %d:%02d on, %s", of_readers ? "read" : "written",
      std::chrono::duration_cast<seconds>(length).count(), at / 60, at % 60,
      beside.empty() ? "although no fault was active: the cause is in the application"
                     : "after: " + beside);
  return cause.empty() ? text : text + "; " + cause;
}

}  // namespace quorate::chaos
