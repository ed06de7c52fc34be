// client/blocking/testing/answering_web.h
//
// AnsweringWeb: an HTTP server on a free port of 127.0.0.1 that says what a test has it say, and
// remembers what it was asked.
//
// Thread-safe. Answers are made on the server's thread, one at a time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "client/blocking/testing/server_thread.h"
#include "proto/http/http_server.h"

namespace quorate {

class AnsweringWeb {
 public:
  using Answer = std::function<HttpResponse(const HttpMessage& request)>;

  explicit AnsweringWeb(Answer answer);
  ~AnsweringWeb();

  std::string url() const { return "http://" + server_.local().ToString(); }
  // Every request so far: "GET /v1/brokers", "POST /v1/rules drop Fetch".
  std::vector<std::string> Asked() const;

 private:
  const Answer answer_;
  ServerThread thread_;
  HttpServer server_;
  mutable Mutex mu_;
  std::vector<std::string> asked_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
