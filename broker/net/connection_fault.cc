#include "broker/net/connection_fault.h"

namespace quorate {
namespace {

// A size, an API key and its version, 4, 2 and 2 bytes: keys and versions of clients are small.
constexpr size_t kKeyAt = 4;
constexpr size_t kVersionAt = 6;
constexpr size_t kRequestPrefixBytes = 8;

bool LooksLikeKafka(std::string_view head) {
  const bool negative = (head[0] & 0x80) != 0;
  if (negative || head.substr(0, kKeyAt) == std::string_view("\0\0\0\0", kKeyAt)) return false;
  if (head.size() < kRequestPrefixBytes) return true;
  return head[kKeyAt] == 0 && head[kVersionAt] == 0;
}

}  // namespace

ConnectionFault FaultOf(std::string_view head) {
  if (head.size() < kKeyAt) return ConnectionFault::kNotKafka;
  // A record of a handshake, of TLS 1.x or SSL 3.
  if (head.substr(0, 2) == "\x16\x03") return ConnectionFault::kTls;
  for (const std::string_view method : {"GET ", "POST", "HEAD", "PUT ", "OPTI", "DELE", "PRI "}) {
    if (head.substr(0, method.size()) == method) return ConnectionFault::kHttp;
  }
  return LooksLikeKafka(head) ? ConnectionFault::kTooLarge : ConnectionFault::kNotKafka;
}

std::string_view Describe(ConnectionFault fault) {
  switch (fault) {
    case ConnectionFault::kTooMany:
      return "too many connections";
    case ConnectionFault::kTls:
      return "it speaks TLS, and this listener does not";
    case ConnectionFault::kHttp:
      return "it speaks HTTP, and this listener does not";
    case ConnectionFault::kTooLarge:
      return "a request is larger than the limit";
    case ConnectionFault::kNotKafka:
      return "it does not speak the Kafka protocol";
    case ConnectionFault::kAuthenticate:
      return "the client uses SASL, which this listener does not enable";
    case ConnectionFault::kNoTls:
      return "the handshake of TLS fails";
  }
  return "";
}

}  // namespace quorate
