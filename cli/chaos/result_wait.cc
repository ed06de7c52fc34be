#include "cli/chaos/result_wait.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_verdict.h"

namespace quorate {
namespace {

// An application that gets one result for each request timeout would need hours to catch up.
constexpr size_t kLeastProgress = 15;
constexpr Micros kCrawlTime = std::chrono::minutes(3);

}  // namespace

absl::StatusOr<std::string> VerdictOn(const ChaosControl& control, ServiceWork* work,
                                      const std::string& failure) {
  if (work == nullptr) return AskForVerdict(control, "", failure);
  Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> works, work->Works());
  return AskForVerdict(control, chaos::WorksJson(works), failure);
}

absl::StatusOr<std::string> ResultWait::WarmUp(int64_t inputs) {
  constexpr Millis kStartTimeout{20'000};
  constexpr Millis kResultTimeout{10'000};
  constexpr Millis kPause{200};
  QCHECK(work_ != nullptr && work_->inputs() == 0);
  for (const MonoTime end = clock_.Now() + kStartTimeout; service_.produces_inputs();) {
    Q_ASSIGN_OR_RETURN(const auto read, control_.Texts("/v1/clients", "topics_read"));
    if (std::ranges::count(read, service_.topic()) > 0) break;
    if (clock_.Now() >= end) return "";
    Q_RETURN_IF_ERROR(idle_(kPause));
  }
  Q_RETURN_IF_ERROR(work_->FeedMore(inputs));
  Q_ASSIGN_OR_RETURN(const bool is_complete, Await(3 * kResultTimeout, kResultTimeout));
  if (!is_complete && !service_.produces_inputs() && work_->unaccepted() > 0)
    return "  input    the application did not accept " + work_->Refusal();
  // A stall is left to the verdict.
  if (is_complete || (service_.produces_inputs() && !AreLost())) return "";
  return work_->Mismatch(control_, /*is_baseline=*/false);
}

absl::Status ResultWait::AwaitAll() {
  // Longer than the usual session timeout (45 s) and transaction timeout (60 s, with the calm).
  constexpr Micros kStallTimeout = std::chrono::seconds(60);
  // Without either, it only has to exceed a request timeout of 30 s.
  constexpr Micros kWriterStallTimeout = std::chrono::seconds(35);
  constexpr Micros kLossTimeout = std::chrono::seconds(5);
  QCHECK(work_ != nullptr);
  Q_RETURN_IF_ERROR(work_->FeedMore(0));
  Q_ASSIGN_OR_RETURN(const auto groups, control_.Texts("/v1/clients", "groups"));
  Q_ASSIGN_OR_RETURN(const auto ids, control_.Texts("/v1/clients", "transactional_ids"));
  const bool only_writes = !service_.produces_inputs() && groups.empty() && ids.empty();
  return Await(only_writes ? kWriterStallTimeout : kStallTimeout, kLossTimeout).status();
}

absl::StatusOr<bool> ResultWait::Await(Micros stall_timeout, Micros loss_timeout) {
  const Micros least = std::chrono::seconds(service_.stall_timeout);
  size_t fewest = SIZE_MAX;
  std::pair<MonoTime, size_t> mark(clock_.Now(), SIZE_MAX);
  Micros pause = Millis(250);
  for (MonoTime news = clock_.Now(); clock_.Now() - news < std::max(stall_timeout, least);) {
    Q_ASSIGN_OR_RETURN(const std::optional<size_t> missing, Outstanding());
    if (missing == size_t{0}) return true;
    if (missing.value_or(fewest) < fewest) news = clock_.Now();
    fewest = std::min(fewest, missing.value_or(fewest));
    if (mark.second == SIZE_MAX || mark.second - fewest >= kLeastProgress)
      mark = {clock_.Now(), fewest};
    if (least == Micros(0) && fewest > kLeastProgress && clock_.Now() - mark.first >= kCrawlTime)
      break;
    if (clock_.Now() - news >= std::max(loss_timeout, least) && AreLost()) break;
    Q_RETURN_IF_ERROR(idle_(std::exchange(pause, std::min<Micros>(2 * pause, Millis(1000)))));
  }
  return false;
}

absl::StatusOr<std::optional<size_t>> ResultWait::Outstanding() {
  work_->ForgetViolation();
  std::optional<size_t> missing;
  if (service_.has_results() || !service_.produces_inputs()) {
    Q_ASSIGN_OR_RETURN(missing, work_->Missing());
  } else {
    Q_ASSIGN_OR_RETURN(missing, Pending(/*with_fetched=*/false));
  }
  if (missing != size_t{0}) return missing;
  Q_ASSIGN_OR_RETURN(const bool holds, work_->Verify());
  return holds ? 0 : 1;
}

absl::StatusOr<size_t> ResultWait::Pending(bool with_fetched) {
  Q_ASSIGN_OR_RETURN(const std::string text, VerdictOn(control_, work_, ""));
  const nlohmann::json verdict = ParseOwnJson(text);
  size_t pending = with_fetched ? verdict.value("records_pending", size_t{0}) : 0;
  for (const nlohmann::json& finding : verdict["findings"]) {
    if (finding["kind"] == "stopped") pending += finding.value("records", size_t{0});
  }
  return pending;
}

bool ResultWait::AreLost() {
  const auto ids = control_.Texts("/v1/clients", "transactional_ids");
  return service_.produces_inputs() && ids.ok() && ids->size() <= 1 &&
         Pending(/*with_fetched=*/!service_.verify_command.empty()).value_or(1) == 0;
}

}  // namespace quorate
