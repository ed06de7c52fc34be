#include "chaos/service/planned_calls.h"

#include <utility>

#include "base/check.h"

namespace quorate::chaos {

void PlannedCalls::Arm(std::string dependency, Fate fate, Micros outage) {
  QCHECK(fate != Fate::kPass);
  const MutexLock lock(&mu_);
  dependency_ = std::move(dependency);
  fate_ = fate;
  outage_ = outage;
  has_struck_ = false;
}

void PlannedCalls::Disarm() {
  const MutexLock lock(&mu_);
  fate_ = Fate::kPass;
}

bool PlannedCalls::has_struck() const {
  const MutexLock lock(&mu_);
  return has_struck_;
}

bool PlannedCalls::IsReachable(std::string_view dependency) {
  const MutexLock lock(&mu_);
  return !has_struck_ || dependency != dependency_ || clock_.Now() >= outage_end_;
}

DependencyDirector::Fate PlannedCalls::OnCall(const Call& call) {
  const MutexLock lock(&mu_);
  if (fate_ == Fate::kPass || call.dependency != dependency_) return Fate::kPass;
  has_struck_ = true;
  outage_end_ = clock_.Now() + outage_;
  return std::exchange(fate_, Fate::kPass);
}

}  // namespace quorate::chaos
