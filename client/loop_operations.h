// client/loop_operations.h
//
// Runs the operations of admin/ on an event loop. Each has a fiber, which is suspended while it
// waits for a response:
//
//   operations.Run([group](BrokerClients& clients) { return ViewGroup(clients, group); },
//                  [](absl::StatusOr<GroupView> view) { ... });
#pragma once

#include "base/event_loop.h"
#include "base/task.h"
#include "client/broker_channel.h"
#include "client/kafka_links.h"

namespace quorate {

// Thread-compatible: owned by one loop.
class LoopOperations {
 public:
  static constexpr size_t kMaxRunning = 256;

  struct Options {
    std::function<std::map<int32_t, std::string>()> brokers;  // those that are up now
    int32_t nearest = -1;  // gets the requests that any broker can serve, if it is up
    int timeout_ms = 0;    // of each request; an operation then skips that broker
  };

  // `loop` outlives it.
  LoopOperations(EventLoop* loop, std::unique_ptr<KafkaLinks> links, Options options);
  // Operations that wait run to their end, with kCancelled from every call. No `done` follows.
  ~LoopOperations();

  // `operation` returns a Status or StatusOr, and may use only what outlives this object. `done`
  // gets the result once, maybe within the call. ERRORS to `done`: kResourceExhausted.
  template <typename Operation, typename Done>
  void Run(Operation operation, Done done) {
    if (running_.size() >= kMaxRunning)
      return done(absl::ResourceExhaustedError("too many requests are waiting for brokers; retry"));
    Start([operation = std::move(operation),
           done = std::move(done)](BrokerClients& clients) mutable -> Task {
      return [result = operation(clients), done = std::move(done)]() mutable {
        done(std::move(result));
      };
    });
  }

 private:
  class Running;
  using Body = absl::AnyInvocable<Task(BrokerClients&)>;  // returns what runs after its fiber

  void Start(Body body);
  void Resume(Running* operation);

  EventLoop* const loop_;
  const std::unique_ptr<KafkaLinks> links_;
  const Options options_;
  std::vector<std::unique_ptr<Running>> running_;
  bool cancelled_ = false;
};

}  // namespace quorate
