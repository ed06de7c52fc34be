#include "broker/replica/leader/batch_intake.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/cord.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "proto/kafka/status_to_error.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr char kRecordPayload[] = "quorate/record";
// What a loop may read of one batch itself.
constexpr size_t kQuickBytes = 4 << 20;
constexpr size_t kQuickCompressedBytes = 1 << 20;
constexpr int64_t kQuickDecompressedBytes = 2 << 20;

// Enough for who looks into it; each takes room in the answer.
constexpr size_t kMostBlamed = 1000;

// Blames each record of `batch` that `is_bad` says it of, as far as a loop may read. `one` is known
// to be bad.
template <typename IsBad>
absl::Status Blame(const SharedBytes& batch, int32_t one, IsBad is_bad, absl::Status status) {
  std::set<int32_t> blamed = {one};
  if (const auto view = RecordBatchView::Parse(batch.view()); view.ok()) {
    RecordFrames frames(*view, kQuickDecompressedBytes);
    for (int32_t i = 0; blamed.size() < kMostBlamed && frames.Next(); ++i) {
      if (is_bad(frames)) blamed.insert(i);
    }
  }
  status.SetPayload(kRecordPayload, absl::Cord(absl::StrJoin(blamed, ",")));
  return status;
}

absl::Status TooLarge(size_t bytes, int64_t max_bytes) {
  return KafkaStatus(KafkaError::kMessageTooLarge,
                     absl::StrFormat("batch too large: %d bytes, at most %d (max.message.bytes)",
                                     bytes, max_bytes));
}

bool IsRecompressed(const RecordBatchView& batch, const IntakeRules& rules) {
  return rules.codec.has_value() && *rules.codec != batch.codec();
}

absl::StatusOr<SharedBytes> Recompress(const RecordBatchView& batch, const IntakeRules& rules) {
  Q_ASSIGN_OR_RETURN(const auto source, Decompressor::Make(batch.codec(), batch.payload()));
  const auto target = Compressor::Make(*rules.codec, rules.level);
  std::string out(batch.bytes().substr(0, kBatchHeaderBytes));
  const auto max_bytes = static_cast<size_t>(rules.max_batch_bytes);
  while (out.size() <= max_bytes) {
    Q_ASSIGN_OR_RETURN(const std::string_view piece, source->Next());
    if (piece.empty()) {
      target->Finish(&out);
      break;
    }
    target->Add(piece, &out);
  }
  if (out.size() > max_bytes) return TooLarge(out.size(), rules.max_batch_bytes);
  StampPayload(out.data(), std::string_view(out).substr(kBatchHeaderBytes), *rules.codec);
  return SharedBytes::FromString(std::move(out));
}

// Of a batch whose records cannot be read: damaged on its way, or made so.
absl::Status Unreadable(const RecordBatchView& batch, const absl::Status& why) {
  const std::string text(why.message());
  return batch.VerifyCrc() ? KafkaStatus(KafkaError::kInvalidRecord, text)
                           : KafkaStatus(KafkaError::kCorruptMessage, "CRC mismatch; " + text);
}

absl::Status CheckKeys(const Intake& intake, const IntakeRules& rules) {
  if (!rules.keyed || intake.facts.without_key_at < 0) return absl::OkStatus();
  return Blame(
      intake.batch, intake.facts.without_key_at,
      [](const RecordFrames& record) { return !record.has_key(); },
      KafkaStatus(KafkaError::kInvalidRecord,
                  "a record without a key cannot go into a compacted topic"));
}

// Whether `late` lies more than `limit` after `early`. Times of clients may be anything.
bool IsFurther(WallMillis early, WallMillis late, int64_t limit) {
  return late > early && limit != INT64_MAX &&
         static_cast<uint64_t>(late) - static_cast<uint64_t>(early) > static_cast<uint64_t>(limit);
}

// nullopt if more than `max_bytes` come out.
std::optional<Intake> Read(const SharedBytes& bytes, const IntakeRules& rules, int64_t max_bytes) {
  Intake intake;
  intake.batch = bytes;
  const auto batch = RecordBatchView::Parse(bytes.view());
  if (!batch.ok()) {
    intake.status = KafkaStatus(KafkaError::kCorruptMessage, std::string(batch.status().message()));
    return intake;
  }
  if (batch->size_bytes() > rules.max_batch_bytes) {
    intake.status = TooLarge(bytes.size(), rules.max_batch_bytes);
    return intake;
  }
  const absl::StatusOr<RecordFacts> facts = SurveyRecords(*batch, max_bytes);
  if (absl::IsResourceExhausted(facts.status())) return std::nullopt;
  if (!facts.ok()) {
    intake.status = Unreadable(*batch, facts.status());
    return intake;
  }
  intake.facts = *facts;
  intake.status = CheckKeys(intake, rules);
  if (!intake.status.ok() || !IsRecompressed(*batch, rules)) return intake;
  // The new CRC must not vouch for what was damaged on its way.
  if (!batch->VerifyCrc()) {
    intake.status = KafkaStatus(KafkaError::kCorruptMessage, "CRC mismatch");
    return intake;
  }
  absl::StatusOr<SharedBytes> stored = Recompress(*batch, rules);
  intake.status = stored.status();
  if (stored.ok()) intake.batch = *std::move(stored);
  return intake;
}

}  // namespace

Intake TakeIn(const SharedBytes& batch, const IntakeRules& rules) {
  Intake intake = *Read(batch, rules, INT64_MAX);
  if (!intake.status.ok()) return intake;
  const auto stored = RecordBatchView::Parse(intake.batch.view());
  intake.has_valid_crc =
      stored.ok() && stored->bytes().size() == intake.batch.size() && stored->VerifyCrc();
  return intake;
}

bool IsWorthHandover(const SharedBytes& bytes, const IntakeRules& rules) {
  const auto batch = RecordBatchView::Parse(bytes.view());
  if (!batch.ok()) return false;
  if (IsRecompressed(*batch, rules)) return true;
  // A handover costs the loop about 5 us. Each of these sizes takes 20 us or more.
  switch (batch->codec()) {
    case CompressionCodec::kNone:
      return bytes.size() >= 256 << 10;
    case CompressionCodec::kLz4:
    case CompressionCodec::kSnappy:
      return bytes.size() >= 32 << 10;
    default:
      return bytes.size() >= 4 << 10;
  }
}

std::optional<Intake> TakeInQuickly(const SharedBytes& bytes, const IntakeRules& rules) {
  const auto batch = RecordBatchView::Parse(bytes.view());
  const bool plain = !batch.ok() || batch->codec() == CompressionCodec::kNone;
  if (batch.ok() && batch->size_bytes() <= rules.max_batch_bytes) {
    if (IsRecompressed(*batch, rules)) return std::nullopt;
    if (bytes.size() > (plain ? kQuickBytes : kQuickCompressedBytes)) return std::nullopt;
  }
  return Read(bytes, rules, plain ? INT64_MAX : kQuickDecompressedBytes);
}

absl::Status CheckTimes(const Intake& intake, const IntakeRules& rules, WallMillis now) {
  if (rules.log_append_time) return absl::OkStatus();
  const RecordFacts& facts = intake.facts;
  const auto is_new = [&](WallMillis time) { return IsFurther(now, time, rules.after_max_ms); };
  const auto is_old = [&](WallMillis time) { return IsFurther(time, now, rules.before_max_ms); };
  const auto refuse = [&](int32_t record, WallMillis time, const char* where, const char* setting,
                          int64_t limit) {
    return Blame(
        intake.batch, record,
        [&](const RecordFrames& frame) {
          const WallMillis its = frame.timestamp();
          return its != kNoTimestamp && (is_new(its) || is_old(its));
        },
        KafkaStatus(KafkaError::kInvalidTimestamp,
                    absl::StrFormat("a record's timestamp %d lies more than %d ms %s the broker's "
                                    "time %d (%s)",
                                    time, limit, where, now, setting)));
  };
  if (facts.newest_at >= 0 && is_new(facts.newest)) {
    return refuse(facts.newest_at, facts.newest, "after", "message.timestamp.after.max.ms",
                  rules.after_max_ms);
  }
  if (facts.oldest_at >= 0 && is_old(facts.oldest)) {
    return refuse(facts.oldest_at, facts.oldest, "before", "message.timestamp.before.max.ms",
                  rules.before_max_ms);
  }
  return absl::OkStatus();
}

std::vector<int32_t> RecordsToBlame(const absl::Status& refusal) {
  std::vector<int32_t> records;
  const auto payload = refusal.GetPayload(kRecordPayload);
  if (!payload.has_value()) return records;
  const std::string text(*payload);
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find(',', at), text.size());
    int32_t record = 0;
    if (absl::SimpleAtoi(text.substr(at, end - at), &record)) records.push_back(record);
    at = end + 1;
  }
  return records;
}

}  // namespace quorate
