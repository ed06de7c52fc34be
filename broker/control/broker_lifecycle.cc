#include "broker/control/broker_lifecycle.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/printable.h"
#include "broker/control/calling_broker.h"
#include "metadata/kinds.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr int kStaleBrokerEpoch = 77;
constexpr int kDuplicateBrokerRegistration = 101;
constexpr int kBrokerIdNotRegistered = 102;
constexpr int kInconsistentClusterId = 104;
constexpr int kUnsupportedVersion = 35;
constexpr Micros kRegisterRetry = std::chrono::milliseconds(100);
constexpr Micros kUnbroken = std::chrono::seconds(1);
constexpr Micros kSayAgain = std::chrono::seconds(5);
constexpr Micros kShutdownPoll = std::chrono::milliseconds(50);
// Only of one attempt to find the controller: the LeaseKeeper covers the time until the next.
constexpr Micros kHeartbeatTimeout = std::chrono::seconds(2);

void Fill(const BrokerListener& from, pb::ListenerEndpoint* to) {
  to->set_name(from.name);
  to->set_host(from.host);
  to->set_port(from.port);
  to->set_security_protocol(from.security_protocol);
}

CallingBroker CallerOf(const BrokerRegistration& registration, BrokerEpoch epoch) {
  return {registration.cluster_id, registration.node_id, [epoch] { return epoch; }};
}

}  // namespace

BrokerLifecycle::BrokerLifecycle(EventLoop* loop, ControllerChannel* channel,
                                 Micros heartbeat_interval, BrokerRegistration registration,
                                 ClusterClock* clock, Observer* observer, const LeaseSetup& lease)
    : loop_(loop),
      channel_(channel),
      heartbeat_interval_(heartbeat_interval),
      registration_(std::move(registration)),
      clock_(clock),
      observer_(observer),
      renewal_(loop, channel, lease, [this] { Heartbeat(); }) {}

BrokerLifecycle::~BrokerLifecycle() { Stop(); }

void BrokerLifecycle::Start() {
  QCHECK(state_ == State::kIdle);
  RegisterOnceCurrent();
}

void BrokerLifecycle::RegisterOnceCurrent() {
  if (applied_ >= registration_.metadata_seen) return Register();
  state_ = State::kWaiting;
  register_timer_ = loop_->RunAfter(kSayAgain, [this] {
    register_timer_ = TimerId::kNone;
    LOG(WARNING) << "broker " << registration_.node_id << " waits: it knows the metadata up to "
                 << applied_ << ", and the partitions on its disks rest on it up to "
                 << registration_.metadata_seen
                 << ". It continues once a controller with newer metadata is up";
    RegisterOnceCurrent();
  });
}

void BrokerLifecycle::Register() {
  state_ = State::kRegistering;
  pb::RegisterBrokerRequest request;
  CallerOf(registration_, kNoBrokerEpoch).Fill(request.mutable_caller());
  request.set_incarnation_id(registration_.incarnation.ToBytes());
  for (const auto& listener : registration_.listeners) Fill(listener, request.add_listeners());
  Fill(registration_.replication_listener, request.mutable_replication_listener());
  request.set_rack(registration_.rack);
  request.set_previous_broker_epoch(registration_.previous_epoch.value());
  for (const TopicPartition& kept : registration_.kept) {
    const std::string id = kept.topic_id.ToBytes();
    if (request.kept().empty() || request.kept().rbegin()->topic_id() != id) {
      request.add_kept()->set_topic_id(id);
    }
    request.mutable_kept()->rbegin()->add_partitions(kept.partition.value());
  }
  for (const Uuid& id : registration_.log_directory_ids) {
    request.add_log_directory_ids(id.ToBytes());
  }
  for (const auto& state : registration_.directory_states) {
    auto* const out = request.add_directory_states();
    if (!state.noted_by.is_zero()) out->set_noted_by(state.noted_by.ToBytes());
    out->set_clean(state.clean);
    out->set_noted_index(state.noted_index.value());
  }
  request.set_min_insync_replicas(registration_.min_insync_replicas);
  request.set_has_new_address(registration_.has_new_address);
  request.set_metadata_level(MetadataLevel());
  request.set_applied_index(applied_.value());
  registering_ = channel_->CallFor<pb::RegisterBrokerResponse>(
      "Controller.RegisterBroker", request, {},
      [this](absl::StatusOr<pb::RegisterBrokerResponse> response) {
        registering_ = ControllerCallId::kNone;
        if (!response.ok() || response->header().error() != 0) {
          HandleRefusal(response.ok() ? response->header().error() : 0,
                        response.ok() ? response->header().error_message()
                                      : std::string(response.status().message()));
          return;
        }
        refusals_.since.reset();
        epoch_ = BrokerEpoch(response->broker_epoch());
        // A process that registers again still has all it had.
        registration_.previous_epoch = epoch_;
        state_ = State::kRegistered;
        LOG(INFO) << "broker " << registration_.node_id << " is registered with epoch " << epoch_;
        renewal_.OnRegistered(epoch_);
        observer_->OnRegistered(epoch_);
        OpenSession();
        Heartbeat();
      });
}

void BrokerLifecycle::HandleRefusal(int error, const std::string& why) {
  const MonoTime now = loop_->Now();
  const bool first = !refusals_.since.has_value();
  const bool duplicate = error == kDuplicateBrokerRegistration;
  // Controllers that come and go take this broker's own last process for alive each time anew: only
  // one that says so without a break knows of another.
  if (first || now - refusals_.last > kUnbroken || !duplicate) refusals_.since = now;
  refusals_.last = now;
  if (error == kInconsistentClusterId || error == kUnsupportedVersion ||
      (duplicate && now - *refusals_.since >= registration_.patience)) {
    return observer_->OnRefused(absl::FailedPreconditionError(
        absl::StrFormat("the controller rejected broker %d: %s%s", registration_.node_id.value(),
                        why, duplicate ? "; give each node its own node.id" : "")));
  }
  if (first || now - refusals_.said >= kSayAgain) {
    refusals_.said = now;
    LOG(WARNING) << "registration of broker " << registration_.node_id << " was rejected: " << why
                 << (duplicate ? " (or it died just now, and still counts as alive)" : "")
                 << "; trying on";
  }
  register_timer_ = loop_->RunAfter(kRegisterRetry, [this] {
    register_timer_ = TimerId::kNone;
    Register();
  });
}

void BrokerLifecycle::OpenSession() {
  pb::SessionRequest request;
  CallerOf(registration_, epoch_).Fill(request.mutable_caller());
  ControllerChannel::Options options;
  options.attempt_timeout = Micros::max();
  session_ = channel_->CallFor<pb::SessionResponse>(
      "Controller.Session", request, options, [this](absl::StatusOr<pb::SessionResponse> response) {
        session_ = ControllerCallId::kNone;
        if (response.ok() && HandleStale(response->header())) return;
        // Ended by the controller for another reason: the next heartbeat's answer opens a new one.
      });
}

bool BrokerLifecycle::HandleStale(const pb::ControllerHeader& header) {
  if (header.error() != kStaleBrokerEpoch && header.error() != kBrokerIdNotRegistered) return false;
  if (state_ == State::kShuttingDown) {
    // The controller counts us as gone already.
    loop_->Cancel(std::exchange(shutdown_timer_, TimerId::kNone));
    Stop();
    return true;
  }
  if (state_ != State::kRegistered) return true;
  LOG(WARNING) << "broker epoch " << epoch_ << " is stale (" << header.error_message()
               << "): registering again";
  channel_->Cancel(std::exchange(session_, ControllerCallId::kNone));
  channel_->Cancel(std::exchange(heartbeat_, ControllerCallId::kNone));
  loop_->Cancel(std::exchange(heartbeat_timer_, TimerId::kNone));
  heartbeat_again_ = false;
  if (std::exchange(active_, false)) observer_->OnActive(false);
  Register();
  return true;
}

void BrokerLifecycle::ScheduleHeartbeat(Micros wait) {
  loop_->Cancel(heartbeat_timer_);
  if (BUGGIFY("broker.heartbeat_soon", 0.2)) wait = Millis(1);
  if (BUGGIFY("broker.heartbeat_late", 0.02)) wait = wait * 3;
  heartbeat_timer_ = loop_->RunAfter(wait, [this] {
    heartbeat_timer_ = TimerId::kNone;
    Heartbeat();
  });
}

void BrokerLifecycle::TellTime(pb::HeartbeatRequest* request) const {
  request->set_machine_time_ms(clock_->machine().WallNow());
  const std::optional<ClusterClock::Reading> time = clock_->Read();
  if (!time) return;
  request->mutable_cluster_time()->set_era(time->era);
  request->mutable_cluster_time()->set_time_ms(time->time);
}

void BrokerLifecycle::Heartbeat() {
  if (state_ != State::kRegistered && state_ != State::kShuttingDown) return;
  // First, because a lease that notices a pause asks for a heartbeat itself.
  const bool has_lapsed = !lease().IsHeld();
  if (heartbeat_ != ControllerCallId::kNone) {
    heartbeat_again_ = true;
    return;
  }
  heartbeat_again_ = false;
  loop_->Cancel(std::exchange(heartbeat_timer_, TimerId::kNone));
  if (BUGGIFY("broker.drop_session", 0.02)) {
    channel_->Cancel(std::exchange(session_, ControllerCallId::kNone));
  }
  pb::HeartbeatRequest request;
  CallerOf(registration_, epoch_).Fill(request.mutable_caller());
  // Until it has applied its own registration the broker stays fenced.
  request.set_applied_index(awaits_notes_ ? 0 : applied_.value());
  request.set_want_shutdown(state_ == State::kShuttingDown);
  request.set_needed_metadata_level(needed_level_);
  request.set_needs_space(std::exchange(needs_space_, false));
  request.set_noted(noted_);
  for (const auto& [directory, why] : registration_.failed_directories) {
    auto* const failed = request.add_failed_directories();
    failed->set_id(directory.ToBytes());
    failed->set_why(IsUtf8(why) ? why : "its name is no text");
  }
  request.set_directories_version(registration_.directories_version);
  if (registration_.disks) QCHECK(request.mutable_disks()->ParseFromString(*registration_.disks));
  TellTime(&request);
  request.set_confirm_lease(has_lapsed && active_);
  renewal_.AddTo(&request);
  observer_->AddToHeartbeat(&request);
  ControllerChannel::Options options;
  options.deadline = loop_->Now() + kHeartbeatTimeout;
  heartbeat_ = channel_->CallFor<pb::HeartbeatResponse>(
      "Controller.Heartbeat", request, options,
      [this, asked = loop_->Now()](absl::StatusOr<pb::HeartbeatResponse> response) {
        heartbeat_ = ControllerCallId::kNone;
        if (response.ok() && HandleStale(response->header())) return;
        if (!response.ok() && state_ == State::kShuttingDown) {
          // Most likely the whole cluster stops, and a majority of the controllers has gone.
          LOG(WARNING) << "stopping without handing leaders over: " << response.status();
          return Stop();
        }
        if (response.ok() && response->header().error() == 0) {
          if (response->has_cluster_time()) {
            const pb::ClusterTime& time = response->cluster_time();
            clock_->Learn({time.era(), time.time_ms()}, loop_->Now() - asked);
          }
          renewal_.OnResponse(epoch_, *response, asked);
          observer_->OnHeartbeatResponse(*response);
          if (state_ == State::kShuttingDown && response->should_shutdown()) return Stop();
          if (session_ == ControllerCallId::kNone) OpenSession();
        }
        if (heartbeat_again_) return Heartbeat();
        // From the sending, so that a slow link does not space them further apart.
        ScheduleHeartbeat(state_ == State::kShuttingDown
                              ? kShutdownPoll
                              : heartbeat_interval_ - (loop_->Now() - asked));
      });
}

void BrokerLifecycle::GoOnWithoutNotes() {
  if (std::exchange(awaits_notes_, false)) Heartbeat();
}

void BrokerLifecycle::OnDirectoriesNoted() {
  noted_ = true;
  awaits_notes_ = false;
  for (auto& state : registration_.directory_states) {
    state.noted_by = registration_.incarnation;
    state.noted_index = applied_;
  }
  Heartbeat();
}

void BrokerLifecycle::OnDirectoryFailed(const Uuid& directory, std::string why) {
  registration_.failed_directories.emplace_back(directory, std::move(why));
  ++registration_.directories_version;
  Heartbeat();
}

void BrokerLifecycle::OnDirectoryReturned(const Uuid& directory) {
  std::erase_if(registration_.failed_directories,
                [&directory](const auto& one) { return one.first == directory; });
  ++registration_.directories_version;
  Heartbeat();
}

void BrokerLifecycle::OnDisks(std::string disks, bool is_urgent) {
  registration_.disks = std::move(disks);
  if (is_urgent) Heartbeat();
}

void BrokerLifecycle::OnImage(const MetadataImage& image) {
  applied_ = image.index();
  lease().OnApplied(applied_);
  if (state_ == State::kWaiting && applied_ >= registration_.metadata_seen) {
    loop_->Cancel(std::exchange(register_timer_, TimerId::kNone));
    return Register();
  }
  if (epoch_ == kNoBrokerEpoch || state_ == State::kStopped) return;
  const BrokerImage* self = image.FindBroker(registration_.node_id);
  const bool is_ours = self != nullptr && self->epoch == epoch_;
  const bool active = is_ours && !self->fenced && state_ != State::kRegistering;
  if (active != active_) {
    active_ = active;
    LOG(INFO) << "broker " << registration_.node_id << (active ? " is active" : " is fenced");
    observer_->OnActive(active);
  }
  // The controller unfences us once it knows that we have applied our own registration.
  const bool has_jumped = std::exchange(asked_in_era_, clock_->era()) != clock_->era();
  if (is_ours && (self->fenced || has_jumped)) Heartbeat();
}

void BrokerLifecycle::Shutdown(Micros bound, Task done) {
  QCHECK(!stopped_);
  stopped_ = std::move(done);
  if (state_ != State::kRegistered) {
    Stop();
    return;
  }
  state_ = State::kShuttingDown;
  shutdown_timer_ = loop_->RunAfter(bound, [this] {
    shutdown_timer_ = TimerId::kNone;
    LOG(WARNING) << "controlled shutdown took too long; leaders that are left here fail over";
    Stop();
  });
  Heartbeat();
}

void BrokerLifecycle::Stop() {
  state_ = State::kStopped;
  channel_->Cancel(std::exchange(registering_, ControllerCallId::kNone));
  channel_->Cancel(std::exchange(session_, ControllerCallId::kNone));
  channel_->Cancel(std::exchange(heartbeat_, ControllerCallId::kNone));
  for (TimerId* timer : {&heartbeat_timer_, &register_timer_, &shutdown_timer_}) {
    loop_->Cancel(std::exchange(*timer, TimerId::kNone));
  }
  if (!stopped_) return;
  renewal_.Stop();
  loop_->Post(std::exchange(stopped_, nullptr));
}

}  // namespace quorate
