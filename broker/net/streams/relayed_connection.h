// broker/net/streams/relayed_connection.h
//
// RelayedConnection is a Connection whose stream runs on a stream loop while it is busy. A quiet
// stream stays on the data loop, where it costs no handover and no further memory.
//
//   local --busy--> relayed --quiet--> returning --the pump's last report--> local
//
// While it is relayed, the handler lends its read buffer to the StreamPump, so records are not
// copied. Posts between two loops keep their order, and so do the bytes of each direction.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "absl/status/status.h"
#include "base/guard.h"
#include "base/network.h"
#include "broker/net/streams/stream_loops.h"
#include "broker/net/streams/stream_pump.h"

namespace quorate {

// Passes the contract of Connection; OnDrained can be late by StreamPump::kReportDelay.
class RelayedConnection final : public Connection, private Connection::Handler {
 public:
  // `stream` is not started.
  RelayedConnection(const StreamLoops* loops, std::unique_ptr<Connection> stream);
  ~RelayedConnection() override;

  // Connection
  void Start(Connection::Handler* handler) override;
  void Send(std::vector<OutPiece> pieces) override;
  size_t unsent_bytes() const override;
  void PauseReading() override;
  void ResumeReading() override;
  void Close() override;
  const Endpoint& peer() const override;
  const Endpoint& local() const override;
  PeerProof proof() const override;

 private:
  struct Relay;

  // Connection::Handler, of the stream while it is local
  std::span<char> ReadBuffer() override { return handler_->ReadBuffer(); }
  void OnRead(size_t length) override;
  void OnDrained() override;
  bool OnInputEnded() override { return handler_->OnInputEnded(); }
  void OnClosed(const absl::Status& why) override;

  void CountTraffic(size_t bytes);
  void MoveToStreamLoop();
  void ReturnWhenQuiet();
  // Posts the outbox to the pump, with a loan if it needs one.
  void HandOver();
  void HandOverAfterTurn();
  void HandleReport(PumpReport report);
  // Gives the handler what the pump has read, and then reads more. May destroy this.
  void Deliver();

  const StreamLoops* const loops_;
  std::unique_ptr<Connection> stream_;      // null while a pump has it, or has destroyed it
  std::unique_ptr<Relay> relay_;            // from the first move on
  Connection::Handler* handler_ = nullptr;  // null: not started, or closed
  MonoTime period_start_;
  size_t period_bytes_ = 0;
  bool is_paused_ = false;
  bool is_drain_due_ = false;  // a Send was not yet followed by OnDrained
  bool is_move_posted_ = false;
  Guard guard_;
};

}  // namespace quorate
