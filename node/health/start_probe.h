// node/health/start_probe.h
//
// Finds the log directories that hang while a node starts, so that it can start without them. Each
// is probed on a thread of its own, which stays behind if its disk does not respond. A node with
// one log directory probes nothing.
//
// For the main thread of a real node.
#pragma once

#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "node/config/server_config.h"

namespace quorate {

// Removes the log directories from `config` that cannot even be read within `timeout`. The node
// cannot learn their ids, so they count as absent. BLOCKS.
// ERRORS: kUnavailable if the metadata may be in one of them, or if no other one is left.
absl::Status DropUnreadableDirectories(Micros timeout, ServerConfig* config);

// The log directories in which a write and an fsync take longer than `timeout`; none if all do.
// That with the metadata is not probed. REQUIRES: they are locked. BLOCKS.
std::set<std::string> FindHangingDirectories(Micros timeout, const ServerConfig& config);

}  // namespace quorate
