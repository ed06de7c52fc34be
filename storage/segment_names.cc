#include "storage/segment_names.h"

#include <charconv>
#include <cstddef>
#include <cstdint>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

constexpr size_t kNameDigits = 20;

}  // namespace

std::string SegmentFileName(Offset base, std::string_view suffix) {
  return absl::StrFormat("%020d%s", base.value(), suffix);
}

std::optional<Offset> ParseSegmentFileName(std::string_view name, std::string_view suffix) {
  if (name.size() != kNameDigits + suffix.size() || !name.ends_with(suffix)) return std::nullopt;
  int64_t base = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + kNameDigits, base);
  if (error != std::errc() || end != name.data() + kNameDigits || base < 0) return std::nullopt;
  return Offset(base);
}

}  // namespace quorate
