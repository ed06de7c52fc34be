// cli/chaos/result_wait.h
//
// How `quorate chaos run` waits for the results of its inputs: before the first fault, and after
// the last one.
//
// Composition root code; owned by one thread. All calls BLOCK, and have the ERRORS of ServiceWork.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/posix/posix_clock.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/service_work.h"

namespace quorate {

// See AskForVerdict. `work` may be null.
absl::StatusOr<std::string> VerdictOn(const ChaosControl& control, ServiceWork* work,
                                      const std::string& failure);

// The references and `work` outlive it; its methods require a `work`.
class ResultWait {
 public:
  // Keeps the application and its source at work for a time.
  using Idle = std::function<absl::Status(Micros)>;

  ResultWait(const chaos::ServiceOptions& service, const ChaosControl& control, ServiceWork* work,
             Idle idle)
      : service_(service), control_(control), work_(work), idle_(std::move(idle)) {}

  // So many inputs show whether the options describe the application. Returns the explanation if
  // they do not.
  absl::StatusOr<std::string> WarmUp(int64_t inputs);
  // Until all results have come, or no more will.
  absl::Status AwaitAll();

 private:
  // Returns whether all results have come. It gives up after `stall_timeout` without a new one, or
  // after `loss_timeout` if nothing is pending.
  absl::StatusOr<bool> Await(Micros stall_timeout, Micros loss_timeout);
  // The inputs that wait for a result; a failing invariant counts as one. nullopt: unknown for now.
  absl::StatusOr<std::optional<size_t>> Outstanding();
  // The inputs that the application has not passed yet; `with_fetched`: or not committed.
  absl::StatusOr<size_t> Pending(bool with_fetched);
  // Whether the missing results are all of committed inputs, and no abandoned transaction hides
  // them.
  bool AreLost();

  const PosixClock clock_;
  const chaos::ServiceOptions& service_;
  const ChaosControl& control_;
  ServiceWork* const work_;
  const Idle idle_;
};

}  // namespace quorate
