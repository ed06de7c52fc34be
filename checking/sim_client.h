// checking/sim_client.h
//
// SimClient: what all simulated clients share: connections to the brokers, and the cluster's
// metadata, refreshed when somebody finds it stale.
//
// Everything happens on its loop, which is that of a simulated process, or a real one (sim/live).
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
#include "checking/kafka_peer.h"
#include "checking/record_name.h"

namespace quorate {
class EventLoop;
}

namespace quorate::sim {

// What a client stands on; all outlive it.
struct ClientGround {
  EventLoop& loop;
  Network& network;  // of this loop
  Random& random;    // its own
  int patience = 1;  // the factor of its timeouts
  KafkaPeer::Versions versions = KafkaPeer::Versions::kAsGiven;
  bool has_transactions_v2 = true;  // the cluster has finalized transaction.version 2
};

struct LeaderView {
  int32_t leader = -1;
  int32_t epoch = -1;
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

  // A timeout that a request carries. Those of KafkaPeer::Call are stretched there.
  int32_t Stretched(int32_t timeout_ms) const { return timeout_ms * ground_.patience; }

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

 private:
  void AskForMetadata();
  KafkaPeer* PeerAt(const Endpoint& at);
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
  std::map<int32_t, Endpoint> brokers_;
  std::map<PartitionName, LeaderView> leaders_;
  std::map<std::string, Uuid> topic_ids_;
  bool asking_ = false;
  std::vector<std::function<void()>> listeners_;
};

}  // namespace quorate::sim
