// metadata/config/connection_overrides.h
//
// The value of max.connections.per.ip.overrides: "10.0.0.1:200,[::1]:5".
//
// Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace quorate {

inline constexpr std::string_view kConnectionOverridesKey = "max.connections.per.ip.overrides";

// Connection limits of single addresses.
struct ConnectionOverrides {
  std::map<std::string, size_t> limits;  // by address, as sockets report it
  std::string bad_entry;                 // one that was left out; empty: none

  static ConnectionOverrides Parse(std::string_view text);
};

}  // namespace quorate
