#include "cli/chaos/probe_session.h"

#include <chrono>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/results/timeline_html.h"
#include "cli/chaos/stop_requests.h"
#include "cli/terminal/output.h"
#include "client/blocking/admin_client.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

constexpr Micros kProbeStartTimeout = std::chrono::seconds(30);
// It lets the first connections settle, and measures the round trip.
constexpr Micros kProbeWarmUp = std::chrono::seconds(1);
constexpr Micros kProgressPause = Millis(100);
// Longer than a request's timeout and the failover after it.
constexpr Micros kAuditTimeout = std::chrono::seconds(60);

}  // namespace

absl::StatusOr<sim::WorkloadAccess> DirectAccess(const ClientSecurity& security) {
  sim::WorkloadAccess access;
  if (security.uses_sasl()) access.login = security.credentials();
  if (security.uses_tls()) {
    Q_ASSIGN_OR_RETURN(access.tls, TlsContext::Make(security.tls()));
  }
  return access;
}

absl::StatusOr<std::vector<Endpoint>> ParseServers(const std::string& list) {
  std::vector<Endpoint> servers;
  for (const std::string& server : SplitList(list)) {
    const std::optional<Endpoint> at = ParseServer(server);
    if (!at) {
      return absl::InvalidArgumentError(
          absl::StrFormat("--bootstrap-server %s: HOST:PORT is expected", Printable(server)));
    }
    servers.push_back(*at);
  }
  if (servers.empty()) return absl::InvalidArgumentError("--bootstrap-server names no server");
  return servers;
}

ProbeSession::ProbeSession(const verify::ProbeOptions& options, const sim::WorkloadAccess& access)
    : live_("verify", access) {
  live_.Run([&] { probe_.emplace(live_.loop(), live_.network(), options).Start(); });
}

absl::Status ProbeSession::Start() {
  verify::Probe::Pending pending;
  const auto is_waiting = [&] {
    pending = probe_->PendingStart();
    return pending.is_refused || StopRequests() > 0 ? "" : pending.text;
  };
  live_.Await(is_waiting, kProbeStartTimeout);
  if (StopRequests() > 0) return absl::CancelledError("interrupted");
  if (!pending.text.empty() && !pending.is_optional)
    return absl::FailedPreconditionError(pending.text);
  live_.Await([] { return "warm-up"; }, kProbeWarmUp);
  if (StopRequests() > 0) return absl::CancelledError("interrupted");
  std::vector<std::string> skipped;
  live_.Run([&] {
    probe_->Begin();
    skipped = probe_->not_checked();
  });
  for (const std::string& what : skipped) SayOnStderr("Skipping " + Printable(what));
  return absl::OkStatus();
}

void ProbeSession::ShowProgress(const char* stage) {
  std::vector<std::string> lines;
  std::string status;
  live_.Run([&] {
    const verify::ClusterTimeline& timeline = probe_->cluster().timeline();
    const verify::TimeBase& time = probe_->cluster().time();
    for (; shown_events_ < timeline.events().size(); ++shown_events_) {
      const verify::ClusterEvent& event = timeline.events()[shown_events_];
      // A moment of silence is over when it is noticed, and only the report lists it.
      const auto next = shown_events_ + 1;
      if (event.kind == verify::ClusterEvent::Kind::kSilent && next < timeline.events().size() &&
          timeline.events()[next].kind == verify::ClusterEvent::Kind::kReachable &&
          timeline.events()[next].broker == event.broker) {
        ++shown_events_;
        continue;
      }
      if (event.partition.topic.empty()) lines.push_back(time.Text(event.at) + "  " + event.Text());
    }
    const auto is_up = [](const auto& one) { return one.second.is_listed && !one.second.failure; };
    const MonoTime now = clock_.Now();
    status =
        absl::StrFormat("%s %s | %d of %d brokers up | %d records | %s, longest %s",
                        chaos::MinutesText(time.ElapsedMs(now)), stage,
                        std::ranges::count_if(timeline.brokers(), is_up), timeline.brokers().size(),
                        probe_->figures().written, Counted(probe_->gaps().count(), "gap"),
                        verify::SecondsText(probe_->gaps().Longest(now).length));
  });
  // Not on the loop, because a terminal can block.
  for (const std::string& line : lines) SayOnStderr("verify | " + Printable(line));
  status_.Show(status);
}

void ProbeSession::Watch(absl::FunctionRef<bool()> is_over) {
  while (!is_over()) {
    ShowProgress("watching");
    live_.Await([] { return "pause"; }, kProgressPause);
  }
}

bool ProbeSession::AreBack(const std::vector<int32_t>& removed) {
  std::set<int32_t> missing = live_.Run([&] { return probe_->NotBack(); });
  for (const int32_t id : removed) missing.erase(id);
  return missing.empty();
}

verify::Observation ProbeSession::Finish() {
  SayOnStderr("Reading everything back");
  const int requests = StopRequests();
  live_.Run([&] { probe_->BeginAudit(); });
  int64_t progress = -1;
  MonoTime deadline;
  const auto pending = [&] {
    const int64_t now = probe_->audit_progress();
    if (std::exchange(progress, now) != now) deadline = clock_.Now() + kAuditTimeout;
    const verify::Probe::Pending left = probe_->PendingAudit();
    return left.is_refused ? "" : left.text;
  };
  while (!live_.Await(pending, kProgressPause).empty() && clock_.Now() < deadline &&
         StopRequests() <= std::max(requests, 1)) {
    ShowProgress("reading back");
  }
  ShowProgress("done");
  status_.Clear();
  return live_.Run([&] { return probe_->Finish(); });
}

std::vector<std::string> ProbeSession::Groups() {
  return live_.Run([&] { return probe_->Groups(); });
}

std::vector<Endpoint> ProbeSession::Brokers() {
  std::vector<Endpoint> brokers;
  live_.Run([&] {
    for (const auto& [id, broker] : probe_->cluster().timeline().brokers()) {
      if (broker.is_listed && !broker.failure) brokers.push_back(broker.address);
    }
  });
  return brokers;
}

}  // namespace quorate
