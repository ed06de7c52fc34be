// cli/logs/consumer_record_words.h
//
// The records of consumer-type groups (KIP-848) in __consumer_offsets, as sentences.
//
// Pure.
#pragma once

#include <string>

#include "broker/group/consumer_records.h"

namespace quorate {

// Empty if the record is malformed. REQUIRES: IsConsumerRecord(record.key).
std::string ConsumerRecordWords(const LogRecord& record);

}  // namespace quorate
