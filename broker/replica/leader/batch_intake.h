// broker/replica/leader/batch_intake.h
//
// What a leader does with a client's batch before it appends it: it reads every record, so that it
// never acknowledges a record that consumers cannot read. It checks the records against the topic's
// settings, and compresses them again if the topic has another codec.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "storage/records/record_frames.h"

namespace quorate {

// The topic's settings that concern the records.
struct IntakeRules {
  // cleanup.policy has "compact": a record needs a key.
  bool keyed = false;
  // compression.type; nullopt: the producer's codec. The level is in the codec's own scale;
  // nullopt: the library's default.
  std::optional<CompressionCodec> codec;
  std::optional<int> level;
  // max.message.bytes: for the batch as it was sent, and as it will be stored.
  int64_t max_batch_bytes = INT32_MAX;
  // Furthest a record's time may lie in the past or future of the append, ms; unless the topic
  // has log append time.
  int64_t before_max_ms = INT64_MAX;
  int64_t after_max_ms = INT64_MAX;
  bool log_append_time = false;

  bool operator==(const IntakeRules&) const = default;
};

struct Intake {
  // Kafka errors: CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE, UNSUPPORTED_COMPRESSION_TYPE.
  // RecordsToBlame may name the records that caused it.
  absl::Status status;
  SharedBytes batch;  // as it will be stored, except for the fields that Log::AppendAsLeader writes
  RecordFacts facts;
  bool has_valid_crc = false;  // false: the log has to verify it
};

// BLOCKS: decompresses the whole batch, and may compress it again.
Intake TakeIn(const SharedBytes& batch, const IntakeRules& rules);
// The same if it can be done within a few milliseconds; else nullopt.
std::optional<Intake> TakeInQuickly(const SharedBytes& batch, const IntakeRules& rules);

// True if TakeIn takes much longer than a handover to another thread. Reads only the header.
bool IsWorthHandover(const SharedBytes& batch, const IntakeRules& rules);

// INVALID_TIMESTAMP if a record is too old or too new for an append at `now`.
absl::Status CheckTimes(const Intake& intake, const IntakeRules& rules, WallMillis now);

// The positions in their batch, from 0 and in order, of the records that caused a refusal; empty if
// no single record did. If there are very many, only the first ones.
std::vector<int32_t> RecordsToBlame(const absl::Status& refusal);

}  // namespace quorate
