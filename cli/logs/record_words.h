// cli/logs/record_words.h
//
// What the records that brokers write themselves mean, in a sentence.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate {

// `log`: the name of the partition's directory. Empty for a client's record, and for one of a kind
// that is not known.
std::string MeaningOf(std::string_view log, const RecordBatchView& batch, const Record& record);

}  // namespace quorate
