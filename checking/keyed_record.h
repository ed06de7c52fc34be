// checking/keyed_record.h
//
// Records of a compacted topic: each producer goes on writing to the same few keys, and every fifth
// record of a key deletes it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/clock.h"
#include "checking/record_name.h"
#include "storage/records/record_batch_builder.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {

std::string SharedKeyOf(const RecordName& name);
bool Deletes(const RecordName& name);

// Adds the record `name` to a batch: its number in a header, MakeValue's value unless it deletes.
void AddKeyedRecord(const PartitionName& partition, const RecordName& name, size_t filler,
                    WallMillis timestamp, RecordBatchBuilder* builder);

// The name of a record that was read; nullopt if no AddKeyedRecord for this partition made it.
std::optional<RecordName> ParseKeyedRecord(const PartitionName& partition, const Record& record);

}  // namespace quorate::sim
