#include "sim/checkers/idle_checker.h"

#include "absl/strings/str_format.h"

namespace quorate::sim {

void IdleChecker::Check(const IdleMoment& begin, const IdleMoment& end) {
  const double seconds = end.seconds - begin.seconds;
  const auto events = static_cast<double>(end.events - begin.events);
  if (events > seconds * nodes_ * kEventsPerNodeAndSecond) {
    verdict_.Add("idle", absl::StrFormat("%.0f events in %.1f s without clients or faults", events,
                                         seconds));
  }
  if (end.share_state_end > begin.share_state_end)
    verdict_.Add("idle", "the share state topic grows without clients or faults");
  if (begin.term != end.term) {
    verdict_.Add("stability",
                 absl::StrFormat("term %d became %d without a fault", begin.term, end.term));
  }
  // A call for a move may arrive long after the fault that held it up.
  const bool moves = begin.is_moving || end.is_moving || begin.replicas != end.replicas;
  if (begin.in_sync != end.in_sync && !moves) {
    verdict_.Add("stability", absl::StrFormat("the ISRs had %d members and have %d without a fault",
                                              begin.in_sync, end.in_sync));
  }
}

}  // namespace quorate::sim
