// chaos/runner/input_source.h
//
// A source feeds the inputs of a test to the service, in order: as records of a topic, or by
// --input-command.
//
// Composition root code; owned by one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/record_codec.h"
#include "chaos/service/expectation.h"
#include "client/blocking/cluster_access.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// Inputs are requested, and accepted later, during Poll or Flush.
class InputSource {
 public:
  virtual ~InputSource() = default;

  // Requests the inputs up to this number.
  virtual absl::Status SendUpTo(int64_t last) = 0;
  // Does what is due. To be called often.
  virtual absl::Status Poll() = 0;
  // Waits for those that are accepted whether or not the service runs.
  virtual absl::Status Flush() = 0;
  // Sends a record that is no input. ERRORS: kUnimplemented for a command.
  virtual absl::Status SendUnusual(const chaos::InputRecord& record) = 0;
  // The oldest input that is not accepted yet, and why; empty if a call for it has not failed.
  virtual std::string Refusal() const { return ""; }

  int64_t requested() const { return requested_; }
  const std::vector<chaos::FedInput>& accepted() const { return accepted_; }

 protected:
  int64_t requested_ = 0;
  std::vector<chaos::FedInput> accepted_;
};

// `inputs` outlives the source. `codec` encodes their values. ERRORS: as Producer.
absl::StatusOr<std::unique_ptr<InputSource>> NewTopicSource(const chaos::InputSet& inputs,
                                                            const std::string& topic,
                                                            const ClusterAccess& brokers,
                                                            std::optional<RecordCodec> codec);

// Calls `command` for one input at a time, until it succeeds. `on_accepted` may be empty.
// Poll has kNotFound if there is no such command.
std::unique_ptr<InputSource> NewCommandSource(const chaos::InputSet& inputs, std::string command,
                                              KeptCluster cluster,
                                              std::function<void(int64_t number)> on_accepted);

}  // namespace quorate
