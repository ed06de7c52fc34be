// cluster/kept_clusters.h
//
// Clusters that run in the background for tests: each has a keeper, a process that supervises its
// nodes and ends them when whoever asked for the cluster ends, however that happens.
//
// What a user's clusters are stands in files of a directory of that user alone. The keeper holds a
// lock on its cluster's file, so the file of a keeper that was killed shows that it is stale: then
// its nodes are dead, and the next call removes what they left.
//
// Composition root code, single-threaded.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

struct KeptCluster {
  std::string name;
  pid_t keeper = 0;
  std::string bootstrap;  // for clients
  std::string http;       // where each node tells its health and metrics
  std::string chaos_url;  // of the control server, if a chaos proxy stands before the cluster
  std::string directory;  // with node-1/ ...
  std::string user;       // folder with the settings by which clients log in; empty: nobody has to
  bool temporary = false;
  std::string registry_urls = {};  // of the schema registry, with commas; empty: it is off

  // For the clients that take only one.
  std::string registry_url() const { return registry_urls.substr(0, registry_urls.find(',')); }
  // The file of `user` that --command-config takes; empty: nobody has to log in.
  std::string command_config() const { return user.empty() ? "" : user + "/client.properties"; }
};

class FileSystem;
class LocalCluster;

// A proxy between a kept cluster and its clients, which runs in the keeper's process.
class ClusterProxy {
 public:
  virtual ~ClusterProxy() = default;
  virtual const std::string& bootstrap() const = 0;  // for clients
  virtual const std::string& url() const = 0;        // of the control server
  // Does to the cluster's processes what was requested since the last call.
  virtual void RunOrders(LocalCluster& cluster) = 0;
};
using StartProxy = absl::StatusOr<std::unique_ptr<ClusterProxy>>(LocalCluster& cluster,
                                                                 FileSystem& files, uint64_t seed);

struct KeepOptions {
  std::string binary;
  std::string directory;  // empty: a temporary one, that goes with the cluster
  bool in_memory = false;
  StartProxy* start_proxy = nullptr;  // null: clients connect to the brokers directly
  bool secure = false;                // see LocalClusterOptions
  bool schema_registry = false;       // likewise
  uint64_t chaos_seed = 0;            // of its rules with a share; 0: any
  int nodes = 0;                      // 0: as many as the directory holds, else 3
  pid_t owner = 0;                    // the cluster ends with this process; 0: with EndKeptCluster
  // See LocalClusterOptions. It has to fail soon after the thread-safe `is_interrupted` is true.
  std::function<absl::Status(const LocalCluster&, const std::function<bool()>& is_interrupted)>
      restore;
  std::function<bool()> is_interrupted;  // may be empty; ends the start, and removes what it made
};

// Where the cluster's directory is created if none is named.
std::string TemporaryBaseOf(const KeepOptions& options);

// Returns once all nodes serve. ERRORS: as LocalCluster, WaitUntilReady; kNotFound if the owner has
// ended; kCancelled.
absl::StatusOr<KeptCluster> StartKeptCluster(const KeepOptions& options);

// Those that run, by name.
absl::StatusOr<std::vector<KeptCluster>> KeptClusters();

// Returns once it is gone, with its files if they were temporary.
absl::Status EndKeptCluster(const KeptCluster& cluster);

}  // namespace quorate
