// node/node.h
//
// Node puts a server together: Raft node, image loader, quorum controller (on a controller),
// broker with its group coordinator (on a broker), over the seams it is given. The real server
// (server.cc) gives it threads and sockets, the simulator simulated ones.
//
//   RaftNode --committed batches--> ImageLoader --image, delta--> Broker
//      ^                 |                 \-----------> ImageStore
//      |                 \--------> QuorumController
//      +---- proposals -------------------+   ^ Controller.* calls of all brokers
//
// Two loops: control (Raft, loader, controller) and data (broker). They may be the same one. A
// third one keeps the broker's lease and reports on the disk while those wait for it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/disk_writer.h"
#include "base/file_cache.h"
#include "base/file_system.h"
#include "base/network.h"
#include "base/random.h"
#include "base/rpc.h"
#include "base/state_store.h"
#include "base/task.h"
#include "broker/auth/key_sets.h"
#include "broker/control/node_answers.h"
#include "broker/control/stall_meter.h"
#include "broker/net/streams/stream_loops.h"
#include "node/config/server_config.h"
#include "node/disk_report.h"
#include "node/node_directory.h"
#include "security/keys/shown_certificate.h"

namespace quorate {

class EventLoop;

class Broker;
struct BrokerEnv;
class DirectoryNotes;
class DiskHealthService;
class ClusterClock;
class ClusterTimeFollower;
class EventJournal;
class ImagePublisher;
class ImageStore;
class Incidents;
class MetadataImage;
class NodeAnswers;
class RaftNode;
class SecretSource;

// What a node stands on; all outlive it.
struct NodeSeams {
  EventLoop* control_loop = nullptr;
  EventLoop* data_loop = nullptr;
  EventLoop* lease_loop = nullptr;
  ClusterClock* clock = nullptr;         // on which all loops run
  std::function<PendingIo()> oldest_io;  // see StallMeter
  Network* control_network = nullptr;    // of control_loop, without TLS, to probe brokers
  BlockingPool* pool = nullptr;
  BlockingPool* quorum_pool = nullptr;         // for the syncs of the metadata log alone
  BlockingPool* read_pool = nullptr;           // see ReplicaManagerEnv
  BlockingPool* validation_pool = nullptr;     // likewise
  std::map<std::string, DiskWriter*> writers;  // likewise
  BlockingPool* journal_writer = nullptr;      // see EventJournal
  const FileCache* file_cache = nullptr;       // `files`, if that is one
  StreamLoopOptions streams;
  FileSystem* files = nullptr;
  Network* data_network = nullptr;  // of data_loop, between nodes
  // The network of a client listener, by its name; empty: data_network.
  std::function<Network*(const std::string& listener)> network_of_listener;
  RpcServer* rpc_server = nullptr;  // not started
  RpcClient* rpc_client = nullptr;
  StateStores* state_stores = nullptr;  // of the metadata image
  DiskSpaceOf disk_space;               // may be empty
  // See ImageStoreOptions.
  Micros image_store_delay = Millis(200);
  Random* control_random = nullptr;
  Random* data_random = nullptr;
  SecretSource* secrets = nullptr;     // for logins; null: nobody can log in
  BlockingPool* login_pool = nullptr;  // see BrokerEnv
  // Called on the data loop. May be empty if no listener enables OAUTHBEARER.
  KeySetSourceFactory key_set_source = nullptr;
  // See OwnAnswers::Env.
  std::function<ShownCertificates()> certificates = nullptr;
  std::function<absl::Status(const std::string& key, const std::string& value, bool validate_only)>
      reload_keys = nullptr;
  NodeAnswers* flow = nullptr;
  // The node cannot go on (failed fsync, damaged metadata log): the process has to end. May be
  // called from either loop, once or more.
  std::function<void(const absl::Status& why)> on_fatal;
  // The node does its work: its broker serves clients; without a broker: the quorum has a leader.
  // May be null, and called from either loop, once or more.
  std::function<void()> on_ready;
  // Hears of all metadata, on the control loop. May be null.
  ImagePublisher* image_follower = nullptr;
};

class Node {
 public:
  // The directory of the stored metadata image, beside the metadata log. It may be deleted while
  // the node is down.
  static constexpr std::string_view kImageStoreName = "__metadata_image";

  // `identity` is that of the config's directories, which are locked by the caller.
  Node(const NodeSeams& seams, const ServerConfig& config, const NodeIdentity& identity);
  // REQUIRES: the loops have stopped, or this is their one loop.
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Opens the metadata log, loads the image that is stored, and begins: on the control loop, before
  // or while it runs. What fails later comes through on_fatal. BLOCKS: recovery of the metadata
  // log, reading the image. ERRORS: kDataLoss naming file and position; as Network::Listen; nothing
  // runs then.
  absl::Status StartControl();
  // Begins the broker's part, if there is one: on the data loop.
  absl::Status StartData();

  // In order: the broker hands over its leaderships and closes its logs, then Raft resigns, then
  // the image is stored. Call on the control loop; `done` runs there.
  void Shutdown(Task done);

  // A sync of the file or directory `path` took long enough to be remembered. Thread-safe.
  void NoteSlowSync(const std::string& path, Micros took);

  // An operation on one of the broker's log directories hangs. `on_failed` runs on the data loop
  // once the broker has given it up. Thread-safe.
  void NoteHangingDirectory(const std::string& directory, const absl::Status& why, Task on_failed);
  // Its operations have ended.
  void NoteRespondingDirectory(const std::string& directory);

  // An fsync has returned on the calling thread. Thread-safe.
  void NoteSyncEnded() { stalls_.NoteProgress(); }

  // nullptr on a node that is no broker.
  Broker* broker() { return broker_.get(); }
  RaftNode& raft() { return *raft_; }
  // Why the metadata log cannot be followed any more; OK if it can. On the control loop.
  absl::Status metadata_failure() const;
  const ImageStore& image_store() const { return *image_store_; }

 private:
  class Bridge;

  // The data directories remember where the metadata log is, and how far it is known.
  absl::Status KeepNotes(const MetadataImage* stored);
  void MakeBroker();
  // What people ask this node, and what it remembers for them.
  void StartTelling(BrokerEnv* env);

  const NodeSeams seams_;
  const ServerConfig config_;
  const NodeIdentity identity_;
  StallMeter stalls_{{seams_.data_loop, seams_.control_loop}, seams_.oldest_io};
  const std::unique_ptr<DiskHealthService> disk_health_;  // of a controller with a lease loop
  std::unique_ptr<DirectoryNotes> notes_;
  std::unique_ptr<RaftNode> raft_;
  std::unique_ptr<ImageStore> image_store_;
  std::unique_ptr<ClusterTimeFollower> time_follower_;
  std::unique_ptr<ImagePublisher> controller_acls_;
  std::unique_ptr<Bridge> bridge_;  // loader, controller, leader hint
  std::unique_ptr<EventJournal> journal_;
  std::unique_ptr<Incidents> incidents_;
  std::unique_ptr<NodeAnswers> answers_;
  KeySets key_sets_{seams_.data_loop, seams_.key_set_source};
  StreamLoops stream_loops_{seams_.data_loop, seams_.streams};
  std::unique_ptr<Broker> broker_;
};

}  // namespace quorate
