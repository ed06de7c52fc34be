// cli/chaos/fault_session.h
//
// FaultSession injects faults into a cluster while the checking clients of chaos/workload use it:
//
//   the clients start --> the cluster is checked --> the plan, or random faults for a time -->
//   all nodes return --> everything is read back
//
// Composition root code; owned by one thread. Calls BLOCK.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/posix/posix_clock.h"
#include "base/random.h"
#include "chaos/verify/cluster_watcher.h"
#include "chaos/workload/live_workload.h"
#include "cli/chaos/chaos_failures.h"
#include "cli/chaos/cluster_subject.h"
#include "node/stop_signal.h"

namespace quorate {

// See the top of this file.
class FaultSession {
 public:
  // What the clients saw, in the two forms that the reports need.
  struct Result {
    sim::WorkloadOutcome outcome;
    verify::Observation observation;
  };

  // The references outlive it.
  FaultSession(const CertificateOptions& options, uint64_t seed, const ClusterSubject& subject,
               StopSignal& stop);
  ~FaultSession();

  // After an error, nodes may still be down. ERRORS: kCancelled; why there is nothing to judge.
  absl::StatusOr<Result> Run();
  // How the names of its topics begin.
  const std::string& name() const { return name_; }

 private:
  // On standard error where standard output is for a program.
  void Say(const std::string& line) const;
  absl::Status StartWatcher();
  absl::Status AwaitHealth(Failures& failures);
  absl::Status InjectRandomly(Failures& failures);
  absl::Status InjectPlan(Failures& failures);
  absl::Status Inject(const FailureKind& kind);
  absl::Status Pause(Micros time);
  // Returns whether the cluster has recovered in time. ERRORS: kCancelled.
  absl::StatusOr<bool> AwaitRecovery(Failures& failures);
  bool HasProgramFailed() const;
  Result ResultOf(sim::WorkloadOutcome outcome);

  const PosixClock clock_;
  const CertificateOptions& options_;
  const ClusterSubject& subject_;
  StopSignal& stop_;
  SeededRandom random_;
  const std::string name_;
  const sim::WorkloadNames names_;
  std::unique_ptr<sim::LiveWorkload> workload_;
  // It watches the brokers past the proxy.
  std::optional<sim::LiveLoop> watch_loop_;
  std::optional<verify::ClusterWatcher> watcher_;
  MonoTime begin_;
  std::map<std::string, size_t> refused_;  // faults that did not come about, by kind
  std::vector<verify::Span> faults_;
  std::vector<std::string> undecided_;
  std::vector<std::string> not_checked_;
};

}  // namespace quorate
