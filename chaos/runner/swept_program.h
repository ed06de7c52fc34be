// chaos/runner/swept_program.h
//
// SweptProgram: one service of one run of a sweep. When it is killed or fails it starts again at
// once, and nobody waits for what it left behind: its members leave their groups, its transactions
// end.
//
// Composition root code; owned by one thread, but for Kill.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/process_group_guard.h"
#include "chaos/runner/program_ends.h"
#include "chaos/service/service_options.h"
#include "chaos/sweep/try_director.h"

namespace quorate {

class SweptProgram {
 public:
  // How to run it.
  struct Launch {
    std::string name;                           // of the service
    std::vector<std::string> arguments;         // as ChildProcess
    std::vector<std::string> second_arguments;  // for a second instance
    std::string log_path;
    bool may_finish = false;  // it is not started again after it has ended with 0
  };

  // `control` and `director` outlive it.
  SweptProgram(Launch launch, const ChaosControl& control, chaos::TryDirector& director);
  ~SweptProgram() { Kill(); }

  // Starts it if it should run. To be called often. ERRORS: kNotFound: there is no such program.
  absl::Status Keep();
  // With all that it started. Thread-safe.
  void Kill();
  void Signal(int number);
  // It may finish what it has at hand, for a moment.
  void End();
  // Ends these members and transactions.
  void Dismiss(const chaos::TryDirector::Leftovers& left) const;

  // See TryDirector.
  chaos::TryDirector::Leftovers TakeLeftovers() {
    return director_.TakeLeftovers(/*has_ended=*/true, name());
  }
  void ReturnLeftovers(chaos::TryDirector::Leftovers left) {
    director_.ReturnLeftovers(std::move(left), name());
  }

  const std::string& name() const { return launch_.name; }
  const std::vector<std::string>& second_arguments() const { return launch_.second_arguments; }
  const std::string& log_path() const { return process_.log_path(); }
  int64_t starts() const { return starts_; }
  bool has_finished() const { return has_finished_; }
  bool was_restarted() const { return starts_ > 1; }
  // As ProgramEnds::Failure.
  std::string Failure() const { return ends_.Failure(chaos::NameOfService(name())); }
  // The end of its output.
  std::string Said() const;

 private:
  absl::Status OnEnd(const std::string& how);

  const PosixClock clock_;
  const Launch launch_;
  const ChaosControl& control_;
  chaos::TryDirector& director_;
  ChildProcess process_;
  std::atomic<pid_t> group_ = 0;  // of the processes that run; 0: none do
  ProcessGroupGuard guard_;
  MonoTime next_start_;
  int64_t starts_ = 0;
  ProgramEnds ends_;
  bool has_finished_ = false;
  std::set<std::string> share_groups_;  // that start at the earliest offset
};

}  // namespace quorate
