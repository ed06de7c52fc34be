// cli/commands/chaos_work.h
//
// ChaosWork gives an application something to do while failures happen to it: inputs that go to one
// topic, each of which has to have one result in others. What did not come out so is for
// chaos/work.h to judge.
//
// Thread-compatible; composition root code.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/posix_clock.h"
#include "chaos/work.h"
#include "cli/kafka/rdkafka_client.h"
#include "cli/terminal/command_line.h"
#include "cluster/cluster_access.h"
#include "node/stop_signal.h"

namespace quorate {

struct WorkOptions {
  std::string input;                 // TOPIC, or TOPIC=FILE with a line for each input
  std::vector<std::string> results;  // topics; "A+B": each input has its result in one of the two
  // How a result names its input: "key", "header:NAME", or a command that reads values, a line
  // each, and prints names.
  std::string match = "key";

  std::string topic() const { return input.substr(0, input.find('=')); }
  // Empty: there is none.
  std::string file() const { return input.substr(std::min(topic().size() + 1, input.size())); }
  // Each topic has one part in the work. ERRORS: kInvalidArgument.
  absl::Status Check() const;
};

// Adds --input, --results and --match.
void AddWorkOptions(Command command, WorkOptions* options);

class ChaosWork {
 public:
  // Makes the topics that are not there; inputs are named by their numbers, from 1 on. `brokers`
  // are those of the cluster itself. ERRORS: kInvalidArgument (options, file); as AdminClient,
  // Producer.
  static absl::StatusOr<std::unique_ptr<ChaosWork>> Start(const WorkOptions& options,
                                                          const ClusterAccess& brokers,
                                                          Micros time);

  // Sends the inputs that are due: all lines of a file within the time, else some each second.
  absl::Status Feed();

  // Sends those up to number `last` at once, and waits until the cluster has them.
  absl::Status FeedUpTo(int64_t last);
  // How many results are still to come.
  absl::StatusOr<size_t> Missing() const;

  // Waits until all inputs have a result, or nothing has come for long. `tend` is called all the
  // time meanwhile. ERRORS: kCancelled if a person ends it; those of `tend`.
  absl::Status Finish(StopSignal& stop, const std::function<absl::Status()>& tend);

  // The inputs that have no result by now, or several.
  absl::StatusOr<std::vector<chaos::Work>> Works() const;

  int64_t inputs() const { return static_cast<int64_t>(inputs_.size()); }  // acknowledged

 private:
  struct Input {
    int32_t partition = 0;
    int64_t offset = 0;
    uint64_t number = 0;
  };

  ChaosWork(WorkOptions options, ClusterAccess brokers)
      : options_(std::move(options)), brokers_(std::move(brokers)) {}
  static constexpr char kHeader[] = "header:";
  bool by_key() const { return options_.match == "key"; }
  bool by_header() const { return options_.match.starts_with(kHeader); }
  absl::Status MakeTopics();
  absl::Status SendUpTo(uint64_t last);
  absl::StatusOr<chaos::Work> Compare(const std::string& results) const;
  // Names of results, in their order.
  absl::Status NameByCommand(std::vector<std::string>* values) const;

  const PosixClock clock_;
  const WorkOptions options_;
  const ClusterAccess brokers_;
  std::string topic_;
  std::vector<std::string> lines_;  // of the file; none: the inputs are their numbers
  Micros pause_{0};                 // between two inputs
  MonoTime begin_;
  uint64_t sent_ = 0;
  absl::Status refused_;
  std::vector<Input> inputs_;
  std::unique_ptr<Producer> producer_;
};

}  // namespace quorate
