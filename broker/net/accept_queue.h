// broker/net/accept_queue.h
//
// Holds new connections back while they exceed the rate of their address, listener or broker.
//
// Thread-compatible: owned by one loop. Source: KIP-612.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/event_loop.h"
#include "base/network.h"
#include "base/token_bucket.h"

namespace quorate {

// A limit on new connections.
struct ConnectionRate {
  int32_t per_second = INT32_MAX;  // INT32_MAX: no limit; 0 counts as 1
  TokenBucket bucket = {};
};

// What all client listeners of a broker share.
struct SharedConnectionRates {
  QuotaWindow window;
  ConnectionRate broker;
  // Connections per second; 0: no limit. May be empty.
  std::function<double(const std::string& address)> rate_of;
  std::map<std::string, TokenBucket> addresses;
  MonoTime next_sweep;
  int64_t delayed = 0;
  int64_t rejected = 0;
};

// The waiting connections of one listener.
class AcceptQueue {
 public:
  // At each of the two stages. A waiting connection takes a file descriptor.
  static constexpr size_t kMaxWaiting = 512;
  using Done = std::function<void(std::unique_ptr<Connection> stream, bool is_admitted)>;

  // `shared` outlives the queue; null: only the listener's rate applies.
  AcceptQueue(EventLoop* loop, SharedConnectionRates* shared, Done done)
      : loop_(loop), shared_(shared != nullptr ? *shared : unshared_), done_(std::move(done)) {}
  ~AcceptQueue() { Clear(); }
  AcceptQueue(const AcceptQueue&) = delete;
  AcceptQueue& operator=(const AcceptQueue&) = delete;

  // Calls `done` for the stream, within this call unless it has to wait.
  void Add(std::unique_ptr<Connection> stream);
  void SetRate(int32_t per_second) { listener_.per_second = per_second; }
  // Closes the waiting connections.
  void Clear();

 private:
  // A connection that waits because of its address.
  struct Held {
    std::unique_ptr<Connection> stream;
    TimerId timer = TimerId::kNone;
  };

  // How long a connection from `address` waits for its turn; nullopt: more than a second.
  std::optional<Micros> Reserve(const std::string& address);
  void Enqueue(std::unique_ptr<Connection> stream);
  void Reject(std::unique_ptr<Connection> stream);
  void Release();

  EventLoop* const loop_;
  SharedConnectionRates unshared_;
  SharedConnectionRates& shared_;
  const Done done_;
  ConnectionRate listener_;
  std::map<uint64_t, Held> held_;
  uint64_t last_held_ = 0;
  std::deque<std::unique_ptr<Connection>> queue_;
  TimerId timer_ = TimerId::kNone;
};

}  // namespace quorate
