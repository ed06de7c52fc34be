// chaos/runner/chaos_series.h
//
// ChaosSeries has the steps of a plan happen to a program, evenly over a time, and keeps the
// program running and at work meanwhile.
//
// Thread-compatible; composition root code.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "chaos/evidence.h"
#include "chaos/plan.h"
#include "chaos/results/plan_coverage.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/service/planned_calls.h"
#include "chaos/service/work_time.h"
#include "node/stop_signal.h"

namespace quorate {

class ChaosSeries {
 public:
  // `tend` is called all the time while the plan goes on, not in the calm behind it. All outlive
  // it.
  ChaosSeries(const ChaosControl& control, std::vector<ChaosProgram*> programs, StopSignal& stop,
              std::function<absl::Status()> tend, SayLine say);
  ~ChaosSeries();

  // After the last failure the program goes on for so long: retries come to their ends.
  static constexpr Micros kCalm = std::chrono::seconds(15);

  // Once every fault has ended, it is calm for a while. False if a person ended it.
  absl::StatusOr<bool> Run(const std::vector<chaos::PlanStep>& plan, Micros time,
                           Micros calm = kCalm);

  // `send` carries out the steps that begin with `input`; without it they are left out.
  void OnInput(std::function<absl::Status(const chaos::PlanStep&)> send) {
    send_ = std::move(send);
  }
  // `calls` outlives this, and carries out the steps that begin with `dependency`.
  void OnDependency(chaos::PlannedCalls* calls) { calls_ = calls; }
  bool has_failed_call() const { return has_failed_call_; }
  // The time by which inputs are paced, and about how much of it the plan has left before the calm.
  MonoTime WorkNow() const { return work_time_.At(clock_.Now()); }
  Micros WorkRemaining() const {
    const MonoTime now = clock_.Now();
    return work_time_.Remaining(now, std::max(end_ - calm_ - now, least_remaining_));
  }
  const std::vector<chaos::StepReport>& reports() const { return reports_; }
  // When each step began.
  const std::vector<MonoTime>& step_times() const { return step_times_; }

  // `watch` hears every few seconds how far it is: "fault 3 of 16, 1:52 left".
  void OnProgress(std::function<void(const std::string&)> watch) { watch_ = std::move(watch); }

  // The longest time that this process got no turn, though it wanted one.
  Micros longest_stall() const { return longest_stall_; }

  // How often the program has failed by itself after the plan.
  int late_crashes() const { return late_crashes_; }

 private:
  absl::StatusOr<bool> Wait(Micros time);
  std::string Progress() const;
  absl::StatusOr<std::string> Do(const chaos::PlanStep& step);
  // Puts it among what happened.
  absl::Status Tell(const std::string& what, Micros time = Micros(0));
  // The members of all its groups have died.
  absl::Status EndGroups(const ChaosProgram& program);
  // And so have the producers of its transactions.
  absl::Status EndSessions(const ChaosProgram& program);
  absl::StatusOr<std::string> DoToProgram(const chaos::PlanStep& step);
  absl::StatusOr<std::string> FailCall(const chaos::PlanStep& step);
  absl::Status KillProgram(ChaosProgram& program);
  // Adds a rule that holds requests, and kills the program `delay` after the first of them.
  absl::Status KillWhileHeld(ChaosProgram& program, const std::string& requests, const char* effect,
                             Micros delay);
  absl::Status TakeOver(ChaosProgram& program, Micros time);
  absl::StatusOr<bool> Settle(Micros pause);
  absl::StatusOr<std::string> AddRule(const chaos::PlanStep& step);
  // What one service uses, or all: "topics_written", "groups".
  absl::StatusOr<std::vector<std::string>> Used(const char* list, const std::string& service = "");
  // Puts them in their places; a rule has them as patterns.
  absl::StatusOr<std::string> WithNames(std::string text, bool in_rule);

  const PosixClock clock_;
  const ChaosControl& control_;
  const std::vector<ChaosProgram*> programs_;  // at least one
  chaos::PlannedCalls* calls_ = nullptr;
  StopSignal& stop_;
  std::function<absl::Status()> tend_;
  const SayLine say_;
  Micros longest_stall_{0};
  std::function<void(const std::string&)> watch_;  // may be empty
  MonoTime watched_;                               // when it heard last
  std::function<absl::Status(const chaos::PlanStep&)> send_;
  std::vector<MonoTime> step_times_;
  size_t steps_ = 0;
  int late_crashes_ = 0;
  std::vector<chaos::StepReport> reports_;  // of the steps that have begun
  MonoTime end_;                            // as far as it is known
  Micros calm_{0};
  Micros least_remaining_{0};
  chaos::WorkTime work_time_;
  bool has_failed_call_ = false;
};

}  // namespace quorate
