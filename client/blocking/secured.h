// client/blocking/secured.h
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "base/network.h"
#include "client/blocking/blocking_stream.h"
#include "client/blocking/client_security.h"

namespace quorate {

// The connection that `security` asks for, over `stream`, which has just been connected. It owns
// the stream, and whoever waits for its bytes goes on waiting for those of the stream.
// BLOCKS: may. ERRORS: kInvalidArgument: it cannot be had; the server is not to blame, and no other
// one has to be asked.
absl::StatusOr<std::unique_ptr<Connection>> Secured(std::unique_ptr<BlockingStream> stream,
                                                    const ClientSecurity& security);

}  // namespace quorate
