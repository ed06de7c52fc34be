#include "security/rights/address_range.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace quorate {

std::optional<AddressRange> AddressRange::Parse(std::string_view text) {
  const size_t slash = text.find('/');
  const std::string address(text.substr(0, slash));
  const bool is_v6 = address.find(':') != std::string::npos;
  AddressRange range{std::string(is_v6 ? 16 : 4, '\0'), is_v6 ? 128 : 32};
  if (address.find('\0') != std::string::npos ||
      inet_pton(is_v6 ? AF_INET6 : AF_INET, address.c_str(), range.bytes.data()) != 1)
    return std::nullopt;
  if (slash != std::string_view::npos) {
    unsigned char bits = 0;
    const auto [end, error] = std::from_chars(text.begin() + slash + 1, text.end(), bits);
    if (error != std::errc() || end != text.end() || bits > range.prefix_bits) return std::nullopt;
    range = range.Widened(bits);
  }
  constexpr std::string_view kMapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  if (!range.bytes.starts_with(kMapped)) return range;
  return AddressRange{range.bytes.substr(kMapped.size()), range.prefix_bits - 96};
}

AddressRange AddressRange::Widened(int bits) const {
  AddressRange range{bytes, bits};
  for (char& byte : range.bytes) {
    byte = static_cast<char>(byte & (0xff00 >> std::clamp(bits, 0, 8)));
    bits -= 8;
  }
  return range;
}

std::string AddressRange::AddressText() const {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text.data(), text.size());
}

}  // namespace quorate
