// cli/chaos/chaos_work.h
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
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/posix_clock.h"
#include "chaos/work.h"
#include "cli/terminal/command_line.h"
#include "client/blocking/cluster_access.h"
#include "client/rdkafka/rdkafka_client.h"
#include "cluster/kept_clusters.h"

namespace quorate {

struct WorkOptions {
  std::string input;                 // TOPIC, or TOPIC=FILE with a line for each input
  std::vector<std::string> results;  // topics; "A+B": each input has its result in one of the two
  // How a result names its input: "key", "header:NAME", or a command that reads values, a line
  // each, and prints names.
  std::string match = "key";
  std::string results_command;  // for a shell; prints the key of each stored result
  bool allow_duplicates = false;
  bool poison = false;

  bool has_results() const { return !results.empty() || !results_command.empty(); }
  // Whether all runs use the same external store.
  bool shares_store() const {
    return !results_command.empty() && results_command.find("{folder}") == std::string::npos;
  }
  // As on a command line, each followed by a blank.
  std::string Arguments() const;
  std::string topic() const { return input.substr(0, input.find('=')); }
  // Empty: there is none.
  std::string file() const { return input.substr(std::min(topic().size() + 1, input.size())); }
  // Each topic has one part in the work. ERRORS: kInvalidArgument.
  absl::Status Check() const;
};

// Adds --input and the options for results.
void AddWorkOptions(Command command, WorkOptions* options);

class ChaosWork {
 public:
  // Makes the topics that are not there; inputs are named by their numbers, from 1 on. `brokers`
  // are those of the cluster itself. ERRORS: kInvalidArgument (options, file); as AdminClient,
  // Producer.
  static absl::StatusOr<std::unique_ptr<ChaosWork>> Start(const WorkOptions& options,
                                                          const ClusterAccess& brokers, Micros time,
                                                          const KeptCluster& cluster,
                                                          const std::string& folder);

  // Sends the inputs that are due: all lines of a file within the time, else some each second.
  absl::Status Feed();

  // Sends those up to number `last` at once, and waits until the cluster has them.
  absl::Status FeedUpTo(int64_t last);
  // Sends up to `count` more in that way, but leaves `reserve` lines of a file.
  absl::Status FeedMore(int64_t count, int64_t reserve = 0);
  // Sends one of chaos::kPoisons among up to `neighbours` inputs. It needs no result.
  absl::Status FeedPoison(std::string_view poison, int64_t neighbours);
  // How many results are still to come; nullopt while --results-command fails in a way that may
  // pass.
  absl::StatusOr<std::optional<size_t>> Missing();
  // Why --results-command has failed, if it did so the last time.
  const absl::Status& store_error() const { return store_error_; }

  // The inputs that have no result by now, or several.
  absl::StatusOr<std::vector<chaos::Work>> Works();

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
  // The results of each input by its name, as in chaos::WorkItem.
  using Found = std::map<std::string, std::vector<std::pair<int32_t, uint64_t>>>;
  absl::StatusOr<Found> ReadTopics(const std::string& results) const;
  absl::StatusOr<Found> ReadStore();
  chaos::Work Compare(const std::string& results, Found found) const;
  std::string ValueOf(uint64_t number) const {
    return lines_.empty() ? std::to_string(number) : lines_[number - 1];
  }
  // The number of the input that comes `count` after the last one, as far as a file goes.
  uint64_t Ahead(int64_t count, int64_t reserve) const;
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
  uint64_t early_ = 0;  // of those, sent ahead of their time
  size_t poisons_ = 0;
  std::set<uint64_t> resent_;                   // inputs that may have several results
  std::map<uint64_t, std::string> neighbours_;  // inputs, and the unusual one sent among them
  std::function<absl::StatusOr<std::string>()> read_store_;
  absl::Status store_error_;
  absl::Status refused_;
  std::vector<Input> inputs_;
  std::unique_ptr<Producer> producer_;
};

}  // namespace quorate
