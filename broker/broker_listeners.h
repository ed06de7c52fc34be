// broker/broker_listeners.h
//
// BrokerListeners has the client listeners and the replication listener of a broker, and the memory
// for their requests. Followers are served from Start on, and clients from ServeClients on.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/auth/audit.h"
#include "broker/control/broker_config.h"
#include "broker/control/broker_lifecycle.h"
#include "broker/net/kafka_listener.h"
#include "broker/quota/client_quotas.h"
#include "broker/readings/broker_readings.h"

namespace quorate {

struct BrokerEnv;

// All Kafka listeners of one broker.
class BrokerListeners {
 public:
  // All arguments outlive this object.
  BrokerListeners(const BrokerEnv& env, const BrokerConfig& config, FrameHandler* handler,
                  Audit* audit);

  // Binds all listeners. REQUIRES: none is bound. ERRORS: as Network::Listen; none is bound then.
  absl::Status Start();
  void ServeClients();
  // Sets the advertised endpoints in `out`. REQUIRES: Start succeeded.
  void FillEndpoints(BrokerRegistration* out) const;
  // Applies the limits of `config` to new client connections.
  void SetConnectionLimits(const BrokerConfig& config);
  // Applies new quotas, and resumes the paused clients whose quotas have changed.
  void OnQuotasChanged(const ImagePtr& image);
  ClientQuotas& quotas() { return quotas_; }
  // As KafkaListener::Disconnect, for all client listeners.
  int32_t Disconnect(const std::string& principal, uint64_t except, bool only_count);
  // As KafkaListener::Stop, for all listeners. REQUIRES: Start succeeded.
  void Stop(Task done);

  // Adds the metrics of connections and request memory to `out`.
  void Read(BrokerReadings* out) const;
  size_t connection_count() const;
  // Bytes of the client requests that have no response yet.
  size_t request_bytes() const { return produce_memory_.used() + other_memory_.used(); }
  size_t request_bytes_max() const { return produce_memory_.limit() + other_memory_.limit(); }

 private:
  absl::Status Bind();
  // See ListenerOptions::on_tls_login.
  void AuditTlsHandshake(const ConnectionInfo& peer, const absl::Status& why_not);

  const BrokerEnv& env_;
  const BrokerConfig& config_;
  FrameHandler* const handler_;
  Audit* const audit_;
  // Produce requests wait for replicas, and so for fetches. No fetch may wait for their memory.
  RequestMemory produce_memory_;
  RequestMemory other_memory_;
  RequestMemory replication_memory_;
  SharedConnectionRates rates_;
  ClientQuotas quotas_;
  std::vector<std::unique_ptr<KafkaListener>> listeners_;  // in the order of config_.listeners
  std::unique_ptr<KafkaListener> replication_listener_;
};

}  // namespace quorate
