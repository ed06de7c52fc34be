// chaos/proxy.h
//
// ChaosProxy stands between clients and the brokers of a cluster of Quorate or Apache Kafka, and
// breaks what its rules say. For each broker it has a door, an address of its own, and gives
// clients that instead of the broker's:
//
//   client -> door 1 -> broker 1        client -> front door -> whichever broker answers
//
// What passes is remembered (witness.h). Fetch sessions are declined, as a broker may: each fetch
// names its partitions, so that rules can tell them apart.
//
// A login passes as it is, so each client is its own user at the broker; the witness never sees it.
// Over a network with TLS (proxy_tls.h) a client's certificate ends here: a client that shows one
// and does not log in is refused.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/network.h"
#include "broker/net/request_memory.h"
#include "chaos/answer_addresses.h"
#include "chaos/broker_holds.h"
#include "chaos/event_timing.h"
#include "chaos/lingering_brokers.h"
#include "chaos/rule_book.h"
#include "chaos/witness.h"

namespace quorate {
class EventLoop;
}

namespace quorate::chaos {

// Why a certificate cannot say who a client of a proxy is.
inline constexpr char kCertificateEnds[] =
    "the proxy terminates TLS, so brokers cannot see client certificates: authenticate with a "
    "password (SASL_SSL)";

class Director;

struct ProxyOptions {
  // Where clients begin; port 0: a free one. All doors are on this host.
  Endpoint listen{"127.0.0.1", 0};
  std::vector<Endpoint> brokers;  // some of the cluster's
  uint64_t seed = 1;              // of rules with a share
  bool asks_for_login = false;    // the brokers do: what comes before a login is a part of it
  Director* director = nullptr;   // is asked before the rules, and outlives the proxy; may be null
  // The service that has a connection, by the ports of its two ends; see NameServices.
  std::function<std::string(int client_port, int proxy_port)> service_of = nullptr;
};

class ChaosProxy {
 public:
  // `loop` and `network` outlive it.
  ChaosProxy(EventLoop* loop, Network* network, ProxyOptions options);
  ~ChaosProxy();

  // ERRORS: as Network::Listen.
  absl::Status Start();
  // Where clients begin. REQUIRES: Start succeeded.
  const Endpoint& local() const;

  // The door of a broker that is at `real` now; opened at the first call. ERRORS: as Start.
  absl::StatusOr<Endpoint> DoorOf(int32_t broker, const Endpoint& real);
  // A second address of that broker, which no response names, and which stays when the broker gets
  // a new one. REQUIRES: once for each broker. ERRORS: as Start.
  absl::StatusOr<Endpoint> OpenBootstrapDoor(int32_t broker, const Endpoint& real);

  // `broker`, which may be kAllNodes, has just left. Clients see the rest of `timing`.
  void OnDeparture(int32_t broker, const EventTiming& timing);
  // Keeps clients from a broker that runs, or from kAllNodes. A transactional application still
  // gets metadata, because librdkafka can hang otherwise. ERRORS: kNotFound.
  absl::Status BeginOutage(int32_t broker, Micros duration);

  // While it is not watching, neither the witness nor the director hears of requests.
  void SetWatching(bool is_watching) { is_watching_ = is_watching; }

  // From now on, asks which service each new connection belongs to.
  void NameServices() { names_services_ = options_.service_of != nullptr; }

  RuleBook& rules() { return rules_; }
  // What passed so far. Somebody else may add failures of other kinds.
  Witness& witness() { return witness_; }
  // As it was given them.
  const std::vector<Endpoint>& brokers() const { return options_.brokers; }
  // Why clients were not let through, each reason once; the first kMaxRefusals of them.
  const std::set<std::string>& refusals() const { return refusals_; }
  static constexpr size_t kMaxRefusals = 20;

 private:
  class Door;

  absl::StatusOr<std::unique_ptr<Door>> Open(int32_t broker, std::vector<Endpoint> brokers,
                                             int port);
  void RetireDoor(int32_t broker, const EventTiming& timing);
  void NoteRefusal(const std::string& why);

  EventLoop* const loop_;
  Network* const network_;
  const ProxyOptions options_;
  RequestMemory memory_;
  RuleBook rules_;
  LingeringBrokers lingering_;
  BrokerHolds holds_;
  AnswerAddresses addresses_;
  Witness witness_;
  std::set<std::string> refusals_;
  bool names_services_ = false;
  bool is_watching_ = true;
  uint64_t last_request_ = 0;
  uint64_t last_connection_ = 0;
  std::unique_ptr<Door> front_;
  std::map<int32_t, std::unique_ptr<Door>> doors_;  // by broker
  std::vector<std::unique_ptr<Door>> bootstrap_doors_;
  std::deque<std::unique_ptr<Door>> old_doors_;  // the latest that brokers have left
  Guard guard_;
};

}  // namespace quorate::chaos
