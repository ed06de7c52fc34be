#include "cli/terminal/text_file.h"

#include <array>
#include <filesystem>
#include <fstream>
#include <optional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

constexpr size_t kMostBytes = size_t{256} << 20;

absl::StatusOr<std::string> ReadText(const std::string& path) {
  std::error_code ignored;
  const bool has_size = std::filesystem::is_regular_file(path, ignored);
  std::ifstream pipe;
  if (!has_size) pipe.open(path, std::ios::binary);
  if (!pipe.is_open()) return PosixFileSystem().ReadFile(path, kMostBytes);
  std::string text;
  std::array<char, 65536> piece;
  while (pipe.read(piece.data(), piece.size()), pipe.gcount() > 0) {
    text.append(piece.data(), static_cast<size_t>(pipe.gcount()));
    if (text.size() > kMostBytes) {
      return absl::ResourceExhaustedError(absl::StrFormat("%s: above 256 MiB", path));
    }
  }
  return text;
}

void AppendCodePoint(uint32_t code, std::string* text) {
  constexpr uint32_t kLeadBits[] = {0, 0xc0, 0xe0, 0xf0};
  int following = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
  *text += static_cast<char>(kLeadBits[following] | code >> (6 * following));
  while (following-- > 0) *text += static_cast<char>(0x80 | (code >> (6 * following) & 0x3f));
}

// PowerShell's ">" and a spreadsheet's "Unicode text" write UTF-16. Without a byte order mark, the
// first two characters must be Latin. Returns nullopt for other bytes.
std::optional<std::string> DecodeUtf16(std::string_view bytes) {
  if (bytes.size() % 2 != 0) return std::nullopt;
  const auto has_zeros = [bytes](size_t at) {
    return bytes.size() >= 4 && bytes[at] == 0 && bytes[at + 2] == 0;
  };
  const bool is_little = bytes.starts_with("\xff\xfe") || has_zeros(1);
  if (!is_little && !bytes.starts_with("\xfe\xff") && !has_zeros(0)) return std::nullopt;
  const auto unit = [&](size_t at) -> uint32_t {
    return static_cast<uint8_t>(bytes[at + is_little]) << 8 |
           static_cast<uint8_t>(bytes[at + !is_little]);
  };
  std::string text;
  for (size_t at = 0; at < bytes.size(); at += 2) {
    uint32_t code = unit(at);
    if ((code & 0xf800) == 0xd800) {
      at += 2;
      if (code >= 0xdc00 || at == bytes.size() || (unit(at) & 0xfc00) != 0xdc00)
        return std::nullopt;
      code = 0x10000 + ((code & 0x3ff) << 10 | (unit(at) & 0x3ff));
    }
    AppendCodePoint(code, &text);
  }
  return text;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> ReadLines(const std::string& path) {
  Q_ASSIGN_OR_RETURN(std::string text, ReadText(path));
  if (std::optional<std::string> decoded = DecodeUtf16(text)) text = *std::move(decoded);
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  if (!IsUtf8(text) || text.find('\0') != std::string::npos) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s is not UTF-8 text; save it as UTF-8", Printable(path)));
  }
  text = absl::StrReplaceAll(text, {{"\r\n", "\n"}, {"\r", "\n"}});
  if (text.ends_with('\n')) text.pop_back();
  if (text.empty()) return std::vector<std::string>();
  return std::vector<std::string>(absl::StrSplit(text, '\n'));
}

}  // namespace quorate
