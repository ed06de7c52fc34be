#include "cli/chaos/try_session.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/runner/chaos_program.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

constexpr int kTryPollMs = 10;
// Results also appear without a request: in a database, or when a transaction completes.
constexpr Micros kReadAgain = Millis(200);
// Limits for an application that makes requests but no results.
constexpr int kMaxIdleTimeouts = 4;
constexpr int kMaxFruitlessStarts = 12;

}  // namespace

TrySession::TrySession(const TrySetup& setup, const std::optional<chaos::Aim>& aim)
    : setup_(setup),
      director_(
          &clock_, setup.work.topic(), aim, [this] { program_->Kill(); },
          [this] { program_->Signal(SIGSTOP); }) {}

absl::Status TrySession::Prepare(KeptCluster cluster, const std::string& folder) {
  const ClusterAccess brokers = ClusterAccess::WithoutLogin(cluster.bootstrap);
  ChaosHost::Options options;
  options.login = brokers;
  options.proxy.brokers = {ParseEndpoint(cluster.bootstrap).value()};
  options.proxy.director = &director_;
  options.nodes = {{NodeId(1), options.proxy.brokers[0]}};
  Q_ASSIGN_OR_RETURN(proxy_, ChaosHost::Start(options));
  control_.url = proxy_->url();
  Q_RETURN_IF_ERROR(WakeCoordinators(control_));
  // These two bypass the proxy: their requests are not the application's.
  if (!setup_.setup.empty())
    Q_RETURN_IF_ERROR(RunChaosSetup(InFolder(setup_.setup, folder), cluster));
  if (!setup_.rounds.empty()) {
    Q_ASSIGN_OR_RETURN(work_, ChaosWork::Start(setup_.work, brokers, Micros(0), cluster, folder));
  }
  cluster.bootstrap = proxy_->bootstrap();
  cluster.chaos_url = proxy_->url();
  program_ = std::make_unique<SweptProgram>(
      ProgramArguments(InFolder(setup_.program, folder), cluster),
      cluster.directory + "/program.log", /*may_finish=*/work_ == nullptr, control_, director_);
  return absl::OkStatus();
}

absl::StatusOr<bool> TrySession::Wait(Micros idle_timeout, absl::FunctionRef<bool()> done) {
  const MonoTime begin = Now();
  const int64_t starts = program_->starts();
  while (true) {
    Q_RETURN_IF_ERROR(program_->Keep());
    if (done()) return true;
    Q_RETURN_IF_ERROR(read_error_);
    const MonoTime now = Now();
    const MonoTime since = std::max(begin, last_result_);
    const bool is_crashing =
        !program_->Failure().empty() &&
        program_->starts() - std::max(starts, starts_at_last_result_) > kMaxFruitlessStarts;
    if (now - std::max(since, director_.progress().last_moment) > idle_timeout ||
        now - since > kMaxIdleTimeouts * idle_timeout || is_crashing)
      return false;
    if (stop_.Wait(kTryPollMs)) return absl::CancelledError("interrupted");
    longest_stall_ = std::max(longest_stall_, Now() - now);
  }
}

absl::Status TrySession::WaitAtMost(Micros time, absl::FunctionRef<bool()> done) {
  const MonoTime end = Now() + time;
  return Wait(time, [&] { return Now() >= end || done(); }).status();
}

absl::Status TrySession::Feed(int64_t count, bool is_closing) {
  const int64_t first = work_->inputs() + 1;
  Q_RETURN_IF_ERROR(work_->FeedMore(count, is_closing ? 0 : 1));
  const int64_t last = work_->inputs();
  if (last < first) return absl::OkStatus();
  director_.Note(first == last ? absl::StrFormat("input %d was sent", last)
                               : absl::StrFormat("inputs %d to %d were sent", first, last));
  results_read_ = fed_ = Now();
  return absl::OkStatus();
}

size_t TrySession::Missing() {
  if (!setup_.work.has_results()) {
    return std::ranges::all_of(ForEachInput("read"),
                               [this](const std::string& name) {
                                 return director_.HasPassed({name}) ||
                                        director_.HasPassed({name + " (2)"});
                               })
               ? 0
               : 1;
  }
  const size_t per_input =
      setup_.work.results.size() + (setup_.work.results_command.empty() ? 0 : 1);
  missing_ += (work_->inputs() - std::exchange(counted_inputs_, work_->inputs())) * per_input;
  const MonoTime now = Now();
  const bool has_news =
      director_.progress().last_work >= results_read_ && QuietFor() >= Millis(kTryPollMs);
  if (missing_ == 0 ||
      now - results_read_ < std::max(read_pause_, has_news ? Micros(0) : kReadAgain))
    return missing_;
  results_read_ = now;
  const absl::StatusOr<std::optional<size_t>> missing = work_->Missing();
  read_pause_ = std::min<Micros>(3 * (Now() - now), Millis(1000));
  read_error_.Update(missing.status());
  if (const size_t left = missing.value_or(std::nullopt).value_or(missing_); left < missing_) {
    missing_ = left;
    last_result_ = Now();
    starts_at_last_result_ = program_->starts();
  }
  return missing_;
}

std::set<std::string> TrySession::ForEachInput(const std::string& verb) const {
  std::set<std::string> names;
  for (int64_t i = 1; i <= work_->inputs(); ++i)
    names.insert(absl::StrFormat("%s %s:%d", verb, setup_.work.topic(), i));
  return names;
}

Micros TrySession::QuietFor() const {
  return Now() - std::max({director_.progress().last_work, fed_, last_result_});
}

absl::Status TrySession::Tell(const std::string& failure) const {
  return control_.Ask("POST", "/v1/failures", failure).status();
}

}  // namespace quorate
