#include "chaos/workload/live_workload.h"

#include <utility>

#include "base/status_macros.h"

namespace quorate::sim {

LiveWorkload::LiveWorkload(const WorkloadOptions& options, const WorkloadAccess& access,
                           std::function<bool()> interrupted)
    : interrupted_(std::move(interrupted)), live_("workload", access) {
  live_.Run(
      [&] { workload_ = std::make_unique<Workload>(live_.loop(), live_.network(), options); });
}

LiveWorkload::~LiveWorkload() { live_.Stop(); }

absl::StatusOr<std::unique_ptr<LiveWorkload>> LiveWorkload::Start(
    const WorkloadOptions& options, const WorkloadAccess& access,
    std::function<bool()> interrupted) {
  std::unique_ptr<LiveWorkload> live(new LiveWorkload(options, access, std::move(interrupted)));
  Q_ASSIGN_OR_RETURN(const std::string missing,
                     live->Go(live->Invoke(&Workload::Opening), /*stops_at_first=*/true));
  if (!missing.empty()) return absl::UnavailableError(missing);
  return live;
}

absl::StatusOr<std::string> LiveWorkload::Go(const std::vector<Phase>& phases,
                                             bool stops_at_first) {
  std::string first;
  for (const Phase& phase : phases) {
    live_.Run(phase.begin);
    if (!phase.missing) continue;
    bool ended = false;
    const std::string missing = live_.Await(
        [&] {
          ended = interrupted_();
          return ended ? "" : phase.missing();
        },
        Invoke(&Workload::PatienceFor, phase));
    if (ended) return absl::CancelledError("interrupted");
    if (missing.empty()) continue;
    if (first.empty()) first = missing;
    if (stops_at_first) break;
    Invoke(&Workload::OnBroken, phase, missing);
  }
  return first;
}

absl::StatusOr<WorkloadOutcome> LiveWorkload::Finish() {
  Q_RETURN_IF_ERROR(Go(Invoke(&Workload::Closing), /*stops_at_first=*/false).status());
  return Invoke(&Workload::Outcome);
}

}  // namespace quorate::sim
