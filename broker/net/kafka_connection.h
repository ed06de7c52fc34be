// broker/net/kafka_connection.h
//
// KafkaConnection serves one client stream: it cuts frames, hands them on, and sends the answers in
// request order, whatever order they are completed in. A client's request begins only when its
// predecessors are done, so that it sees their effects; consecutive Produce requests are pipelined.
// A client that closes its sending side still gets all answers.
//
// It stops reading while too many requests or request bytes are outstanding, here or in the whole
// loop (RequestMemory), or while too many answer bytes are unsent. It ends a stream that is idle,
// whose peer does not take its answers, or that stalls within a frame.
//
// Thread-compatible: owned by its listener's loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "broker/net/frame_handler.h"
#include "broker/net/frame_reader.h"
#include "broker/net/open_requests.h"
#include "broker/net/request_memory.h"
#include "broker/net/upload.h"

namespace quorate {

class EventLoop;

struct ConnectionLimits {
  FrameLimits frames;
  size_t max_outstanding_requests = 256;
  size_t max_outstanding_bytes = 64 << 20;  // of requests; one above it is let in when alone
  size_t max_unsent_bytes = 16 << 20;
  Micros max_idle = std::chrono::minutes(10);
  // A frame that was begun must grow at least this often (slow loris). A large one must be complete
  // by then if other connections wait for its memory; see also Upload.
  Micros max_frame_stall = std::chrono::seconds(30);
  // Of a stranger: so long he may take to say who he is, in frames of this size.
  Micros max_stranger = Micros::max();
  FrameLimits stranger_frames = {64 << 10, 64 << 10};
};

class KafkaConnection final : public Connection::Handler,
                              public Responder::Sink,
                              public std::enable_shared_from_this<KafkaConnection> {
 public:
  // Called once, when the stream has ended, for whatever reason; may destroy the caller's
  // reference. `why` OK: orderly end.
  using ClosedHandler = std::function<void(uint64_t id, const absl::Status& why)>;
  // Called once, with the first bytes: what `info` becomes for a peer that has proven this.
  // ERRORS: why the peer may not come in.
  using Identifier = std::function<absl::StatusOr<std::shared_ptr<const ConnectionInfo>>(
      const ConnectionInfo& info, const PeerProof& proof)>;

  KafkaConnection(EventLoop* loop, std::unique_ptr<Connection> stream,
                  std::shared_ptr<const ConnectionInfo> info, const ConnectionLimits& limits,
                  const RequestMemories& memories, FrameHandler* handler, ClosedHandler on_closed,
                  Identifier identify = nullptr);
  ~KafkaConnection() override;

  // Begins to read. Separate from construction as it needs shared_from_this.
  void Start();

  // Takes no further request; closes when all outstanding ones are answered and sent.
  void FinishWork();
  // Ends a quota's pause early.
  void Unmute();
  bool is_muted() const { return mute_.timer != TimerId::kNone; }

  // Closes now; calls the ClosedHandler unless it was called.
  void Close(const absl::Status& why);

  const ConnectionInfo& connection_info() const { return *info_; }
  // Whether a byte has come; where the stream is encrypted, behind the handshake.
  bool has_spoken() const { return identify_ == nullptr; }
  // Nobody has said anything here yet, or has still to log in.
  bool is_stranger() const { return !has_spoken() || !info_->logged_in; }
  MonoTime begun() const { return begun_; }

  // Connection::Handler
  std::span<char> ReadBuffer() override { return reader_.Space(); }
  BufferLoan LendBuffer() override { return reader_.Lend(); }
  void OnRead(size_t length) override;
  void OnDrained() override;
  bool OnInputEnded() override;
  void OnClosed(const absl::Status& why) override { Close(why); }

  // Responder::Sink
  void Complete(uint64_t sequence, std::vector<OutPiece> reply) override;
  void Identify(std::shared_ptr<const ConnectionInfo> connection) override;
  // Takes no further request; closes when the client had time to read the last answer. Some clients
  // that find the end of the stream behind it do not look at it.
  void Drain() override;
  void Mute(MonoTime until) override;
  void Abandon(const absl::Status& why) override { Close(why); }
  void RespondInAnyOrder() override { open_.AllowAnyOrder(); }

 private:
  // A timer, and when it fires.
  struct Alarm {
    TimerId timer = TimerId::kNone;
    MonoTime until;
  };

  // Where the request that comes next takes its memory.
  RequestMemory* NextMemory() const { return memories_.For(reader_.next_key()); }
  // It has to wait for others to give memory back.
  bool LacksMemory() const {
    if (upload_) return is_uploading() && upload_->taken() == reader_.large_received();
    return memories_.any_full() && NextMemory()->full();
  }
  bool is_uploading() const { return upload_ && reader_.needs_more_of_large(); }
  // The next request may not begin beside those that are under way.
  bool AwaitsPredecessors() const;
  bool MayRead() const;
  // Dispatches the frames that are there, as far as the limits allow, then reads or pauses.
  void Pump();
  // The same bytes, whose request shrinks once nothing refers to them any more.
  SharedBytes ShrinkingWhenDropped(SharedBytes frame, uint64_t sequence);
  // Closes: what came can be no frame.
  void RefuseStream(const absl::Status& why);
  void UpdateReading();
  void MaybeFinishDrain();
  // Takes memory for the next bytes of a frame with its own buffer, if they need any.
  void AccountUpload();
  void ReleaseUpload();
  void ArmTimer();
  void OnTimer();

  EventLoop* const loop_;
  std::unique_ptr<Connection> stream_;
  std::shared_ptr<const ConnectionInfo> info_;
  const ConnectionLimits limits_;
  const RequestMemories memories_;
  FrameHandler* const handler_;
  ClosedHandler on_closed_;
  Identifier identify_;  // until it was called

  FrameReader reader_;
  OpenRequests open_;
  std::optional<Upload> upload_;  // of the frame that has its own buffer
  bool input_ended_ = false;
  bool closed_ = false;
  bool draining_ = false;
  bool lingers_ = false;  // it closes by itself, not with the last answer
  bool paused_ = false;
  bool pumping_ = false;
  RequestMemory* waiting_for_ = nullptr;  // to have room

  const MonoTime begun_;
  MonoTime last_progress_;  // bytes came in, or unsent bytes went out
  size_t unsent_seen_ = 0;
  Alarm check_;  // of the timeouts
  Alarm mute_;   // the end of a pause that a quota has caused
};

}  // namespace quorate
