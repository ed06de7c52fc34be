// console/node_view.h
//
// NodeView is what the HTTP face of a node may ask the node: whether its loops answer, and values
// of what they know. `node` implements it.
//
// Owned by the HTTP loop: calls are made there, and answers come there, later. A loop that stands
// still never answers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/metrics.h"
#include "broker/readings/broker_readings.h"
#include "security/keys/shown_certificate.h"

namespace quorate {

class EventLoop;

// A replica of the metadata log, as the active controller sees it.
struct QuorumReplicaReading {
  NodeId node;
  bool voter = false;
  int64_t lag = 0;                        // records
  std::optional<Millis> since_caught_up;  // nullopt: never
};

// How this node sees the quorum.
struct QuorumReading {
  std::string_view state;  // leader follower candidate prospective unattached observer resigned
  Term term;
  NodeId leader = kNoNode;
  NodeId vote = kNoNode;  // of this term
  LogIndex committed;     // exclusive
  LogIndex log_end;
  // Calls of other members of the quorum.
  int64_t requests = 0;
  int64_t answers = 0;
  int64_t bytes_out = 0;
  int64_t bytes_in = 0;
  TimeHistogram commits;  // of this node's batches, while it was the active controller
  std::vector<QuorumReplicaReading> replicas;  // on the active controller only; itself included
  bool awaits_vote = false;                    // this controller is about to become a voter
  std::string stuck;  // why the metadata log cannot be followed any more; empty: it can
};

struct DirectoryReading {
  std::string path;
  int64_t bytes = 0;
  int64_t free_bytes = 0;  // for this process
};

// What the process uses, as the system knows it.
struct ProcessReading {
  double cpu_seconds = 0;
  double start_time = 0;  // seconds since 1970
  int64_t virtual_bytes = 0;
  int64_t resident_bytes = 0;
  int64_t open_files = 0;
  int64_t max_open_files = 0;
  int64_t threads = 0;
  int64_t disk_read_bytes = 0;
  int64_t disk_written_bytes = 0;
  double data_loop_cpu_seconds = 0;  // of the thread that serves clients
  int stream_loops = 0;
  double stream_loops_cpu_seconds = 0;
  std::map<std::string, double> thread_cpu_seconds = {};  // of the data path, by thread name
};

class NodeView {
 public:
  virtual ~NodeView() = default;

  // The loops that have to answer for the node to live.
  struct Loop {
    std::string_view name;
    EventLoop* loop;
  };
  virtual std::vector<Loop> loops() const = 0;

  template <typename Reading>
  using Done = absl::AnyInvocable<void(Reading)>;
  virtual void ReadQuorum(Done<QuorumReading> done) = 0;
  // REQUIRES: the node is a broker.
  virtual void ReadBroker(const ReadingLimits& limits, Done<BrokerReadings> done) = 0;

  // These answer at once.
  virtual std::vector<DirectoryReading> Directories() const = 0;
  virtual ShownCertificates Certificates() const { return {}; }
  virtual ProcessReading Process() const = 0;
  virtual TimeHistogram SyncTimes() const = 0;
  // The age of the oldest write, flush or read that has not returned.
  virtual Micros DiskWait() const { return Micros(0); }
};

}  // namespace quorate
