#include "broker/broker_listeners.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "broker/quota/quota_meter.h"
#include "metadata/config/connection_overrides.h"
#include "metadata/quotas.h"

namespace quorate {
namespace {

// A few requests for each partition of all brokers.
constexpr size_t kReplicationMemoryBytes = 64 << 20;
// Of clients' requests that are no Produce: small ones, which wait for nothing that needs others.
constexpr size_t kOtherMemoryBytes = 64 << 20;

constexpr char kReplicationListener[] = "REPLICATION";

// Kafka's clients begin at once; TLS and SASL take them less than a second.
constexpr Micros kAuthenticationTimeout = std::chrono::seconds(30);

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

void AdvertiseConnectionAddress(const BrokerListenerConfig& config, FileSystem& files,
                                ListenerOptions* options) {
  if (!config.connection_address) return;
  ConnectionAddress rule = *config.connection_address;
  rule.routes = LocalRoutes::Read(files);
  options->advertised_host = std::bind_front(&ConnectionAddress::HostFor, std::move(rule));
}

}  // namespace

BrokerListeners::BrokerListeners(const BrokerEnv& env, const BrokerConfig& config,
                                 FrameHandler* handler, Audit* audit)
    : env_(env),
      config_(config),
      handler_(handler),
      audit_(audit),
      produce_memory_(env.loop, static_cast<size_t>(config.queued_max_request_bytes)),
      other_memory_(env.loop, kOtherMemoryBytes),
      replication_memory_(env.loop, kReplicationMemoryBytes),
      quotas_(env.loop, {config.quota_samples, config.quota_sample}) {}

absl::Status BrokerListeners::Start() {
  QCHECK(listeners_.empty());
  absl::Status status = Bind();
  if (!status.ok()) {
    listeners_.clear();
    replication_listener_.reset();
  }
  return status;
}

absl::Status BrokerListeners::Bind() {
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
    options.rates = &rates_;
    options.asks_for_login = listener.logins.required();
    if (listener.security_protocol != "PLAINTEXT")
      options.limits.max_stranger = kAuthenticationTimeout;
    if (listener.logins.kerberos != nullptr) {
      const int32_t bytes = std::min(listener.logins.kerberos_frame_bytes_max,
                                     options.limits.frames.max_other_frame_bytes);
      options.limits.stranger_frames = {bytes, bytes};
    }
    options.principal_of = [&config = listener](const std::string& subject) {
      return PrincipalOf(config.principals, subject);
    };
    if (listener.security_protocol.ends_with("SSL")) {
      options.on_tls_login = std::bind_front(&BrokerListeners::AuditTlsHandshake, this);
    }
    AdvertiseConnectionAddress(listener, *env_.file_system, &options);
    const RequestMemories memories(&produce_memory_, &other_memory_);
    Network* const network = env_.network_of ? env_.network_of(listener.name) : env_.network;
    listeners_.push_back(
        std::make_unique<KafkaListener>(env_.loop, network, options, memories, handler_));
    Q_RETURN_IF_ERROR(listeners_.back()->Start());
  }
  SetConnectionLimits(config_);
  ListenerOptions internal;
  internal.name = kReplicationListener;
  internal.internal = true;
  internal.bind = config_.internal_bind;
  if (internal.bind.host.empty()) internal.bind.host = config_.listeners.front().bind.host;
  internal.limits = LimitsOf(config_);
  // One connection carries the markers of all transactions, however many wait for a slow replica.
  internal.limits.max_outstanding_requests = 1 << 16;
  if (config_.internal_tls) internal.limits.max_stranger = kAuthenticationTimeout;
  RequestMemory* const memory =
      MUTANT("followers-share-memory") ? &produce_memory_ : &replication_memory_;
  replication_listener_ =
      std::make_unique<KafkaListener>(env_.loop, env_.network, internal, memory, handler_);
  absl::Status started = replication_listener_->Start();
  if (absl::IsAlreadyExists(started) && config_.internal_port_is_default) {
    LOG(WARNING) << "port " << std::exchange(internal.bind.port, 0)
                 << ", the first client port + 10000, is taken: followers fetch at another one";
    replication_listener_ =
        std::make_unique<KafkaListener>(env_.loop, env_.network, internal, memory, handler_);
    started = replication_listener_->Start();
  }
  if (!started.ok()) {
    return {started.code(),
            std::string(started.message()) + "; quorate.internal.listener sets this address"};
  }
  replication_listener_->Serve();
  return absl::OkStatus();
}

void BrokerListeners::AuditTlsHandshake(const ConnectionInfo& peer, const absl::Status& why_not) {
  if (why_not.ok()) {
    return audit_->LoggedIn({peer.principal, peer.peer.host}, peer.listener, "certificate");
  }
  audit_->LoginFailed({"", peer.peer.host}, peer.listener, std::string(why_not.message()));
}

void BrokerListeners::ServeClients() {
  for (const auto& listener : listeners_) listener->Serve();
}

void BrokerListeners::FillEndpoints(BrokerRegistration* out) const {
  QCHECK(replication_listener_ != nullptr);
  for (size_t i = 0; i < listeners_.size(); ++i) {
    out->listeners.push_back(Advertise(config_.listeners[i], listeners_[i]->local()));
  }
  out->replication_listener.name = kReplicationListener;
  out->replication_listener.security_protocol = config_.internal_tls ? "SSL" : "PLAINTEXT";
  out->replication_listener.host = config_.internal_advertised_host;
  if (out->replication_listener.host.empty()) {
    out->replication_listener.host = config_.internal_bind.host;
  }
  if (out->replication_listener.host.empty()) {
    out->replication_listener.host = out->listeners.front().host;
  }
  out->replication_listener.port = replication_listener_->local().port;
}

void BrokerListeners::SetConnectionLimits(const BrokerConfig& config) {
  for (size_t i = 0; i < listeners_.size(); ++i) {
    const size_t own = i < config.listeners.size() ? config.listeners[i].max_connections : SIZE_MAX;
    listeners_[i]->SetMostConnections(std::min(config.max_connections, own),
                                      config.max_connections_per_ip);
    listeners_[i]->SetOverrides(ConnectionOverrides::Parse(config.connection_overrides).limits);
    if (i < config.listeners.size())
      listeners_[i]->SetConnectionRate(config.listeners[i].max_connection_rate);
  }
  rates_.window = {config.quota_samples, config.quota_sample};
  rates_.broker.per_second = config.max_connection_rate;
}

void BrokerListeners::OnQuotasChanged(const ImagePtr& image) {
  quotas_.SetImage(image);
  rates_.rate_of = [image](const std::string& address) { return QuotaOfAddress(*image, address); };
  const auto is_affected = [&image](const ConnectionInfo& connection) {
    return !connection.quota.Get<QuotaMeter>().HasLimitsOf(*image, connection);
  };
  for (const auto& listener : listeners_) listener->Unmute(is_affected);
}

int32_t BrokerListeners::Disconnect(const std::string& principal, uint64_t except,
                                    bool only_count) {
  int32_t count = 0;
  for (const auto& listener : listeners_)
    count += listener->Disconnect(principal, except, only_count);
  return count;
}

void BrokerListeners::Stop(Task done) {
  QCHECK(replication_listener_ != nullptr);
  auto left = std::make_shared<size_t>(listeners_.size() + 1);
  auto finish = std::make_shared<Task>(std::move(done));
  const auto one_done = [left, finish] {
    if (--*left == 0) (*finish)();
  };
  for (const auto& listener : listeners_) listener->Stop(config_.drain_max, one_done);
  replication_listener_->Stop(config_.drain_max, one_done);
}

void BrokerListeners::Read(BrokerReadings* out) const {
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
  quotas_.Read(out);
  out->delayed_connections = rates_.delayed;
  out->rejected_connections = rates_.rejected;
  out->request_bytes = static_cast<int64_t>(request_bytes());
  out->request_bytes_max = static_cast<int64_t>(request_bytes_max());
}

size_t BrokerListeners::connection_count() const {
  size_t count = replication_listener_ == nullptr ? 0 : replication_listener_->connection_count();
  for (const auto& listener : listeners_) count += listener->connection_count();
  return count;
}

}  // namespace quorate
