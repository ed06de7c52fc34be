// chaos/runner/chaos_series.h
//
// ChaosSeries has the steps of a plan happen to a program, evenly over a time, and keeps the
// program running and at work meanwhile.
//
// Thread-compatible; composition root code.
#pragma once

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
#include "node/stop_signal.h"

namespace quorate {

class ChaosSeries {
 public:
  // `tend` is called all the time while the plan goes on, not in the calm behind it. All outlive
  // it.
  ChaosSeries(const ChaosControl& control, ChaosProgram& program, StopSignal& stop,
              std::function<absl::Status()> tend, SayLine say)
      : control_(control),
        program_(program),
        stop_(stop),
        tend_(std::move(tend)),
        say_(std::move(say)) {
    program_.OnCrash([this] {
      if (!tend_) ++late_crashes_;
      IgnoreError(Tell(chaos::kProgramExited), "the verdict reports a lost proxy");
      IgnoreError(EndSessions(), "they time out");
    });
  }
  ~ChaosSeries() { program_.OnCrash(nullptr); }

  // After the last failure the program goes on for so long: retries come to their ends.
  static constexpr Micros kCalm = std::chrono::seconds(15);

  // Then all rules end, and it is calm for a while. False if a person ended it.
  absl::StatusOr<bool> Run(const std::vector<chaos::PlanStep>& plan, Micros time,
                           Micros calm = kCalm);

  // `send` carries out the steps that begin with `input`; without it they are left out.
  void OnInput(std::function<absl::Status(const chaos::PlanStep&)> send) {
    send_ = std::move(send);
  }
  const std::vector<chaos::StepReport>& reports() const { return reports_; }
  // When each step began.
  const std::vector<MonoTime>& step_times() const { return step_times_; }

  // `watch` hears every few seconds how far it is: "3 of 16 failures, 1:52 left".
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
  absl::Status Tell(const std::string& what);
  // The members of all groups have died.
  absl::Status EndGroups();
  // And so have the producers of all transactions.
  absl::Status EndSessions();
  absl::StatusOr<std::string> DoToProgram(const chaos::PlanStep& step);
  absl::Status KillProgram();
  // Adds a rule that holds requests, and kills the program `delay` after the first of them.
  absl::Status KillWhileHeld(const std::string& rule, Micros delay);
  absl::Status TakeOver(Micros time);
  absl::StatusOr<std::string> AddRule(const chaos::PlanStep& step);
  // What the program uses: "topics_written", "groups".
  absl::StatusOr<std::vector<std::string>> Used(const char* list);
  // Puts them in their places; a rule has them as patterns.
  absl::StatusOr<std::string> WithNames(std::string text, bool in_rule);

  const PosixClock clock_;
  const ChaosControl& control_;
  ChaosProgram& program_;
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
};

}  // namespace quorate
