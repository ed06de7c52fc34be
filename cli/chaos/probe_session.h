// cli/chaos/probe_session.h
//
// ProbeSession runs a Probe on a thread of its own, and follows it for a person. Its waits end
// early on the requests of stop_requests.h.
//
// Composition root code; owned by one thread. Calls BLOCK.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/posix/posix_clock.h"
#include "chaos/verify/probe.h"
#include "chaos/workload/live_loop.h"
#include "cli/chaos/status_line.h"
#include "client/blocking/client_security.h"

namespace quorate {

// For clients that connect directly to the brokers. ERRORS: as TlsContext::Make.
absl::StatusOr<sim::WorkloadAccess> DirectAccess(const ClientSecurity& security);
// ERRORS: kInvalidArgument.
absl::StatusOr<std::vector<Endpoint>> ParseServers(const std::string& list);

// See the top of this file.
class ProbeSession {
 public:
  ProbeSession(const verify::ProbeOptions& options, const sim::WorkloadAccess& access);
  ~ProbeSession() { live_.Stop(); }

  // Waits until every partition is written and read, and prints what is skipped.
  // ERRORS: kFailedPrecondition with the reason; kCancelled.
  absl::Status Start();
  // Prints the brokers' events until `is_over` returns true.
  void Watch(absl::FunctionRef<bool()> is_over);
  // Whether all brokers but the `removed` ones respond, and have rejoined their ISRs.
  bool AreBack(const std::vector<int32_t>& removed);
  // Reads everything back, until that makes no progress or a further stop is requested.
  verify::Observation Finish();

  // These are valid after Start, also if it has failed.
  std::vector<std::string> Groups();
  std::vector<Endpoint> Brokers();

 private:
  void ShowProgress(const char* stage);

  const PosixClock clock_;
  sim::LiveLoop live_;
  std::optional<verify::Probe> probe_;
  StatusLine status_;
  size_t shown_events_ = 0;
};

}  // namespace quorate
