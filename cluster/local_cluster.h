// cluster/local_cluster.h
//
// LocalCluster: a cluster of server processes on this machine's loopback, each controller and
// broker, set up, started, supervised and stopped by one process.
//
// Composition root code, single-threaded.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/posix/child_process.h"
#include "base/random.h"
#include "client/blocking/cluster_access.h"
#include "node/faults/switches.h"

namespace quorate {

class LocalCluster;

struct LocalClusterOptions {
  std::string binary;     // path of the quorate binary
  std::string directory;  // holds node-1/ ... ; made if missing, found again if there
  int nodes = 3;          // 1..9
  int port = 9092;        // first client port; node i listens on port + i - 1
  bool restart = true;    // restart a process that dies
  bool chaos = false;     // disks, links and ages can be changed: see Order
  // Everybody proves who he is by a certificate. One that was protected once stays so. With
  // `chaos` clients log in with passwords, which pass a proxy, and have the rights of their ACLs;
  // the first user has all.
  bool secure = false;
  bool schema_registry = false;  // the first three nodes get a listener
  // If set, it fills and formats the nodes' empty directories.
  std::function<absl::Status(const LocalCluster&)> restore = nullptr;
};

// The parameters of an order that lasts for a time.
struct FaultTiming {
  Micros duration{0};    // 0: until heal
  Micros round_trip{0};  // of slow-network; 0: 300 ms
};

// A node of the local cluster, ids from 1.
struct LocalNode {
  NodeId id;
  Endpoint client;
  Endpoint controller;
  Endpoint followers;  // where they fetch
  Endpoint http;       // health and metrics
  std::optional<Endpoint> registry;
  std::string directory;  // node-<id>
  std::string data_directory;
  std::unique_ptr<ChildProcess> process;
  // Supervision: deaths soon after a start, and when to start again.
  int quick_deaths = 0;
  std::chrono::steady_clock::time_point started;
  std::chrono::steady_clock::time_point start_due;
  bool wanted = false;  // shall run
  bool held = false;    // stays down until it is told to start
  bool paused = false;  // stands still
  bool isolated = false;
  // When a timed stop, kill or pause ends, and a timed isolation.
  std::optional<std::chrono::steady_clock::time_point> absence_end;
  std::optional<std::chrono::steady_clock::time_point> isolation_end;
  // When stall-disk and slow-network end; time_point::max() is at heal. Absent: not active.
  std::optional<std::chrono::steady_clock::time_point> stall_end;
  std::optional<std::chrono::steady_clock::time_point> slow_network_end;
  Micros round_trip{0};                     // to and from the other nodes
  int64_t resets = 0;                       // of its links so far
  std::unique_ptr<ChaosSwitches> switches;  // null without LocalClusterOptions::chaos
  bool ordered = false;                     // its next death is nobody's fault
  bool is_killed = false;                   // its latest process has got SIGKILL from here
  bool gave_up = false;                     // died too often
};

class LocalCluster {
 public:
  // `wanted`, or if that is 0 as many nodes as `directory` (may be empty) holds, or else 3.
  static absl::StatusOr<int> NodesFor(FileSystem& files, const std::string& directory, int wanted);

  // How many nodes the cluster in `directory` has; 0 if there is none. ERRORS: kFailedPrecondition
  // if some of its nodes are missing.
  static absl::StatusOr<int> NodesIn(FileSystem& files, const std::string& directory);

  // Writes configuration files and formats directories; what is there already is kept.
  // ERRORS: kInvalidArgument (options), kFailedPrecondition (directory of other nodes, or used),
  // kAlreadyExists (a port in use), each before anything is written; file errors.
  static absl::StatusOr<std::unique_ptr<LocalCluster>> Create(const LocalClusterOptions& options,
                                                              FileSystem& files, Random& random);

  // Starts all processes.
  absl::Status Start();

  // Reaps processes that died, restarts those that are due, and ends the faults whose duration is
  // over. Returns a line for each event.
  std::vector<std::string> Supervise();

  // SIGKILLs one node's process; Supervise restarts it (if restart is on).
  void Kill(NodeId node);
  // kill: as Kill; halt: the same, and it stays down until start; stop: in order, and it stays
  // down; restart: in order, and up again; pause and resume: SIGSTOP and SIGCONT. isolate: the
  // other nodes and it do not reach each other, clients reach it; fill-disk: records find no space;
  // slow-disk: each sync takes long; stall-disk: writes and syncs block; slow-network: its traffic
  // with the other nodes is delayed; heal ends these five. reset-links: its open connections and
  // calls with the other nodes break once. With a duration, kill, stop, pause and isolate end by
  // themselves, and need no majority.
  // ERRORS: kNotFound (node), kInvalidArgument (order); kFailedPrecondition, unless `anyway`, if
  // less than a majority of nodes would be left to work together.
  absl::Status Order(NodeId node, std::string_view order, bool anyway = false,
                     const FaultTiming& timing = {});
  // What was stamped until now is older by `by` from now on, for each node.
  absl::Status Age(Millis by, WallMillis now);

  // SIGTERMs all and waits for each, at most `timeout_ms` together. Returns a line for each that
  // did not stop cleanly.
  std::vector<std::string> Stop(int timeout_ms);

  std::string bootstrap() const;  // "127.0.0.1:9092,127.0.0.1:9093,..."
  std::string http() const;       // "http://127.0.0.1:20092,http://127.0.0.1:20093,..."
  // The same for the schema registry; empty if it is off.
  std::string registry_urls() const;
  // How to log in as its first user. BLOCKS. ERRORS: as ClusterAccess::ByFile.
  absl::StatusOr<ClusterAccess> access() const;
  // The folder of that user's settings for clients; empty if nobody has to log in.
  std::string user_folder() const;
  // Has those settings name `servers`, "host:port,...". REQUIRES: secure, with chaos. BLOCKS.
  absl::Status SendClientsTo(const std::string& servers);
  // Where its authorities are, as security_folder.h has them. REQUIRES: secure.
  std::string security_folder() const { return options_.directory + "/security"; }
  const std::string& cluster_id() const { return cluster_id_; }
  // The min.insync.replicas of a cluster of that size.
  static int MinInSync(int nodes) { return nodes >= 3 ? 2 : 1; }

  const std::vector<LocalNode>& nodes() const { return nodes_; }
  // True while at least one process runs or will be restarted.
  bool alive() const;

 private:
  LocalCluster(const LocalClusterOptions& options, FileSystem& files)
      : options_(options), files_(files) {}
  absl::Status Prepare(Random& random);
  absl::Status FindIdentity(Random& random);
  absl::Status MakeCertificates();
  absl::StatusOr<std::string> SecuritySettingsFor(const LocalNode& node) const;
  absl::Status WriteConfig(const LocalNode& node);
  absl::Status StartNode(LocalNode& node);
  absl::Status CheckMajorityWithout(const LocalNode& node) const;
  absl::Status Signal(LocalNode& node, std::string_view order);
  absl::Status Afflict(LocalNode& node, std::string_view order, const FaultTiming& timing);
  absl::Status Heal(LocalNode& node);
  // Of stall-disk and slow-network, those that are due at `now`.
  absl::Status EndTimedFaults(LocalNode& node, std::chrono::steady_clock::time_point now);
  absl::Status CutLinks();
  absl::Status WriteLinks();
  std::string HandleDeath(LocalNode& node, const std::string& how);

  LocalClusterOptions options_;
  FileSystem& files_;
  std::string cluster_id_;
  std::string password_;            // of the first user, new at each start; empty: he has none
  std::unique_ptr<FileLock> lock_;  // of the directory
  std::vector<LocalNode> nodes_;
};

}  // namespace quorate
