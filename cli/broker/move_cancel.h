// cli/broker/move_cancel.h
//
// `quorate broker undrain` and `quorate rebalance --cancel`. Each leaves the drains of other
// brokers alone.
#pragma once

#include "cli/terminal/terminal.h"
#include "metadata/drains.h"

namespace quorate {

// Undrains `broker`; -1 cancels the reassignments that are no part of a drain. Returns the exit
// code.
int CancelMoves(const ClientOptions& client, int32_t broker, bool dry_run);

// The partitions whose reassignment `rebalance --cancel` would cancel, as "orders/0".
std::vector<std::string> CancellableMoves(const MetadataImage& image);

}  // namespace quorate
