#include "client/kafka_client_connection.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {

KafkaClientConnection::KafkaClientConnection(EventLoop* loop, Options options, OnEnd on_end)
    : loop_(loop), options_(std::move(options)), on_end_(std::move(on_end)) {}

KafkaClientConnection::~KafkaClientConnection() { loop_->Cancel(timer_); }

void KafkaClientConnection::Start(std::unique_ptr<Connection> stream) {
  QCHECK(stream_ == nullptr);
  if (!failure_.ok()) return;  // given up before it was connected: the stream closes
  stream_ = std::move(stream);
  silent_since_ = loop_->Now();
  ArmTimer();
  stream_->Start(this);
  if (!unsent_.empty()) stream_->Send(std::exchange(unsent_, {}));
}

size_t KafkaClientConnection::CallAny(kafka::ApiKey key, int16_t version,
                                      absl::FunctionRef<void(kafka::Writer&)> encode,
                                      AnyDone done) {
  kafka::RequestHeader header;
  header.api_key = static_cast<int16_t>(key);
  header.api_version = version;
  header.correlation_id = ++last_correlation_;
  header.client_id = options_.client_id;
  kafka::Writer out;
  kafka::EncodeRequestHeader(out, header);
  encode(out);
  const size_t size = 4 + out.size();
  std::vector<OutPiece> frame = out.FinishFrame();

  if (!failure_.ok()) {
    if (done) {
      loop_->Post(guard_.Wrap([this, why = failure_, done = std::move(done)]() mutable {
        if (!closed_) done(std::move(why));
      }));
    }
    return size;
  }
  if (done) {
    if (pending_.empty()) silent_since_ = loop_->Now();
    pending_.push_back({key, version, header.correlation_id, std::move(done)});
    ArmTimer();
  }
  if (stream_ != nullptr) {
    stream_->Send(std::move(frame));
  } else {
    unsent_.insert(unsent_.end(), std::make_move_iterator(frame.begin()),
                   std::make_move_iterator(frame.end()));
  }
  return size;
}

void KafkaClientConnection::ArmTimer() {
  if (timer_ != TimerId::kNone || pending_.empty() || stream_ == nullptr ||
      options_.patience == Micros(0)) {
    return;
  }
  timer_ = loop_->RunAt(silent_since_ + options_.patience, [this] {
    timer_ = TimerId::kNone;
    if (pending_.empty() || loop_->Now() - silent_since_ < options_.patience) {
      ArmTimer();
    } else {
      Fail(absl::DeadlineExceededError("no response in time"));
    }
  });
}

std::span<char> KafkaClientConnection::ReadBuffer() {
  if (body_ == nullptr) return std::span<char>(size_bytes_).subspan(filled_);
  return std::span<char>(body_.get() + filled_, body_size_ - filled_);
}

BufferLoan KafkaClientConnection::LendBuffer() {
  if (body_ == nullptr) return {};
  return {body_, ReadBuffer(), /*needs_all=*/true};
}

void KafkaClientConnection::OnRead(size_t length) {
  filled_ += length;
  silent_since_ = loop_->Now();
  if (body_ == nullptr) {
    if (filled_ == size_bytes_.size()) OnSize();
    return;
  }
  if (filled_ < body_size_) return;
  const char* const start = body_.get();
  SharedBytes frame(std::move(body_), std::string_view(start, body_size_));
  body_ = nullptr;
  filled_ = 0;
  OnFrame(std::move(frame));
}

void KafkaClientConnection::OnSize() {
  uint32_t size = 0;
  for (const char byte : size_bytes_) size = size << 8 | static_cast<uint8_t>(byte);
  if (size < 4 || size > static_cast<uint32_t>(options_.max_frame_bytes)) {
    return Fail(absl::DataLossError(absl::StrFormat("a response of %d bytes, at most %d are taken",
                                                    size, options_.max_frame_bytes)));
  }
  if (pending_.empty()) return Fail(absl::DataLossError("a response without a matching request"));
  body_ = std::make_shared_for_overwrite<char[]>(size);
  body_size_ = size;
  filled_ = 0;
}

void KafkaClientConnection::OnFrame(SharedBytes frame) {
  auto answered = pending_.begin();
  if (options_.accepts_any_order) {
    // Every response begins with its correlation ID.
    answered = std::ranges::find(pending_, LoadBe32(frame.data()), &Pending::correlation);
    if (answered == pending_.end()) answered = pending_.begin();
  }
  const Pending& next = *answered;
  kafka::Reader in(std::move(frame));
  const auto correlation = kafka::DecodeResponseHeader(in, next.key, next.version);
  if (!correlation.ok() || *correlation != next.correlation) {
    return Fail(absl::DataLossError(
        correlation.ok()
            ? absl::StrFormat("the response to request %d instead of %d", *correlation,
                              next.correlation)
            : absl::StrFormat("a malformed response: %s", correlation.status().message())));
  }
  AnyDone done = std::move(answered->done);
  pending_.erase(answered);
  done(std::move(in));
}

void KafkaClientConnection::OnClosed(const absl::Status& why) {
  Fail(why.ok() ? absl::UnavailableError("closed by the peer") : why);
}

void KafkaClientConnection::Fail(absl::Status why) {
  QCHECK(!why.ok());
  if (!failure_.ok()) return;
  failure_ = why;
  loop_->Cancel(std::exchange(timer_, TimerId::kNone));
  if (stream_ != nullptr) stream_->Close();
  const Guard::Watch watch = guard_.watch();
  while (!pending_.empty()) {
    AnyDone done = std::move(pending_.front().done);
    pending_.pop_front();
    done(why);
    if (watch.gone()) return;
  }
  // The callbacks may destroy this.
  if (OnEnd on_end = std::exchange(on_end_, nullptr)) on_end(why);
}

void KafkaClientConnection::Close() {
  closed_ = true;
  if (failure_.ok()) failure_ = absl::CancelledError("the connection was closed");
  loop_->Cancel(std::exchange(timer_, TimerId::kNone));
  pending_.clear();
  on_end_ = nullptr;
  if (stream_ != nullptr) stream_->Close();
}

}  // namespace quorate
