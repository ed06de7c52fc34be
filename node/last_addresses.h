// node/last_addresses.h
//
// Clients cache the addresses of a broker's host name. A broker therefore remembers the addresses
// at which it has listened, and tells the controller at its start if one of them is gone.
//
// On disk: .addresses in the metadata directory, with one IP address in each line.
#pragma once

#include <string>
#include <vector>

#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

// Stores the addresses of the listeners that advertise a host name. `interfaces` are those of the
// machine. Returns whether clients may know another address, as they may after a lost disk. BLOCKS.
bool UpdateLastAddresses(FileSystem& files, const ServerConfig& config,
                         const std::vector<std::string>& interfaces);

}  // namespace quorate
