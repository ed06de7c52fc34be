// client/kafka_client_connection.h
//
// KafkaClientConnection: the client's end of one Kafka connection. Requests go out at once, one
// behind the other; answers come in their order.
//
//   connection.Call(request, version, [](absl::StatusOr<kafka::FetchResponse> response) { .. });
//
// The peer is not trusted. An answer that is no answer to its request is kDataLoss for who called;
// if it cannot be told where the next one begins, or whose it is, the connection ends.
//
// Thread-compatible: owned by one loop. Each call is answered once, never within Call; destruction
// and Close drop those still waiting. Both may happen within a callback.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "proto/kafka/api.h"
#include "proto/kafka/header.h"
#include "proto/kafka/reader.h"
#include "proto/kafka/response_to.h"
#include "proto/kafka/writer.h"

namespace quorate {

class EventLoop;

class KafkaClientConnection final : private Connection::Handler {
 public:
  struct Options {
    std::string client_id;
    // A longer answer ends the connection, before memory is taken.
    int32_t max_frame_bytes = 100 << 20;
    // So does a peer that owes an answer and sends nothing for so long. A long answer may take
    // longer, as long as more of it comes. Zero: no limit.
    Micros patience{0};
    // Responses may overtake each other.
    bool accepts_any_order = false;
  };
  // Hears once why the connection ended, behind all calls that waited; not after Close.
  using OnEnd = absl::AnyInvocable<void(const absl::Status&)>;

  KafkaClientConnection(EventLoop* loop, Options options, OnEnd on_end = nullptr);
  ~KafkaClientConnection() override;

  // Takes a connected stream, and sends what was called before. Once.
  void Start(std::unique_ptr<Connection> stream);

  // Sends `request` in `version`, one that its codec has. Returns its size, bytes.
  // ERRORS to `done`: kDataLoss; else why the connection ended: kUnavailable, kDeadlineExceeded.
  template <typename Request>
  size_t Call(const Request& request, int16_t version,
              absl::AnyInvocable<void(absl::StatusOr<kafka::ResponseTo<Request>>)> done) {
    auto decode = [version, done = std::move(done)](absl::StatusOr<kafka::Reader> in) mutable {
      if (!in.ok()) return done(in.status());
      auto response = kafka::DecodeMessage<kafka::ResponseTo<Request>>(*in, version);
      if (!response.ok()) return done(absl::DataLossError(response.status().message()));
      done(std::move(response));
    };
    return CallAny(
        static_cast<kafka::ApiKey>(Request::kApiKey), version,
        [&](kafka::Writer& out) { request.Encode(out, version); }, std::move(decode));
  }

  // The same for any API: `encode` writes what follows the request's header, and `done` reads what
  // follows that of the answer. A request without `done` is one that is not answered.
  using AnyDone = absl::AnyInvocable<void(absl::StatusOr<kafka::Reader>)>;
  size_t CallAny(kafka::ApiKey key, int16_t version, absl::FunctionRef<void(kafka::Writer&)> encode,
                 AnyDone done);

  // Ends the connection for the reason `why` (not OK), as if the peer had.
  void Fail(absl::Status why);
  // Why it ended; OK while it did not.
  const absl::Status& failure() const { return failure_; }
  // Ends it; no callback follows.
  void Close();

 private:
  struct Pending {
    kafka::ApiKey key;
    int16_t version;
    int32_t correlation;
    AnyDone done;
  };

  // Connection::Handler
  std::span<char> ReadBuffer() override;
  BufferLoan LendBuffer() override;
  void OnRead(size_t length) override;
  void OnClosed(const absl::Status& why) override;

  void OnSize();
  void OnFrame(SharedBytes frame);
  void ArmTimer();  // once; it looks again until nothing is owed

  EventLoop* const loop_;
  const Options options_;
  OnEnd on_end_;
  std::unique_ptr<Connection> stream_;  // null before Start
  std::vector<OutPiece> unsent_;        // before Start
  std::deque<Pending> pending_;         // in the order of the requests
  int32_t last_correlation_ = 0;
  bool closed_ = false;  // by its owner: no callback follows
  absl::Status failure_;
  MonoTime silent_since_;  // while an answer is owed
  TimerId timer_ = TimerId::kNone;

  std::array<char, 4> size_bytes_{};
  std::shared_ptr<char[]> body_;  // null while the size is read
  size_t body_size_ = 0;
  size_t filled_ = 0;  // of the size or of the body
  Guard guard_;
};

}  // namespace quorate
