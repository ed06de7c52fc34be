// broker/broker.h
//
// Broker is the composition of a node's broker half: listeners and handlers, partitions, the life
// as a registered broker, and the channel to the controller.
//
//   clients  -> BrokerListeners -> HandlerRegistry -> handlers -> ReplicaManager, Coordinators
//   image    -> Broker::OnImage -> ReplicaManager, ImageView, BrokerLifecycle
//   handlers, ISR proposals, producer ids, new topics, lifecycle -> ControllerChannel -> controller
//
// Owned by one loop, the broker's; OnImage and OnLeaderChange may be called from any.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/disk_writer.h"
#include "base/file_system.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/random.h"
#include "base/rpc.h"
#include "base/task.h"
#include "broker/broker_listeners.h"
#include "broker/broker_options.h"
#include "broker/broker_security.h"
#include "broker/control/broker_lifecycle.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "broker/control/handover_channel.h"
#include "broker/control/idle_settings.h"
#include "broker/control/image_view.h"
#include "broker/control/node_answers.h"
#include "broker/control/producer_id_allocator.h"
#include "broker/control/topic_creator.h"
#include "broker/coordinators.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/handler_registry.h"
#include "broker/image_backlog.h"
#include "broker/log_reporter.h"
#include "broker/reading_taker.h"
#include "broker/replica/fetch/fetch_session.h"
#include "broker/replica/replica_manager.h"
#include "metadata/image_loader.h"

namespace quorate {

namespace pb {
class OffsetChange;
}

class DiskTeller;
class DirectoryNotes;
class EventLoop;

class IsrChannel;

// What a broker stands on. All pointers outlive it.
struct BrokerEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  FileSystem* file_system = nullptr;
  DirectoryNotes* notes = nullptr;  // of the log directories; null: none are kept
  Network* network = nullptr;       // of `loop`, to other nodes
  // The network of a client listener, by its name; empty: `network`.
  std::function<Network*(const std::string& listener)> network_of;
  RpcClient* rpc = nullptr;
  Random* random = nullptr;         // of `loop`
  SecretSource* secrets = nullptr;  // for logins; null: nobody can log in
  // Where passwords are compared, so that nothing waits for it that strangers should not hold up;
  // null: on `pool`.
  BlockingPool* login_pool = nullptr;
  KeySets* key_sets = nullptr;                 // see SaslEnv
  BlockingPool* read_pool = nullptr;           // see ReplicaManagerEnv
  BlockingPool* validation_pool = nullptr;     // likewise
  std::map<std::string, DiskWriter*> writers;  // likewise
  ClusterClock* clock = nullptr;               // the node's, on which `loop` runs
  // A loop that never waits for a disk, and what it measures; null: only heartbeats renew the
  // lease.
  EventLoop* lease_loop = nullptr;
  StallMeter* stalls = nullptr;
  // Control endpoints of the voters.
  std::map<NodeId, Endpoint> controllers;
  // Who leads the quorum; called on `loop`.
  ControllerChannel::LeaderHint leader_hint;
  // The log directory that has the metadata log, if one has.
  std::string metadata_directory;
  // A log directory without which the broker cannot go on has reported an error: the last one, that
  // of the metadata, or one of which the controller does not take note. The process has to end.
  std::function<void(const std::string& directory, const absl::Status& why)> on_directory_failed;
  // See ReplicaManagerEnv. May be empty.
  std::function<bool(const std::string& directory)> nearly_full;
  std::function<std::pair<int64_t, int64_t>(const std::string& directory)> disk_bytes;
  // This broker can never be part of the cluster (BrokerLifecycle::Observer). May be empty.
  std::function<void(const absl::Status& why)> on_refused;
  // The broker became able to serve, or was fenced. May be empty.
  std::function<void(bool active)> on_active;
  // See GroupCoordinatorEnv. May be empty.
  std::function<void(const GroupEvent& event)> on_group_event;
  // See HandlerRegistry::OnRefusal. Topics have their names, where they are known. May be empty.
  RefusalSink on_refusal;
  // See OffsetAudit. May be empty.
  std::function<void(const pb::OffsetChange& change)> on_offset_change;
  // What this broker would be told if it started with `image`, where settings may be changed.
  // Called on `loop`. May be empty: none are.
  std::function<BrokerOptions(const MetadataImage& image)> options_in;
  // What people's tools ask this node; null: it tells nothing.
  NodeAnswers* answers = nullptr;
};

class Broker final : public ImagePublisher, private BrokerLifecycle::Observer {
 public:
  Broker(BrokerEnv env, BrokerOptions options);
  ~Broker() override;
  Broker(const Broker&) = delete;
  Broker& operator=(const Broker&) = delete;

  // Binds the listeners, looks into the log directories and begins to register. Clients are served
  // once the broker is active for the first time. Call once, on the loop.
  // BLOCKS: a few small files per log directory.
  // ERRORS: as Network::Listen and ReplicaManager::Start; nothing runs then.
  absl::Status Start();

  // ImagePublisher. From any loop; takes effect on the broker's.
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override;

  // The quorum's leader changed (the hint tells to whom). From any loop.
  void OnLeaderChange();
  // The voters or their addresses changed. On the broker's loop.
  void OnControllersChange(std::map<NodeId, Endpoint> controllers);

  // Controlled shutdown: leaders move away, outstanding requests are answered, logs are flushed
  // and closed. Bounded by the handovers + controlled_shutdown_max + drain_max + the time of the
  // flush. `done` runs on the loop; nothing but destruction may follow. Call at most once, after
  // Start.
  void Shutdown(Task done);

  bool active() const { return lifecycle_ != nullptr && lifecycle_->active(); }
  BrokerEpoch epoch() const;

  ReplicaManager& replicas() { return *replicas_; }
  const GroupCoordinator& groups() const { return coordinators_->groups(); }
  const TransactionCoordinator& transactions() const { return coordinators_->transactions(); }
  SchemaService& schemas() { return coordinators_->schemas(); }
  const ImageView& images() const { return images_; }
  const BrokerListeners& listeners() const { return listeners_; }
  // What this broker tells of itself; see ReadingTaker::Take. REQUIRES: Start succeeded.
  void Read(const ReadingLimits& limits, ReadingTaker::Done done) {
    readings_->Take(limits, std::move(done));
  }

 private:
  void OnRegistered(BrokerEpoch epoch) override;
  void OnActive(bool active) override;
  void OnRefused(const absl::Status& why) override;
  void AddToHeartbeat(pb::HeartbeatRequest* request) override { handovers_->AddTo(request); }
  void OnHeartbeatResponse(const pb::HeartbeatResponse& response) override;

  // What neither replicas nor groups know.
  void ReadRest(BrokerReadings* out);
  CallingBroker Caller() const;
  ReplicaManagerEnv MakeReplicaEnv();
  LeaseSetup MakeLeaseSetup() const;
  void TellRefusal(Refusal refusal) const;
  BrokerRegistration MakeRegistration(BrokerEpoch previous_epoch);
  void ApplyNextImage();
  // Holds the backlog until the partitions have followed `update`, and `then` has run.
  void ApplyToReplicas(const ImageBacklog::Update& update, Task then);
  // Tells all parts but the partitions.
  void Publish(const ImagePtr& image, const MetadataDelta& delta);
  // Settings that can change while the broker runs (is_dynamic, node/node_settings.cc) take effect.
  void TakeSettings(const MetadataImage& image);
  // Marks the log directories as served by this process, and goes on trying until that is done.
  void NoteDirectories();
  void OnDirectoryFailed(const std::string& directory, const absl::Status& why);
  bool IsDirectoryIntact(const Uuid& id);  // see LogReporter::Env
  // True if it has the metadata, or if all log directories are lost.
  bool NeedsDirectory(const std::string& directory);
  void WatchFailedDirectory(const std::string& directory, const Uuid& id, const absl::Status& why);
  void OnDirectoryReturned(const std::string& directory);
  // The first image with our registration starts the partitions; `then` runs in any case.
  void MaybeStartReplicas(const ImagePtr& image, Task then);

  const BrokerEnv env_;
  const BrokerOptions options_;
  const BrokerConfig& config_;  // of options_
  // The order is that of dependence: what is below may use what is above.
  ImageView images_;
  std::unique_ptr<ControllerChannel> channel_;
  std::unique_ptr<AdminCalls> admin_;
  std::unique_ptr<IsrChannel> isr_channel_;
  std::unique_ptr<ReplicaManager> replicas_;
  std::unique_ptr<HandoverChannel> handovers_;
  std::unique_ptr<LogReporter> log_reporter_;
  std::unique_ptr<TopicCreator> topics_;
  std::unique_ptr<ProducerIdAllocator> producer_ids_;
  std::unique_ptr<FetchSessionCache> sessions_;
  std::unique_ptr<Coordinators> coordinators_;
  // A response delays those behind it, and the responses to admin tools may be long.
  struct Links {
    BrokerLinks admin;
    BrokerLinks metrics;
  };
  Links links_;
  BrokerSecurity security_;
  HandlerRegistry registry_;
  std::unique_ptr<ReadingTaker> readings_;
  IdleSettings idle_settings_;
  std::unique_ptr<BrokerLifecycle> lifecycle_;
  std::unique_ptr<DiskTeller> disk_teller_;
  BrokerListeners listeners_;
  ImageBacklog backlog_;
  bool stopping_ = false;
  Guard guard_;
};

}  // namespace quorate
