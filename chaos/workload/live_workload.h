// chaos/workload/live_workload.h
//
// LiveWorkload runs a Workload on a thread of its own, over real sockets and in real time, against
// any cluster that speaks Kafka's protocol as Apache Kafka 4.1 and later do:
//
//   auto workload = LiveWorkload::Start(options, access, interrupted);
//   (*workload)->OnFailure("a leader dies");  // and somebody kills it, and so on
//   const WorkloadOutcome outcome = *(*workload)->Finish();
//
// Composition root code. Made, told and destroyed by one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_network.h"
#include "chaos/workload/loop_waiter.h"
#include "chaos/workload/workload.h"
#include "client/login_network.h"
#include "security/login/password.h"
#include "security/tls/tls_context.h"

namespace quorate::sim {

// How the clients come into a protected cluster.
struct WorkloadAccess {
  std::shared_ptr<const TlsContext> tls;  // of a client; null: they speak no TLS
  std::optional<SaslCredentials> login;
};

class LiveWorkload {
 public:
  // Makes the topics and starts the clients. BLOCKS: until all of them get something done.
  // `interrupted` is asked now and then, on any thread, whether a person ends it all.
  // ERRORS: kUnavailable (they do not, and why), kCancelled.
  static absl::StatusOr<std::unique_ptr<LiveWorkload>> Start(const WorkloadOptions& options,
                                                             const WorkloadAccess& access,
                                                             std::function<bool()> interrupted);
  // The clients end at once.
  ~LiveWorkload();

  // Somebody breaks something now: the gaps that follow are put down to it.
  void OnFailure(const std::string& kind);
  // A group member is expired by force between these calls.
  void BeginExpiry();
  void EndExpiry();
  // Admin requests of all kinds for so long.
  void Storm(Micros time);

  // Ends the clients, reads everything back, and judges. BLOCKS: some 10 s; minutes if the cluster
  // does not recover. REQUIRES: nothing is broken any more; called once. ERRORS: kCancelled.
  absl::StatusOr<WorkloadOutcome> Finish();

 private:
  LiveWorkload(const WorkloadOptions& options, const WorkloadAccess& access,
               std::function<bool()> interrupted);
  // Goes through them; returns what the first that did not come true still missed. ERRORS:
  // kCancelled.
  absl::StatusOr<std::string> Go(const std::vector<Phase>& phases, bool stops_at_first);

  const std::function<bool()> interrupted_;
  PosixClock clock_;
  LoopThread thread_;
  PosixBlockingPool pool_;  // looks up names
  PosixNetwork network_;
  OpenSslSecretSource secrets_;
  std::unique_ptr<Network> tls_;    // over network_; may be null
  std::unique_ptr<Network> login_;  // over both; may be null
  std::unique_ptr<Workload> workload_;
  LoopWaiter loop_;
};

}  // namespace quorate::sim
