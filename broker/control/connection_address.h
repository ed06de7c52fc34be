// broker/control/connection_address.h
//
// Chooses the host that a cluster's only broker advertises on one connection
// (quorate.advertise.connection.address).
//
// A container cannot see the name or the published port that a client used. It can see whether the
// client is on one of its own networks, or came through the engine, which is its gateway.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/file_system.h"
#include "base/network.h"
#include "security/rights/address_range.h"

namespace quorate {

// The routes of the node's machine or container.
struct LocalRoutes {
  // From the texts of /proc/net/route and /proc/net/ipv6_route. Other lines are skipped.
  static LocalRoutes Parse(std::string_view ipv4, std::string_view ipv6);
  // Reads these files; a missing one has no routes.
  static LocalRoutes Read(FileSystem& files);

  std::vector<AddressRange> networks;  // reached without a gateway
  std::vector<AddressRange> gateways;
};

// The rule of one listener.
struct ConnectionAddress {
  // Empty if the listener's advertised host applies.
  std::string HostFor(const Endpoint& peer, const Endpoint& local) const;

  LocalRoutes routes;
  bool has_configured_host = false;  // in advertised.listeners
};

}  // namespace quorate
