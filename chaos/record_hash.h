// chaos/record_hash.h
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "storage/records/record_iterator.h"

namespace quorate::chaos {

// Of key, value and headers, the same whatever batches a record comes in.
uint64_t HashOfContent(const Record& record);

// Of a copy of that content in a log. The time that it bears tells it from others: libraries leave
// it as it is when they send a record again, but for a few, that give it a new one.
// kNoTimestamp: brokers wrote their own time, which tells nothing.
uint64_t HashOfCopy(uint64_t content, WallMillis time);
inline uint64_t HashOf(const Record& record) {
  return HashOfCopy(HashOfContent(record), record.timestamp);
}

// Of a record's key, or of what else names it.
uint64_t HashOfName(std::string_view name);

// Takes the first off whole batches that lie one behind the other; none is left, or it is cut
// short: nullopt.
std::optional<RecordBatchView> TakeBatch(std::string_view* batches);

// Calls `take` for each record of whole batches that lie one behind the other; a batch that is cut
// short at the end is left out, as in answers to Fetch. Markers of transactions have no records.
// Records with a broker's time are given without any.
// ERRORS: as RecordIterator.
absl::Status ForEachRecord(
    std::string_view batches,
    const std::function<void(const RecordBatchView& batch, const Record& record)>& take);

}  // namespace quorate::chaos
