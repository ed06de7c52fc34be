// node/threads/listener_shares.h
//
// Divides a node's file descriptors among its listeners. Clients get about half, and LogFileLimit
// leaves a reserve. The other listeners take up to half of that reserve, and the rest of their
// shares from the clients.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/posix/descriptor_share.h"
#include "node/config/server_config.h"

namespace quorate {

// The connections that each listener of a kind may have.
struct ListenerShares {
  size_t client = 0;  // also the schema registry
  size_t node = 0;    // replication and controller
  size_t http = 0;    // console, metrics and the health socket
};

ListenerShares ListenerSharesFor(const ServerConfig& config, uint64_t open_files_max);

// The policy of the listener that binds `at`. Unless clients use it, its share is `otherwise`.
// `config` outlives the result, which follows changes of `open_files_max`.
DescriptorShare::Policy ListenerPolicyFor(const ServerConfig& config,
                                          const std::function<uint64_t()>& open_files_max,
                                          size_t ListenerShares::*otherwise, const Endpoint& at);

}  // namespace quorate
