#include "cli/chaos/try_session.h"

#include <algorithm>
#include <csignal>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/runner/chaos_program.h"
#include "cli/chaos/chaos_verdict.h"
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
    : service_(setup.service),
      director_(
          &clock_, service_.options.topic(), aim,
          [this](const std::string& name) { services_.Of(name).Kill(); },
          [this](const std::string& name) { services_.Of(name).Signal(SIGSTOP); },
          service_.options.has_inputs() ? &service_.inputs : nullptr) {}

// The proxies call the application.
TrySession::~TrySession() {
  proxy_.reset();
  workspace_.reset();
}

absl::Status TrySession::Prepare(KeptCluster cluster, const std::string& folder) {
  const ClusterAccess brokers = ClusterAccess::WithoutLogin(cluster.bootstrap);
  ChaosHost::Options options;
  options.login = brokers;
  options.proxy.brokers = {ParseEndpoint(cluster.bootstrap).value()};
  options.proxy.director = &director_;
  options.is_watching = false;
  options.nodes = {{NodeId(1), options.proxy.brokers[0]}};
  Q_ASSIGN_OR_RETURN(proxy_, ChaosHost::Start(options));
  control_.url = proxy_->url();
  Q_RETURN_IF_ERROR(WakeCoordinators(control_));
  const std::vector<chaos::ServiceProcess> processes = options_.Processes();
  if (processes.size() > 1) Q_RETURN_IF_ERROR(control_.Ask("POST", "/v1/services").status());
  Q_ASSIGN_OR_RETURN(workspace_, Workspace::Open(options_, folder, &director_));
  KeptCluster proxied = cluster;
  proxied.bootstrap = proxy_->bootstrap();
  // It may write the address into a file of the service. Its own requests get no faults.
  if (!options_.setup.empty())
    Q_RETURN_IF_ERROR(RunChaosSetup(workspace_->ForCommand(options_.setup), proxied));
  proxy_->Watch();
  // The test's own requests bypass the proxy.
  Q_RETURN_IF_ERROR(CreateServiceTopics(options_, brokers));
  if (options_.has_inputs()) {
    const auto on_accepted = [this](int64_t number) {
      for (const SweptProgram& one : services_.all()) director_.OnAccepted(one.name(), number);
    };
    Q_ASSIGN_OR_RETURN(
        work_, ServiceWork::Start(service_, {brokers, cluster, workspace_.get(), on_accepted}));
  }
  cluster.bootstrap = proxy_->bootstrap();
  cluster.chaos_url = proxy_->url();
  for (const chaos::ServiceProcess& one : processes) {
    services_.Add({one.name, ProgramArguments(workspace_->ForService(one), cluster),
                   ProgramArguments(workspace_->ForService(one, /*is_second=*/true), cluster),
                   absl::StrFormat("%s/program%s.log", cluster.directory, one.name),
                   /*may_finish=*/work_ == nullptr},
                  control_, director_);
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> TrySession::Wait(Micros idle_timeout, absl::FunctionRef<bool()> done) {
  const MonoTime begin = Now();
  const int64_t starts = services_.starts();
  while (true) {
    Q_RETURN_IF_ERROR(services_.Keep());
    if (work_ != nullptr) Q_RETURN_IF_ERROR(work_->Poll());
    if (done()) return true;
    Q_RETURN_IF_ERROR(read_error_);
    const MonoTime now = Now();
    const MonoTime since = std::max(begin, last_result_);
    const bool is_crashing =
        !services_.Failure().empty() &&
        services_.starts() - std::max(starts, starts_at_last_result_) > kMaxFruitlessStarts;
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
  const int64_t reserve = is_closing ? 0 : 1;
  director_.OnInputsSent(work_->inputs() + std::min(count, work_->unsent() - reserve));
  Q_RETURN_IF_ERROR(work_->FeedMore(count, reserve));
  const int64_t last = work_->inputs();
  if (last < first) return absl::OkStatus();
  director_.Note(first == last ? absl::StrFormat("input %d was sent", last)
                               : absl::StrFormat("inputs %d to %d were sent", first, last));
  results_read_ = fed_ = Now();
  return absl::OkStatus();
}

size_t TrySession::Untaken() {
  if (!options_.produces_inputs()) return work_->unaccepted();
  while (listed_inputs_ < work_->inputs())
    unread_.push_back(absl::StrFormat("read %s:%d", options_.topic(), ++listed_inputs_));
  std::erase_if(unread_, [this](const std::string& name) {
    return director_.HasPassed({name}) || director_.HasPassed({name + " (2)"});
  });
  return unread_.size();
}

bool TrySession::IsDrained(Micros quiet) {
  if (QuietFor() < quiet || Now() < next_pending_check_ || Untaken() > 0) return false;
  const absl::StatusOr<std::string> verdict = AskForVerdict(control_, "", "");
  read_error_.Update(verdict.status());
  const bool is_drained = verdict.ok() && ParseOwnJson(*verdict)["records_pending"] == 0;
  if (!is_drained) next_pending_check_ = Now() + 2 * kReadAgain;
  return is_drained;
}

absl::Status TrySession::Drain(Micros idle_timeout) {
  // Only committed offsets prove that an application has finished.
  const bool has_offsets = options_.produces_inputs() && director_.progress().is_member;
  const Micros quiet = has_offsets ? kAutoCommit / 4 : kAutoCommit;
  chaos::ResultCounts counts;
  const auto is_drained = [&] {
    if (Now() - results_read_ < 2 * kReadAgain) return false;
    const absl::StatusOr<chaos::ResultCounts> now = work_->Counts();
    results_read_ = Now();
    if (!absl::IsUnavailable(now.status())) read_error_.Update(now.status());
    if (now.ok() && std::exchange(counts, *now) != *now) last_result_ = Now();
    return IsDrained(quiet);
  };
  return Wait(idle_timeout, is_drained).status();
}

size_t TrySession::Missing() {
  if (!options_.has_results()) return Untaken();
  const size_t per_input = options_.results.size() + (options_.results_command.empty() ? 0 : 1);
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
    starts_at_last_result_ = services_.starts();
  }
  return missing_;
}

std::set<std::string> TrySession::ForEachInput(const std::string& verb) const {
  std::set<std::string> names;
  for (int64_t i = 1; i <= work_->inputs(); ++i)
    names.insert(absl::StrFormat("%s %s:%d", verb, options_.topic(), i));
  return names;
}

Micros TrySession::QuietFor() const {
  return Now() - std::max({director_.progress().last_work, fed_, last_result_});
}

absl::Status TrySession::Tell(const std::string& failure) const {
  return control_.Ask("POST", "/v1/failures", failure).status();
}

}  // namespace quorate
