#include "chaos/workload/live_workload.h"

#include <utility>

#include "base/status_macros.h"

namespace quorate::sim {

LiveWorkload::LiveWorkload(const WorkloadOptions& options, const WorkloadAccess& access,
                           std::function<bool()> interrupted)
    : interrupted_(std::move(interrupted)), live_("workload", access) {
  loop_.Run(
      [&] { workload_ = std::make_unique<Workload>(live_.loop(), live_.network(), options); });
}

LiveWorkload::~LiveWorkload() { live_.Stop(); }

absl::StatusOr<std::unique_ptr<LiveWorkload>> LiveWorkload::Start(
    const WorkloadOptions& options, const WorkloadAccess& access,
    std::function<bool()> interrupted) {
  std::unique_ptr<LiveWorkload> live(new LiveWorkload(options, access, std::move(interrupted)));
  std::vector<Phase> phases;
  live->loop_.Run([&] { phases = live->workload_->Opening(); });
  Q_ASSIGN_OR_RETURN(const std::string missing, live->Go(phases, /*stops_at_first=*/true));
  if (!missing.empty()) return absl::UnavailableError(missing);
  return live;
}

absl::StatusOr<std::string> LiveWorkload::Go(const std::vector<Phase>& phases,
                                             bool stops_at_first) {
  std::string first;
  for (const Phase& phase : phases) {
    Micros patience{0};
    loop_.Run([&] {
      phase.begin();
      patience = workload_->PatienceFor(phase);
    });
    if (!phase.missing) continue;
    bool ended = false;
    const std::string missing = loop_.Await(
        [&] {
          ended = interrupted_();
          return ended ? "" : phase.missing();
        },
        patience);
    if (ended) return absl::CancelledError("interrupted");
    if (missing.empty()) continue;
    if (first.empty()) first = missing;
    if (stops_at_first) break;
    loop_.Run([&] { workload_->OnBroken(phase, missing); });
  }
  return first;
}

void LiveWorkload::OnFailure(const std::string& kind) {
  loop_.Run([&] { workload_->OnFailure(kind); });
}

void LiveWorkload::BeginExpiry() {
  loop_.Run([&] { workload_->BeginExpiry(); });
}

void LiveWorkload::EndExpiry() {
  loop_.Run([&] { workload_->EndExpiry(); });
}

void LiveWorkload::Storm(Micros time) {
  loop_.Run([&] { workload_->Storm(time); });
}

absl::StatusOr<WorkloadOutcome> LiveWorkload::Finish() {
  std::vector<Phase> phases;
  loop_.Run([&] { phases = workload_->Closing(); });
  Q_RETURN_IF_ERROR(Go(phases, /*stops_at_first=*/false).status());
  return OutcomeSoFar();
}

WorkloadOutcome LiveWorkload::OutcomeSoFar() {
  WorkloadOutcome outcome;
  loop_.Run([&] { outcome = workload_->Outcome(); });
  return outcome;
}

}  // namespace quorate::sim
