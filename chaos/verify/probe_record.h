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
#include <optional>
#include <string>
#include <string_view>

#include "chaos/verify/number_set.h"
#include "chaos/verify/observation.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/produce.h"
#include "storage/records/record_batch_builder.h"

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

// The last version that names topics, and leaves transactions to their first protocol.
inline constexpr int16_t kProbeProduceVersion = 11;

// A request with one batch, of the records `numbers`. They are transactional if `options` are.
kafka::ProduceRequest ProbeProduceRequest(const std::string& test, const PartitionName& partition,
                                          NumberSet::Range numbers, const BatchOptions& options,
                                          WallMillis now);

// The outcome of such a request.
struct Produced {
  kafka::KafkaError error = kafka::KafkaError::kUnknownServerError;
  int64_t offset = -1;  // -1: the broker had the batch already, and does not say where
};
Produced ProducedIn(const kafka::ProduceResponse& response);

}  // namespace quorate::verify
