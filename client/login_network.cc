#include "client/login_network.h"

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "client/sasl_exchange.h"
#include "proto/kafka/header.h"

namespace quorate::sim {
namespace {

constexpr int16_t kVersion = 1;  // of both requests
constexpr size_t kSizeBytes = 4;
constexpr size_t kMostAnswerBytes = 64 << 10;

absl::Status NoAnswer() { return absl::UnavailableError("malformed SASL response"); }

template <typename Response>
absl::Status HandleSaslFrame(const SharedBytes& frame, SaslExchange& sasl) {
  kafka::Reader in(frame);
  const auto api = static_cast<kafka::ApiKey>(Response::kApiKey);
  if (!DecodeResponseHeader(in, api, kVersion).ok()) return NoAnswer();
  absl::StatusOr<Response> response = kafka::DecodeMessage<Response>(in, kVersion);
  return response.ok() ? sasl.Handle(*response) : NoAnswer();
}

}  // namespace

// Logs in over a stream; from then on it is that stream.
class LoginNetwork::Stream final : public Connection, private Connection::Handler {
 public:
  // Called once, never inside the constructor; it may destroy the stream.
  using Settled = absl::AnyInvocable<void(const absl::Status&)>;

  Stream(EventLoop* loop, std::unique_ptr<Connection> under, SaslExchange sasl, Settled on_settled)
      : loop_(loop),
        under_(std::move(under)),
        on_settled_(std::move(on_settled)),
        sasl_(std::move(sasl)) {
    under_->Start(this);
    Ask(sasl_.Handshake());
  }

  // Connection
  void Start(Connection::Handler* handler) override {
    user_ = handler;
    if (!end_) return under_->ResumeReading();
    loop_->Post(guard_.Wrap([this] { user_->OnClosed(*end_); }));
  }
  void Send(std::vector<OutPiece> pieces) override { under_->Send(std::move(pieces)); }
  size_t unsent_bytes() const override { return under_->unsent_bytes(); }
  void PauseReading() override { under_->PauseReading(); }
  void ResumeReading() override { under_->ResumeReading(); }
  void Close() override {
    guard_.Close();
    under_->Close();
  }
  const Endpoint& peer() const override { return under_->peer(); }
  const Endpoint& local() const override { return under_->local(); }
  PeerProof proof() const override { return under_->proof(); }

 private:
  // Connection::Handler. No byte behind an answer is read: it would be the user's.
  std::span<char> ReadBuffer() override {
    return user_ != nullptr ? user_->ReadBuffer() : std::span<char>(answer_).subspan(filled_);
  }
  void OnRead(size_t length) override;
  void OnDrained() override {
    if (user_ != nullptr) user_->OnDrained();
  }
  void OnClosed(const absl::Status& why) override {
    if (user_ != nullptr) return user_->OnClosed(why);
    end_ = why;
    Settle(why.ok() ? absl::UnavailableError("disconnected during authentication") : why);
  }

  template <typename Request>
  void Ask(const Request& request) {
    answer_.assign(kSizeBytes, '\0');
    filled_ = 0;
    under_->Send(kafka::RequestFrame(
        {.api_version = kVersion, .correlation_id = ++asked_, .client_id = "quorate-login"},
        request));
  }
  void Settle(const absl::Status& outcome) {
    if (on_settled_) std::exchange(on_settled_, nullptr)(outcome);
  }

  EventLoop* const loop_;
  const std::unique_ptr<Connection> under_;
  Settled on_settled_;
  SaslExchange sasl_;
  int32_t asked_ = 0;                    // requests so far
  std::string answer_;                   // with its size; as long as it is known to be
  size_t filled_ = 0;                    // bytes of answer_
  Connection::Handler* user_ = nullptr;  // null until Start
  std::optional<absl::Status> end_;      // of the stream, if it came before Start
  Guard guard_;
};

void LoginNetwork::Stream::OnRead(size_t length) {
  if (user_ != nullptr) return user_->OnRead(length);
  filled_ += length;
  if (filled_ < answer_.size()) return;
  if (filled_ == kSizeBytes) {
    size_t size = 0;
    for (const char byte : answer_) size = size << 8 | static_cast<unsigned char>(byte);
    if (size == 0 || size > kMostAnswerBytes) return Settle(NoAnswer());
    return answer_.resize(kSizeBytes + size);
  }
  const SharedBytes frame = SharedBytes::FromString(answer_.substr(kSizeBytes));
  const absl::Status status = asked_ == 1
                                  ? HandleSaslFrame<kafka::SaslHandshakeResponse>(frame, sasl_)
                                  : HandleSaslFrame<kafka::SaslAuthenticateResponse>(frame, sasl_);
  if (status.ok() && !sasl_.done()) return Ask(sasl_.NextRequest());
  under_->PauseReading();
  Settle(status);
}

LoginNetwork::LoginNetwork(EventLoop* loop, Network* under, SaslCredentials login,
                           SecretSource* secrets)
    : loop_(loop), under_(under), login_(std::move(login)), secrets_(secrets) {}

LoginNetwork::~LoginNetwork() {
  guard_.Close();
  for (auto& [id, attempt] : attempts_) loop_->Cancel(attempt.timer);
}

void LoginNetwork::Connect(const Endpoint& to, Micros timeout, ConnectHandler done) {
  under_->Connect(
      to, timeout,
      guard_.Wrap([this, host = to.host, until = loop_->Now() + timeout, done = std::move(done)](
                      absl::StatusOr<std::unique_ptr<Connection>> stream) mutable {
        if (!stream.ok()) return done(stream.status());
        LogIn(*std::move(stream), host, until, std::move(done));
      }));
}

void LoginNetwork::LogIn(std::unique_ptr<Connection> under, const std::string& host, MonoTime until,
                         ConnectHandler done) {
  const uint64_t id = ++last_attempt_;
  Attempt& attempt = attempts_[id];
  attempt.done = std::move(done);
  attempt.timer = loop_->RunAt(until, [this, id, to = under->peer()] {
    Finish(id, absl::DeadlineExceededError(
                   absl::StrFormat("connect to %s: authentication timed out", to.ToString())));
  });
  attempt.stream =
      std::make_unique<Stream>(loop_, std::move(under), SaslExchange(login_, host, *secrets_),
                               [this, id](const absl::Status& outcome) { Finish(id, outcome); });
}

void LoginNetwork::Finish(uint64_t id, const absl::Status& outcome) {
  Attempt attempt = std::move(attempts_.at(id));
  attempts_.erase(id);
  loop_->Cancel(attempt.timer);
  if (!outcome.ok()) return attempt.done(outcome);
  attempt.done(std::unique_ptr<Connection>(std::move(attempt.stream)));
}

}  // namespace quorate::sim
