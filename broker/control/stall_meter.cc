#include "broker/control/stall_meter.h"

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/printable.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

StallMeter::StallMeter(const std::vector<EventLoop*>& loops, std::function<PendingIo()> oldest_io)
    : loops_(loops), oldest_io_(std::move(oldest_io)), silent_since_(loops.size()) {}

void StallMeter::Measure(pb::BrokerStall* out) {
  if (oldest_io_) {
    const PendingIo io = oldest_io_();
    out->set_io_ms(io.age / Millis(1));
    if (IsUtf8(io.path)) out->set_path(io.path);
    if (io.essential_age) out->set_essential_io_ms(*io.essential_age / Millis(1));
    for (const auto& [id, age] : io.directories) {
      if (age < Millis(1)) continue;
      auto* const directory = out->add_directories();
      directory->set_id(id.ToBytes());
      directory->set_io_ms(age / Millis(1));
    }
  }
  const MutexLock lock(&mu_);
  for (size_t i = 0; i < loops_.size(); ++i) {
    if (loops_[i]->OnLoop()) {
      if (silent_since_[i]) silent_since_[i] = loops_[i]->Now();
    } else if (const std::optional<MonoTime> since = silent_since_[i]) {
      out->set_loop_ms(std::max<int64_t>(out->loop_ms(), (loops_[i]->Now() - *since) / Millis(1)));
    } else {
      silent_since_[i] = loops_[i]->Now();
      loops_[i]->Post(guard_.Wrap([this, i] {
        const MutexLock lock_on_loop(&mu_);
        silent_since_[i].reset();
      }));
    }
  }
}

void StallMeter::NoteProgress() {
  const MutexLock lock(&mu_);
  for (size_t i = 0; i < loops_.size(); ++i) {
    if (silent_since_[i] && loops_[i]->OnLoop()) silent_since_[i] = loops_[i]->Now();
  }
}

}  // namespace quorate
