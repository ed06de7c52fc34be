// chaos/runner/service_work.h
//
// ServiceWork gives an application something to do while failures happen to it, in one cluster:
//
//   InputSource --> the application --> ResultSink --> CompareResults --> chaos::Work
//
// Composition root code; owned by one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/input_source.h"
#include "chaos/runner/result_sink.h"
#include "chaos/runner/workspace.h"
#include "chaos/service/expectation.h"
#include "chaos/work.h"

namespace quorate {

// Creates the topics that the options name, unless --setup has. ERRORS: as AdminClient.
absl::Status CreateServiceTopics(const chaos::ServiceOptions& options,
                                 const ClusterAccess& brokers);

// Methods that read results BLOCK, and have the ERRORS of the sinks.
class ServiceWork {
 public:
  // Where the work happens. Both addresses are those of the cluster itself, past the proxy.
  struct Place {
    ClusterAccess brokers;
    KeptCluster cluster;
    const Workspace* workspace = nullptr;
    std::function<void(int64_t number)> on_accepted = nullptr;  // by --input-command
  };

  // `service` outlives the work. ERRORS: kAlreadyExists if a shared store is not empty; as
  // Producer.
  static absl::StatusOr<std::unique_ptr<ServiceWork>> Start(const chaos::ServiceUnderTest& service,
                                                            const Place& place);

  // Lets the source work. To be called often.
  absl::Status Poll() { return source_->Poll(); }
  // Sends up to `count` more inputs, but leaves the last `reserve` ones. Returns at once.
  absl::Status Send(int64_t count, int64_t reserve = 0);
  // The same, but waits until the cluster has those that are produced.
  absl::Status FeedMore(int64_t count, int64_t reserve = 0);
  // Sends one of chaos::kPoisons among up to `neighbours` inputs. It needs no result.
  absl::Status FeedPoison(std::string_view poison, int64_t neighbours);

  int64_t inputs() const { return source_->requested(); }
  int64_t unsent() const { return service_.inputs.size() - inputs(); }
  int64_t unaccepted() const { return inputs() - std::ssize(source_->accepted()); }
  std::string Refusal() const { return source_->Refusal(); }

  // How many inputs are not accepted yet, or lack results in a sink; nullopt while
  // --results-command fails in a way that may pass.
  absl::StatusOr<std::optional<size_t>> Missing();
  // Runs --verify-command, if there is one, and returns whether it passes. Works has the last
  // outcome. ERRORS: as UserCommand, except for a failure.
  absl::StatusOr<bool> Verify();
  void ForgetViolation() { violation_.clear(); }
  // A call to a dependency was made to fail.
  void NoteFailedCall() { had_failed_call_ = true; }
  // Whether `status` says that a command of the user cannot tell the results.
  bool IsCommandError(const absl::Status& status) const {
    return !status.ok() && status == command_error_;
  }

  // The inputs whose results are not as expected by now.
  absl::StatusOr<std::vector<chaos::Work>> Works();
  absl::StatusOr<chaos::ResultCounts> Counts();
  // See chaos::ExplainMismatch. `proxy` says which topics the application uses.
  absl::StatusOr<std::string> Mismatch(const ChaosControl& proxy, bool is_baseline);

 private:
  ServiceWork(const chaos::ServiceUnderTest& service, const Place& place);
  absl::StatusOr<std::vector<chaos::SinkContents>> ReadSinks();
  std::vector<chaos::FedInput> Fed() const;
  // The number of the input that comes `count` after the last one, as far as the inputs go.
  int64_t Ahead(int64_t count, int64_t reserve) const;

  const chaos::ServiceUnderTest& service_;
  const KeptCluster cluster_;
  const std::string verify_command_;
  std::unique_ptr<InputSource> source_;
  std::vector<std::unique_ptr<ResultSink>> topics_;
  std::unique_ptr<ResultSink> store_;  // may be null
  size_t poisons_ = 0;
  std::set<int64_t> resent_;                   // inputs that may have several results
  std::map<int64_t, std::string> neighbours_;  // inputs, and the unusual one sent among them
  absl::Status command_error_;
  std::string violation_;
  bool had_failed_call_ = false;
};

}  // namespace quorate
