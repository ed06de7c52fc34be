#include "broker/net/streams/stream_pump.h"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {
namespace {

// With this much unsent, the data loop may be near ConnectionLimits::max_unsent_bytes.
constexpr size_t kUrgentUnsentBytes = 4 << 20;

}  // namespace

StreamPump::StreamPump(EventLoop* loop, std::unique_ptr<Connection> stream, Reporter report)
    : loop_(loop),
      stream_(std::move(stream)),
      report_(std::move(report)),
      reported_unsent_(stream_->unsent_bytes()) {}

void StreamPump::Start() {
  loop_->AssertOnLoop();
  if (stream_ == nullptr) return;
  stream_->Attach(loop_, this);
  ReportAfterDelay();
}

void StreamPump::Read(BufferLoan loan) {
  loop_->AssertOnLoop();
  if (stream_ == nullptr) return;
  QCHECK(!loan_.has_value());
  loan_ = std::move(loan);
  stream_->ResumeReading();
}

void StreamPump::Send(std::vector<OutPiece> pieces) {
  loop_->AssertOnLoop();
  if (stream_ == nullptr) return;
  for (const OutPiece& piece : pieces) accepted_ += SizeOf(piece);
  stream_->Send(std::move(pieces));
  ReportAfterDelay();
}

void StreamPump::Return() {
  loop_->AssertOnLoop();
  if (stream_ == nullptr) return;
  stream_->PauseReading();
  // A stream that has moved before declines only until its posted tasks have run.
  if (!stream_->Detach()) return loop_->Post([self = shared_from_this()] { self->Return(); });
  PumpReport last = TakeReport();
  last.returned = std::move(stream_);
  report_(std::move(last));
}

std::span<char> StreamPump::ReadBuffer() {
  QCHECK(loan_.has_value());
  if (filled_ < loan_->space.size()) return loan_->space.subspan(filled_);
  return std::span<char>(overflow_).subspan(filled_ - loan_->space.size());
}

void StreamPump::OnRead(size_t length) {
  filled_ += length;
  const size_t capacity = loan_->space.size() + overflow_.size();
  QCHECK_LE(filled_, capacity);
  if (filled_ == capacity) return Report();
  if (loan_->needs_all && filled_ < loan_->space.size()) return ReportAfterDelay();
  ReportAfterTurn();
}

void StreamPump::OnDrained() {
  if (reported_unsent_ + accepted_ >= kUrgentUnsentBytes) return ReportAfterTurn();
  ReportAfterDelay();
}

bool StreamPump::OnInputEnded() {
  input_ended_ = true;
  ReportAfterTurn();
  return true;
}

void StreamPump::OnClosed(const absl::Status& why) {
  PumpReport last = TakeReport();
  last.end = why;
  stream_.reset();
  report_(std::move(last));
}

PumpReport StreamPump::TakeReport() {
  PumpReport report;
  if (filled_ > 0) {
    const size_t in_loan = std::min(filled_, loan_->space.size());
    report.in_loan = SharedBytes(std::move(loan_->owner), {loan_->space.data(), in_loan});
    if (filled_ > in_loan)
      report.overflow = SharedBytes::Copy({overflow_.data(), filled_ - in_loan});
    loan_.reset();
    filled_ = 0;
  }
  report.input_ended = std::exchange(input_ended_, false);
  report.accepted_bytes = std::exchange(accepted_, 0);
  report.unsent_bytes = reported_unsent_ = stream_->unsent_bytes();
  has_news_ = false;
  return report;
}

void StreamPump::Report() {
  if (filled_ > 0) stream_->PauseReading();
  report_(TakeReport());
  if (reported_unsent_ > 0) ReportAfterDelay();
}

void StreamPump::ReportAfterTurn() {
  has_news_ = true;
  if (std::exchange(is_posted_, true)) return;
  loop_->Post([self = shared_from_this()] {
    self->is_posted_ = false;
    if (self->stream_ != nullptr && self->has_news_) self->Report();
  });
}

void StreamPump::ReportAfterDelay() {
  has_news_ = true;
  if (std::exchange(is_timed_, true)) return;
  loop_->RunAfter(kReportDelay, [self = shared_from_this()] {
    self->is_timed_ = false;
    if (self->stream_ != nullptr && self->has_news_) self->Report();
  });
}

}  // namespace quorate
