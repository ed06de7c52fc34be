// node/health/start_probe.h
//
// Finds the log directories that hang or fail while a node starts, so that it can start without
// them. Each is probed on a thread of its own, which stays behind if its disk does not respond. A
// node with one log directory probes nothing.
//
// For the main thread of a real node.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "node/config/server_config.h"
#include "node/process_limits.h"

namespace quorate {

// Removes the log directories from `config` that cannot even be read within `limits.disk_stall`, or
// are on a file system that has become read-only. They count as absent. Returns them.
// BLOCKS: if the metadata may be in one that hangs, or no other one is left, until that responds.
// ERRORS: that of such a directory if it has failed, or if `limits.exits_on_stall`.
absl::StatusOr<std::vector<std::string>> DropUnreadableDirectories(const ProcessLimits& limits,
                                                                   ServerConfig* config);

// The log directories in which a write and an fsync fail or take longer than `timeout`; none if all
// do. That with the metadata is not probed. REQUIRES: they are locked. BLOCKS.
std::set<std::string> FindHangingDirectories(Micros timeout, const ServerConfig& config);

}  // namespace quorate
