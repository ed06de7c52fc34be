#include "proto/http/http_reader.h"

#include <http_parser.h>

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"

namespace quorate {
namespace {

constexpr size_t kMaxHeaders = 100;

http_parser_type TypeOf(HttpReader::Kind kind) {
  return kind == HttpReader::Kind::kRequests ? HTTP_REQUEST : HTTP_RESPONSE;
}

}  // namespace

struct HttpReader::Parser {
  Parser(Kind kind, size_t max, size_t excess) : max_body(max), max_excess(excess) {
    http_parser_init(&state, TypeOf(kind));
    state.data = this;
    http_parser_settings_init(&settings);
    settings.on_message_begin = [](http_parser* p) { return Of(p).Begin(); };
    settings.on_url = [](http_parser* p, const char* at, size_t n) {
      Of(p).message.target.append(at, n);
      return 0;
    };
    settings.on_header_field = [](http_parser* p, const char* at, size_t n) {
      return Of(p).AddName({at, n});
    };
    settings.on_header_value = [](http_parser* p, const char* at, size_t n) {
      Of(p).value.append(at, n);
      Of(p).in_value = true;
      return 0;
    };
    settings.on_headers_complete = [](http_parser* p) { return Of(p).EndHead(); };
    settings.on_body = [](http_parser* p, const char* at, size_t n) {
      return Of(p).AddBody({at, n});
    };
    settings.on_message_complete = [](http_parser* p) { return Of(p).Complete(); };
  }

  static Parser& Of(http_parser* state) { return *static_cast<Parser*>(state->data); }

  int Begin() {
    message = {};
    name.clear();
    value.clear();
    in_value = false;
    return 0;
  }
  int AddName(std::string_view piece) {
    if (in_value && KeepHeader() != 0) return 1;
    name.append(piece);
    return 0;
  }
  int KeepHeader() {
    if (!name.empty()) message.headers[absl::AsciiStrToLower(name)] = value;
    name.clear();
    value.clear();
    in_value = false;
    too_large = message.headers.size() > kMaxHeaders;
    return too_large ? 1 : 0;
  }
  int EndHead() {
    // A server may ignore the offer of another protocol, which Java's HttpClient always makes.
    if (state.type == HTTP_REQUEST && state.method != HTTP_CONNECT) state.upgrade = 0;
    if (KeepHeader() != 0) return 1;
    const auto expect = message.headers.find("expect");
    expects =
        expect != message.headers.end() && absl::AsciiStrToLower(expect->second) == "100-continue";
    body_bytes = 0;
    return 0;
  }
  int AddBody(std::string_view piece) {
    body_bytes += piece.size();
    too_large = body_bytes > max_body + max_excess;
    if (too_large) return 1;
    message.body.append(piece.substr(0, max_body + 1 - message.body.size()));
    return 0;
  }
  int Complete() {
    if (state.type == HTTP_REQUEST) {
      message.method = http_method_str(static_cast<http_method>(state.method));
    } else {
      message.status = static_cast<int>(state.status_code);
    }
    message.keep_alive = http_should_keep_alive(&state) != 0;
    complete = true;
    expects = false;
    http_parser_pause(&state, 1);  // what follows is the next message's
    return 0;
  }

  absl::Status Failure() const {
    const auto error = static_cast<http_errno>(state.http_errno);
    if (too_large || error == HPE_HEADER_OVERFLOW) {
      return absl::ResourceExhaustedError("the message is too long");
    }
    return absl::InvalidArgumentError(
        absl::StrFormat("no HTTP: %s", http_errno_description(error)));
  }

  const size_t max_body;
  const size_t max_excess;
  size_t body_bytes = 0;
  bool expects = false;
  http_parser state;
  http_parser_settings settings;
  HttpMessage message;
  std::string name;  // of the header that is being read
  std::string value;
  bool in_value = false;
  bool too_large = false;
  bool complete = false;
};

HttpReader::HttpReader(Kind kind, size_t max_body, size_t max_excess)
    : parser_(std::make_unique<Parser>(kind, max_body, max_excess)) {}
HttpReader::~HttpReader() = default;

absl::StatusOr<size_t> HttpReader::Take(std::string_view bytes) {
  if (parser_->complete || bytes.empty()) return 0;
  http_parser& state = parser_->state;
  const size_t taken = http_parser_execute(&state, &parser_->settings, bytes.data(), bytes.size());
  const auto error = static_cast<http_errno>(state.http_errno);
  if (error != HPE_OK && error != HPE_PAUSED) return parser_->Failure();
  // "Upgrade" ends HTTP on the connection; nobody here speaks anything else.
  if (state.upgrade) return absl::InvalidArgumentError("no HTTP: another protocol is asked for");
  return taken;
}

absl::Status HttpReader::End() {
  if (parser_->complete) return absl::OkStatus();
  http_parser_execute(&parser_->state, &parser_->settings, nullptr, 0);
  const auto error = static_cast<http_errno>(parser_->state.http_errno);
  return error == HPE_OK || error == HPE_PAUSED ? absl::OkStatus() : parser_->Failure();
}

bool HttpReader::TakeExpectation() { return std::exchange(parser_->expects, false); }

std::optional<HttpMessage> HttpReader::Next() {
  if (!parser_->complete) return std::nullopt;
  parser_->complete = false;
  http_parser_pause(&parser_->state, 0);
  return std::move(parser_->message);
}

}  // namespace quorate
