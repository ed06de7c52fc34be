// proto/http/http_server.h
//
// HttpServer answers HTTP/1.1 requests on one loop, one after the other on each connection.
//
// Thread-compatible: owned by its loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/network.h"
#include "proto/http/http_reader.h"

namespace quorate {

class EventLoop;

struct HttpResponse {
  int status = 200;  // 401 asks the browser for a user and a password
  std::string content_type = "application/json";
  std::string body;
};

class HttpServer {
 public:
  // Answers at once or later, once, on the loop.
  using Reply = absl::AnyInvocable<void(HttpResponse)>;
  using Handler = absl::AnyInvocable<void(const HttpMessage& request, Reply reply)>;

  struct Options {
    size_t max_body = 1 << 20;     // bytes of a request
    size_t max_connections = 200;  // more are closed at once
    Micros max_idle = std::chrono::seconds(60);
    size_t max_excess = 0;  // see HttpReader
  };

  HttpServer(EventLoop* loop, Network* network, Options options, Handler handler);
  ~HttpServer();

  // ERRORS: as Network::Listen.
  absl::Status Start(const Endpoint& at);
  // REQUIRES: Start succeeded.
  const Endpoint& local() const { return listener_->local(); }

 private:
  class Stream;

  void Accept(std::unique_ptr<Connection> connection);

  EventLoop* const loop_;
  Network* const network_;
  const Options options_;
  Handler handler_;
  std::unique_ptr<Listener> listener_;
  std::map<uint64_t, std::shared_ptr<Stream>> streams_;
  uint64_t last_stream_ = 0;
};

// Whether a browser says that a page of this very server has made it send the request.
bool IsFromOwnPage(const HttpMessage& request);

// Whether a request comes from a program on this machine that meant it: a page in a browser can
// send requests here, too, but not without naming where it comes from, or by which name it found
// us.
bool IsMeantForLoopback(const HttpMessage& request);

}  // namespace quorate
