#include "chaos/sweep/tally.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <tuple>
#include <utility>

#include "base/json_parse.h"

namespace quorate::chaos {
namespace {

constexpr int kMostRuns = 2;

// For each moment, how many of its kind are tried before it: the first, the last, then the others.
std::vector<size_t> RanksOf(const std::vector<Moment>& moments) {
  std::map<std::string, std::vector<size_t>> kinds;
  for (size_t i = 0; i < moments.size(); ++i)
    kinds[moments[i].kind() + (moments[i].backlog > 0 ? " (backlog)" : "")].push_back(i);
  std::vector<size_t> ranks(moments.size());
  for (auto& [kind, same] : kinds) {
    if (same.size() > 2) std::rotate(same.begin() + 1, same.end() - 1, same.end());
    for (size_t rank = 0; rank < same.size(); ++rank) ranks[same[rank]] = rank;
  }
  return ranks;
}

}  // namespace

const char* WordFor(Outcome outcome) {
  constexpr const char* kWords[] = {"left-out", "not-reached", "not-judged", "skipped",
                                    "survived", "accepted",    "failed"};
  return kWords[static_cast<size_t>(outcome)];
}

Outcome OutcomeOf(const std::vector<AcceptedFinding>& accepted, TryResult* result) {
  if (!result->not_judged.empty()) return Outcome::kNotJudged;
  if (result->verdict.empty()) return Outcome::kNotReached;
  if (Accept(accepted, &result->verdict) > 0) return Outcome::kFailed;
  if (!result->skipped.empty()) return Outcome::kSkipped;
  return ParseOwnJson(result->verdict)["findings"].empty() ? Outcome::kSurvived
                                                           : Outcome::kAccepted;
}

Tally::Tally(std::vector<Moment> moments, std::optional<Mishap> only,
             std::vector<AcceptedFinding> accepted)
    : moments_(std::move(moments)), accepted_(std::move(accepted)) {
  for (size_t i = 0; i < moments_.size(); ++i) {
    for (const Mishap mishap : moments_[i].mishaps()) {
      if (only && mishap != *only) continue;
      Try& one = tries_.emplace_back();
      one.moment = i;
      one.aim = {moments_[i].name(), mishap, moments_[i].backlog, moments_[i].delay,
                 moments_[i].origin};
    }
  }
  waiting_.resize(tries_.size());
  std::iota(waiting_.begin(), waiting_.end(), 0);
  const std::vector<size_t> ranks = RanksOf(moments_);
  const auto turn = [&](size_t index) {
    const Try& one = tries_[index];
    return std::tuple(ranks[one.moment], !moments_[one.moment].is_work(), one.aim.mishap);
  };
  std::stable_sort(waiting_.begin(), waiting_.end(),
                   [&](size_t a, size_t b) { return turn(a) < turn(b); });
  // Each kind of failure comes once before any comes again.
  std::map<Mishap, size_t> firsts;
  for (const size_t index : waiting_) firsts.emplace(tries_[index].aim.mishap, index);
  std::ranges::stable_partition(
      waiting_, [&](size_t index) { return firsts[tries_[index].aim.mishap] == index; });
}

std::optional<size_t> Tally::Next() {
  if (waiting_.empty()) return std::nullopt;
  const size_t next = waiting_.front();
  waiting_.pop_front();
  return next;
}

void Tally::Take(size_t index, TryResult result) {
  Try& one = tries_[index];
  const Outcome outcome = OutcomeOf(accepted_, &result);
  ++one.runs;
  one.judged += outcome >= Outcome::kSurvived;
  one.failures += outcome == Outcome::kFailed;
  if (outcome > one.outcome) {
    one.outcome = outcome;
    one.result = std::move(result);
  }
  const bool is_settled = outcome >= Outcome::kSkipped && outcome != Outcome::kFailed;
  if (!is_settled && one.runs < kMostRuns) waiting_.push_front(index);
}

int64_t Tally::CountTried() const {
  return std::ssize(tries_) - Count(Outcome::kLeftOut) - Count(Outcome::kSkipped);
}

int64_t Tally::Count(Outcome outcome) const {
  return std::count_if(tries_.begin(), tries_.end(),
                       [outcome](const Try& one) { return one.outcome == outcome; });
}

}  // namespace quorate::chaos
