#include "console/web/value_text.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/printable.h"

namespace quorate {
namespace {

constexpr size_t kHexWidth = 16;      // bytes on a line
constexpr size_t kHexLineBytes = 80;  // about what a line takes, with its text escaped
constexpr size_t kDeepest = 40;       // levels that are indented

bool LooksLikeJson(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && (text[first] == '{' || text[first] == '[');
}

// `text` without a character that was cut in two at its end.
std::string_view Whole(std::string_view text) {
  for (int i = 0; i < 3 && !IsUtf8(text); ++i) text.remove_suffix(1);
  return text;
}

// As many lines of `text` as have room once they are escaped.
Html Fitting(std::string_view text, size_t room, bool* cut) {
  std::string_view shown = text.size() <= room ? text : Whole(text.substr(0, room));
  while (true) {
    Html out;
    out.AddLines(shown);
    if (out.size() <= room || shown.empty()) {
      *cut = *cut || shown.size() < text.size();
      return out;
    }
    shown = Whole(shown.substr(0, shown.size() * room / out.size()));
  }
}

}  // namespace

ValueForm ValueFormOf(std::string_view word) {
  if (word == "text") return ValueForm::kText;
  if (word == "json") return ValueForm::kJson;
  return word == "hex" ? ValueForm::kHex : ValueForm::kAuto;
}

std::string Indented(std::string_view json, size_t most) {
  std::string out;
  size_t depth = 0;
  bool in_string = false;
  const auto new_line = [&] { out += '\n' + std::string(2 * std::min(depth, kDeepest), ' '); };
  for (size_t i = 0; i < json.size() && out.size() < most; ++i) {
    const char c = json[i];
    if (in_string) {
      out += c;
      if (c == '\\' && i + 1 < json.size()) {
        out += json[++i];
      } else if (c == '"') {
        in_string = false;
      }
      continue;
    }
    const size_t next = std::min(json.find_first_not_of(" \t\r\n", i + 1), json.size() - 1);
    switch (c) {
      case ' ':
      case '\t':
      case '\r':
      case '\n':
        break;
      case '{':
      case '[':
        out += c;
        ++depth;
        if (json[next] == '}' || json[next] == ']') {  // empty: on one line
          out += json[i = next];
          --depth;
        } else {
          new_line();
        }
        break;
      case '}':
      case ']':
        depth -= depth > 0 ? 1 : 0;
        new_line();
        out += c;
        break;
      case ',':
        out += c;
        new_line();
        break;
      case ':':
        out += ": ";
        break;
      default:
        in_string = c == '"';
        out += c;
    }
  }
  return out;
}

std::string HexLines(std::string_view bytes, size_t most) {
  std::string out;
  for (size_t at = 0; at < bytes.size() && at / kHexWidth < most; at += kHexWidth) {
    const std::string_view line = bytes.substr(at, kHexWidth);
    std::string text;
    absl::StrAppendFormat(&out, "%s%04x ", at == 0 ? "" : "\n", at);
    for (size_t i = 0; i < kHexWidth; ++i) {
      if (i >= line.size()) {
        out += "   ";
        continue;
      }
      const auto byte = static_cast<unsigned char>(line[i]);
      absl::StrAppendFormat(&out, " %02x", byte);
      text += byte >= 0x20 && byte < 0x7f ? line[i] : '.';
    }
    out += "  " + text;
  }
  return out;
}

Html ValueText(std::string_view value, ValueForm form, size_t room, bool* cut) {
  if (form == ValueForm::kAuto) {
    form = !IsUtf8(value)         ? ValueForm::kHex
           : LooksLikeJson(value) ? ValueForm::kJson
                                  : ValueForm::kText;
  }
  if (form == ValueForm::kJson && FindJsonError(value) == 0) {
    return Fitting(Indented(value, room + 1), room, cut);
  }
  if (form != ValueForm::kHex) return Fitting(value, room, cut);
  const size_t lines = std::max<size_t>(room / kHexLineBytes, 1);
  *cut = *cut || value.size() > lines * kHexWidth;
  return Fitting(HexLines(value, lines), room, cut);
}

std::string SchemaOf(std::string_view value) {
  // A zero, the id in four bytes, and what was written. Eight bytes are far more often a number.
  if (value.size() <= 5 || value.size() == 8 || value[0] != 0 || value[1] != 0) return "";
  uint32_t id = 0;
  for (const char byte : value.substr(1, 4)) id = id << 8 | static_cast<uint8_t>(byte);
  if (id == 0) return "";
  const std::string_view rest = value.substr(5);
  // Protobuf: "the first message of the file", then the tag of one of its first fields.
  const auto tag = static_cast<uint8_t>(rest.size() > 1 && rest[0] == 0 ? rest[1] : 0);
  const bool is_protobuf = tag >= 8 && tag < 32 && (tag % 8 <= 2 || tag % 8 == 5);
  const bool is_json = rest.starts_with('{') && rest.ends_with('}') && IsUtf8(rest);
  return absl::StrFormat("%s, schema %d", is_json ? "JSON" : is_protobuf ? "Protobuf" : "Avro", id);
}

}  // namespace quorate
