#include "broker/net/streams/relayed_connection.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {

struct RelayedConnection::Relay {
  Endpoint peer;
  Endpoint local;
  PeerProof proof;
  std::shared_ptr<StreamLoops::Slot> slot;  // null while there is no pump
  std::shared_ptr<StreamPump> pump;
  std::vector<SharedBytes> inbox;       // of one loan; not yet delivered
  std::optional<absl::Status> end;      // follows the inbox
  std::vector<OutPiece> outbox;         // of this turn, or while the stream returns
  std::vector<OutPiece> last_response;  // only for the mutant respond-to-next-connection
  size_t unaccepted_bytes = 0;          // sent, and in no report yet
  size_t unsent_bytes = 0;              // by the last report
  bool input_ended = false;             // follows the inbox; not yet delivered
  bool has_lent = false;
  bool has_more_to_read = false;  // probably: it has just moved, or read beyond its loan
  bool has_sent = false;          // since the last handover, even if it was no bytes
  bool is_handover_posted = false;
  bool is_returning = false;
};

RelayedConnection::RelayedConnection(const StreamLoops* loops, std::unique_ptr<Connection> stream)
    : loops_(loops), stream_(std::move(stream)), period_start_(loops->data_loop()->Now()) {}

RelayedConnection::~RelayedConnection() { Close(); }

void RelayedConnection::Start(Connection::Handler* handler) {
  QCHECK(handler_ == nullptr);
  handler_ = handler;
  stream_->Start(this);
}

const Endpoint& RelayedConnection::peer() const { return relay_ ? relay_->peer : stream_->peer(); }

const Endpoint& RelayedConnection::local() const {
  return relay_ ? relay_->local : stream_->local();
}

PeerProof RelayedConnection::proof() const { return relay_ ? relay_->proof : stream_->proof(); }

size_t RelayedConnection::unsent_bytes() const {
  if (stream_ != nullptr) return stream_->unsent_bytes();
  return relay_->pump == nullptr ? 0 : relay_->unaccepted_bytes + relay_->unsent_bytes;
}

void RelayedConnection::Send(std::vector<OutPiece> pieces) {
  size_t bytes = 0;
  for (const OutPiece& piece : pieces) bytes += SizeOf(piece);
  is_drain_due_ = true;
  CountTraffic(bytes);
  if (stream_ != nullptr) return stream_->Send(std::move(pieces));
  if (relay_->pump == nullptr) return;
  relay_->unaccepted_bytes += bytes;
  if (relay_->outbox.empty()) {
    relay_->outbox = std::move(pieces);
  } else {
    std::ranges::move(pieces, std::back_inserter(relay_->outbox));
  }
  relay_->has_sent = true;
  HandOverAfterTurn();
}

void RelayedConnection::HandOverAfterTurn() {
  if (std::exchange(relay_->is_handover_posted, true)) return;
  loops_->data_loop()->Post(guard_.Wrap([this] {
    relay_->is_handover_posted = false;
    HandOver();
  }));
}

void RelayedConnection::HandOver() {
  Relay& relay = *relay_;
  if (relay.pump == nullptr || relay.is_returning) return;
  std::optional<BufferLoan> loan;
  if (!is_paused_ && relay.inbox.empty() && !std::exchange(relay.has_lent, true))
    loan = handler_->LendBuffer();
  const bool sends = std::exchange(relay.has_sent, false);
  if (!sends && !loan.has_value()) return;
  if (sends && MUTANT("respond-to-next-connection")) relay.last_response = relay.outbox;
  Task task = [pump = relay.pump, sends, pieces = std::exchange(relay.outbox, {}),
               loan = std::move(loan)]() mutable {
    if (sends) pump->Send(std::move(pieces));
    if (loan.has_value()) pump->Read(*std::move(loan));
  };
  EventLoop* const loop = relay.slot->loop;
  if (MUTANT("reorder-posts") && period_bytes_ % 2 == 0) {
    return loop->Post(
        [loop, task = std::move(task)]() mutable { loop->RunAfter(Millis(5), std::move(task)); });
  }
  loop->Post(std::move(task));
}

void RelayedConnection::PauseReading() {
  is_paused_ = true;
  if (stream_ != nullptr) stream_->PauseReading();
}

void RelayedConnection::ResumeReading() {
  if (!std::exchange(is_paused_, false)) return;
  if (relay_ == nullptr) return stream_->ResumeReading();
  loops_->data_loop()->Post(guard_.Wrap([this] { Deliver(); }));
}

void RelayedConnection::Close() {
  guard_.Close();
  handler_ = nullptr;
  if (stream_ != nullptr) return stream_->Close();
  if (relay_->pump == nullptr) return;
  const auto slot = std::exchange(relay_->slot, nullptr);
  slot->stale_response = std::move(relay_->last_response);
  slot->loop->Post([pump = std::exchange(relay_->pump, nullptr)] { pump->Close(); });
}

void RelayedConnection::OnRead(size_t length) {
  QCHECK(relay_ == nullptr || relay_->inbox.empty());
  CountTraffic(length);
  handler_->OnRead(length);
}

void RelayedConnection::OnDrained() {
  if (std::exchange(is_drain_due_, false)) handler_->OnDrained();
}

void RelayedConnection::OnClosed(const absl::Status& why) {
  guard_.Close();
  std::exchange(handler_, nullptr)->OnClosed(why);
}

void RelayedConnection::CountTraffic(size_t bytes) {
  period_bytes_ += bytes;
  const StreamLoopOptions& options = loops_->options();
  if (stream_ == nullptr || period_bytes_ < options.busy_bytes || handler_ == nullptr) return;
  const MonoTime now = loops_->data_loop()->Now();
  const bool is_busy = bytes >= options.busy_bytes || now - period_start_ <= options.period;
  period_start_ = now;
  period_bytes_ = 0;
  if (is_busy && !std::exchange(is_move_posted_, true))
    loops_->data_loop()->Post(guard_.Wrap([this] { MoveToStreamLoop(); }));
}

void RelayedConnection::MoveToStreamLoop() {
  is_move_posted_ = false;
  QCHECK(stream_ != nullptr);
  if (!stream_->Detach()) return;
  stream_->PauseReading();
  if (relay_ == nullptr) {
    relay_ = std::make_unique<Relay>();
    relay_->peer = stream_->peer();
    relay_->local = stream_->local();
    relay_->proof = stream_->proof();
  }
  relay_->has_more_to_read = true;
  relay_->unaccepted_bytes = 0;
  relay_->unsent_bytes = stream_->unsent_bytes();
  relay_->slot = loops_->Assign();
  const auto report = [this, loop = loops_->data_loop(), watch = guard_.watch()](PumpReport news) {
    loop->Post([this, watch, news = std::move(news)]() mutable {
      if (!watch.gone()) HandleReport(std::move(news));
    });
  };
  relay_->pump = std::make_shared<StreamPump>(relay_->slot->loop, std::move(stream_), report);
  relay_->slot->loop->Post([pump = relay_->pump] { pump->Start(); });
  if (!relay_->slot->stale_response.empty()) Send(std::exchange(relay_->slot->stale_response, {}));
  ReturnWhenQuiet();
  Deliver();
}

void RelayedConnection::ReturnWhenQuiet() {
  period_bytes_ = 0;
  loops_->data_loop()->RunAfter(loops_->options().period, guard_.Wrap([this] {
    if (relay_->pump == nullptr) return;
    if (2 * period_bytes_ >= loops_->options().busy_bytes) return ReturnWhenQuiet();
    relay_->is_returning = true;
    relay_->slot->loop->Post([pump = relay_->pump] { pump->Return(); });
  }));
}

void RelayedConnection::HandleReport(PumpReport report) {
  Relay& relay = *relay_;
  QCHECK(relay.pump != nullptr);
  QCHECK_LE(report.accepted_bytes, relay.unaccepted_bytes);
  // A long response keeps the stream busy while it leaves.
  if (report.unsent_bytes < relay.unsent_bytes)
    period_bytes_ += relay.unsent_bytes - report.unsent_bytes;
  relay.unaccepted_bytes -= report.accepted_bytes;
  relay.unsent_bytes = report.unsent_bytes;
  relay.has_more_to_read = !report.overflow.empty();
  for (SharedBytes* const bytes : {&report.in_loan, &report.overflow}) {
    if (bytes->empty()) continue;
    relay.has_lent = false;
    period_bytes_ += bytes->size();
    relay.inbox.push_back(std::move(*bytes));
  }
  relay.input_ended |= report.input_ended;
  relay.end = std::move(report.end);
  if (relay.end.has_value() || report.returned != nullptr) {
    relay.pump = nullptr;
    relay.slot = nullptr;
    relay.has_lent = relay.has_sent = relay.is_returning = false;
  }
  if (report.returned != nullptr) {
    stream_ = std::move(report.returned);
    stream_->Attach(loops_->data_loop(), this);
    if (is_drain_due_) stream_->Send(std::exchange(relay.outbox, {}));
  }
  const Guard::Watch watch = guard_.watch();
  if (relay.pump != nullptr && unsent_bytes() == 0) OnDrained();
  if (!watch.gone()) Deliver();
}

void RelayedConnection::Deliver() {
  const Guard::Watch watch = guard_.watch();
  Relay& relay = *relay_;
  while (!relay.inbox.empty() && !is_paused_) {
    const std::span<char> buffer = handler_->ReadBuffer();
    if (watch.gone()) return;
    QCHECK(!buffer.empty());
    SharedBytes& bytes = relay.inbox.front();
    const size_t length = std::min(buffer.size(), bytes.size());
    // The bytes of a loan are in place, unless the handler has changed its buffer meanwhile.
    if (buffer.data() != bytes.data()) std::memmove(buffer.data(), bytes.data(), length);
    if (length == bytes.size()) {
      relay.inbox.erase(relay.inbox.begin());
    } else {
      bytes = bytes.Slice(length, bytes.size() - length);
    }
    handler_->OnRead(length);
    if (watch.gone()) return;
  }
  // A reset reaches a paused reader too.
  if (relay.end.has_value() && (!is_paused_ || !relay.end->ok()))
    return OnClosed(*std::exchange(relay.end, std::nullopt));
  if (is_paused_) return;
  if (std::exchange(relay.input_ended, false)) {
    Connection::Handler* const handler = handler_;
    const bool stays_open = handler->OnInputEnded();
    if (watch.gone() || stays_open) return;
    Close();
    return handler->OnClosed(absl::OkStatus());
  }
  if (stream_ != nullptr) return stream_->ResumeReading();
  if (relay.has_lent) return;
  if (relay.has_more_to_read) return HandOver();
  // The peer probably waits for responses. The loan goes with them, which saves a wake-up.
  HandOverAfterTurn();
}

}  // namespace quorate
