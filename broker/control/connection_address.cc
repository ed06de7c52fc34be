#include "broker/control/connection_address.h"

#include <algorithm>
#include <bit>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

namespace quorate {
namespace {

// The bytes of each column of each line; empty for a column that is not hexadecimal.
std::vector<std::vector<std::string>> HexColumns(std::string_view table) {
  std::vector<std::vector<std::string>> rows;
  for (const auto line : absl::StrSplit(std::string(table), '\n')) {
    auto& row = rows.emplace_back();
    for (const auto word : absl::StrSplit(line, absl::ByAnyChar(" \t"), absl::SkipEmpty()))
      row.push_back(std::ranges::all_of(word, absl::ascii_isxdigit) ? absl::HexStringToBytes(word)
                                                                    : "");
  }
  return rows;
}

void AddRoute(const AddressRange& network, const std::string& gateway, LocalRoutes* routes) {
  if (gateway.find_first_not_of('\0') != std::string::npos) {
    routes->gateways.push_back({gateway, 8 * static_cast<int>(gateway.size())});
  } else if (network.prefix_bits > 0) {
    routes->networks.push_back(network);
  }
}

}  // namespace

LocalRoutes LocalRoutes::Parse(std::string_view ipv4, std::string_view ipv6) {
  LocalRoutes routes;
  for (std::vector<std::string>& row : HexColumns(ipv4)) {
    if (row.size() < 8 || row[1].size() != 4 || row[2].size() != 4) continue;
    static_assert(std::endian::native == std::endian::little);  // the table has host order
    std::ranges::reverse(row[1]);
    std::ranges::reverse(row[2]);
    int bits = 0;
    for (const char byte : row[7]) bits += std::popcount(static_cast<unsigned char>(byte));
    AddRoute({row[1], bits}, row[2], &routes);
  }
  for (const std::vector<std::string>& row : HexColumns(ipv6)) {
    if (row.size() < 5 || row[0].size() != 16 || row[1].size() != 1) continue;
    if (row[0].starts_with("\xfe\x80")) continue;  // useless without the client's interface
    AddRoute({row[0], static_cast<unsigned char>(row[1][0])}, row[4], &routes);
  }
  return routes;
}

LocalRoutes LocalRoutes::Read(FileSystem& files) {
  return Parse(files.ReadKernelFile("/proc/net/route"),
               files.ReadKernelFile("/proc/net/ipv6_route"));
}

std::string ConnectionAddress::HostFor(const Endpoint& peer, const Endpoint& local) const {
  const std::optional<AddressRange> address = AddressRange::Parse(peer.host);
  if (!address) return "";
  const auto contains = [&](const AddressRange& range) {
    return address->Widened(std::min(range.prefix_bits, address->prefix_bits)).bytes == range.bytes;
  };
  // Rootless engines forward a published port from inside the container's network namespace.
  if (peer.host == local.host || std::ranges::any_of(routes.gateways, contains))
    return has_configured_host ? "" : "localhost";
  return std::ranges::any_of(routes.networks, contains) ? local.host : "";
}

}  // namespace quorate
