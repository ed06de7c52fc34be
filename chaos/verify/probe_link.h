// chaos/verify/probe_link.h
//
// ProbeLink is the connection of a client that has one request in flight. It follows the address
// that each call names, and connects again after a failure.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/event_loop.h"
#include "base/network.h"
#include "checking/kafka_peer.h"

namespace quorate::verify {

// request.timeout.ms of Java's clients and librdkafka. With a shorter one, the test would leave a
// silent broker earlier than they do, and report too short a gap.
inline constexpr Micros kProbeTimeout = std::chrono::seconds(30);

// Where the clients of one test run. The references outlive them.
struct ProbeGround {
  EventLoop& loop;
  Network& network;
  std::string name;  // of the test; also the client ID
};

// See the top of this file.
class ProbeLink {
 public:
  // A call that has not been sent, because the broker has not yet responded on a new connection,
  // fails with kCancelled once `is_obsolete` is true. Stock clients, too, send such a request to
  // the next leader. A link that has this function must not be moved.
  explicit ProbeLink(const ProbeGround& ground, std::function<bool()> is_obsolete = nullptr)
      : ground_(ground), is_obsolete_(std::move(is_obsolete)) {}

  // As KafkaPeer::Call, with negotiated versions. REQUIRES: no other call is waiting.
  template <typename Request, typename Done>
  void Call(const Endpoint& to, int16_t version, const Request& request, Done done,
            Micros timeout = kProbeTimeout) {
    PeerAt(to).Call(version, request, timeout, std::move(done));
  }
  // Whether the last call was the first one of its connection.
  bool is_fresh() const { return is_fresh_; }
  // Whether the connection of the last call has ended since.
  bool is_broken() const { return peer_ != nullptr && peer_->broken(); }

 private:
  sim::KafkaPeer& PeerAt(const Endpoint& to);
  void CheckObsolete();

  const ProbeGround& ground_;
  std::function<bool()> is_obsolete_;
  bool is_checking_ = false;
  Endpoint address_;
  bool is_fresh_ = true;
  std::unique_ptr<sim::KafkaPeer> peer_;
  std::unique_ptr<sim::KafkaPeer> previous_;  // It may still be calling back.
};

}  // namespace quorate::verify
