// checking/sim_client.h
//
// SimClient: what all checking clients share: their pace, connections to the brokers, the outcome
// of the last request, and the cluster's metadata, refreshed when somebody finds it stale.
//
// Everything happens on its loop, which is that of a simulated process, or a real one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/network.h"
#include "base/random.h"
#include "base/uuid.h"
#include "checking/client_trouble.h"
#include "checking/kafka_peer.h"
#include "checking/record_name.h"

namespace quorate {
class EventLoop;
}

namespace quorate::sim {

struct LeaderView {
  int32_t leader = -1;
  int32_t epoch = -1;
};

// The metadata that a client works with.
struct KnownCluster {
  std::map<int32_t, Endpoint> brokers;
  std::map<PartitionName, LeaderView> leaders;
  std::map<std::string, Uuid> topic_ids;
  std::vector<Endpoint> responding;  // empty: unknown
};

enum class Pace {
  // Bursts, short timeouts, random versions and unusual requests, which provoke a cluster's bugs.
  kProvoking,
  // The timeouts of stock clients and one request at a time, which measure what users would see.
  kSteady,
};

// request.timeout.ms of Java's clients and librdkafka. With a shorter one, a steady client would
// leave a silent broker earlier than they do, and report too short a gap.
inline constexpr int32_t kStockTimeoutMs = 30'000;

// What a client stands on; all outlive it.
struct ClientGround {
  EventLoop& loop;
  Network& network;  // of this loop
  Random& random;    // its own
  int patience = 1;  // the factor of its timeouts
  KafkaPeer::Versions versions = KafkaPeer::Versions::kAsGiven;
  bool has_transactions_v2 = true;  // the cluster has finalized transaction.version 2
  Pace pace = Pace::kProvoking;
  // If set, its owner keeps it up to date, and the client neither requests metadata nor delays
  // its reconnects.
  const KnownCluster* watched = nullptr;
};

class SimClient {
 public:
  // `name` is its client id; `topics` must exist or come into being.
  SimClient(const ClientGround& ground, std::string name, std::vector<Endpoint> bootstrap,
            std::vector<std::string> topics);

  EventLoop& loop() { return ground_.loop; }
  Random& random() { return ground_.random; }
  Network& network() { return ground_.network; }
  const std::string& name() const { return name_; }
  bool has_transactions_v2() const { return ground_.has_transactions_v2; }

  bool is_steady() const { return ground_.pace == Pace::kSteady; }

  // A timeout that a request carries. Those of KafkaPeer::Call are stretched there.
  int32_t Stretched(int32_t timeout_ms) const {
    return is_steady() ? kStockTimeoutMs : timeout_ms * ground_.patience;
  }
  // A random value from `low` to `high`, or `steady` at that pace.
  int64_t Choose(int64_t low, int64_t high, int64_t steady) {
    return is_steady() ? steady : random().Between(low, high);
  }

  // A request has ended, or cannot be sent. Calls `on_outcome`, which may be empty.
  void OnOutcome(ClientTrouble trouble, int32_t throttle_time_ms = 0);
  std::function<void()> on_outcome;
  const ClientTrouble& trouble() const { return trouble_; }
  Millis throttle_time() const { return throttle_time_; }

  // nullptr if the leader is unknown.
  const LeaderView* LeaderOf(const PartitionName& partition) const;
  const Uuid* TopicId(const std::string& topic) const;
  // The topic of an id, or empty.
  std::string TopicName(const Uuid& id) const;
  // A partition's leader or epoch turned out to be another one: ask again, soon.
  void RefreshMetadata();
  // Called when new metadata is there.
  void OnMetadata(std::function<void()> listener) { listeners_.push_back(std::move(listener)); }

  // The connection to a broker, made anew if it broke; nullptr if its address is not known.
  KafkaPeer* PeerOf(int32_t broker);
  // Called when an answer is overdue; may be empty.
  std::function<void()> on_overdue;
  // Called when a broker sent what answers no request, or another one; may be empty.
  std::function<void(const absl::Status& what)> on_wrong_answer;
  // Called with the size of each request; may be empty.
  std::function<void(size_t)> on_request;
  // A connection to some broker.
  KafkaPeer* AnyPeer();
  KafkaPeer* PeerAt(const Endpoint& at);
  // Whether the last connection to `at` has ended.
  bool IsBroken(const Endpoint& at) const;
  // Closes the connections to all but the partition's leader, unless they await a response. A
  // request that waits for a connection then fails, and goes to that leader, as in stock clients.
  void KeepOnlyLeaderOf(const PartitionName& partition);

 private:
  const KnownCluster& known() const { return ground_.watched != nullptr ? *ground_.watched : own_; }
  void AskForMetadata();
  // Before the next attempt to connect to `at`, after so many in a row that failed.
  Micros ReconnectDelay(int failures);

  const ClientGround ground_;
  const std::string name_;
  const std::vector<Endpoint> bootstrap_;
  const std::vector<std::string> topics_;
  struct Broker {
    std::unique_ptr<KafkaPeer> peer;
    int failures = 0;  // attempts to connect, in a row
  };
  std::map<Endpoint, Broker> peers_;
  KnownCluster own_;
  ClientTrouble trouble_{"no response"};
  Millis throttle_time_{0};
  bool asking_ = false;
  std::vector<std::function<void()>> listeners_;
};

}  // namespace quorate::sim
