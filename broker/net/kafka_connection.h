// broker/net/kafka_connection.h
//
// KafkaConnection serves one client stream: it cuts frames, hands each on at once (requests are
// pipelined) and sends the answers in request order, whatever order they are completed in.
//
// It stops reading while too many requests or request bytes are outstanding, here or in the whole
// loop (RequestMemory), or while too many answer bytes are unsent. It ends a stream that is idle,
// whose peer does not take its answers, or that stalls within a frame.
//
// Thread-compatible: owned by its listener's loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "broker/net/bug_switches.h"
#include "broker/net/frame_handler.h"
#include "broker/net/frame_reader.h"
#include "broker/net/request_memory.h"

namespace quorate {

class EventLoop;

struct ConnectionLimits {
  FrameLimits frames;
  size_t max_outstanding_requests = 256;
  size_t max_outstanding_bytes = 64 << 20;  // of requests; one above it is let in when alone
  size_t max_unsent_bytes = 16 << 20;
  Micros max_idle = std::chrono::minutes(10);
  // A frame that was begun must grow at least this often (slow loris). A large one must be complete
  // by then if other connections wait for its memory.
  Micros max_frame_stall = std::chrono::seconds(30);
  // Of a stranger: so long he may take to say who he is, in frames of this size.
  Micros max_stranger = Micros::max();
  FrameLimits stranger_frames = {64 << 10, 64 << 10};
  ConnectionBugSwitches bugs;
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
  void OnClosed(const absl::Status& why) override { Close(why); }

  // Responder::Sink
  void Complete(uint64_t sequence, std::vector<OutPiece> reply) override;
  void Identify(std::shared_ptr<const ConnectionInfo> connection) override;
  // Takes no further request; closes when the client had time to read the last answer. Some clients
  // that find the end of the stream behind it do not look at it.
  void Drain() override;
  void Mute(MonoTime until) override;
  void Abandon(const absl::Status& why) override { Close(why); }

 private:
  // A request on its way.
  struct Slot {
    size_t request_bytes = 0;
    RequestMemory* memory = nullptr;  // that they were taken from
    bool done = false;
    std::vector<OutPiece> reply;  // a whole frame; empty = none
  };

  struct Reservation {
    size_t bytes = 0;                 // 0: there is none
    RequestMemory* memory = nullptr;  // that they were taken from
    MonoTime since;
  };

  // A timer, and when it fires.
  struct Alarm {
    TimerId timer = TimerId::kNone;
    MonoTime until;
  };

  // Where the request that comes next takes its memory.
  RequestMemory* NextMemory() const { return memories_.For(reader_.next_key()); }
  // It has to wait for others to give memory back. One whose buffer was granted does not.
  bool LacksMemory() const {
    return large_.bytes == 0 && memories_.any_full() && NextMemory()->full();
  }
  bool MayRead() const;
  // Dispatches the frames that are there, as far as the limits allow, then reads or pauses.
  void Pump();
  // Closes: what came can be no frame.
  void RefuseStream(const absl::Status& why);
  void UpdateReading();
  void SendFinished();
  void MaybeFinishDrain();
  // A frame's own buffer counts against the loop's memory from its allocation on.
  void AccountLargeFrame();
  void ReleaseLargeFrame();
  bool IsHoldingUpOthers() const;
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
  std::deque<Slot> slots_;       // oldest first
  uint64_t first_sequence_ = 0;  // of slots_.front()
  size_t outstanding_bytes_ = 0;
  Reservation large_;  // for the frame that has its own buffer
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
