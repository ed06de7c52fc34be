#include "node/node.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "base/guard.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "controller/access_control.h"
#include "controller/quorum_controller.h"
#include "metadata/cluster_time.h"
#include "metadata/directory_note.h"
#include "metadata/features.h"
#include "metadata/image_loader.h"
#include "metadata/image_records.h"
#include "metadata/image_store.h"
#include "metadata/kinds.h"
#include "node/controller_acls.h"
#include "node/event_journal.h"
#include "node/first_users.h"
#include "node/health/disk_health_service.h"
#include "node/incidents.h"
#include "node/node_config.h"
#include "node/own_answers.h"
#include "raft/metadata_log_scan.h"
#include "raft/raft_node.h"
#include "security/kerberos/mit_kerberos.h"

namespace quorate {
namespace {

std::function<void(pb::Certificates*)> KeytabCheckOf(const ServerConfig& config) {
  std::map<std::string, KerberosIdentity> identities;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (listener.kerberos) identities[listener.name] = listener.kerberos->identity;
  }
  return [identities](pb::Certificates* out) {
    for (const auto& [listener, identity] : identities) {
      const absl::Status usable = NewKerberosAcceptor(identity, /*replay_cache=*/"").status();
      if (!usable.ok())
        out->add_keytab_errors("listener " + listener + ": " + std::string(usable.message()));
    }
  };
}

pb::Certificates DescribeKeySets(const ServerConfig& config, KeySets& key_sets) {
  pb::Certificates out;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (!listener.oauth) continue;
    const KeySetCache& cache = key_sets.For(listener.oauth->keys);
    pb::Certificates::KeySet& described = *out.add_key_sets();
    described.set_listener(listener.name);
    described.set_is_loaded(cache.keys() != nullptr);
    described.set_fetch_error(std::string(cache.status().message()));
  }
  return out;
}

MetadataPosition CommittedIn(const RaftNode& raft) {
  const raft::TermEnd committed = raft.core().committed();
  return {committed.term, committed.end};
}

// The topics that the committed log deletes from shortly before `image` on. The last process may
// have ended before it removed their logs, and no delta tells of a deletion that the stored image
// includes, or of a topic that is created and deleted within one delta.
absl::StatusOr<MetadataDelta> RecentDeletions(const RaftNode& raft, const MetadataImage& image) {
  constexpr int64_t kRecordsBefore = 10'000;
  const Offset end(CommittedIn(raft).end.value());
  MetadataDelta delta;
  const auto take = [&](LogIndex index, std::string_view bytes) {
    pb::MetadataRecord record;
    // A rescue may undo a deletion.
    if (RescuesBefore(index) == RescuesBefore(image.index()) &&
        record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) &&
        record.remove_topic().topic_id().size() == 16) {
      delta.topics_deleted.insert(Uuid::FromBytes(record.remove_topic().topic_id()));
    }
    return absl::OkStatus();
  };
  Offset next =
      std::max(raft.log().log_start_offset(), Offset(image.index().value() - kRecordsBefore));
  while (next < end) {
    Q_ASSIGN_OR_RETURN(const LogReadResult read, raft.log().Read(next, end, 1 << 20, true));
    Q_ASSIGN_OR_RETURN(const std::string bytes, read.ToBytes());
    if (read.next_offset <= std::exchange(next, read.next_offset)) break;
    for (std::string_view rest = bytes; !rest.empty();) {
      Q_ASSIGN_OR_RETURN(const RecordBatchView batch, RecordBatchView::Parse(rest));
      if (!batch.VerifyCrc()) return absl::DataLossError("a batch has a wrong checksum");
      if (!batch.is_control()) Q_RETURN_IF_ERROR(MetadataBatchView(batch).ForEachRecord(take));
      rest.remove_prefix(static_cast<size_t>(batch.size_bytes()));
    }
  }
  return delta;
}

}  // namespace

// Joins Raft to what stands on it: committed batches go to the image loader, a new leader is made
// known to the broker. Lives on the control loop; `leader_for_data` on the data loop.
class Node::Bridge final : public MetadataListener {
 public:
  // `begin`: the image that the first batch follows; null = the empty one.
  // `on_ready`: of a node without a broker.
  Bridge(EventLoop* control_loop, EventLoop* data_loop, ImagePtr begin,
         std::function<void()> on_ready)
      : data_loop_(data_loop),
        loader_(control_loop, std::move(begin)),
        on_ready_(std::move(on_ready)) {}

  // Before the node starts.
  void SetQuorum(const RaftNode* quorum, DirectoryNotes* notes) {
    quorum_ = quorum;
    notes_ = notes;
  }
  void SetBroker(Broker* broker) {
    broker_ = broker;
    loader_.AddPublisher(broker);
  }
  void AddPublisher(ImagePublisher* publisher) { loader_.AddPublisher(publisher); }
  void StartController(const ControllerConfig& config, EventLoop* loop, Random* random,
                       MetadataQuorum* quorum, RpcServer* server, ClusterClock* clock,
                       Network* network) {
    controller_ =
        std::make_unique<QuorumController>(config, loop, random, quorum, &loader_, clock, network);
    controller_->RegisterMethods(server);
  }

  void OnCommit(const std::vector<std::shared_ptr<const MetadataBatch>>& batches) override {
    for (const auto& batch : batches) {
      if (batch->control) PublishControllers();
    }
    notes_->SetMetadata(quorum_->first_batch(), CommittedIn(*quorum_));
    loader_.Apply(batches).IgnoreError();  // it says so, and stays where it is
  }

  void OnSnapshot(const std::shared_ptr<const MetadataSnapshot>& snapshot) override {
    notes_->SetMetadata(quorum_->first_batch(), CommittedIn(*quorum_));
    PublishControllers();  // the voters may be others than those known so far
    loader_.LoadSnapshot(ImageOfRecords(snapshot->end, snapshot->term, snapshot->records));
  }

  const MetadataImage& applied() const { return loader_.applied(); }
  const absl::Status& failure() const { return loader_.failure(); }
  // For snapshots: the last published image.
  std::shared_ptr<const SnapshotState> state() const;

  void OnLeaderChange(const QuorumLeader& leader) override {
    if (broker_ == nullptr) {
      if (leader.leader != kNoNode && on_ready_) on_ready_();
      return;
    }
    PublishControllers();
    data_loop_->Post(guard_.Wrap([this, leader] {
      leader_for_data_ = leader.leader;
      broker_->OnLeaderChange();
    }));
  }

  void OnBecomeActive(Term term) override { LOG(INFO) << "active controller of term " << term; }

  NodeId leader_for_data() const { return leader_for_data_; }

 private:
  // The broker learns where the controllers are, if that changed.
  void PublishControllers() {
    if (broker_ == nullptr) return;
    std::map<NodeId, Endpoint> controllers = quorum_->VoterEndpoints();
    if (controllers.empty() || controllers == controllers_) return;
    controllers_ = controllers;
    data_loop_->Post(guard_.Wrap([this, controllers = std::move(controllers)]() mutable {
      broker_->OnControllersChange(std::move(controllers));
    }));
  }

  EventLoop* const data_loop_;
  const RaftNode* quorum_ = nullptr;
  DirectoryNotes* notes_ = nullptr;
  std::map<NodeId, Endpoint> controllers_;  // as last published
  ImageLoader loader_;
  const std::function<void()> on_ready_;
  Broker* broker_ = nullptr;
  std::unique_ptr<QuorumController> controller_;
  NodeId leader_for_data_ = kNoNode;  // owned by the data loop
  Guard guard_;
};

namespace {

class ImageState final : public SnapshotState {
 public:
  explicit ImageState(ImagePtr image) : image_(std::move(image)) {}
  LogIndex end() const override { return image_->index(); }
  Term term() const override { return image_->term(); }
  absl::Status Write(
      size_t max_batch_bytes,
      absl::FunctionRef<absl::Status(std::vector<std::string>)> sink) const override {
    return WriteImageRecords(*image_, max_batch_bytes, sink);
  }

 private:
  const ImagePtr image_;
};

}  // namespace

std::shared_ptr<const SnapshotState> Node::Bridge::state() const {
  if (!loader_.failure().ok()) return nullptr;
  return std::make_shared<const ImageState>(loader_.image());
}

namespace {

// Test libraries and scripts wait for these words of Apache Kafka's log, each for others.
void LogStartInKafkasWords(NodeId id) {
  LOG(INFO) << "[BrokerLifecycleManager id=" << id << "] Transitioning from RECOVERY to RUNNING";
  LOG(INFO) << "[KafkaServer id=" << id << "] started";
  LOG(INFO) << "[KafkaRaftServer nodeId=" << id << "] Kafka Server started";
}

// Once the cluster has begun its log has the users, and the keys of their first passwords go.
absl::StatusOr<std::vector<ScramUser>> FirstUsersLeft(FileSystem& files,
                                                      const std::string& directory,
                                                      const MetadataImage* stored) {
  if (stored == nullptr || !AccessControl::HasBegun(*stored)) {
    return ReadFirstUsers(files, directory);
  }
  IgnoreError(WriteFirstUsers(files, directory, {}), "the next start removes the file");
  return std::vector<ScramUser>();
}

pb::NodeEvent ToNodeEvent(const GroupEvent& event) {
  pb::NodeEvent out;
  pb::GroupEvent* group = out.mutable_group();
  group->set_group(event.group);
  // The two lists are the same, but for UNKNOWN.
  group->set_kind(static_cast<pb::GroupEvent::Kind>(static_cast<int>(event.kind) + 1));
  group->set_member_id(event.member_id);
  group->set_client_id(event.client_id);
  group->set_client_host(event.client_host);
  group->set_generation(event.generation);
  group->set_members(static_cast<int32_t>(event.members));
  if (event.topic.empty()) return out;
  pb::GroupEvent::Partition& partition = *group->add_partitions();
  partition.set_topic(event.topic);
  partition.set_index(event.partition);
  group->set_offset(event.offset);
  group->set_delivery_count(event.delivery_count);
  return out;
}

}  // namespace

Node::Node(const NodeSeams& seams, const ServerConfig& config, const NodeIdentity& identity)
    : seams_(seams),
      config_(config),
      identity_(identity),
      disk_health_(config.is_controller && seams.lease_loop != nullptr
                       ? std::make_unique<DiskHealthService>(config.node_id, seams.lease_loop,
                                                             &stalls_, seams.rpc_server)
                       : nullptr) {}

Node::~Node() = default;

absl::Status Node::StartControl() {
  RaftConfig raft_config = MakeRaftConfig(config_, identity_);
  raft_config.on_fatal = seams_.on_fatal;
  raft_config.metadata_level_needed = [this] {
    return bridge_ == nullptr ? 0 : FeatureLevel(bridge_->applied(), kMetadataLevelFeature, 0);
  };
  raft_config.snapshot_state = [this]() -> std::shared_ptr<const SnapshotState> {
    return bridge_ == nullptr ? nullptr : bridge_->state();
  };
  const RaftEnvironment environment{seams_.control_loop, seams_.pool,       seams_.files,
                                    seams_.rpc_server,   seams_.rpc_client, seams_.control_random,
                                    seams_.quorum_pool};
  Q_ASSIGN_OR_RETURN(raft_, RaftNode::Open(raft_config, environment));
  ImageStoreOptions store;
  store.directory = config_.metadata_log_dir + "/" + std::string(kImageStoreName);
  store.cluster_id = identity_.cluster_id;
  store.delay = seams_.image_store_delay;
  image_store_ = std::make_unique<ImageStore>(
      ImageStoreEnv{seams_.control_loop, seams_.pool, seams_.files, seams_.state_stores}, store);
  const ImagePtr stored = image_store_->Load(
      [this](LogIndex index, Term term) { return raft_->CheckPrefix(index, term); });
  if (stored != nullptr) raft_->StartDeliveryAt(stored->index());
  Q_RETURN_IF_ERROR(KeepNotes(stored.get()));
  bridge_ =
      std::make_unique<Bridge>(seams_.control_loop, seams_.data_loop, stored, seams_.on_ready);
  bridge_->AddPublisher(image_store_.get());
  time_follower_ = std::make_unique<ClusterTimeFollower>(seams_.clock);
  bridge_->AddPublisher(time_follower_.get());
  if (seams_.image_follower != nullptr) bridge_->AddPublisher(seams_.image_follower);
  raft_->AddListener(bridge_.get());
  bridge_->SetQuorum(raft_.get(), notes_.get());
  if (config_.is_controller) {
    ControllerConfig controller = MakeControllerConfig(config_, identity_);
    controller_acls_ =
        std::make_unique<ControllerAcls>(MakeAuthorizerSettings(config_), &controller);
    bridge_->AddPublisher(controller_acls_.get());
    Q_ASSIGN_OR_RETURN(controller.first_users,
                       FirstUsersLeft(*seams_.files, config_.metadata_log_dir, stored.get()));
    bridge_->StartController(controller, seams_.control_loop, seams_.control_random, raft_.get(),
                             seams_.rpc_server, seams_.clock, seams_.control_network);
  }
  if (config_.is_broker) {
    MakeBroker();
    const ImagePtr first = stored != nullptr ? stored : std::make_shared<const MetadataImage>();
    // After an error, such logs are quarantined.
    seams_.data_loop->Post(
        [this, first, delta = RecentDeletions(*raft_, *first).value_or(MetadataDelta())] {
          broker_->replicas().NoteDeletions(*first, delta);
        });
  }
  if (config_.controller_listener && config_.is_controller) {
    Q_RETURN_IF_ERROR(seams_.rpc_server->Start(config_.controller_listener->bind));
  }
  raft_->Start();
  return absl::OkStatus();
}

absl::Status Node::KeepNotes(const MetadataImage* stored) {
  notes_ =
      std::make_unique<DirectoryNotes>(seams_.files, config_.metadata_log_dir, identity_.notes);
  for (const auto& [directory, note] : identity_.notes) {
    raft_->NoteCommitted(note.committed.end, note.committed.term);
  }
  if (stored != nullptr) raft_->NoteCommitted(stored->index(), stored->term());
  // A directory that a broker has used keeps its position until the broker uses it again: after a
  // rescue, that position tells the controller whether it is an old copy.
  notes_->SetMetadata(raft_->first_batch(), MetadataPosition());
  absl::Status kept;
  const auto raise = [&, this](const std::string& directory) {
    if (!identity_.hanging.contains(directory))
      kept.Update(notes_->Raise(directory, LogIndex(INT64_MAX)));
  };
  for (const auto& [directory, note] : identity_.notes) raise(directory);
  notes_->SetMetadata(raft_->first_batch(), CommittedIn(*raft_));
  for (const auto& [directory, note] : identity_.notes) {
    const bool has_logs = config_.is_broker && std::ranges::count(config_.log_dirs, directory) > 0;
    if (!has_logs || note.served_by.is_zero()) raise(directory);
  }
  if (!absl::IsResourceExhausted(kept)) return kept;
  LOG(WARNING) << "the notes of the data directories stay as they were: " << kept;
  return absl::OkStatus();
}

void Node::MakeBroker() {
  BrokerEnv env;
  env.loop = seams_.data_loop;
  env.pool = seams_.pool;
  env.file_system = seams_.files;
  env.notes = notes_.get();
  env.network = stream_loops_.Wrap(seams_.data_network);
  if (seams_.network_of_listener) {
    env.network_of = [this](const std::string& name) {
      return stream_loops_.Wrap(seams_.network_of_listener(name));
    };
  }
  env.rpc = seams_.rpc_client;
  env.random = seams_.data_random;
  env.secrets = seams_.secrets;
  env.login_pool = seams_.login_pool;
  env.key_sets = &key_sets_;
  env.read_pool = seams_.read_pool;
  env.validation_pool = seams_.validation_pool;
  env.writers = seams_.writers;
  env.clock = seams_.clock;
  env.lease_loop = seams_.lease_loop;
  env.stalls = &stalls_;
  for (const VoterConfig& voter : config_.voters) env.controllers[voter.id] = voter.endpoint;
  env.leader_hint = [bridge = bridge_.get()] { return bridge->leader_for_data(); };
  env.metadata_directory = config_.metadata_log_dir;
  env.on_directory_failed = [fatal = seams_.on_fatal](const std::string& directory,
                                                      const absl::Status& why) {
    LOG(ERROR) << "the node cannot continue without log directory " << directory << ": " << why;
    fatal(why);
  };
  env.on_refused = seams_.on_fatal;
  env.on_active = [id = config_.node_id, ready = seams_.on_ready,
                   first = true](bool active) mutable {
    LOG(INFO) << (active ? "the broker serves clients" : "the broker is fenced");
    if (active && std::exchange(first, false)) LogStartInKafkasWords(id);
    if (active && ready) ready();
  };
  if (seams_.disk_space) {
    env.nearly_full = [space = seams_.disk_space](const std::string& directory) {
      return IsNearlyFull(space(directory));
    };
    env.disk_bytes = [space = seams_.disk_space](const std::string& directory) {
      const DiskSpace disk = space(directory);
      return std::pair(disk.total_bytes, disk.free_bytes);
    };
  }
  env.options_in = [this](const MetadataImage& image) {
    return MakeBrokerOptions(WithDynamicSettings(config_, image), identity_);
  };
  StartTelling(&env);
  broker_ = std::make_unique<Broker>(std::move(env), MakeBrokerOptions(config_, identity_));
  bridge_->SetBroker(broker_.get());
}

void Node::StartTelling(BrokerEnv* env) {
  journal_ = std::make_unique<EventJournal>(seams_.files, &seams_.data_loop->clock(),
                                            config_.metadata_log_dir, EventJournal::kGroups,
                                            EventJournal::kMaxFileBytes, seams_.journal_writer);
  env->on_group_event = [journal = journal_.get()](const GroupEvent& event) {
    journal->Note(ToNodeEvent(event));
  };
  incidents_ = std::make_unique<Incidents>(seams_.files, seams_.data_loop, config_.metadata_log_dir,
                                           config_.AllDirectories(), seams_.journal_writer);
  env->on_refusal = [incidents = incidents_.get()](const Refusal& refusal) {
    incidents->OnRefusal(refusal);
  };
  env->on_offset_change = [this](pb::OffsetChange change) {
    if (const TopicImage* topic = broker_->images().image()->FindTopicByName(change.topic()))
      change.set_topic_id(topic->id.ToBytes());
    incidents_->OnOffsetChange(change);
  };
  answers_ = std::make_unique<OwnAnswers>(
      OwnAnswers::Env{
          seams_.data_loop, seams_.pool, seams_.files, seams_.disk_space, seams_.clock,
          seams_.certificates, config_.nodes_are_protected(), seams_.flow,
          [this] {
            pb::Disks disks = DescribeUnreadableLogs(broker_->replicas(), config_.node_id);
            for (const std::string& path : identity_.unreadable)
              disks.add_unreadable()->set_path(path);
            return disks;
          },
          seams_.reload_keys, [this] { return DescribeKeySets(config_, key_sets_); },
          KeytabCheckOf(config_), [this] { return broker_->images().image(); }, seams_.file_cache,
          [this](const std::string& path) {
            return broker_->replicas().directories().HasFailed(path);
          }},
      OwnAnswers::Places{MetadataLogDirectory(seams_.files, config_.metadata_log_dir),
                         config_.metadata_log_dir, config_.AllDirectories()});
  env->answers = answers_.get();
}

void Node::NoteSlowSync(const std::string& path, Micros took) {
  seams_.data_loop->Post([this, path, took] {
    if (incidents_ != nullptr) incidents_->OnSlowSync(path, took);
  });
  if (disk_health_ == nullptr) return;
  seams_.lease_loop->Post([this, path, took] { disk_health_->NoteSlowSync(path, took); });
}

void Node::NoteHangingDirectory(const std::string& directory, const absl::Status& why,
                                Task on_failed) {
  seams_.data_loop->Post([this, directory, why, on_failed = std::move(on_failed)]() mutable {
    broker_->replicas().directories().OnHangs(directory, why);
    on_failed();
  });
}

void Node::NoteRespondingDirectory(const std::string& directory) {
  seams_.data_loop->Post(
      [this, directory] { broker_->replicas().directories().OnResponds(directory); });
}

absl::Status Node::metadata_failure() const { return bridge_->failure(); }

absl::Status Node::StartData() {
  if (broker_ == nullptr) return absl::OkStatus();
  for (const ListenerConfig& listener : config_.client_listeners) {
    if (listener.oauth) key_sets_.For(listener.oauth->keys);  // starts the first fetch
  }
  return broker_->Start();
}

void Node::Shutdown(Task done) {
  auto stop_raft = [this, done = std::move(done)]() mutable {
    raft_->Shutdown(
        [this, done = std::move(done)]() mutable { image_store_->Finish(std::move(done)); });
  };
  if (broker_ == nullptr) {
    stop_raft();
    return;
  }
  seams_.data_loop->Post([this, stop_raft = std::move(stop_raft)]() mutable {
    broker_->Shutdown([this, stop_raft = std::move(stop_raft)]() mutable {
      seams_.control_loop->Post(std::move(stop_raft));
    });
  });
}

}  // namespace quorate
