#include "chaos/loss_causes.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "absl/strings/str_join.h"
#include "chaos/finding.h"

namespace quorate::chaos {
namespace {

// So long after its commit a program may still work on an input.
constexpr Micros kAtWork = std::chrono::seconds(15);
// Shorter than any delivery timeout in use.
constexpr Micros kLongFault = std::chrono::seconds(3);

}  // namespace

bool WasKilledAfter(const Evidence& evidence, MonoTime committed) {
  return std::ranges::any_of(evidence.failures, [committed](const Failure& one) {
    return one.what == kProgramKilled && one.until >= committed && one.at - committed <= kAtWork;
  });
}

bool WasCommittedInOutage(const Evidence& evidence, MonoTime committed) {
  const auto is_outage = [committed](const Failure& one) {
    return one.until - one.at >= kLongFault && one.at + kLongFault <= committed &&
           committed - one.until <= kAtWork;
  };
  return std::ranges::any_of(evidence.failures, is_outage) && !WasKilledAfter(evidence, committed);
}

StallSuspects SuspectsOfStall(const Evidence& evidence, MonoTime last_commit) {
  constexpr size_t kMostSuspects = 3;
  StallSuspects suspects;
  std::vector<std::string> names;
  for (const Failure& one : evidence.failures) {
    if (one.until + kLongFault < last_commit || one.at - last_commit > kAtWork) continue;
    suspects.has_address_change |= one.changes_address;
    if (names.size() < kMostSuspects && std::ranges::count(names, one.what) == 0)
      names.push_back(one.what);
  }
  suspects.text =
      names.empty() ? FailureBeside(evidence, last_commit) : absl::StrJoin(names, ", or ");
  return suspects;
}

std::string CauseBetween(const Evidence& evidence, MonoTime begin, MonoTime end) {
  std::string cause;
  Micros longest = kLongFault;
  for (const Failure& one : evidence.failures) {
    if (one.until < begin || one.at > end) continue;
    if (one.what == kProgramKilled) return one.what;
    if (one.until - one.at < longest) continue;
    longest = one.until - one.at;
    cause = one.what;
  }
  return cause;
}

}  // namespace quorate::chaos
