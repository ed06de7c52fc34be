// storage/log/producer_loader.h
//
// Rebuilds the producer state of a log from its newest usable snapshot and the batches after it,
// for a start or a truncation.
//
// Nothing else may use the log meanwhile.
#pragma once

#include <span>

#include "absl/status/status.h"
#include "storage/log/log_state.h"

namespace quorate {

// Uses no snapshot above `newest`, and removes those. Segments from `rebuild_from` on get their
// transaction indexes and snapshots anew. The `corrupt` ranges, in log order, are skipped.
// BLOCKS. ERRORS: kDataLoss, also if such a range may have the marker of an open transaction; else
// as FileSystem.
absl::Status LoadProducers(LogState& log, Offset newest, Offset rebuild_from,
                           std::span<const CorruptRange> corrupt = {});

}  // namespace quorate
