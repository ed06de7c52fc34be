#include "base/json_string.h"

#include <cstdint>

namespace quorate {
namespace {

void AppendEscapedJson(std::string_view text, bool is_binary, size_t max_size, std::string* out) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  constexpr std::string_view kLetters = "\"\\bfnrt";
  const std::string_view with_letter = is_binary ? "\"\\" : "\"\\\b\f\n\r\t";
  out->push_back('"');
  for (const char byte : text) {
    if (out->size() > max_size) return;
    const auto code = static_cast<uint8_t>(byte);
    if (code >= 0x20 && byte != '"' && byte != '\\' && (code < 0x7F || !is_binary)) {
      out->push_back(byte);
    } else if (const size_t index = with_letter.find(byte); index != std::string_view::npos) {
      out->append({'\\', kLetters[index]});
    } else {
      out->append("\\u00").append({kDigits[code >> 4], kDigits[code & 0xF]});
    }
  }
  out->push_back('"');
}

}  // namespace

void AppendJsonString(std::string_view text, std::string* out) {
  AppendEscapedJson(text, /*is_binary=*/false, SIZE_MAX, out);
}

void AppendJsonBytes(std::string_view bytes, size_t max_size, std::string* out) {
  AppendEscapedJson(bytes, /*is_binary=*/true, max_size, out);
}

}  // namespace quorate
