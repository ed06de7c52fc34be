#include "node/health/pause_meter.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {

PauseMeter::PauseMeter(EventLoop* loop) : loop_(loop) {
  loop_->Post(guard_.Wrap([this] { Tick(); }));
}

void PauseMeter::Tick() {
  const MonoTime now = loop_->Now();
  {
    const MutexLock lock(&mu_);
    if (now > due_ && now - due_ >= kPeriod) {
      pause_begin_ = due_;
      pause_end_ = now;
    }
    due_ = now + kPeriod;
  }
  loop_->RunAfter(kPeriod, guard_.Wrap([this] { Tick(); }));
}

Micros PauseMeter::RunningTime(Micros span) const {
  const MutexLock lock(&mu_);
  const MonoTime now = loop_->clock().Now();
  const auto overlap = [since = now - span](MonoTime begin, MonoTime end) {
    return std::max(end, since) - std::max(begin, since);
  };
  Micros paused = overlap(pause_begin_, pause_end_);
  // After a pause, the caller's thread may run before the loop's.
  if (now > due_ && now - due_ >= kPeriod) paused += overlap(due_, now);
  QCHECK(paused >= Micros(0) && paused <= span);
  return span - paused;
}

}  // namespace quorate
