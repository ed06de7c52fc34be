// node/own_host.h
//
// What this machine is called, for listeners without a host (PLAINTEXT://:9092): others are told to
// find the node under that name. Composition root code: asks the system's resolver.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

// The IP addresses at which other machines may reach this one.
std::vector<std::string> InterfaceAddresses();

// The machine's full name. If that does not resolve, so that nobody would find it: the address of a
// network interface, or localhost if there is none. BLOCKS: a name lookup.
OwnHost LookUpOwnHost();

// LoadServerConfig, with the name of this machine where a listener has no host.
absl::StatusOr<ServerConfig> LoadNodeConfig(FileSystem& files, const std::string& path,
                                            const std::vector<std::string>& overrides,
                                            std::vector<std::string>* warnings);

}  // namespace quorate
