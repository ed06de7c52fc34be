// cli/chaos/cluster_subject.h
//
// The cluster that `quorate chaos run` tests without an application: its own, the quickstart
// cluster, or one that somebody else runs.
//
// Composition root code; calls BLOCK.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/chaos_host.h"
#include "chaos/runner/node_program.h"
#include "chaos/workload/live_clients.h"
#include "chaos/workload/live_loop.h"
#include "cli/chaos/chaos_certificate.h"

namespace quorate {

// See the top of this file.
struct ClusterSubject {
  static absl::StatusOr<ClusterSubject> StartOwn(const CertificateOptions& options);
  static absl::StatusOr<ClusterSubject> AttachToQuickstart();
  // Starts a proxy before the cluster of --bootstrap-server.
  static absl::StatusOr<ClusterSubject> StandBefore(const CertificateOptions& options,
                                                    uint64_t seed, StopSignal& stop);

  // The workload authenticates through the proxy as the user who asks the brokers past it.
  absl::StatusOr<sim::WorkloadAccess> WorkloadAccess() const;
  // Fills in what depends on the cluster. ERRORS: as AdminClient.
  absl::Status Describe(sim::WorkloadOptions* workload) const;
  // ERRORS: kFailedPrecondition if a partition of any topic lacks a leader or an in-sync replica.
  absl::Status CheckHealth() const;
  // Ends all faults of nodes. ERRORS: as NodeProgram and ChaosControl.
  absl::Status BringNodesBack() const;
  absl::Status RemoveTopics(const std::string& prefix) const;

  std::shared_ptr<NodeProgram> program;  // may be null
  std::unique_ptr<ChaosHost> proxy;      // null: there is none, or the cluster's keeper has it
  std::string bootstrap;                 // for clients, through the proxy
  ClusterAccess brokers;                 // past it
  TlsKeys of_proxy;                      // its `trusted` vouch for the proxy, if there is TLS
  ChaosControl control;
  bool is_own = false;
  bool has_processes = true;  // that can be killed
};

}  // namespace quorate
