// cli/chaos/try_session.h
//
// The parts of one try of a sweep, and the ways to wait for its application.
//
// Composition root code; owned by one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "chaos/runner/chaos_host.h"
#include "chaos/runner/service_work.h"
#include "chaos/runner/swept_services.h"
#include "chaos/sweep/try_director.h"
#include "cli/chaos/chaos_try.h"
#include "cluster/kept_clusters.h"
#include "node/stop_signal.h"

namespace quorate {

// Libraries that commit automatically do so every 5 s.
inline constexpr Micros kAutoCommit = std::chrono::seconds(6);

// A proxy, an application and its inputs. The application is restarted during every wait.
class TrySession {
 public:
  // `setup` outlives it.
  TrySession(const TrySetup& setup, const std::optional<chaos::Aim>& aim);
  ~TrySession();

  // Starts the proxy, runs --setup and creates the topics. The other calls require it.
  absl::Status Prepare(KeptCluster cluster, const std::string& folder);

  // Waits until `done`. False: the application made no request and stored no result for
  // `idle_timeout`, or is busy or crashing without new results. ERRORS: kCancelled; as ServiceWork.
  absl::StatusOr<bool> Wait(Micros idle_timeout, absl::FunctionRef<bool()> done);
  // The same, but for `time` at most.
  absl::Status WaitAtMost(Micros time, absl::FunctionRef<bool()> done);

  // Sends up to `count` inputs; a file's last line is kept for the closing ones.
  absl::Status Feed(int64_t count, bool is_closing = false);
  // The inputs without a result, as last read; without results, those that are untaken.
  size_t Missing();
  // Whether the application has taken all inputs, has no record pending in any topic, and has been
  // quiet for this long.
  bool IsDrained(Micros quiet);
  // Waits until it is drained, and its results have stopped changing.
  absl::Status Drain(Micros idle_timeout);
  // The inputs that it has not fetched or accepted yet.
  size_t Untaken();
  // "read orders:1" and so on, for all inputs so far.
  std::set<std::string> ForEachInput(const std::string& verb) const;
  // Since the last input, read, write, commit or result.
  Micros QuietFor() const;
  // Puts a failure among the evidence.
  absl::Status Tell(const std::string& failure) const;

  MonoTime Now() const { return clock_.Now(); }
  chaos::TryDirector& director() { return director_; }
  SweptServices& services() { return services_; }
  // The service that the failure has struck.
  SweptProgram& program() { return services_.Of(director_.progress().target); }
  const Workspace& workspace() const { return *workspace_; }
  ServiceWork* work() { return work_.get(); }  // null without inputs
  const ChaosControl& control() const { return control_; }
  Micros longest_stall() const { return longest_stall_; }

 private:
  const chaos::ServiceUnderTest& service_;
  const chaos::ServiceOptions& options_ = service_.options;
  const PosixClock clock_;
  StopSignal stop_{StopSignal::Kind::kProcess};
  chaos::TryDirector director_;
  std::unique_ptr<ChaosHost> proxy_;
  ChaosControl control_;
  std::unique_ptr<Workspace> workspace_;
  std::unique_ptr<ServiceWork> work_;
  SweptServices services_;
  MonoTime next_pending_check_;
  std::vector<std::string> unread_;  // moments, of the first `listed_inputs_`
  int64_t listed_inputs_ = 0;
  size_t missing_ = 0;
  int64_t counted_inputs_ = 0;  // those that `missing_` includes
  MonoTime fed_;
  MonoTime results_read_;
  Micros read_pause_{0};  // a slow --results-command runs less often
  MonoTime last_result_;
  int64_t starts_at_last_result_ = 0;
  absl::Status read_error_;
  Micros longest_stall_{0};
};

}  // namespace quorate
