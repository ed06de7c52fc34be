// chaos/workload/live_workload.h
//
// LiveWorkload runs a Workload on a thread of its own, over real sockets and in real time, against
// any cluster that speaks Kafka's protocol:
//
//   auto workload = LiveWorkload::Start(options, access, interrupted);
//   (*workload)->Invoke(&Workload::OnFailure, "a leader dies");  // and somebody kills it
//   const WorkloadOutcome outcome = *(*workload)->Finish();
//
// Composition root code. Made, told and destroyed by one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "chaos/workload/live_loop.h"
#include "chaos/workload/workload.h"

namespace quorate::sim {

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

  // Calls a method of the workload on its loop.
  template <typename Method, typename... Arguments>
  auto Invoke(Method method, const Arguments&... arguments) {
    return live_.Run([&] { return (workload_.get()->*method)(arguments...); });
  }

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
  LiveLoop live_;
  std::unique_ptr<Workload> workload_;
};

}  // namespace quorate::sim
