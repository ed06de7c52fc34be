// proto/http/http_reader.h
//
// HttpReader cuts a stream of bytes into HTTP/1.1 messages, with the distribution's http_parser.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// One request or response, as it was sent.
struct HttpMessage {
  std::string method;                          // of a request: "GET"
  std::string target;                          // of a request: "/v1/rules?all=1", as sent
  int status = 0;                              // of a response
  std::map<std::string, std::string> headers;  // names in lower case; the last of several counts
  std::string body;
  bool keep_alive = false;  // the connection goes on behind it
  // Of a request that a server has read: who sent it, and the subject of the certificate that he
  // showed, if any.
  std::string peer_host;
  std::optional<std::string> peer_subject;
};

class HttpReader {
 public:
  enum class Kind { kRequests, kResponses };

  // Bodies have at most `max_body` bytes. One that is up to `max_excess` bytes longer is read to
  // its end and cut to `max_body` + 1 bytes, so that its sender can still receive a response.
  HttpReader(Kind kind, size_t max_body, size_t max_excess = 0);
  ~HttpReader();
  HttpReader(const HttpReader&) = delete;
  HttpReader& operator=(const HttpReader&) = delete;

  // Takes bytes up to the end of the next message at most, and says how many.
  // ERRORS: kInvalidArgument (no HTTP), kResourceExhausted (a longer body or head). It takes
  // nothing more then.
  absl::StatusOr<size_t> Take(std::string_view bytes);
  // No more bytes come. ERRORS: kInvalidArgument within a message.
  absl::Status End();
  // The message that is complete, once; the next bytes begin another one.
  std::optional<HttpMessage> Next();
  // True once for an incomplete request whose sender waits for "100 Continue".
  bool TakeExpectation();

 private:
  struct Parser;
  const std::unique_ptr<Parser> parser_;
};

}  // namespace quorate
