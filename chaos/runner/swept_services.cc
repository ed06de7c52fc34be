#include "chaos/runner/swept_services.h"

#include <algorithm>

#include "base/check.h"
#include "base/status_macros.h"

namespace quorate {

SweptProgram& SweptServices::Of(const std::string& name) {
  QCHECK(!all_.empty());
  const auto found = std::ranges::find(all_, name, &SweptProgram::name);
  return found == all_.end() ? all_.front() : *found;
}

absl::Status SweptServices::Keep() {
  for (SweptProgram& one : all_) Q_RETURN_IF_ERROR(one.Keep());
  return absl::OkStatus();
}

void SweptServices::End() {
  for (SweptProgram& one : all_) one.End();
}

int64_t SweptServices::starts() const {
  int64_t starts = 0;
  for (const SweptProgram& one : all_) starts += one.starts();
  return starts;
}

bool SweptServices::have_finished() const {
  return std::ranges::all_of(all_, &SweptProgram::has_finished);
}

std::string SweptServices::Failure() const {
  for (const SweptProgram& one : all_) {
    if (std::string failure = one.Failure(); !failure.empty()) return failure;
  }
  return "";
}

std::string SweptServices::Said() const {
  std::string all;
  for (const SweptProgram& one : all_) {
    const std::string said = one.Said();
    if (said.empty()) continue;
    all += (all.empty() ? "" : "\n") + (one.name().empty() ? "" : "[" + one.name() + "]\n") + said;
  }
  return all;
}

}  // namespace quorate
