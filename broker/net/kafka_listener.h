// broker/net/kafka_listener.h
//
// KafkaListener accepts the Kafka connections of one named listener and owns them.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/network.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "broker/net/accept_queue.h"
#include "broker/net/frame_handler.h"
#include "broker/net/kafka_connection.h"
#include "broker/net/request_memory.h"

namespace quorate {

class EventLoop;

struct ListenerOptions {
  std::string name;       // "PLAINTEXT"
  bool internal = false;  // for followers of other brokers, not for clients
  Endpoint bind;
  ConnectionLimits limits;
  size_t max_connections = INT32_MAX;
  size_t max_connections_per_host = INT32_MAX;  // not applied to loopback peers
  bool asks_for_login = false;                  // see ConnectionInfo::logged_in
  // Who a peer is that has shown a certificate with this subject; empty: nobody in particular.
  // ERRORS: why it may not come in.
  std::function<absl::StatusOr<std::string>(const std::string& subject)> principal_of = {};
  // Hears of each peer that has come in by its certificate (`why_not` is OK), and of each that TLS
  // or `principal_of` has kept out. May be empty.
  std::function<void(const ConnectionInfo& peer, const absl::Status& why_not)> on_tls_login = {};
  // Chooses ConnectionInfo::advertised_host. May be empty.
  std::function<std::string(const Endpoint& peer, const Endpoint& local)> advertised_host = {};
  // Open connections by address. Listeners that share this share the limit.
  std::shared_ptr<std::map<std::string, size_t>> per_host =
      std::make_shared<std::map<std::string, size_t>>();
  SharedConnectionRates* rates = nullptr;  // outlives the listener; null: none apply
};

class KafkaListener {
 public:
  // What `memories` points to, and `handler`, outlive the listener.
  KafkaListener(EventLoop* loop, Network* network, ListenerOptions options,
                const RequestMemories& memories, FrameHandler* handler);
  ~KafkaListener();

  // Begins to accept. Connections are served from Serve() on; until then they wait, so that
  // clients see a slow start instead of a half-ready broker. ERRORS: as Network::Listen.
  absl::Status Start();
  void Serve();
  // What the options said of both. Who is connected stays, also above the new numbers.
  void SetMostConnections(size_t all, size_t per_host);
  // Limits in place of `per_host`, by address. They apply to loopback peers too.
  void SetOverrides(std::map<std::string, size_t> limits) { overrides_ = std::move(limits); }
  void SetConnectionRate(int32_t per_second) { waiting_.SetRate(per_second); }
  // Ends the pauses that quotas have caused.
  void Unmute(const std::function<bool(const ConnectionInfo&)>& which) {
    for (const auto& [id, connection] : connections_) {
      if (connection->is_muted() && which(connection->connection_info())) connection->Unmute();
    }
  }
  // Accepts no more, so that clients are refused; connections go on. Start opens the same place
  // again.
  void StopAccepting() { listener_.reset(); }

  // Accepts no more; connections close once their outstanding requests are answered, at the latest
  // after `bound`. `done` runs on the loop when all are closed. Call at most once.
  void Stop(Micros bound, Task done);

  // Ends one connection now; nothing happens if it is gone.
  void CloseConnection(uint64_t id, const absl::Status& why);
  // Closes the connections of `principal`, but not that with the id `except`; returns their number.
  int32_t Disconnect(const std::string& principal, uint64_t except, bool only_count);

  const std::string& name() const { return options_.name; }
  // The bound endpoint. REQUIRES: Start succeeded.
  const Endpoint& local() const { return local_; }
  size_t connection_count() const { return connections_.size(); }

 private:
  void Accept(std::unique_ptr<Connection> stream);
  void Open(std::unique_ptr<Connection> stream, bool is_within_rate);
  // Makes room for somebody new: the oldest stranger goes, if he had a second to say who he is.
  // False: there is none.
  bool SendAwayAStranger();
  void ForgetAcquainted();
  absl::StatusOr<std::shared_ptr<const ConnectionInfo>> Identify(const ConnectionInfo& info,
                                                                 const PeerProof& proof) const;
  void Forget(uint64_t id, const absl::Status& why);
  void MaybeFinishStop();
  // One line per second at most; says how many were left out.
  void LogClosed(const ConnectionInfo& connection, const absl::Status& why);

  EventLoop* const loop_;
  Network* const network_;
  ListenerOptions options_;
  const RequestMemories memories_;
  FrameHandler* const handler_;
  std::unique_ptr<Listener> listener_;
  Endpoint local_;
  std::map<uint64_t, std::shared_ptr<KafkaConnection>> connections_;
  std::map<std::string, size_t>& per_host_ = *options_.per_host;
  std::deque<uint64_t> newcomers_;  // by age; those that are no strangers any more go in time
  MonoTime next_log_;
  int64_t logs_suppressed_ = 0;
  bool serving_ = false;
  std::deque<std::unique_ptr<Connection>> early_;  // accepted before Serve()
  AcceptQueue waiting_{loop_, options_.rates, std::bind_front(&KafkaListener::Open, this)};
  std::map<std::string, size_t> overrides_;
  bool stopping_ = false;
  Task stopped_;
  TimerId stop_timer_ = TimerId::kNone;
};

}  // namespace quorate
