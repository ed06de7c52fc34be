// broker/net/frame_handler.h
//
// The border between connections, which know frames, and handlers, which know requests.
//
// All of it belongs to the connection's loop.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "broker/net/connection_fault.h"

namespace quorate {

// What somebody remembers of a connection as it is. A copy may be of somebody else, and begins
// without it.
class ConnectionMemo {
 public:
  ConnectionMemo() = default;
  ConnectionMemo(const ConnectionMemo&) {}
  ConnectionMemo& operator=(const ConnectionMemo&) {
    memory_.reset();
    return *this;
  }

  // Always of the same T.
  template <typename T>
  T& Get() {
    if (memory_ == nullptr) memory_ = std::make_shared<T>();
    return *static_cast<T*>(memory_.get());
  }

 private:
  std::shared_ptr<void> memory_;
};

// What is known of the connection a request came on. Immutable: a login puts a new one in its
// place, and requests keep the one they came with.
struct ConnectionInfo {
  uint64_t id = 0;        // unique within the broker, never reused
  std::string listener;   // name of the listener, e.g. "PLAINTEXT"
  bool internal = false;  // the replication listener, which clients do not reach
  Endpoint peer;
  Endpoint local;
  // If not empty, the host that a cluster's only broker advertises on this connection.
  std::string advertised_host = {};
  std::string principal = "User:ANONYMOUS";
  // On the replication listener: who proved to be this node. With `internal` gone, it asks as a
  // client that may do everything.
  NodeId node = kNoNode;
  // False on a listener that asks for a login, until there was one: nothing else is served, and
  // requests are read one at a time.
  bool logged_in = true;
  bool is_authenticated = false;  // by SASL or by a client certificate
  bool by_token = false;          // authenticated with a delegation token
  bool bare_tokens = false;       // of SaslHandshake 0: frames are tokens, without a header
  MonoTime session_end = MonoTime::Max();  // from then on only a new login is served
  mutable ConnectionMemo rights;           // see Access
  mutable ConnectionMemo quota;            // see QuotaMeter
};

// The place of one request's answer. Move-only; answers once. Dropped unanswered it closes the
// connection, since the answers behind it could never be sent.
class Responder {
 public:
  // Implemented by the connection.
  class Sink {
   public:
    virtual ~Sink() = default;
    virtual void Complete(uint64_t sequence, std::vector<OutPiece> reply) = 0;
    virtual void Identify(std::shared_ptr<const ConnectionInfo> connection) = 0;
    virtual void Drain() = 0;
    // No request is taken before `until`, not even one that was already read.
    virtual void Mute(MonoTime until) = 0;
    virtual void Abandon(const absl::Status& why) = 0;
    // The peer matches responses by correlation ID: from now on, none waits for an earlier one.
    virtual void RespondInAnyOrder() {}
  };

  Responder() = default;
  Responder(std::weak_ptr<Sink> sink, uint64_t sequence)
      : sink_(std::move(sink)), sequence_(sequence), armed_(true) {}
  Responder(Responder&& other) noexcept
      : sink_(std::move(other.sink_)),
        sequence_(other.sequence_),
        armed_(std::exchange(other.armed_, false)) {}
  Responder& operator=(Responder&& other) noexcept {
    if (this != &other) {
      Drop();
      sink_ = std::move(other.sink_);
      sequence_ = other.sequence_;
      armed_ = std::exchange(other.armed_, false);
    }
    return *this;
  }
  ~Responder() { Drop(); }

  // Sends the response `frame` (its 4-byte size included) once all earlier requests of the
  // connection are answered.
  void Reply(std::vector<OutPiece> frame) { Finish(std::move(frame)); }

  // From the next request on, the connection is `connection`. Before Reply: a client may go on as
  // soon as it has the answer.
  void Identify(std::shared_ptr<const ConnectionInfo> connection) {
    if (auto sink = sink_.lock()) sink->Identify(std::move(connection));
  }

  // The connection takes no further request, and closes behind this one's answer. Before Reply.
  void EndConnection() {
    if (auto sink = sink_.lock()) sink->Drain();
  }

  // See Sink.
  void RespondInAnyOrder() {
    if (auto sink = sink_.lock()) sink->RespondInAnyOrder();
  }

  // The request is done and gets no answer (acks = 0).
  void NoReply() { Finish({}); }

  // Closes the connection now; `why` goes to the log.
  void Close(const absl::Status& why) {
    if (!std::exchange(armed_, false)) return;
    if (auto sink = sink_.lock()) sink->Abandon(why);
  }

  // False once the connection is gone: nobody waits for the answer.
  bool wanted() const { return armed_ && !sink_.expired(); }
  const std::weak_ptr<Sink>& sink() const { return sink_; }

 private:
  void Finish(std::vector<OutPiece> pieces) {
    if (!std::exchange(armed_, false)) return;
    if (auto sink = sink_.lock()) sink->Complete(sequence_, std::move(pieces));
  }
  void Drop() {
    if (armed_) Close(absl::InternalError("a request was dropped unanswered"));
  }

  std::weak_ptr<Sink> sink_;
  uint64_t sequence_ = 0;
  bool armed_ = false;
};

// Receives the frames of all connections of a listener.
class FrameHandler {
 public:
  virtual ~FrameHandler() = default;
  // A number for the next connection, never given before by this handler.
  virtual uint64_t NewConnectionId() = 0;
  // One request. It may be answered inside the call or at any time later.
  virtual void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                           Responder responder) = 0;
  // The connection is refused, or ends because of what it sent in place of a frame.
  virtual void OnConnectionFault(const ConnectionInfo& connection, ConnectionFault fault) {
    (void)connection, (void)fault;
  }
  // No further frame of this connection comes, and no answer reaches it.
  virtual void OnConnectionClosed(const ConnectionInfo& connection) { (void)connection; }
};

}  // namespace quorate
