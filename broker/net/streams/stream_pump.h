// broker/net/streams/stream_pump.h
//
// StreamPump is the half of a RelayedConnection that runs on a stream loop. It reads only while it
// has a loan, so the data loop still decides how much memory a peer may fill.
//
//   Read(loan) -> [ loan ][ overflow ] -> report -> reading pauses until the next loan
//
// The overflow takes the head of the next frame, which saves a round trip for each large frame.
// Progress that nothing waits for goes with the next report, or after kReportDelay.
//
// Thread-compatible: created on the data loop, and then used only on its stream loop.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/network.h"

namespace quorate {

// What has happened since the last report.
struct PumpReport {
  SharedBytes in_loan;        // if this or the overflow has bytes, the loan has ended
  SharedBytes overflow;       // follows in_loan
  size_t accepted_bytes = 0;  // by Send
  size_t unsent_bytes = 0;    // now
  bool input_ended = false;   // behind these bytes
  // Either of these makes it the last report.
  std::optional<absl::Status> end;
  std::unique_ptr<Connection> returned;  // detached
};

// Calls after the last report or after Close do nothing.
class StreamPump final : public std::enable_shared_from_this<StreamPump>,
                         private Connection::Handler {
 public:
  static constexpr Millis kReportDelay{20};
  using Reporter = std::function<void(PumpReport)>;

  // `stream` is detached and paused. `report` is called on `loop`.
  StreamPump(EventLoop* loop, std::unique_ptr<Connection> stream, Reporter report);

  void Start();
  // REQUIRES: the last loan has ended.
  void Read(BufferLoan loan);
  void Send(std::vector<OutPiece> pieces);
  // Gives the stream back in a last report.
  void Return();
  void Close() { stream_.reset(); }

 private:
  // Connection::Handler
  std::span<char> ReadBuffer() override;
  bool BatchesReads() const override { return true; }
  void OnRead(size_t length) override;
  void OnDrained() override;
  bool OnInputEnded() override;
  void OnClosed(const absl::Status& why) override;

  PumpReport TakeReport();
  void Report();
  void ReportAfterTurn();
  void ReportAfterDelay();

  EventLoop* const loop_;
  std::unique_ptr<Connection> stream_;  // null after the last report
  const Reporter report_;
  std::optional<BufferLoan> loan_;
  size_t filled_ = 0;  // bytes of the loan, and then of the overflow
  std::array<char, 2048> overflow_{};
  size_t accepted_ = 0;         // bytes since the last report
  size_t reported_unsent_ = 0;  // bytes
  bool input_ended_ = false;    // since the last report
  bool has_news_ = false;
  bool is_posted_ = false;
  bool is_timed_ = false;
};

}  // namespace quorate
