// cli/chaos/chaos_failures.h
//
// Failures: the kinds of failures that a workload has to stand, each at one call, and when the
// cluster is over the latest. Left out is what breaks a promise on purpose. lose-tail breaks none
// here: it takes what a leader alone has, and every record of the workload waits for the others.
//
// One thread uses it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/posix_clock.h"
#include "base/random.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/workload/live_workload.h"
#include "cli/chaos/chaos_certificate.h"
#include "client/blocking/cluster_access.h"

namespace quorate {

struct FailureKind {
  std::string what;  // a sentence
  // Does it, to whomever chance says; returns what was done. ERRORS: why it cannot be.
  std::function<absl::StatusOr<std::string>()> run;
  Micros duration{0};    // for which it goes on afterwards
  bool is_fault = true;  // It may only end one.
};

// Whether a test of the cluster itself can take this step of a plan. ERRORS: kInvalidArgument.
absl::Status CheckClusterStep(const chaos::PlanStep& step, const CertificateOptions& options);

class Failures {
 public:
  // All outlive it. `brokers` is where the cluster itself is, past the proxy.
  Failures(const ChaosControl& control, ClusterAccess brokers, const sim::WorkloadNames& names,
           sim::LiveWorkload& workload, Random& random);

  // Those that can be had; without `processes` none that takes the cluster's processes, and
  // without `own_nodes` none that the nodes inject into themselves. The quickstart cluster has no
  // proxy, so it gets none that alters requests.
  std::vector<FailureKind> Kinds(bool processes, bool own_nodes);

  // REQUIRES: CheckClusterStep accepts it, and it is no wait.
  FailureKind OfStep(const chaos::PlanStep& step);

  // Whether all rules and events have ended, and each broker says that all replicas of the workload
  // are in sync. ERRORS: as AdminClient, and the control's.
  absl::StatusOr<bool> AreOver();

 private:
  std::vector<FailureKind> OfAnswers();
  std::vector<FailureKind> OfClients();
  std::vector<FailureKind> OfProcesses();
  std::vector<FailureKind> OfDisksAndLinks();
  // A rule of the proxy, for some seconds.
  FailureKind Rule(const std::string& what, const std::string& rule,
                   const std::string& life = "3s");
  absl::StatusOr<std::string> Do(const ChaosEvent& event);
  // An event of `quorate chaos do`.
  FailureKind Event(const std::string& what, const std::string& event,
                    std::function<std::string()> target, Micros duration = Micros(0));
  // What one broker says, by its metadata.
  absl::StatusOr<bool> IsWhole(const std::string& broker);
  std::string Partition();  // one of the workload's, as TOPIC/0

  const ChaosControl& control_;
  const ClusterAccess brokers_;
  const sim::WorkloadNames& names_;
  sim::LiveWorkload& workload_;
  Random& random_;
  const PosixClock clock_;
  MonoTime event_end_;  // of the latest event
};

}  // namespace quorate
