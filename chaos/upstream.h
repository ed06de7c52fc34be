// chaos/upstream.h
//
// Upstream: one client's connection to a broker. Frames leave in the order of the calls, and
// answers come in the order of the requests.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"
#include "broker/net/frame_reader.h"

namespace quorate {
class EventLoop;
}

namespace quorate::chaos {

class Upstream final : private Connection::Handler {
 public:
  // Takes an answer, without the four bytes of its size.
  using OnAnswer = absl::AnyInvocable<void(SharedBytes frame)>;
  // Hears once why the connection ended, or did not begin; it may destroy this.
  using OnEnd = absl::AnyInvocable<void(const absl::Status&)>;

  // Connects to the first of `brokers` that takes it.
  Upstream(EventLoop* loop, Network* network, std::vector<Endpoint> brokers, OnEnd on_end);
  ~Upstream() override = default;

  // Sends a frame, its size included, not before `delay` has passed; those behind it wait for it.
  // Without `on_answer` none comes. An answer may be empty, as the last token of a login is.
  void Send(std::vector<OutPiece> frame, Micros delay, OnAnswer on_answer);

 private:
  struct Waiting {
    std::vector<OutPiece> frame;
    MonoTime due;
  };

  void ConnectTo(size_t broker);
  void SendWhatIsDue();
  void End(const absl::Status& why);

  // Connection::Handler
  std::span<char> ReadBuffer() override { return reader_.Space(); }
  void OnRead(size_t length) override;
  void OnClosed(const absl::Status& why) override;

  EventLoop* const loop_;
  Network* const network_;
  const std::vector<Endpoint> brokers_;
  OnEnd on_end_;
  std::unique_ptr<Connection> stream_;  // null until it is connected
  std::deque<Waiting> waiting_;
  std::deque<OnAnswer> answers_;  // of requests that were given to Send
  FrameReader reader_;
  bool timer_armed_ = false;
  Guard guard_;
};

}  // namespace quorate::chaos
