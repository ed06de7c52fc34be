// security/tls/tls_connection.h
//
// TlsConnection: a Connection that encrypts what goes over another one. The handshake begins at
// once; a user that starts later finds what the peer sent meanwhile.
//
// Files are read and encrypted in pieces, as the stream below takes them: there is no sendfile.
//
// Loop-owned, as the connection below.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/blocking_pool.h"
#include "base/guard.h"
#include "base/network.h"
#include "security/tls/tls_context.h"

namespace quorate {

class EventLoop;
class TlsSession;

class TlsConnection final : public Connection, private Connection::Handler {
 public:
  struct Options {
    std::shared_ptr<const TlsContext> context;
    std::string host;  // that a client asked for
    // Signatures are made there, one piece of work for each connection at a time; null: in place.
    BlockingPool* pool = nullptr;
    // Of a server: a peer whose first byte begins no TLS is served without it.
    bool accept_plain = false;
    // If set, a peer's certificate counts only while this still has `context`.
    std::shared_ptr<const CurrentTls> current = nullptr;
  };
  // Called once, never inside the constructor: the handshake is done, or why it never will be.
  using Settled = absl::AnyInvocable<void(const absl::Status&)>;

  // `under` is connected, and not started. `on_settled` may be null; it may destroy the connection.
  TlsConnection(EventLoop* loop, std::unique_ptr<Connection> under, Options options,
                Settled on_settled = nullptr);
  ~TlsConnection() override;

  // Connection
  void Start(Connection::Handler* handler) override;
  void Send(std::vector<OutPiece> pieces) override;
  size_t unsent_bytes() const override;
  void PauseReading() override;
  void ResumeReading() override;
  void Close() override;
  const Endpoint& peer() const override { return under_->peer(); }
  const Endpoint& local() const override { return under_->local(); }
  PeerProof proof() const override;
  bool Detach() override;
  void Attach(EventLoop* loop, Connection::Handler* handler) override;

 private:
  enum class Phase { kHandshake, kOpen, kPlain };

  // Connection::Handler, of the connection below
  std::span<char> ReadBuffer() override;
  bool BatchesReads() const override { return handler_ != nullptr && handler_->BatchesReads(); }
  void OnRead(size_t length) override;
  void OnDrained() override;
  bool OnInputEnded() override;
  void OnClosed(const absl::Status& why) override;

  // The callers of these return at once if the connection was destroyed meanwhile.
  void GoOnShakingHands();
  void OnStep(const absl::StatusOr<bool>& done);
  void Settle(const absl::Status& outcome);
  void BecomePlain();
  // Gives the user what can be read.
  void Deliver();
  void DeliverPlain();
  void DeliverLater();
  // The user has all bytes that will come.
  void EndInput();
  // Encrypts as much as the stream below should have.
  void SendMore();
  absl::Status EncryptSome();
  void Flush();
  // Closes and tells the user, now or once there is one.
  void End(absl::Status why);
  void EndLater(absl::Status why);
  bool MayRead() const { return handler_ != nullptr && !paused_; }
  // The stream below is read while there is use for it.
  void UpdateReading();

  EventLoop* loop_;
  const std::unique_ptr<Connection> under_;
  const Options options_;
  Settled on_settled_;
  const std::shared_ptr<TlsSession> session_;  // the pool's while busy_
  Phase phase_ = Phase::kHandshake;
  Connection::Handler* handler_ = nullptr;  // null: not started, or no callback may follow
  bool began_ = false;                      // the peer has sent something
  bool busy_ = false;                       // the pool has the session
  bool input_ended_ = false;                // of the stream below
  bool input_end_told_ = false;
  bool to_user_ = false;  // where the next bytes go: to the user, unchanged
  bool paused_ = false;   // by the user
  bool under_paused_ = false;
  bool closed_ = false;
  bool deliver_due_ = false;         // posted
  bool end_due_ = false;             // posted
  std::optional<absl::Status> end_;  // of the stream, not told yet
  bool drain_due_ = false;           // a Send was not yet followed by OnDrained
  std::deque<OutPiece> plain_;       // to be encrypted; no empty pieces
  size_t front_done_ = 0;            // bytes of plain_.front() that are
  size_t plain_bytes_ = 0;           // of plain_, not encrypted yet
  size_t on_their_way_ = 0;          // encrypted since the stream below was last empty
  Guard guard_;
};

}  // namespace quorate
