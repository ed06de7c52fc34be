#include "broker/net/kafka_connection.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
KafkaConnection::KafkaConnection(EventLoop* loop, std::unique_ptr<Connection> stream,
                                 std::shared_ptr<const ConnectionInfo> info,
                                 const ConnectionLimits& limits, const RequestMemories& memories,
                                 FrameHandler* handler, ClosedHandler on_closed,
                                 Identifier identify)
    : loop_(loop),
      stream_(std::move(stream)),
      info_(std::move(info)),
      limits_(limits),
      memories_(memories),
      handler_(handler),
      on_closed_(std::move(on_closed)),
      identify_(std::move(identify)),
      reader_(info_->logged_in ? limits.frames : limits.stranger_frames),
      begun_(loop->Now()),
      last_progress_(begun_) {}

KafkaConnection::~KafkaConnection() {
  if (check_.timer != TimerId::kNone) loop_->Cancel(check_.timer);
  if (mute_.timer != TimerId::kNone) loop_->Cancel(mute_.timer);
  // Destroyed without Close: the whole broker goes away, and nobody waits for the memory.
}

void KafkaConnection::Start() {
  ArmTimer();
  stream_->Start(this);
}

void KafkaConnection::OnRead(size_t length) {
  auto self = shared_from_this();
  last_progress_ = loop_->Now();
  if (BUGGIFY("net.close_connection", 0.0005)) {
    return Close(absl::UnavailableError("connection reset by peer"));
  }
  if (identify_) {
    auto known = std::exchange(identify_, nullptr)(*info_, stream_->proof());
    if (!known.ok()) return Close(known.status());
    info_ = *std::move(known);
  }
  reader_.Commit(length);
  Pump();
}

bool KafkaConnection::OnInputEnded() {
  // A broker that closes its connection wants no answers.
  if (info_->internal) return false;
  // Reading pauses while a whole frame waits, so only a part of one can be left.
  input_ended_ = true;
  FinishWork();
  return true;
}

bool KafkaConnection::AwaitsPredecessors() const {
  if (open_.empty() || info_->internal) return false;
  const std::optional<int16_t> key = reader_.next_key();
  return key && open_.MustEndBefore(*key);
}

bool KafkaConnection::MayRead() const {
  if (closed_ || draining_ || mute_.timer != TimerId::kNone) return false;
  if (LacksMemory() || stream_->unsent_bytes() >= limits_.max_unsent_bytes) return false;
  if ((!open_.empty() && !info_->logged_in) || AwaitsPredecessors()) return false;
  if (!open_.empty() && BUGGIFY("net.one_request_at_a_time", 0.5)) return false;
  return open_.count() < limits_.max_outstanding_requests &&
         open_.bytes() < limits_.max_outstanding_bytes;
}

void KafkaConnection::Pump() {
  // A request answered inside HandleFrame must not start a second loop.
  if (pumping_) return;
  pumping_ = true;
  while (reader_.has_partial() && MayRead()) {
    const std::optional<int16_t> key = reader_.next_key();
    RequestMemory* const memory = memories_.For(key);
    auto next = reader_.Next();
    if (!next.ok()) {
      pumping_ = false;
      RefuseStream(next.status());
      return;
    }
    if (!next->has_value()) break;
    SharedBytes frame = std::move(**next);
    const uint64_t sequence = open_.Add(key, frame.size(), memory);
    ReleaseUpload();
    // Records that are in the log and wait for a slow replica must not keep other producers out.
    // Watching a buffer costs a task, so it is done only once memory may run short.
    if (key == RequestMemories::kProduceKey && frame.size() > FrameReader::kMinBlockBytes &&
        memory->used() > memory->limit() / 4) {
      frame = ShrinkingWhenDropped(std::move(frame), sequence);
    }
    handler_->HandleFrame(info_, std::move(frame), Responder(weak_from_this(), sequence));
    if (closed_) break;
  }
  pumping_ = false;
  if (closed_) return;
  AccountUpload();
  UpdateReading();
  ArmTimer();
}

SharedBytes KafkaConnection::ShrinkingWhenDropped(SharedBytes frame, uint64_t sequence) {
  const std::string_view bytes = frame.view();
  // This may run on a validation thread. The loop outlives its connections.
  auto on_dropped = [frame = std::move(frame), loop = loop_, weak = weak_from_this(),
                     sequence](const char*) mutable {
    frame = SharedBytes();
    if (weak.expired()) return;
    loop->Post([weak, sequence] {
      if (const auto self = weak.lock()) self->open_.Shrink(sequence);
    });
  };
  return {std::shared_ptr<const char>(bytes.data(), std::move(on_dropped)), bytes};
}

void KafkaConnection::RefuseStream(const absl::Status& why) {
  const ConnectionFault fault = FaultOf(reader_.head());
  handler_->OnConnectionFault(*info_, fault);
  // What the reader says of a size is of use where it was meant as one.
  if (fault == ConnectionFault::kTooLarge) return Close(why);
  Close(absl::InvalidArgumentError(std::string(Describe(fault))));
}

void KafkaConnection::AccountUpload() {
  // Unfinished frames of unauthenticated peers must not make other clients wait.
  if (reader_.large_bytes() == 0 || !info_->logged_in || draining_) return;
  if (!reader_.needs_more_of_large()) {
    if (upload_) upload_->Complete();
    return;
  }
  if (!upload_)
    upload_.emplace(NextMemory(), reader_.large_bytes(), reader_.large_received(), loop_->Now());
  if (upload_->taken() > reader_.large_received()) return;
  upload_->MaybeExtend();
  reader_.AllowLarge(upload_->taken());
}

void KafkaConnection::ReleaseUpload() {
  if (upload_) upload_->Release();
  upload_.reset();
}

void KafkaConnection::UpdateReading() {
  // The rest of a large frame is read whenever there is memory for it: that is what frees it.
  // A muted connection with nothing to do reads on, to notice that its peer has closed it.
  const bool watches = is_muted() && open_.empty() && !reader_.has_partial() && !draining_;
  const bool uploads = reader_.needs_more_of_large() && !draining_ && !LacksMemory();
  const bool may_read = MayRead() || watches || uploads;
  if (!may_read && !paused_) {
    paused_ = true;
    stream_->PauseReading();
  } else if (may_read && paused_) {
    paused_ = false;
    if (upload_) {
      last_progress_ = loop_->Now();
      upload_->RestartPeriod(reader_.large_received(), last_progress_);
    }
    stream_->ResumeReading();
  }
  if (may_read) return;
  RequestMemory* const memory = NextMemory();
  if (LacksMemory() && waiting_for_ != memory && !draining_) {
    waiting_for_ = memory;
    memory->Wait([weak = weak_from_this(), memory] {
      auto self = weak.lock();
      if (self == nullptr) return;
      if (self->waiting_for_ == memory) self->waiting_for_ = nullptr;
      if (!self->closed_) self->Pump();
    });
  }
}

void KafkaConnection::Complete(uint64_t sequence, std::vector<OutPiece> reply) {
  if (closed_) return;
  auto self = shared_from_this();
  FAILPOINT("net.before_answer");
  if (!open_.Complete(sequence, std::move(reply), *stream_)) return;
  unsent_seen_ = std::max(unsent_seen_, stream_->unsent_bytes());
  if (closed_) return;
  MaybeFinishDrain();
  if (!closed_ && !draining_) Pump();
}

void KafkaConnection::Identify(std::shared_ptr<const ConnectionInfo> connection) {
  if (closed_) return;
  QCHECK_EQ(connection->id, info_->id);
  if (!info_->logged_in && connection->logged_in) reader_.SetLimits(limits_.frames);
  info_ = std::move(connection);
}

void KafkaConnection::OnDrained() {
  auto self = shared_from_this();
  last_progress_ = loop_->Now();
  unsent_seen_ = 0;
  MaybeFinishDrain();
  if (!closed_ && !draining_) Pump();
}

void KafkaConnection::Drain() {
  constexpr Millis kToRead{500};
  lingers_ = true;
  FinishWork();
  loop_->RunAfter(kToRead, [weak = weak_from_this()] {
    if (auto self = weak.lock()) self->Close(absl::OkStatus());
  });
}

void KafkaConnection::Mute(MonoTime until) {
  if (closed_ || (mute_.timer != TimerId::kNone && until <= mute_.until)) return;
  if (mute_.timer != TimerId::kNone) loop_->Cancel(mute_.timer);
  mute_.until = until;
  mute_.timer =
      loop_->RunAfter(std::max(until - loop_->Now(), Micros(0)), [weak = weak_from_this()] {
        const auto self = weak.lock();
        if (self == nullptr) return;
        self->mute_.timer = TimerId::kNone;
        self->last_progress_ = self->loop_->Now();
        if (!self->closed_ && !self->draining_) self->Pump();
      });
  if (!pumping_) UpdateReading();
}

void KafkaConnection::Unmute() {
  if (mute_.timer == TimerId::kNone) return;
  loop_->Cancel(std::exchange(mute_.timer, TimerId::kNone));
  Mute(loop_->Now());
}

void KafkaConnection::FinishWork() {
  if (closed_ || draining_) return;
  auto self = shared_from_this();
  draining_ = true;
  ReleaseUpload();
  if (closed_) return;
  UpdateReading();
  MaybeFinishDrain();
}

void KafkaConnection::MaybeFinishDrain() {
  if (lingers_) return;
  if (draining_ && open_.empty() && stream_->unsent_bytes() == 0) Close(absl::OkStatus());
}

void KafkaConnection::Close(const absl::Status& why) {
  if (std::exchange(closed_, true)) return;
  auto self = shared_from_this();
  if (check_.timer != TimerId::kNone) loop_->Cancel(std::exchange(check_.timer, TimerId::kNone));
  stream_->Close();
  open_.Clear(/*releases_memory=*/!MUTANT("keep-memory-after-close") || info_->internal);
  ReleaseUpload();
  handler_->OnConnectionClosed(*info_);
  if (on_closed_) std::exchange(on_closed_, nullptr)(info_->id, why);
}

// One timer at most; moved only when it would come too late.
void KafkaConnection::ArmTimer() {
  // The idle limit alone only moves later.
  if (check_.timer != TimerId::kNone && !reader_.has_partial() && !is_stranger()) return;
  Micros wait = limits_.max_idle;
  if (!paused_ && reader_.has_partial()) {
    wait = std::min(wait, limits_.max_frame_stall);
  }
  const MonoTime now = loop_->Now();
  // The limits count from the last progress; a connection that is past them waits for us.
  if (now - last_progress_ < wait) wait -= now - last_progress_;
  if (is_stranger()) {
    wait = std::min(wait, std::max(limits_.max_stranger - (now - begun_), Micros(0)));
  }
  if (!paused_ && is_uploading())
    wait = std::min(wait, std::max(upload_->period_end() - now, Micros(0)));
  const MonoTime due = now + wait;
  if (check_.timer != TimerId::kNone) {
    if (check_.until <= due) return;
    loop_->Cancel(check_.timer);
  }
  check_.until = due;
  check_.timer = loop_->RunAfter(wait, [weak = weak_from_this()] {
    if (auto self = weak.lock()) self->OnTimer();
  });
}

void KafkaConnection::OnTimer() {
  check_.timer = TimerId::kNone;
  const size_t unsent = stream_->unsent_bytes();
  if (unsent < unsent_seen_) last_progress_ = loop_->Now();
  unsent_seen_ = unsent;
  // A parked request is no idleness, unless its peer does not even take earlier answers, or may
  // have gone altogether.
  const bool waits_for_us =
      (!open_.empty() && unsent == 0 && !input_ended_) || mute_.timer != TimerId::kNone;
  const Micros silent = loop_->Now() - last_progress_;
  if (!waits_for_us && silent >= limits_.max_idle) {
    Close(absl::DeadlineExceededError("idle for too long"));
    return;
  }
  if (is_stranger() && loop_->Now() - begun_ >= limits_.max_stranger) {
    Close(absl::DeadlineExceededError("it did not say who it is in time"));
    return;
  }
  if (!paused_ && reader_.has_partial() && silent >= limits_.max_frame_stall) {
    Close(absl::DeadlineExceededError("a frame was begun and not finished"));
    return;
  }
  const MonoTime now = loop_->Now();
  if (!paused_ && is_uploading() && now >= upload_->period_end() &&
      upload_->HoldsUpOthers(reader_.large_received(), now, limits_.max_frame_stall)) {
    return Close(absl::DeadlineExceededError(
        "a large request arrives too slowly, and others wait for its share of "
        "queued.max.request.bytes"));
  }
  ArmTimer();
}

}  // namespace quorate
