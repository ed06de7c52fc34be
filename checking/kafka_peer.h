// checking/kafka_peer.h
//
// KafkaPeer: a simulated client's connection to one broker. It connects by itself, and gives up a
// broker that does not answer a call in the time the client has for it. It can negotiate API
// versions, and does so for each connection, because a broker may return as another release.
//
// Owned by its client's process; callbacks come on its loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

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
  // Which version a call uses.
  enum class Versions {
    kAsGiven,
    // The nearest one that the broker serves. If it serves none that the codec knows, the
    // connection ends with kUnimplemented.
    kNegotiated,
  };

  // Connects after `delay`; what is called before that waits for it.
  KafkaPeer(EventLoop* loop, Network* network, const Endpoint& to, std::string client_id,
            Micros delay, Versions versions = Versions::kAsGiven);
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
    const auto send = [this, version](const Request& ready, auto then) {
      const int16_t served = VersionFor(kafka::ApiKey{Request::kApiKey}, version);
      Sent(connection_.Call(ready, served, std::move(then)));
    };
    if (!is_negotiating_) return send(request, std::move(answered));
    deferred_.push_back([send, request, answered = std::move(answered)]() mutable {
      send(request, std::move(answered));
    });
  }

  // How long a request that asks for this may take.
  struct Patience {
    Micros time;
    // It asked for no longer wait: after `time` the answer is overdue, and not just given up.
    bool overdue_then = true;
  };
  // The same for any request; that an answer is none of this API is only told to `done`.
  // REQUIRES, also for Tell: Versions::kAsGiven.
  void CallAny(kafka::ApiKey key, int16_t version, const kafka::Tree& request, Patience patience,
               absl::AnyInvocable<void(absl::StatusOr<kafka::Tree>)> done);
  // One that is not answered.
  void Tell(kafka::ApiKey key, int16_t version, const kafka::Tree& request);

  // Drops the connection, which fails the calls that wait.
  void Close() { connection_.Fail(absl::CancelledError("closed by the client")); }

  int patience_factor = 1;  // of all timeouts of calls
  Micros min_timeout{0};
  // Called when an answer does not come in time on a connection that is open; may be empty.
  std::function<void()> on_overdue;
  // Called when the broker sent what answers no request, or another one; may be empty.
  std::function<void(const absl::Status& what)> on_wrong_answer;
  // Called with the size of each request; may be empty.
  std::function<void(size_t)> on_request;
  // The connection is gone: every call fails.
  bool broken() const { return !connection_.failure().ok(); }
  bool connected() const { return connected_; }  // also if it broke since
  bool is_negotiating() const { return is_negotiating_; }
  // Whether a call has been sent, and waits for its response.
  bool is_busy() const { return !is_negotiating_ && !deadlines_.empty(); }

 private:
  struct Deadline {
    MonoTime at;
    bool overdue_then;
  };

  void Connect(Network* network, const Endpoint& to);
  void Negotiate();
  int16_t VersionFor(kafka::ApiKey api, int16_t wanted);
  void Expect(Patience patience);
  void OnAnswer(const absl::Status& status);
  void Sent(size_t size);
  void CheckDeadlines();

  EventLoop* const loop_;
  KafkaClientConnection connection_;
  bool connected_ = false;
  bool is_negotiating_ = false;
  std::vector<absl::AnyInvocable<void()>> deferred_;  // the calls of that time
  // The lowest and the highest version of each API; empty without a negotiation.
  std::map<kafka::ApiKey, std::pair<int16_t, int16_t>> served_;
  std::deque<Deadline> deadlines_;  // of the calls that wait, in their order
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate::sim
