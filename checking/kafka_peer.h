// checking/kafka_peer.h
//
// KafkaPeer: a simulated client's connection to one broker. It connects by itself, and gives up a
// broker that does not answer a call in the time the client has for it.
//
// Owned by its client's process; callbacks come on its loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "client/kafka_client_connection.h"
#include "proto/kafka/message_tree.h"

namespace quorate {
class EventLoop;
}

namespace quorate::sim {

class KafkaPeer {
 public:
  // Connects after `delay`; what is called before that waits for it.
  KafkaPeer(EventLoop* loop, Network* network, const Endpoint& to, std::string client_id,
            Micros delay);
  ~KafkaPeer();
  KafkaPeer(const KafkaPeer&) = delete;
  KafkaPeer& operator=(const KafkaPeer&) = delete;

  // As KafkaClientConnection::Call, answered within `timeout`.
  template <typename Request>
  void Call(int16_t version, const Request& request, Micros timeout,
            absl::AnyInvocable<void(absl::StatusOr<kafka::ResponseTo<Request>>)> done) {
    Expect({timeout, true});
    auto answered = [this, done = std::move(done)](
                        absl::StatusOr<kafka::ResponseTo<Request>> response) mutable {
      OnAnswer(response.status());
      done(std::move(response));
    };
    Sent(connection_.Call(request, version, std::move(answered)));
  }

  // How long a request that asks for this may take.
  struct Patience {
    Micros time;
    // It asked for no longer wait: after `time` the answer is overdue, and not just given up.
    bool overdue_then = true;
  };
  // The same for any request; that an answer is none of this API is only told to `done`.
  void CallAny(kafka::ApiKey key, int16_t version, const kafka::Tree& request, Patience patience,
               absl::AnyInvocable<void(absl::StatusOr<kafka::Tree>)> done);
  // One that is not answered.
  void Tell(kafka::ApiKey key, int16_t version, const kafka::Tree& request);

  // Drops the connection, which fails the calls that wait.
  void Close() { connection_.Fail(absl::CancelledError("closed by the client")); }

  int patience_factor = 1;  // of all timeouts of calls
  // Called when an answer does not come in time on a connection that is open; may be empty.
  std::function<void()> on_overdue;
  // Called when the broker sent what answers no request, or another one; may be empty.
  std::function<void(const absl::Status& what)> on_wrong_answer;
  // Called with the size of each request; may be empty.
  std::function<void(size_t)> on_request;
  // The connection is gone: every call fails.
  bool broken() const { return !connection_.failure().ok(); }
  bool connected() const { return connected_; }  // also if it broke since

 private:
  struct Deadline {
    MonoTime at;
    bool overdue_then;
  };

  void Connect(Network* network, const Endpoint& to);
  void Expect(Patience patience);
  void OnAnswer(const absl::Status& status);
  void Sent(size_t size);
  void CheckDeadlines();

  EventLoop* const loop_;
  KafkaClientConnection connection_;
  bool connected_ = false;
  std::deque<Deadline> deadlines_;  // of the calls that wait, in their order
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate::sim
