#include "broker/broker.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/control/isr_channel.h"
#include "broker/disk_teller.h"
#include "broker/group/group_placement.h"
#include "broker/handlers/serve.h"
#include "broker/mistaken_authorizer.h"
#include "broker/txn/owed_markers.h"
#include "metadata/config/topic_config.h"
#include "metadata/directory_note.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/metadata_delta.h"

namespace quorate {
namespace {

// A few requests for each partition of all brokers.
constexpr size_t kReplicationMemoryBytes = 64 << 20;
// Of clients' requests that are no Produce: small ones, which wait for nothing that needs others.
constexpr size_t kOtherMemoryBytes = 64 << 20;

// As kafka-transactions.sh find-hanging has it.
constexpr Micros kHangingMargin = std::chrono::minutes(5);

constexpr char kReplicationListener[] = "REPLICATION";

constexpr Micros kNoteAgain = std::chrono::seconds(2);
// Until the controller knows of a failed log directory, its replicas keep their leaderships.
constexpr Micros kFailureUntold = std::chrono::seconds(30);

BrokerOptions WithBugs(BrokerOptions options, const BrokerBugSwitches& bugs) {
  options.replicas.bugs = bugs.replicas;
  options.groups.log.bugs = bugs.coordinators;
  options.transactions.bugs = bugs.transactions;
  return options;
}

// Kafka's clients begin at once; TLS and a login take them less than a second.
constexpr Micros kMaxStranger = std::chrono::seconds(30);

std::unique_ptr<Authorizer> NewAuthorizer(const AuthorizerSettings& settings,
                                          const AclBugSwitches& bugs, const ImageView* images,
                                          Audit* audit) {
  if (bugs.any()) return std::make_unique<MistakenAuthorizer>(settings, bugs, images);
  return std::make_unique<Authorizer>(settings, audit);
}

ConnectionLimits LimitsOf(const BrokerConfig& config) {
  ConnectionLimits limits;
  limits.frames.max_frame_bytes = config.socket_request_max_bytes;
  limits.frames.max_other_frame_bytes =
      std::min(limits.frames.max_other_frame_bytes, config.socket_request_max_bytes);
  limits.max_idle = config.connections_max_idle;
  return limits;
}

absl::StatusOr<std::string> PrincipalOf(const PrincipalRules& rules, const std::string& subject) {
  Q_ASSIGN_OR_RETURN(const std::string name, rules.NameOf(subject));
  return "User:" + name;
}

BrokerListener Advertise(const BrokerListenerConfig& config, const Endpoint& bound) {
  BrokerListener out;
  out.name = config.name;
  out.security_protocol = config.security_protocol;
  out.host = config.advertised.host;
  if (out.host.empty()) out.host = config.bind.host.empty() ? "localhost" : config.bind.host;
  out.port = config.advertised.port != 0 ? config.advertised.port : bound.port;
  return out;
}

}  // namespace

Broker::Broker(BrokerEnv env, BrokerOptions options)
    : env_(std::move(env)),
      options_(WithBugs(std::move(options), env_.bugs)),
      config_(options_.broker),
      images_(env_.loop),
      links_{{env_.loop, env_.network, &images_, std::chrono::seconds(10)},
             {env_.loop, env_.network, &images_, std::chrono::seconds(3)},
             {env_.loop, env_.network, &images_, std::chrono::seconds(3)},
             {env_.loop, env_.network, &images_, std::chrono::seconds(3)}},
      auth_{Audit(env_.loop),
            NewAuthorizer(config_.authorizer, env_.bugs.acls, &images_, &auth_.audit),
            Logins(LoginsEnv())},
      registry_(env_.loop),
      idle_settings_(config_.settings, config_.node_id),
      memory_{{env_.loop, static_cast<size_t>(config_.queued_max_request_bytes)},
              {env_.loop, kOtherMemoryBytes},
              {env_.loop, kReplicationMemoryBytes}} {
  channel_ = std::make_unique<ControllerChannel>(env_.loop, env_.rpc, env_.random, env_.controllers,
                                                 env_.leader_hint);
  admin_ = std::make_unique<AdminCalls>(env_.loop, &images_, channel_.get(), Caller());
  isr_channel_ = std::make_unique<IsrChannel>(env_.loop, channel_.get(), Caller());
  ReplicaManagerEnv replica_env;
  replica_env.loop = env_.loop;
  replica_env.pool = env_.pool;
  replica_env.read_pool = env_.read_pool;
  replica_env.file_system = env_.file_system;
  replica_env.notes = env_.notes;
  replica_env.network = env_.network;
  replica_env.random = env_.random;
  replica_env.isr_updater = isr_channel_.get();
  replica_env.on_directory_failed = std::bind_front(&Broker::OnDirectoryFailed, this);
  replica_env.on_level_needed = [this](int32_t level) {
    if (lifecycle_ != nullptr) lifecycle_->AskForLevel(level);
  };
  replica_env.nearly_full = env_.nearly_full;
  replica_env.disk_bytes = env_.disk_bytes;
  replica_env.on_space_needed = [this] {
    if (lifecycle_ != nullptr) lifecycle_->AskForSpace();
  };
  replica_env.on_open_transactions = [this](const TopicPartition& id) {
    hanging_->OnLeadership(id);
  };
  replicas_ = std::make_unique<ReplicaManager>(replica_env, options_.replicas);
  log_teller_ = std::make_unique<LogTeller>(
      LogTeller::Env{env_.loop, channel_.get(), replicas_.get(), Caller()});
  topics_ = std::make_unique<TopicCreator>(env_.loop, channel_.get(), &images_, Caller());
  producer_ids_ = std::make_unique<ProducerIdAllocator>(env_.loop, channel_.get(), Caller());
  sessions_ = std::make_unique<FetchSessionCache>(&env_.loop->clock(), env_.random,
                                                  config_.max_fetch_sessions);
  offsets_log_ = std::make_unique<ReplicaTopicLog>(env_.loop, env_.pool, replicas_.get(),
                                                   std::string(kOffsetsTopic),
                                                   options_.offsets_commit_timeout);
  groups_ = std::make_unique<GroupCoordinator>(
      GroupCoordinatorEnv{env_.loop, env_.random, offsets_log_.get(), &images_,
                          env_.on_group_event},
      options_.groups);
  MakeTransactions();
  if (env_.on_refusal) {
    registry_.OnRefusal([this](Refusal refusal) { TellRefusal(std::move(refusal)); });
  }
  registry_.connected().disconnect = [this](const auto&... arguments) {
    int32_t count = 0;
    for (const auto& listener : listeners_) count += listener->Disconnect(arguments...);
    return count;
  };
  registry_.SetAuthorizer(auth_.authorizer.get());
  ServeAll(registry_,
           {env_.loop, &config_, &images_, admin_.get(), replicas_.get(), topics_.get(),
            producer_ids_.get(), sessions_.get(), gate_.get(), groups_.get(), transactions_.get(),
            markers_.writer.get(), &auth_.logins, auth_.authorizer.get(), &registry_.clients_seen(),
            &registry_.connected(), env_.answers, &links_.people, &env_.bugs.requests});
  readings_ = std::make_unique<ReadingTaker>(
      ReadingTaker::Env{env_.loop, replicas_.get(), groups_.get(), &links_.readings, &images_,
                        config_.node_id, [this](BrokerReadings* out) { ReadRest(out); }});
}

CallingBroker Broker::Caller() const {
  return {config_.cluster_id, config_.node_id, [this] { return epoch(); }};
}

Logins::Env Broker::LoginsEnv() {
  Logins::Env env;
  env.loop = env_.loop;
  env.pool = env_.login_pool != nullptr ? env_.login_pool : env_.pool;
  env.secrets = env_.secrets;
  env.image = [this] { return images_.image(); };
  env.settings = [this](const std::string& listener) -> const LoginSettings* {
    for (const BrokerListenerConfig& config : config_.listeners) {
      if (config.name == listener && config.logins.required()) return &config.logins;
    }
    return nullptr;
  };
  env.disguise = config_.cluster_id;
  env.audit = &auth_.audit;
  return env;
}

void Broker::MakeTransactions() {
  markers_.writer =
      std::make_unique<MarkerWriter>(env_.loop, &images_, replicas_.get(), groups_.get());
  markers_.owed = std::make_unique<OwedMarkers>(OwedMarkers::Env{
      env_.loop, channel_.get(), markers_.writer.get(), Caller(), env_.bugs.transactions});
  markers_.sender = std::make_unique<MarkerSender>(
      MarkerSender::Env{env_.loop, &images_, &links_.markers, markers_.writer.get(),
                        config_.node_id, [this] { return epoch(); }, markers_.owed.get()});
  transactions_log_ = std::make_unique<ReplicaTopicLog>(env_.loop, env_.pool, replicas_.get(),
                                                        std::string(kTransactionTopic),
                                                        options_.offsets_commit_timeout);
  transactions_ = std::make_unique<TransactionCoordinator>(
      TransactionCoordinatorEnv{
          env_.loop, transactions_log_.get(), &images_, markers_.sender.get(),
          [ids = producer_ids_.get()](auto done) { ids->Allocate(std::move(done)); }},
      options_.transactions);
  hanging_ = std::make_unique<HangingTransactions>(
      HangingTransactions::Env{env_.loop, &images_, replicas_.get(), &links_.questions,
                               transactions_.get(), markers_.writer.get(), config_.node_id},
      Millis(options_.transactions.max_timeout_ms) + kHangingMargin);
  gate_ = std::make_unique<TransactionGate>(TransactionGate::Env{
      env_.loop, &images_, replicas_.get(), &links_.questions, transactions_.get(), config_.node_id,
      [this](const TopicPartition& id) { hanging_->Watch(id); }, env_.bugs.transactions,
      [this](const TopicPartition& id, ProducerId producer) { hanging_->Abort(id, producer); }});
}

Broker::~Broker() { guard_.Close(); }

BrokerEpoch Broker::epoch() const {
  return lifecycle_ == nullptr ? kNoBrokerEpoch : lifecycle_->epoch();
}

void Broker::TellTlsLogin(const ConnectionInfo& peer, const absl::Status& why_not) {
  if (why_not.ok()) {
    return auth_.audit.LoggedIn({peer.principal, peer.peer.host}, peer.listener, "certificate");
  }
  // Each try comes from another port.
  auth_.audit.LoginFailed(
      {"", peer.peer.host}, peer.listener,
      absl::StrReplaceAll(why_not.message(), {{" with " + peer.peer.ToString(), ""}}));
}

void Broker::TellRefusal(Refusal refusal) const {
  if (refusal.topic.empty() && !refusal.topic_id.is_zero()) {
    const TopicImage* const topic = images_.image()->FindTopic(refusal.topic_id);
    if (topic != nullptr) refusal.topic = topic->name;
  }
  env_.on_refusal(std::move(refusal));
}

absl::Status Broker::StartListeners() {
  QCHECK(!config_.listeners.empty());
  const auto per_host = ListenerOptions().per_host;
  for (const BrokerListenerConfig& listener : config_.listeners) {
    ListenerOptions options;
    options.name = listener.name;
    options.bind = listener.bind;
    options.limits = LimitsOf(config_);
    options.max_connections = std::min(config_.max_connections, listener.max_connections);
    options.max_connections_per_host = config_.max_connections_per_ip;
    options.per_host = per_host;
    options.asks_for_login = listener.logins.required();
    if (listener.security_protocol != "PLAINTEXT") options.limits.max_stranger = kMaxStranger;
    options.principal_of = [&config = listener](const std::string& subject) {
      return PrincipalOf(config.principals, subject);
    };
    if (listener.security_protocol.ends_with("SSL")) {
      options.on_tls_login = std::bind_front(&Broker::TellTlsLogin, this);
    }
    const RequestMemories memories(&memory_.produce, &memory_.other);
    Network* const network = env_.network_of ? env_.network_of(listener.name) : env_.network;
    listeners_.push_back(
        std::make_unique<KafkaListener>(env_.loop, network, options, memories, &registry_));
    Q_RETURN_IF_ERROR(listeners_.back()->Start());
  }
  ListenerOptions internal;
  internal.name = kReplicationListener;
  internal.internal = true;
  internal.bind = config_.internal_bind;
  if (internal.bind.host.empty()) internal.bind.host = config_.listeners.front().bind.host;
  internal.limits = LimitsOf(config_);
  if (config_.internal_tls) internal.limits.max_stranger = kMaxStranger;
  RequestMemory* const memory =
      env_.bugs.followers_share_memory ? &memory_.produce : &memory_.replication;
  replication_listener_ =
      std::make_unique<KafkaListener>(env_.loop, env_.network, internal, memory, &registry_);
  absl::Status started = replication_listener_->Start();
  if (absl::IsAlreadyExists(started) && config_.internal_port_is_default) {
    LOG(WARNING) << "port " << std::exchange(internal.bind.port, 0)
                 << ", the first client port + 10000, is taken: followers fetch at another one";
    replication_listener_ =
        std::make_unique<KafkaListener>(env_.loop, env_.network, internal, memory, &registry_);
    started = replication_listener_->Start();
  }
  Q_RETURN_IF_ERROR(started);
  replication_listener_->Serve();
  return absl::OkStatus();
}

BrokerRegistration Broker::MakeRegistration(BrokerEpoch previous_epoch) {
  BrokerRegistration out;
  out.node_id = config_.node_id;
  out.cluster_id = config_.cluster_id;
  out.incarnation = Uuid::Generate(*env_.random);
  for (size_t i = 0; i < listeners_.size(); ++i) {
    out.listeners.push_back(Advertise(config_.listeners[i], listeners_[i]->local()));
  }
  out.replication_listener.name = kReplicationListener;
  out.replication_listener.security_protocol = config_.internal_tls ? "SSL" : "PLAINTEXT";
  out.replication_listener.host = config_.internal_advertised_host;
  if (out.replication_listener.host.empty()) {
    out.replication_listener.host = config_.internal_bind.host;
  }
  if (out.replication_listener.host.empty()) {
    out.replication_listener.host = out.listeners.front().host;
  }
  out.replication_listener.port = replication_listener_->local().port;
  out.rack = config_.rack;
  out.previous_epoch = previous_epoch;
  out.log_directory_ids = config_.log_directory_ids;
  out.metadata_seen = config_.metadata_seen;
  for (const std::string& directory : options_.replicas.log_directories) {
    const DirectoryNote note = env_.notes == nullptr ? DirectoryNote() : env_.notes->Of(directory);
    out.directory_states.push_back(
        {note.served_by, replicas_->WasLeftCleanly(directory), note.committed.end});
  }
  out.kept = replicas_->KeptAtStart();
  out.patience = config_.registration_patience;
  out.min_insync_replicas =
      ResolveTopicConfig(MetadataImage(), "", kNoNode, config_.static_configs).min_insync_replicas;
  return out;
}

absl::Status Broker::Start() {
  env_.loop->AssertOnLoop();
  QCHECK(lifecycle_ == nullptr);
  Q_ASSIGN_OR_RETURN(const BrokerEpoch previous_epoch, replicas_->Start());
  if (absl::Status status = StartListeners(); !status.ok()) {
    listeners_.clear();
    replication_listener_.reset();
    return status;
  }
  BrokerLifecycle::Observer* const observer = this;
  lifecycle_ =
      std::make_unique<BrokerLifecycle>(env_.loop, channel_.get(), config_.heartbeat_interval,
                                        MakeRegistration(previous_epoch), env_.clock, observer);
  // Else the first topic that is deleted while a node is down could not come back.
  lifecycle_->AskForLevel(MetadataLevel());
  TakeSettings(*images_.image());  // what came before this start
  disk_teller_ = std::make_unique<DiskTeller>(
      env_.loop, replicas_.get(), std::bind_front(&BrokerLifecycle::OnDisks, lifecycle_.get()));
  lifecycle_->OnImage(*images_.image());
  if (env_.notes != nullptr) lifecycle_->WaitForNotes();
  lifecycle_->Start();
  groups_->Start();
  transactions_->Start();
  return absl::OkStatus();
}

void Broker::OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) {
  env_.loop->Post(guard_.Wrap([this, image, delta] { ApplyImage(image, *delta); }));
}

void Broker::OnLeaderChange() {
  env_.loop->Post(guard_.Wrap([this] { channel_->OnLeaderChange(); }));
}

void Broker::OnControllersChange(std::map<NodeId, Endpoint> controllers) {
  env_.loop->AssertOnLoop();
  channel_->SetControllers(std::move(controllers));
}

void Broker::TakeSettings(const MetadataImage& image) {
  if (!env_.options_in) return;
  const BrokerOptions now = env_.options_in(image);
  replicas_->SetOptions(now.replicas);
  if (replicas_started_) disk_teller_->Look();
  for (size_t i = 0; i < listeners_.size(); ++i) {
    const size_t own =
        i < now.broker.listeners.size() ? now.broker.listeners[i].max_connections : SIZE_MAX;
    listeners_[i]->SetMostConnections(std::min(now.broker.max_connections, own),
                                      now.broker.max_connections_per_ip);
  }
}

void Broker::ApplyImage(const ImagePtr& image, const MetadataDelta& delta) {
  const std::string self = std::to_string(config_.node_id.value());
  if (delta.configs.contains({ConfigResourceType::kBroker, ""}) ||
      delta.configs.contains({ConfigResourceType::kBroker, self})) {
    TakeSettings(*image);
  }
  // Partitions first: whoever waits for this image may use them at once.
  if (replicas_started_) {
    replicas_->ApplyImage(image, delta);
    log_teller_->OnImage(*image, delta);
    auth_.audit.Changed(*image, delta);  // what came before is the past
  } else {
    MaybeStartReplicas(image);
  }
  auth_.authorizer->OnImage(*image, delta);
  markers_.owed->OnImage(image, delta);
  images_.NoteBrokers(*image, delta.brokers);
  images_.Update(image);
  idle_settings_.OnImage(*image, delta);
  groups_->OnImage(*image, delta);
  if (lifecycle_ != nullptr) lifecycle_->OnImage(*image);
}

bool Broker::MaybeStartReplicas(const ImagePtr& image) {
  const BrokerImage* self = image->FindBroker(config_.node_id);
  if (replicas_started_ || stopping_ || self == nullptr || epoch() == kNoBrokerEpoch ||
      self->epoch != epoch()) {
    return false;
  }
  replicas_started_ = true;
  const MetadataDelta whole = WholeAsDelta(*image);
  replicas_->ApplyImage(image, whole);
  log_teller_->OnImage(*image, whole);
  disk_teller_->Look();  // not before: the metadata may cordon a directory
  NoteDirectories();
  return true;
}

void Broker::NoteDirectories() {
  if (env_.notes == nullptr) return;
  env_.pool->RunThen(
      env_.loop,
      [notes = env_.notes, directories = options_.replicas.log_directories,
       served_by = lifecycle_->incarnation(), index = images_.image()->index()] {
        absl::Status status;
        for (const std::string& directory : directories) {
          status.Update(notes->Raise(directory, index, served_by));
        }
        return status;
      },
      guard_.Wrap([this](const absl::Status& status) {
        if (status.ok()) return lifecycle_->OnDirectoriesNoted();
        LOG(WARNING) << "the notes of the log directories are not written: " << status;
        lifecycle_->GoOnWithoutNotes();
        env_.loop->RunAfter(kNoteAgain, guard_.Wrap([this] {
          if (!stopping_ && replicas_->failed_directories() == 0) NoteDirectories();
        }));
      }));
}

void Broker::OnDirectoryFailed(const std::string& directory, const absl::Status& why) {
  const std::vector<std::string>& all = options_.replicas.log_directories;
  const auto index =
      static_cast<size_t>(std::find(all.begin(), all.end(), directory) - all.begin());
  if (lifecycle_ == nullptr || index >= config_.log_directory_ids.size() ||
      directory == env_.metadata_directory || replicas_->failed_directories() == all.size() ||
      FeatureLevel(*images_.image(), kMetadataLevelFeature, 0) < kMovesLevel) {
    return env_.on_directory_failed(directory, why);
  }
  LOG(ERROR) << "broker " << config_.node_id << " goes on without the replicas in " << directory
             << " until it is started again";
  const Uuid id = config_.log_directory_ids[index];
  lifecycle_->OnDirectoryFailed(id, directory + ": " + std::string(why.message()));
  env_.loop->RunAfter(kFailureUntold, guard_.Wrap([this, directory, why, id] {
    const BrokerImage* const self = images_.image()->FindBroker(config_.node_id);
    if (!stopping_ && (self == nullptr || !self->HasFailed(id))) {
      env_.on_directory_failed(directory, why);
    }
  }));
}

void Broker::OnRegistered(BrokerEpoch epoch) {
  replicas_->SetBrokerEpoch(epoch);
  // The image may have been faster than the answer.
  const ImagePtr image = images_.image();
  MaybeStartReplicas(image);
  lifecycle_->OnImage(*image);
}

void Broker::OnActive(bool active) {
  if (active) {
    for (const auto& listener : listeners_) listener->Serve();
  }
  if (env_.on_active) env_.on_active(active);
}

void Broker::OnRefused(const absl::Status& why) {
  if (env_.on_refused) env_.on_refused(why);
}

void Broker::Shutdown(Task done) {
  QCHECK(lifecycle_ != nullptr && !stopping_);
  stopping_ = true;
  LOG(INFO) << "broker " << config_.node_id << " shuts down";
  lifecycle_->Shutdown(config_.controlled_shutdown_max,
                       guard_.Wrap([this, done = std::move(done)]() mutable {
                         StopListeners(guard_.Wrap([this, done = std::move(done)]() mutable {
                           replicas_->Stop(/*clean=*/true, std::move(done));
                         }));
                       }));
}

void Broker::StopListeners(Task done) {
  auto left = std::make_shared<size_t>(listeners_.size() + 1);
  auto finish = std::make_shared<Task>(std::move(done));
  const auto one_done = [left, finish] {
    if (--*left == 0) (*finish)();
  };
  for (const auto& listener : listeners_) listener->Stop(config_.drain_max, one_done);
  replication_listener_->Stop(config_.drain_max, one_done);
}

const Endpoint& Broker::endpoint(std::string_view listener) const {
  for (const auto& candidate : listeners_) {
    if (candidate->name() == listener) return candidate->local();
  }
  QCHECK(false && "no such listener");
  return listeners_.front()->local();
}

const Endpoint& Broker::replication_endpoint() const {
  QCHECK(replication_listener_ != nullptr);
  return replication_listener_->local();
}

void Broker::ReadRest(BrokerReadings* out) const {
  out->active = active();
  out->apis = registry_.Read();
  out->audit = auth_.audit.counts();
  // A rate needs the 0 before the first one.
  for (const BrokerListenerConfig& listener : config_.listeners) {
    if (listener.security_protocol != "PLAINTEXT") out->audit.listeners[listener.name];
  }
  for (const auto& listener : listeners_) {
    out->listeners.push_back({listener->name(), listener->connection_count()});
  }
  if (replication_listener_ != nullptr) {
    out->listeners.push_back(
        {replication_listener_->name(), replication_listener_->connection_count()});
  }
  out->request_bytes = static_cast<int64_t>(request_bytes());
  out->request_bytes_max = static_cast<int64_t>(request_bytes_max());
}

size_t Broker::connection_count() const {
  size_t count = replication_listener_ == nullptr ? 0 : replication_listener_->connection_count();
  for (const auto& listener : listeners_) count += listener->connection_count();
  return count;
}

}  // namespace quorate
