// checking/sent_record.h
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/clock.h"
#include "checking/record_name.h"
#include "storage/records/record_batch_builder.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {

// Adds a client's record with this number to a batch, in place of the usual one.
using RecordMaker =
    std::function<void(int64_t number, WallMillis now, RecordBatchBuilder* builder)>;

// Adds the record `name` of `partition` to a batch: MakeValue's value, the name as its key, and its
// timestamp in a header. So each part says what the others have to be.
void AddRecord(const PartitionName& partition, const RecordName& name, size_t filler,
               WallMillis timestamp, RecordBatchBuilder* builder);

// The name of a record that was read; nullopt if no AddRecord for this partition made it, or a part
// of it is another record's.
std::optional<RecordName> ParseRecord(const PartitionName& partition, const Record& record);

}  // namespace quorate::sim
