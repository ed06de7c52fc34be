#include "broker/auth/summed_log.h"

#include "absl/strings/str_format.h"
#include "base/event_loop.h"

namespace quorate {

void SummedLog::Add(const std::string& line) {
  if (const auto known = again_.find(line); known != again_.end()) {
    ++known->second;
  } else if (again_.size() == kMostLines) {
    ++others_;
  } else {
    if (again_.empty()) SumUpLater();
    again_[line] = 0;
    write_(line);
  }
}

void SummedLog::SumUpLater() {
  loop_->RunAfter(kInterval, guard_.Wrap([this] { SumUp(); }));
}

void SummedLog::SumUp() {
  std::erase_if(again_, [](const auto& entry) { return entry.second == 0; });
  for (auto& [line, times] : again_) {
    write_(absl::StrFormat("%s (%d more in the last minute)", line, std::exchange(times, 0)));
  }
  if (others_ > 0) {
    write_(absl::StrFormat("%s of the last minute that were not written one by one: %d", things_,
                           std::exchange(others_, 0)));
  }
  if (!again_.empty()) SumUpLater();
}

}  // namespace quorate
