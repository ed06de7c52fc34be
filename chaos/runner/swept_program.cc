#include "chaos/runner/swept_program.h"

#include <signal.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/runner/chaos_program.h"

namespace quorate {
namespace {

constexpr int kSweptExitTimeoutMs = 5000;
constexpr Micros kSweptRestartDelay =
    std::chrono::seconds(1);         // of a program that ends again and again
constexpr int64_t kMostSaid = 1500;  // bytes

}  // namespace

SweptProgram::SweptProgram(Launch launch, const ChaosControl& control, chaos::TryDirector& director)
    : launch_(std::move(launch)),
      control_(control),
      director_(director),
      process_(launch_.arguments, launch_.log_path) {}

void SweptProgram::Kill() {
  if (const pid_t group = group_.exchange(0); group > 0) kill(-group, SIGKILL);
}

void SweptProgram::Signal(int number) {
  if (const pid_t group = group_; group > 0) kill(-group, number);
}

void SweptProgram::End() {
  process_.SignalAll(SIGTERM);
  process_.WaitOrKill(kSweptExitTimeoutMs);
  Kill();
}

void SweptProgram::Dismiss(const chaos::TryDirector::Leftovers& left) const {
  for (const auto& [group, ids] : left.members) {
    IgnoreError(EndMembers(control_, group, ids), "most have left by themselves");
  }
  for (const std::string& id : left.transactional_ids) {
    IgnoreError(EndTransaction(control_, id), "its transaction ends later");
  }
}

absl::Status SweptProgram::OnEnd(const std::string& how) {
  Kill();  // what it started and left behind
  const bool was_killed = director_.WasKilled(name());
  if (!was_killed) {
    if (MeansNoProgram(how))
      return absl::NotFoundError(chaos::NameOfService(name()) + " cannot be started: " + Said());
    director_.Note(chaos::NameOfService(name()) + " " + how);
    has_finished_ = launch_.may_finish && how == kProgramSucceeded;
    ends_.Add(how);
    Q_RETURN_IF_ERROR(control_.Ask("POST", "/v1/failures", chaos::kProgramExited).status());
    if (ends_.count() > 1) next_start_ = clock_.Now() + kSweptRestartDelay;
  }
  Dismiss(TakeLeftovers());
  return absl::OkStatus();
}

absl::Status SweptProgram::Keep() {
  if (const std::optional<std::string> how = process_.Reap()) Q_RETURN_IF_ERROR(OnEnd(*how));
  Dismiss(director_.TakeLeftovers(/*has_ended=*/false, name()));
  // Inputs follow the first ShareFetch, and could arrive before the broker has looked up `latest`.
  const chaos::TryDirector::Progress progress = director_.progress();
  for (const std::string& group : progress.share_groups) {
    if (share_groups_.insert(group).second)
      IgnoreError(StartAtEarliest(control_, group), "the first input rarely wins that race");
  }
  if (process_.running() || has_finished_ || clock_.Now() < next_start_) return absl::OkStatus();
  director_.Resume(name());
  director_.Note(chaos::NameOfService(name()) + (++starts_ == 1 ? " starts" : " starts again"));
  return process_.Start([this](pid_t group) { return guard_.Guard(group_ = group); });
}

std::string SweptProgram::Said() const {
  std::ifstream log(process_.log_path(), std::ios::binary | std::ios::ate);
  const int64_t begin = std::max<int64_t>(static_cast<int64_t>(log.tellg()) - kMostSaid, 0);
  log.seekg(begin);
  std::string text(std::istreambuf_iterator<char>(log), {});
  if (begin > 0) text.erase(0, text.find('\n') + 1);  // whole lines, if there is more than one
  return std::string(absl::StripTrailingAsciiWhitespace(text));
}

}  // namespace quorate
