#include "proto/http/http_server.h"

#include <array>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/guard.h"

namespace quorate {
namespace {

constexpr size_t kMaxUnsentBytes = 64 << 10;

std::string_view Reason(int status) {
  switch (status) {
    case 200:
      return "OK";
    case 201:
      return "Created";
    case 204:
      return "No Content";
    case 400:
      return "Bad Request";
    case 401:
      return "Unauthorized";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    case 409:
      return "Conflict";
    case 413:
      return "Content Too Large";
    case 415:
      return "Unsupported Media Type";
    case 422:
      return "Unprocessable Content";
    case 503:
      return "Service Unavailable";
    default:
      return status < 400 ? "Done" : "Error";
  }
}

std::string Head(const HttpResponse& response, bool keep_alive) {
  return absl::StrFormat(
      "HTTP/1.1 %d %s\r\nContent-Type: %s\r\nContent-Length: %d\r\nConnection: %s\r\n"
      "X-Content-Type-Options: nosniff\r\nX-Frame-Options: DENY\r\nCache-Control: "
      "no-store\r\n%s\r\n",
      response.status, Reason(response.status), response.content_type, response.body.size(),
      keep_alive ? "keep-alive" : "close",
      response.status == 401 ? "WWW-Authenticate: Basic realm=\"Quorate\", charset=\"UTF-8\"\r\n"
                             : "");
}

}  // namespace

// One connection.
class HttpServer::Stream final : public Connection::Handler,
                                 public std::enable_shared_from_this<Stream> {
 public:
  Stream(HttpServer* server, uint64_t id, std::unique_ptr<Connection> connection)
      : server_(server),
        id_(id),
        connection_(std::move(connection)),
        reader_(HttpReader::Kind::kRequests, server->options_.max_body,
                server->options_.max_excess) {}
  ~Stream() override { server_->loop_->Cancel(timer_); }

  void Start() {
    ArmTimer();
    connection_->Start(this);
  }

  std::span<char> ReadBuffer() override { return buffer_; }
  void OnRead(size_t length) override {
    const auto self = shared_from_this();
    waiting_.append(buffer_.data(), length);
    ArmTimer();
    Pump();
  }
  void OnDrained() override {
    if (ending_) return End();
    if (std::exchange(is_draining_, false)) Resume();
  }
  void OnClosed(const absl::Status&) override { End(); }

 private:
  // Hands on the next whole request, once the one before is answered.
  void Pump() {
    while (!busy_ && !is_draining_ && !ending_ && !waiting_.empty()) {
      const absl::StatusOr<size_t> taken = reader_.Take(waiting_);
      if (!taken.ok()) {
        const bool long_one = absl::IsResourceExhausted(taken.status());
        return Answer({.status = long_one ? 413 : 400,
                       .content_type = "text/plain",
                       .body = std::string(taken.status().message()) + "\n"},
                      /*keep_alive=*/false);
      }
      waiting_.erase(0, *taken);
      std::optional<HttpMessage> request = reader_.Next();
      if (reader_.TakeExpectation())
        connection_->Send({SharedBytes::FromString("HTTP/1.1 100 Continue\r\n\r\n")});
      if (!request) return;
      request->peer_host = connection_->peer().host;
      if (const PeerProof proof = connection_->proof(); proof.has_certificate)
        request->peer_subject = proof.subject;
      busy_ = true;
      connection_->PauseReading();
      server_->handler_(
          *request, [weak = weak_from_this(), keep = request->keep_alive](HttpResponse response) {
            const auto self = weak.lock();
            if (self == nullptr || self->connection_ == nullptr) return;
            self->Answer(std::move(response), keep);
            self->busy_ = false;
            if (self->ending_) return;
            // A client that sends requests but reads no responses must not fill the memory.
            self->is_draining_ = self->connection_->unsent_bytes() > kMaxUnsentBytes;
            if (!self->is_draining_) self->Resume();
          });
    }
  }

  void Resume() {
    const auto self = shared_from_this();
    connection_->ResumeReading();
    Pump();
  }

  void Answer(HttpResponse response, bool keep_alive) {
    ending_ = !keep_alive;
    std::vector<OutPiece> pieces = {SharedBytes::FromString(Head(response, keep_alive))};
    if (!response.body.empty()) {
      pieces.emplace_back(SharedBytes::FromString(std::move(response.body)));
    }
    connection_->Send(std::move(pieces));
  }

  void ArmTimer() {
    server_->loop_->Cancel(timer_);
    timer_ = server_->loop_->RunAfter(server_->options_.max_idle, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (self == nullptr) return;
      self->busy_ ? self->ArmTimer() : self->End();
    });
  }

  void End() {
    const auto self = shared_from_this();
    connection_.reset();
    ending_ = true;
    server_->streams_.erase(id_);
  }

  HttpServer* const server_;
  const uint64_t id_;
  std::unique_ptr<Connection> connection_;  // null once it has ended
  HttpReader reader_;
  std::array<char, 8192> buffer_{};
  std::string waiting_;       // received, not yet parsed
  bool busy_ = false;         // a request is with the handler
  bool ending_ = false;       // the last answer is on its way
  bool is_draining_ = false;  // the next request waits until the responses are sent
  TimerId timer_ = TimerId::kNone;
};

HttpServer::HttpServer(EventLoop* loop, Network* network, Options options, Handler handler)
    : loop_(loop), network_(network), options_(options), handler_(std::move(handler)) {}
HttpServer::~HttpServer() = default;

absl::Status HttpServer::Start(const Endpoint& at) {
  auto listener = network_->Listen(
      at, [this](std::unique_ptr<Connection> connection) { Accept(std::move(connection)); });
  if (!listener.ok()) return listener.status();
  listener_ = *std::move(listener);
  return absl::OkStatus();
}

void HttpServer::Accept(std::unique_ptr<Connection> connection) {
  if (streams_.size() >= options_.max_connections) return;
  const uint64_t id = ++last_stream_;
  const auto stream = std::make_shared<Stream>(this, id, std::move(connection));
  streams_[id] = stream;
  stream->Start();
}

bool IsFromOwnPage(const HttpMessage& request) {
  const auto header = [&request](const char* name) {
    const auto found = request.headers.find(name);
    return found == request.headers.end() ? std::string() : found->second;
  };
  // It holds behind a proxy too. Browsers send it where the connection is safe.
  if (const std::string site = header("sec-fetch-site"); !site.empty())
    return site == "same-origin";
  const std::string host = header("host");
  const std::string origin = header("origin");
  return !host.empty() && (origin == "http://" + host || origin == "https://" + host);
}

bool IsMeantForLoopback(const HttpMessage& request) {
  if (request.headers.contains("origin") && !IsFromOwnPage(request)) return false;
  const auto host = request.headers.find("host");
  if (host == request.headers.end()) return true;  // no browser
  std::string_view name = host->second;
  if (const size_t colon = name.rfind(':');
      colon != std::string_view::npos && name.find(']', colon) == std::string_view::npos) {
    name = name.substr(0, colon);
  }
  return name == "localhost" || name == "[::1]" ||
         (name.starts_with("127.") &&
          name.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace quorate
