#include "chaos/service/planned_calls.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "chaos/service/error_response.h"

namespace quorate::chaos {

void PlannedCalls::Arm(std::string dependency, Fate fate, Micros outage) {
  QCHECK(fate != Fate::kPass);
  const MutexLock lock(&mu_);
  dependency_ = std::move(dependency);
  fate_ = fate;
  outage_ = outage;
  has_struck_ = false;
}

void PlannedCalls::ArmErrors(std::string dependency, int http_status, Micros time) {
  QCHECK_GT(http_status, 0);
  const MutexLock lock(&mu_);
  dependency_ = std::move(dependency);
  http_status_ = http_status;
  outage_ = time;
  has_struck_ = false;
}

std::string PlannedCalls::ErrorFor(const Call& call) {
  const MutexLock lock(&mu_);
  if (http_status_ == 0 || call.dependency != dependency_) return "";
  std::string error = ErrorResponseTo(call.bytes, http_status_);
  if (!error.empty() && !std::exchange(has_struck_, true)) outage_end_ = clock_.Now() + outage_;
  return clock_.Now() < outage_end_ ? error : "";
}

void PlannedCalls::Disarm() {
  const MutexLock lock(&mu_);
  if (std::exchange(http_status_, 0) != 0) has_struck_ = false;
  fate_ = Fate::kPass;
}

bool PlannedCalls::has_struck() const {
  const MutexLock lock(&mu_);
  return has_struck_;
}

bool PlannedCalls::IsReachable(std::string_view dependency) {
  const MutexLock lock(&mu_);
  return !has_struck_ || http_status_ != 0 || fate_ == Fate::kHang || dependency != dependency_ ||
         clock_.Now() >= outage_end_;
}

DependencyDirector::Fate PlannedCalls::OnCall(const Call& call) {
  const MutexLock lock(&mu_);
  if (fate_ == Fate::kPass || call.dependency != dependency_) return Fate::kPass;
  if (!std::exchange(has_struck_, true)) outage_end_ = clock_.Now() + outage_;
  if (fate_ == Fate::kHang) return clock_.Now() < outage_end_ ? fate_ : Fate::kPass;
  return std::exchange(fate_, Fate::kPass);
}

Micros PlannedCalls::HangTime() {
  const MutexLock lock(&mu_);
  return std::max(outage_end_ - clock_.Now(), Micros(0));
}

}  // namespace quorate::chaos
