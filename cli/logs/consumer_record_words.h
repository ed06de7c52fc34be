// cli/logs/consumer_record_words.h
//
// The records of consumer-type groups (KIP-848), share groups (KIP-932) and streams groups
// (KIP-1071), as sentences.
//
// Pure.
#pragma once

#include <string>

#include "broker/group/consumer_records.h"

namespace quorate {

// For a record of __consumer_offsets. Empty if it is malformed, or of none of these types.
std::string ConsumerRecordWords(const LogRecord& record);
// For a record of __share_group_state. Empty if it is malformed.
std::string ShareStateWords(const LogRecord& record);

}  // namespace quorate
