#include "console/web/html.h"

#include <cstdint>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"

namespace quorate {
namespace {

constexpr char kThinSpace[] = "\xe2\x80\xaf";

void AppendEscaped(std::string_view text, std::string* out) {
  for (char c : text) {
    switch (c) {
      case '&':
        *out += "&amp;";
        break;
      case '<':
        *out += "&lt;";
        break;
      case '>':
        *out += "&gt;";
        break;
      case '"':
        *out += "&quot;";
        break;
      case '\'':
        *out += "&#39;";
        break;
      default:
        *out += c;
    }
  }
}

void AppendUrlWord(std::string_view word, std::string* out) {
  for (char c : word) {
    const bool plain = absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' ||
                       c == '.' || c == '~';
    if (plain) {
      *out += c;
    } else {
      absl::StrAppendFormat(out, "%%%02X", static_cast<unsigned char>(c));
    }
  }
}

}  // namespace

Html& Html::operator<<(std::string_view text) {
  AppendEscaped(Printable(text), &bytes_);
  return *this;
}

Html& Html::AddLines(std::string_view text) {
  while (true) {
    const size_t end = text.find('\n');
    *this << text.substr(0, end);
    if (end == std::string_view::npos) return *this;
    bytes_ += '\n';
    text.remove_prefix(end + 1);
  }
}

Html& Html::AddFieldValue(std::string_view text) {
  AppendEscaped(text, &bytes_);
  return *this;
}

std::string UrlOf(std::initializer_list<std::string_view> path,
                  std::initializer_list<std::pair<std::string_view, std::string>> parameters) {
  std::string url;
  for (std::string_view part : path) {
    url += '/';
    AppendUrlWord(part, &url);
  }
  if (url.empty()) url = "/";
  char before = '?';
  for (const auto& [name, value] : parameters) {
    if (value.empty()) continue;
    url += std::exchange(before, '&');
    AppendUrlWord(name, &url);
    url += '=';
    AppendUrlWord(value, &url);
  }
  return url;
}

std::string Grouped(int64_t number) {
  std::string text = std::to_string(number);
  const size_t first = number < 0 ? 1 : 0;
  for (size_t at = text.size(); at > first + 3;) {
    at -= 3;
    text.insert(at, kThinSpace);
  }
  return text;
}

}  // namespace quorate
