// chaos/service/planned_calls.h
//
// PlannedCalls carries out the `dependency` steps of a plan, one at a time.
//
// Thread-safe: the plan arms it, and the proxies' loop asks.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/mutex.h"
#include "chaos/service/dependency_proxy.h"

namespace quorate::chaos {

// Lets all calls pass, except the next one after Arm.
class PlannedCalls final : public DependencyDirector {
 public:
  // `clock` outlives it.
  explicit PlannedCalls(const Clock* clock) : clock_(*clock) {}

  // The next call to `dependency` has this fate, and the dependency is then unreachable for
  // `outage`. With kHang, all calls hang for that time instead.
  void Arm(std::string dependency, Fate fate, Micros outage);
  // From the next call to `dependency` in a known protocol on, such calls get an error for `time`.
  void ArmErrors(std::string dependency, int http_status, Micros time);
  void Disarm();
  bool has_struck() const;

  // DependencyDirector
  bool IsReachable(std::string_view dependency) override;
  std::string ErrorFor(const Call& call) override;
  Fate OnCall(const Call& call) override;
  Micros HangTime() override;
  void OnDoomedResponse() override {}

 private:
  const Clock& clock_;
  mutable Mutex mu_;
  std::string dependency_ ABSL_GUARDED_BY(mu_);
  Fate fate_ ABSL_GUARDED_BY(mu_) = Fate::kPass;
  int http_status_ ABSL_GUARDED_BY(mu_) = 0;  // 0: no errors are armed
  Micros outage_ ABSL_GUARDED_BY(mu_){0};
  bool has_struck_ ABSL_GUARDED_BY(mu_) = false;
  MonoTime outage_end_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate::chaos
