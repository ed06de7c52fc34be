// chaos/verify/probe_record.h
//
// The records of a test are text, so that any console consumer can show the evidence. The key and
// the value are equal, and unique within a partition, so compaction removes none:
//
//   record 17 of quorate-verify-5f0c2a91
//   transaction 4 of quorate-verify-5f0c2a91
//
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "checking/consumer.h"
#include "checking/sent_record.h"

namespace quorate::verify {

enum class RecordKind { kPlain, kTransactional };

// The parts of a record's value.
struct ProbeRecord {
  RecordKind kind = RecordKind::kPlain;
  int64_t number = 0;     // >= 0
  std::string_view test;  // points into the value
};

// nullopt if no test has written `value`.
std::optional<ProbeRecord> ParseProbeRecord(std::string_view value);

// Makes the records of `test`.
sim::RecordMaker ProbeRecordMaker(const std::string& test, RecordKind kind);

// Of a consumer that passes on the records of `test`, with read_committed if they are
// transactional.
sim::ConsumerOptions ProbeConsumerOptions(
    const std::string& test, RecordKind kind,
    const std::function<void(int64_t number, int64_t offset)>& on_record,
    const std::function<void(int64_t offset)>& on_log_start = nullptr);

}  // namespace quorate::verify
