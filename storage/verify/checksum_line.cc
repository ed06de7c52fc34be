#include "storage/verify/checksum_line.h"

#include <string_view>

#include "absl/strings/str_format.h"
#include "base/crc32c.h"

namespace quorate {
namespace {

constexpr std::string_view kChecksumComment = "#crc32c=";
constexpr size_t kChecksumLineBytes = kChecksumComment.size() + 8 + 1;
// The search takes quadratic time, and the file has about 100 bytes.
constexpr size_t kMaxRepairedBytes = 1024;

}  // namespace

std::string WithChecksumLine(std::string text) {
  if (!text.ends_with('\n')) text += '\n';
  const size_t at = text.rfind(kChecksumComment);
  if (at != std::string::npos && at + kChecksumLineBytes == text.size()) text.resize(at);
  return text + absl::StrFormat("%s%08x\n", kChecksumComment, Crc32c(text));
}

std::optional<std::string> UndoBitFlip(std::string text) {
  if (text.size() > kMaxRepairedBytes || WithChecksumLine(text) == text) return std::nullopt;
  for (char& byte : text) {
    const char found = byte;
    for (int bit = 0; bit < 8; ++bit) {
      byte = static_cast<char>(found ^ (1 << bit));
      if (WithChecksumLine(text) == text) return text;
    }
    byte = found;
  }
  return std::nullopt;
}

}  // namespace quorate
