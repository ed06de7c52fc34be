#include "chaos/sweep/script.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"

namespace quorate::chaos {
namespace {

constexpr int64_t kAtOnce = 3;
constexpr int64_t kClosing = 4;
constexpr Micros kLeastCalm = std::chrono::milliseconds(700);
// Libraries pause for up to some seconds before they ask again.
constexpr Micros kLeastPatience = std::chrono::seconds(10);

}  // namespace

std::vector<int64_t> RoundsFor(int64_t inputs, int64_t available) {
  QCHECK_GE(inputs, 1);
  QCHECK_GE(available, 2);
  inputs = std::min(inputs, available - 1);
  const int64_t single = inputs > kAtOnce ? inputs - kAtOnce : inputs;
  std::vector<int64_t> rounds;
  for (int64_t sent = 1; sent <= single; ++sent) rounds.push_back(sent);
  if (single < inputs) rounds.push_back(inputs);
  rounds.push_back(std::min(inputs + kClosing, available));
  return rounds;
}

Script ScriptOf(const TryResult& first, const TryResult& second, int32_t closing,
                bool has_services) {
  std::set<std::string> again;
  for (const Moment& moment : second.moments)
    again.insert(moment.names.begin(), moment.names.end());
  Script script;
  std::map<std::string, size_t> of_kind;
  for (Moment moment : first.moments) {
    if (moment.is_read()) script.consumers.insert(moment.service);
    const bool is_closing = closing > 0 && moment.round == closing;
    std::erase_if(moment.names,
                  [&again](const std::string& name) { return !again.contains(name); });
    script.rounds[moment.round].insert(moment.names.begin(), moment.names.end());
    if (is_closing) continue;
    if (moment.names.empty()) {
      ++script.unsteady;
    } else if (has_services && moment.service.empty()) {
      ++script.ownerless;
    } else if (closing == 0 && ++of_kind[moment.kind()] > Script::kMostOfAKind) {
      ++script.alike;
    } else {
      script.moments.push_back(std::move(moment));
    }
  }
  const Micros slowest = std::max(first.slowest, second.slowest);
  script.calm = std::max(kLeastCalm, slowest * 3 / 2);
  script.patience = std::max(kLeastPatience, 4 * (std::max(first.start, second.start) + slowest));
  return script;
}

}  // namespace quorate::chaos
