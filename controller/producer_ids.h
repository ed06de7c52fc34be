// controller/producer_ids.h
//
// Where the next block of producer ids begins. Metadata that was restored from a backup does not
// know which ids were allocated later, and a reused id makes new records look like duplicates.
//
// Pure.
#pragma once

#include "base/clock.h"
#include "base/ids.h"
#include "base/random.h"

namespace quorate {

// Returns an id that is at least `next`, the first free one by the metadata, and at least `now` in
// microseconds. If `next` is ahead of the time, it leaves a random gap instead.
ProducerId FirstFreeProducerId(ProducerId next, WallMillis now, Random* random);

}  // namespace quorate
