// raft/fork/forked_nodes.h
//
// The nodes that have stopped because the leader lacks records that they know as committed. Every
// node stores the leader's list, so that it outlasts elections and `quorate why` finds it anywhere.
//
// On disk: an empty file <metadata log>/forked-node-<id> for each; raft/FORMAT.md#forked-node-n.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"

namespace quorate {

// nullopt if `name` is not that of such a file.
std::optional<NodeId> ParseForkedNodeFileName(std::string_view name);

// Empty if the directory cannot be listed. BLOCKS.
std::set<NodeId> ReadForkedNodes(FileSystem& files, const std::string& log_directory);

// BLOCKS. DURABLE: when OK. ERRORS: as FileSystem; only some files may have changed.
absl::Status WriteForkedNodes(FileSystem& files, const std::string& log_directory,
                              const std::set<NodeId>& nodes);

}  // namespace quorate
