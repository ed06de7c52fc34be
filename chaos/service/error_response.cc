#include "chaos/service/error_response.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"

namespace quorate::chaos {
namespace {

using namespace std::string_view_literals;

constexpr char kInjected[] = "injected by a fault test";

bool IsHttpCall(std::string_view call) {
  const std::string_view line = call.substr(0, call.find("\r\n"));
  return !line.empty() && absl::ascii_isupper(line[0]) &&
         (line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0"));
}

// A startup message, or a query, parse or bind message of less than 16 MiB.
bool IsPostgresCall(std::string_view call) {
  if (call.size() >= 8 && call.starts_with("\0\0"sv)) return call.substr(4, 3) == "\0\3\0"sv;
  return call.size() >= 5 && call[1] == 0 && (call[0] == 'Q' || call[0] == 'P' || call[0] == 'B');
}

// 57P03 is cannot_connect_now, as from a server that starts or shuts down.
std::string PostgresError() {
  std::string fields = absl::StrFormat("SFATAL|VFATAL|C57P03|M%s||", kInjected);
  std::ranges::replace(fields, '|', '\0');
  return std::string("E\0\0\0"sv) + static_cast<char>(fields.size() + 4) + fields;
}

}  // namespace

std::string ErrorResponseTo(std::string_view call, int http_status) {
  if (IsHttpCall(call)) {
    return absl::StrFormat(
        "HTTP/1.1 %d Injected Fault\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
        http_status);
  }
  if (IsPostgresCall(call)) return PostgresError();
  const bool is_redis = call.size() >= 2 && call[0] == '*' && absl::ascii_isdigit(call[1]);
  return is_redis ? absl::StrFormat("-LOADING %s\r\n", kInjected) : "";
}

}  // namespace quorate::chaos
