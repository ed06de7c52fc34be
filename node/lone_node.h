// node/lone_node.h
//
// A secured node that looks like a cluster of its own makes a certificate that only it knows. Its
// settings do not show whether other nodes have joined it, but its metadata does.
#pragma once

#include "absl/status/status.h"
#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

// BLOCKS. ERRORS: kInvalidArgument, naming the missing setting: that certificate would lock another
// node out. A log that cannot be read is left to the start to report.
absl::Status CheckIsAloneIfSelfCertified(FileSystem& files, const ServerConfig& config);

}  // namespace quorate
