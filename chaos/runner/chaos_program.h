// chaos/runner/chaos_program.h
//
// ChaosProgram: a program under test, started again whenever it ends. It finds the cluster in its
// environment, and in its arguments for {bootstrap}.
//
// Thread-compatible; composition root code.
#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "chaos/runner/process_group_guard.h"
#include "chaos/runner/program_ends.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// Takes a line for a person who watches.
using SayLine = std::function<void(const std::string&)>;

// Whether ChildProcess tells of a program that is not there.
bool MeansNoProgram(const std::string& how);

// Who got no turn for so long cannot tell what a program would have done.
inline constexpr Micros kStarved = std::chrono::seconds(5);

// For ChildProcess: `words` in the environment that names the cluster.
std::vector<std::string> ProgramArguments(const std::vector<std::string>& words,
                                          const KeptCluster& cluster);
// Replaces {folder}.
std::string InFolder(const std::string& text, const std::string& folder);
// What reports call it: its words, cut short.
std::string ShortNameOf(const std::vector<std::string>& program);

class ChaosProgram {
 public:
  // Without `words` there is no program, and nothing is started.
  // `name` is that of one of several services. `second_words` start a second instance, if they
  // differ.
  ChaosProgram(const std::vector<std::string>& words, const KeptCluster& cluster, SayLine say,
               std::string name = "", const std::vector<std::string>& second_words = {});
  ~ChaosProgram();

  // Its output goes to standard error (output_lines.h), unless this is called before Start.
  void HideOutput() { shows_output_ = false; }
  absl::Status Start();
  // Starts it again if it has ended, once a second at most; says so. ERRORS: kNotFound if there is
  // no such program.
  absl::Status Keep();
  void Kill();
  void Pause() { process_->SignalAll(SIGSTOP); }
  void Resume() { process_->SignalAll(SIGCONT); }
  void End();
  // `hook` runs after the program has failed by itself, before it starts again.
  void OnCrash(std::function<void()> hook) { on_crash_ = std::move(hook); }
  const std::string& name() const { return name_; }
  const std::vector<std::string>& second_arguments() const { return second_arguments_; }
  // Where a second instance writes its output; empty before Start.
  std::string output_path() const;
  bool exists() const { return exists_; }

  // How it fails, and what it said last, if it did so in the same way each time that it was
  // started, to the end; else empty. REQUIRES: End.
  std::string Failure();
  // As OutputLines::Around. REQUIRES: End.
  std::string LogAround(MonoTime at, MonoTime begin);

 private:
  class Output;

  absl::Status OnEnd(const std::string& how);

  const PosixClock clock_;
  const SayLine say_;
  const bool exists_;
  const std::string name_;
  const std::vector<std::string> arguments_;
  const std::vector<std::string> second_arguments_;
  bool shows_output_ = true;
  std::unique_ptr<Output> output_;  // from the first Start on
  std::unique_ptr<ChildProcess> process_;
  ProcessGroupGuard guard_;
  MonoTime next_start_;
  bool was_killed_ = false;  // by Kill, since it was started
  std::function<void()> on_crash_;
  ProgramEnds ends_;
  MonoTime last_end_;
};

// Runs a command in a shell with the same environment, to its end. ERRORS: kAborted if it fails.
absl::Status RunChaosSetup(const std::string& command, const KeptCluster& cluster);

}  // namespace quorate
