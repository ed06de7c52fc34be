// node/server.h
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "node/config/server_config.h"

namespace quorate {

// Runs a node on the real world until SIGINT or SIGTERM, then shuts it down in order. The
// composition root of the server: makes threads, clocks, sockets.
// Ends the process with exit code 1 when the disk or the metadata cannot be trusted any more: a
// failed fsync, one that does not return, a damaged log. `version`: of the binary, for people.
// ERRORS: why it did not start or stop.
absl::Status RunServer(ServerConfig config, std::string_view version);

}  // namespace quorate
