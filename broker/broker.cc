#include "broker/broker.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/control/isr_channel.h"
#include "broker/disk_teller.h"
#include "broker/group_types.h"
#include "broker/handlers/serve.h"
#include "metadata/config/topic_config.h"
#include "metadata/directory_note.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/metadata_delta.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

Broker::Broker(BrokerEnv env, BrokerOptions options)
    : env_(std::move(env)),
      options_(std::move(options)),
      config_(options_.broker),
      images_(env_.loop),
      links_{{env_.loop, env_.network, &images_, std::chrono::seconds(3)},
             {env_.loop, env_.network, &images_, std::chrono::seconds(3)}},
      security_(env_, config_, &images_),
      registry_(env_.loop),
      idle_settings_(config_.settings, config_.node_id),
      listeners_(env_, config_, &registry_, &security_.audit()) {
  channel_ = std::make_unique<ControllerChannel>(env_.loop, env_.rpc, env_.random, env_.controllers,
                                                 env_.leader_hint);
  if (config_.own_controller) channel_->SetOwnController(config_.node_id, *config_.own_controller);
  admin_ = std::make_unique<AdminCalls>(env_.loop, &images_, channel_.get(), Caller());
  isr_channel_ = std::make_unique<IsrChannel>(env_.loop, channel_.get(), Caller());
  ReplicaManagerOptions replicas = options_.replicas;
  replicas.request_memory_bytes = config_.queued_max_request_bytes;
  replicas_ = std::make_unique<ReplicaManager>(MakeReplicaEnv(), std::move(replicas));
  handovers_ = std::make_unique<HandoverChannel>(env_.loop, replicas_.get(),
                                                 [this] { lifecycle_->Heartbeat(); });
  log_reporter_ = std::make_unique<LogReporter>(
      LogReporter::Env{env_.loop, channel_.get(), replicas_.get(), Caller(),
                       [this](const Uuid& id) { return IsDirectoryIntact(id); }});
  topics_ = std::make_unique<TopicCreator>(env_.loop, channel_.get(), &images_, Caller());
  producer_ids_ = std::make_unique<ProducerIdAllocator>(env_.loop, channel_.get(), Caller());
  sessions_ = std::make_unique<FetchSessionCache>(&env_.loop->clock(), env_.random,
                                                  config_.max_fetch_sessions);
  coordinators_ = std::make_unique<Coordinators>(
      env_, options_, Caller(), &images_, channel_.get(), replicas_.get(), topics_.get(),
      producer_ids_.get(), &security_.authorizer(),
      [this] { return !stopping_ && lifecycle_->lease().IsHeld(); });
  if (env_.on_refusal) {
    registry_.OnRefusal([this](Refusal refusal) { TellRefusal(std::move(refusal)); });
  }
  registry_.connected().disconnect = std::bind_front(&BrokerListeners::Disconnect, &listeners_);
  registry_.SetAuthorizer(&security_.authorizer());
  registry_.SetQuotas(&listeners_.quotas());
  ServeAll(registry_, {env_.loop,
                       &config_,
                       &images_,
                       admin_.get(),
                       replicas_.get(),
                       topics_.get(),
                       producer_ids_.get(),
                       sessions_.get(),
                       &coordinators_->gate(),
                       &coordinators_->groups(),
                       &coordinators_->transactions(),
                       &coordinators_->marker_writer(),
                       &security_.logins(),
                       &security_.authorizer(),
                       &registry_.clients_seen(),
                       &registry_.connected(),
                       &listeners_.quotas(),
                       &security_.tokens(),
                       &env_.on_offset_change,
                       env_.answers,
                       &links_.admin,
                       &coordinators_->schemas(),
                       &coordinators_->types().share_state(),
                       &coordinators_->types().shares(),
                       &coordinators_->types().share_fetches(),
                       &coordinators_->types().streams()});
  readings_ = std::make_unique<ReadingTaker>(
      ReadingTaker::Env{env_.loop, replicas_.get(), &coordinators_->groups(), &links_.metrics,
                        &images_, config_.node_id, [this](BrokerReadings* out) { ReadRest(out); },
                        &coordinators_->types().share_state()});
}

ReplicaManagerEnv Broker::MakeReplicaEnv() {
  ReplicaManagerEnv replica_env;
  replica_env.loop = env_.loop;
  replica_env.pool = env_.pool;
  replica_env.read_pool = env_.read_pool;
  replica_env.validation_pool = env_.validation_pool;
  replica_env.writers = env_.writers;
  replica_env.file_system = env_.file_system;
  replica_env.notes = env_.notes;
  replica_env.network = env_.network;
  replica_env.random = env_.random;
  replica_env.isr_updater = isr_channel_.get();
  replica_env.on_directory_failed = std::bind_front(&Broker::OnDirectoryFailed, this);
  replica_env.on_directory_returned = std::bind_front(&Broker::OnDirectoryReturned, this);
  replica_env.on_level_needed = [this](int32_t level) {
    if (lifecycle_ != nullptr) lifecycle_->AskForLevel(level);
  };
  replica_env.nearly_full = env_.nearly_full;
  replica_env.disk_bytes = env_.disk_bytes;
  replica_env.on_space_needed = [this] {
    if (lifecycle_ != nullptr) lifecycle_->AskForSpace();
  };
  replica_env.on_open_transactions = [this](const TopicPartition& id) {
    coordinators_->hanging().OnLeadership(id);
  };
  replica_env.is_confirmed = [this] { return !stopping_ && lifecycle_->lease().IsHeld(); };
  if (!MUTANT("ack-without-lease")) {  // No partition leads before there is a lifecycle.
    // A broker that shuts down has given its lease up, and only its followers can acknowledge.
    replica_env.holds_lease = [this] { return !stopping_ && lifecycle_->lease().MayAcknowledge(); };
    replica_env.await_lease = [this](Task task) {
      if (!stopping_) lifecycle_->lease().Await(std::move(task));
    };
  }
  return replica_env;
}

LeaseSetup Broker::MakeLeaseSetup() const {
  EventLoop* const loop = MUTANT("renew-lease-on-data-loop") ? nullptr : env_.lease_loop;
  return {config_.session_timeout,
          {loop, env_.rpc, env_.stalls, config_.cluster_id, config_.node_id,
           config_.heartbeat_interval}};
}

CallingBroker Broker::Caller() const {
  return {config_.cluster_id, config_.node_id, [this] { return epoch(); }};
}

Broker::~Broker() { guard_.Close(); }

BrokerEpoch Broker::epoch() const {
  return lifecycle_ == nullptr ? kNoBrokerEpoch : lifecycle_->epoch();
}

void Broker::TellRefusal(Refusal refusal) const {
  if (refusal.topic.empty() && !refusal.topic_id.is_zero()) {
    const TopicImage* const topic = images_.image()->FindTopic(refusal.topic_id);
    if (topic != nullptr) refusal.topic = topic->name;
  }
  env_.on_refusal(std::move(refusal));
}

BrokerRegistration Broker::MakeRegistration(BrokerEpoch previous_epoch) {
  BrokerRegistration out;
  out.node_id = config_.node_id;
  out.cluster_id = config_.cluster_id;
  out.incarnation = Uuid::Generate(*env_.random);
  listeners_.FillEndpoints(&out);
  out.rack = config_.rack;
  out.has_new_address = config_.has_new_address;
  out.previous_epoch = previous_epoch;
  out.log_directory_ids = config_.log_directory_ids;
  out.metadata_seen = config_.metadata_seen;
  for (const std::string& directory : options_.replicas.log_directories) {
    const DirectoryNote note = env_.notes == nullptr ? DirectoryNote() : env_.notes->Of(directory);
    out.directory_states.push_back(
        {note.served_by, replicas_->directories().WasLeftCleanly(directory), note.committed.end});
  }
  out.kept = replicas_->directories().KeptAtStart();
  out.patience = config_.registration_patience;
  out.min_insync_replicas =
      ResolveTopicConfig(MetadataImage(), "", kNoNode, config_.static_configs).min_insync_replicas;
  return out;
}

absl::Status Broker::Start() {
  env_.loop->AssertOnLoop();
  QCHECK(lifecycle_ == nullptr);
  Q_ASSIGN_OR_RETURN(const BrokerEpoch previous_epoch, replicas_->Start());
  Q_RETURN_IF_ERROR(listeners_.Start());
  BrokerLifecycle::Observer* const observer = this;
  lifecycle_ = std::make_unique<BrokerLifecycle>(
      env_.loop, channel_.get(), config_.heartbeat_interval, MakeRegistration(previous_epoch),
      env_.clock, observer, MakeLeaseSetup());
  // Else the first topic that is deleted while a node is down could not come back.
  lifecycle_->AskForLevel(MetadataLevel());
  TakeSettings(*images_.image());  // what came before this start
  disk_teller_ = std::make_unique<DiskTeller>(
      env_.loop, replicas_.get(), std::bind_front(&BrokerLifecycle::OnDisks, lifecycle_.get()));
  lifecycle_->OnImage(*images_.image());
  if (env_.notes != nullptr) lifecycle_->WaitForNotes();
  lifecycle_->Start();
  coordinators_->groups().Start();
  coordinators_->transactions().Start();
  coordinators_->types().share_state().Start();
  return absl::OkStatus();
}

void Broker::OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) {
  env_.loop->Post(guard_.Wrap([this, image, delta] {
    replicas_->NoteDeletions(*image, *delta);
    const BrokerImage* const self = image->FindBroker(config_.node_id);
    if (self != nullptr &&
        (lifecycle_ == nullptr || self->incarnation != lifecycle_->incarnation()))
      replicas_->NoteEarlierProcess(*self);
    backlog_.Add(image, delta);
    ApplyNextImage();
  }));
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
  if (replicas_->assigned().has_image()) disk_teller_->Look();
  listeners_.SetConnectionLimits(now.broker);
  coordinators_->groups().consumers().SetAssignmentInterval(
      now.groups.consumers.assignment_interval);
  coordinators_->types().shares().SetAssignmentInterval(now.shares.assignment_interval);
  coordinators_->types().streams().SetAssignmentInterval(now.streams.assignment_interval);
}

void Broker::ApplyNextImage() {
  const std::optional<ImageBacklog::Update> next = backlog_.Take();
  if (!next) return;
  const std::string self = std::to_string(config_.node_id.value());
  if (next->delta->configs.contains({ConfigResourceType::kBroker, ""}) ||
      next->delta->configs.contains({ConfigResourceType::kBroker, self})) {
    TakeSettings(*next->image);
  }
  // Partitions first: whoever waits for this image may use them at once.
  if (!replicas_->assigned().has_image()) {
    return MaybeStartReplicas(next->image,
                              [this, update = *next] { Publish(update.image, *update.delta); });
  }
  ApplyToReplicas(*next, [this, update = *next] {
    security_.audit().Changed(*update.image, *update.delta);  // what came before is the past
    Publish(update.image, *update.delta);
  });
}

void Broker::ApplyToReplicas(const ImageBacklog::Update& update, Task then) {
  backlog_.Hold(true);
  replicas_->ApplyImage(update.image, *update.delta,
                        [this, update, then = std::move(then)]() mutable {
                          log_reporter_->OnImage(*update.image, *update.delta);
                          then();
                          backlog_.Hold(false);
                          ApplyNextImage();
                        });
}

void Broker::Publish(const ImagePtr& image, const MetadataDelta& delta) {
  security_.authorizer().OnImage(*image, delta);
  security_.tokens().OnImage(*image, delta);
  if (delta.TouchesKind(pb::MetadataRecord::kQuota)) {
    listeners_.OnQuotasChanged(image);
  }
  coordinators_->owed_markers().OnImage(image, delta);
  images_.NoteBrokers(*image, delta.brokers);
  images_.Update(image);
  idle_settings_.OnImage(*image, delta);
  coordinators_->groups().OnImage(*image, delta);
  coordinators_->schemas().OnImage();
  coordinators_->types().share_fetches().OnImage(delta);
  if (lifecycle_ != nullptr) lifecycle_->OnImage(*image);
  handovers_->OnApplied(image->index());
}

void Broker::MaybeStartReplicas(const ImagePtr& image, Task then) {
  const BrokerImage* self = image->FindBroker(config_.node_id);
  if (replicas_->assigned().has_image() || stopping_ || self == nullptr ||
      epoch() == kNoBrokerEpoch || self->epoch != epoch()) {
    return then();
  }
  ApplyToReplicas({image, std::make_shared<const MetadataDelta>(WholeAsDelta(*image))},
                  [this, then = std::move(then)]() mutable {
                    disk_teller_->Look();  // not before: the metadata may cordon a directory
                    NoteDirectories();
                    then();
                  });
}

void Broker::OnRegistered(BrokerEpoch epoch) {
  replicas_->SetBrokerEpoch(epoch);
  // The image may have been faster than the answer.
  const ImagePtr image = images_.image();
  MaybeStartReplicas(image, [this, image] { lifecycle_->OnImage(*image); });
}

void Broker::OnActive(bool active) {
  if (active) listeners_.ServeClients();
  if (env_.on_active) env_.on_active(active);
}

void Broker::OnRefused(const absl::Status& why) {
  if (env_.on_refused) env_.on_refused(why);
}

void Broker::OnHeartbeatResponse(const pb::HeartbeatResponse& response) {
  handovers_->OnResponse(response);
  std::vector<Uuid> stalled;
  for (const std::string& id : response.stalled_directories()) {
    if (id.size() == 16) stalled.push_back(Uuid::FromBytes(id));
  }
  replicas_->directories().SetStalled(std::move(stalled));
}

void Broker::Shutdown(Task done) {
  QCHECK(lifecycle_ != nullptr && !stopping_);
  stopping_ = true;
  LOG(INFO) << "broker " << config_.node_id << " shuts down";
  replicas_->WakeConsumersOfFollowers();
  Task stop = guard_.Wrap([this, done = std::move(done)]() mutable {
    listeners_.Stop(guard_.Wrap([this, done = std::move(done)]() mutable {
      coordinators_->schemas().Stop();
      replicas_->Stop(/*clean=*/true, std::move(done));
    }));
  });
  handovers_->BeginShutdown([this, stop = std::move(stop)]() mutable {
    lifecycle_->Shutdown(config_.controlled_shutdown_max, std::move(stop));
  });
}

void Broker::ReadRest(BrokerReadings* out) {
  out->active = active();
  out->apis = registry_.Read();
  out->audit = security_.audit().counts();
  listeners_.Read(out);
}

}  // namespace quorate
