// client/kafka_links.h
//
// KafkaLinks: one Kafka connection to each broker that there is something to ask, made when it is
// needed and again after it broke. Where a broker is asked, the owner says.
//
// Thread-compatible: owned by one loop. Each call is answered once, later; destruction drops those
// still waiting.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/network.h"
#include "client/kafka_client_connection.h"

namespace quorate {

class EventLoop;

class KafkaLinks {
 public:
  // Where the broker takes such questions now, or why it cannot be asked.
  using AddressOf = std::function<absl::StatusOr<Endpoint>(NodeId)>;
  // Says on a new connection what has to come before all else.
  using Greet = std::function<void(NodeId, KafkaClientConnection&)>;

  // Loop and network outlive it. `options` are those of each connection; `greet` may be null.
  KafkaLinks(EventLoop* loop, Network* network, AddressOf address_of,
             KafkaClientConnection::Options options, Greet greet = nullptr)
      : loop_(loop),
        network_(network),
        address_of_(std::move(address_of)),
        options_(std::move(options)),
        greet_(std::move(greet)) {}
  KafkaLinks(const KafkaLinks&) = delete;
  KafkaLinks& operator=(const KafkaLinks&) = delete;

  // After a timeout, the next connection to that broker waits twice as long, up to `factor` times
  // the first timeouts.
  void BackOffUpTo(int factor) { max_stretch_ = factor; }

  // Makes sure that there is a connection, or one on its way, and returns its number: the next Call
  // goes over it. A later connection to the same broker has a higher one.
  int64_t Open(NodeId broker);

  // ERRORS to `done`: as KafkaClientConnection::Call; what the owner says of the address.
  template <typename Request>
  void Call(NodeId broker, const Request& request, int16_t version,
            absl::AnyInvocable<void(absl::StatusOr<kafka::ResponseTo<Request>>)> done) {
    To(broker).Call(request, version, std::move(done));
  }

  // The connection that Open makes sure of, valid until the next call.
  KafkaClientConnection& To(NodeId broker) {
    Open(broker);
    return *links_.at(broker).connection;
  }

 private:
  static constexpr Micros kConnectTimeout = std::chrono::seconds(2);

  struct Link {
    int64_t number = 0;
    int stretch = 1;  // the factor of its timeouts
    std::unique_ptr<KafkaClientConnection> connection;
  };
  void OnConnected(NodeId broker, int64_t number,
                   absl::StatusOr<std::unique_ptr<Connection>> stream);

  EventLoop* const loop_;
  Network* const network_;
  const AddressOf address_of_;
  const KafkaClientConnection::Options options_;
  const Greet greet_;
  std::map<NodeId, Link> links_;
  int64_t last_number_ = 0;
  int max_stretch_ = 1;
  Guard guard_;
};

}  // namespace quorate
