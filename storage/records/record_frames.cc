#include "storage/records/record_frames.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr int kVarint32Bytes = 5;
constexpr int kVarint64Bytes = 10;

int64_t FromZigzag(uint64_t v) {
  return static_cast<int64_t>(v >> 1) ^ -static_cast<int64_t>(v & 1);
}

WallMillis TimeAt(WallMillis base, int64_t delta) {
  return static_cast<int64_t>(static_cast<uint64_t>(base) + static_cast<uint64_t>(delta));
}

inline void NoteRecord(int32_t number, WallMillis time, bool has_key, RecordFacts* facts) {
  if (facts->without_key_at < 0 && !has_key) facts->without_key_at = number;
  // Most records have the time of one before them.
  if (time == facts->newest || time == kNoTimestamp) return;
  if (facts->newest_at < 0 || time > facts->newest) {
    facts->newest = time;
    facts->newest_at = number;
  }
  if (facts->oldest_at < 0 || time < facts->oldest) {
    facts->oldest = time;
    facts->oldest_at = number;
  }
}

// Reads records that are not compressed, in far fewer steps than those of RecordFrames, and cannot
// say what is wrong with one. Numbers stay in zigzag form: 2n for n >= 0, and 1 for -1.
class PlainWalk {
 public:
  explicit PlainWalk(std::string_view payload)
      : at_(reinterpret_cast<const uint8_t*>(payload.data())), end_(at_ + payload.size()) {}

  // nullopt: something is malformed.
  std::optional<RecordFacts> Survey(int32_t count, WallMillis base_time) {
    RecordFacts facts;
    int32_t number = 0;
    const uint8_t* const end = end_;
    if (end - at_ > kSlack) {
      end_ = end - kSlack;
      for (const uint8_t* begin = at_; number < count; ++number, begin = at_) {
        if (TakeRecord</*kHasSlack=*/true>(number, base_time, &facts)) continue;
        at_ = begin;
        break;
      }
      end_ = end;
    }
    for (; number < count; ++number) {
      if (!TakeRecord</*kHasSlack=*/false>(number, base_time, &facts)) return std::nullopt;
    }
    return at_ == end_ ? std::optional(facts) : std::nullopt;
  }

 private:
  // More than is read between two looks at end_. With so many bytes behind end_, numbers are read
  // without a look.
  static constexpr ptrdiff_t kSlack = 32;
  static constexpr uint64_t kNull = 1;

  template <bool kHasSlack>
  [[gnu::always_inline]] bool TakeNumber(int max_length, uint64_t* value) {
    if (!kHasSlack && at_ >= end_) return false;
    *value = *at_++;
    if (*value < 0x80) [[likely]] {
      return true;
    }
    if (!kHasSlack && at_ >= end_) return false;
    *value += (uint64_t{*at_++} << 7) - 0x80;
    if (*value < 0x4000) [[likely]] {
      return true;
    }
    *value -= 0x4000;
    for (int i = 2; i < max_length && at_ < end_; ++i) {
      const uint64_t byte = *at_++;
      *value |= (byte & 0x7f) << (7 * i);
      if (byte < 0x80) return true;
    }
    return false;
  }

  [[gnu::always_inline]] bool Skip(uint64_t length) {
    if (length % 2 != 0 || static_cast<ptrdiff_t>(length / 2) > end_ - at_) return false;
    at_ += length / 2;
    return true;
  }

  template <bool kHasSlack>
  [[gnu::always_inline]] bool SkipBytesOrNull(uint64_t* length) {
    return TakeNumber<kHasSlack>(kVarint32Bytes, length) && (*length == kNull || Skip(*length));
  }

  [[gnu::always_inline]] bool SkipHeaders(uint64_t count) {
    for (uint64_t length = 0; count > 1; count -= 2) {
      if (!TakeNumber<false>(kVarint32Bytes, &length) || !Skip(length)) return false;
      if (!SkipBytesOrNull<false>(&length)) return false;
    }
    return count == 0;
  }

  template <bool kHasSlack>
  [[gnu::always_inline]] bool TakeRecord(int32_t number, WallMillis base_time, RecordFacts* facts) {
    uint64_t size = 0;
    uint64_t time = 0;
    uint64_t offset = 0;
    uint64_t key = 0;
    uint64_t value = 0;
    uint64_t headers = 0;
    if (!TakeNumber<kHasSlack>(kVarint32Bytes, &size) || at_ >= end_) return false;
    const uint8_t* const begin = at_++;  // its attributes
    const bool is_whole =
        TakeNumber<kHasSlack>(kVarint64Bytes, &time) &&
        TakeNumber<kHasSlack>(kVarint32Bytes, &offset) &&
        offset == 2 * static_cast<uint64_t>(number) && SkipBytesOrNull<kHasSlack>(&key) &&
        SkipBytesOrNull<kHasSlack>(&value) && TakeNumber<kHasSlack>(kVarint32Bytes, &headers) &&
        (headers == 0 || SkipHeaders(headers)) && size == 2 * static_cast<uint64_t>(at_ - begin);
    if (!is_whole) return false;
    NoteRecord(number, TimeAt(base_time, FromZigzag(time)), key != kNull, facts);
    return true;
  }

  const uint8_t* at_;
  const uint8_t* end_;
};

}  // namespace

RecordFrames::RecordFrames(const RecordBatchView& batch, int64_t max_bytes)
    : batch_(batch), max_bytes_(max_bytes), left_(batch.record_count()) {
  auto source = Decompressor::Make(batch.codec(), batch.payload());
  if (source.ok()) {
    source_ = *std::move(source);
  } else {
    status_ = source.status();
  }
}

bool RecordFrames::Fail(absl::Status why) {
  if (status_.ok()) status_ = std::move(why);
  return false;
}

bool RecordFrames::Malformed(const char* what) {
  return Fail(absl::DataLossError(absl::StrFormat("record %d of %d is malformed: %s",
                                                  batch_.record_count() - left_,
                                                  batch_.record_count(), what)));
}

bool RecordFrames::Refill() {
  before_ += static_cast<int64_t>(piece_.size());
  piece_ = {};
  at_ = nullptr;
  if (before_ >= max_bytes_) {
    return Fail(absl::ResourceExhaustedError("more records than were to be looked at"));
  }
  absl::StatusOr<std::string_view> next = source_->Next();
  if (!next.ok()) return Fail(next.status());
  piece_ = *next;
  at_ = piece_.data();
  return !piece_.empty();
}

inline bool RecordFrames::TakeByte(uint8_t* byte) {
  if (at_ == piece_.data() + piece_.size() && !Refill()) return false;
  *byte = static_cast<uint8_t>(*at_++);
  return true;
}

inline bool RecordFrames::TakeVarint(int max_length, int64_t* value) {
  uint64_t v = 0;
  for (int i = 0; i < max_length; ++i) {
    uint8_t byte = 0;
    if (!TakeByte(&byte)) return false;
    v |= static_cast<uint64_t>(byte & 0x7f) << (7 * i);
    if ((byte & 0x80) == 0) {
      *value = FromZigzag(v);
      return true;
    }
  }
  return false;
}

bool RecordFrames::Skip(int64_t count) {
  while (true) {
    const int64_t here = piece_.data() + piece_.size() - at_;
    if (count <= here) {
      at_ += count;
      return true;
    }
    count -= here;
    if (!Refill()) return false;
  }
}

inline bool RecordFrames::SkipBytes(int64_t end, bool* null) {
  int64_t length = 0;
  if (!TakeVarint(kVarint32Bytes, &length) || length < -1) return false;
  *null = length == -1;
  if (*null) return true;
  return length <= end - position() && Skip(length);
}

bool RecordFrames::TakeHeaders(int64_t end) {
  int64_t count = 0;
  // A header takes at least two bytes.
  if (!TakeVarint(kVarint32Bytes, &count) || count < 0 || count > (end - position()) / 2) {
    return false;
  }
  for (int64_t i = 0; i < count; ++i) {
    bool null = false;
    if (!SkipBytes(end, &null) || null) return false;  // a key is never null
    if (!SkipBytes(end, &null)) return false;
  }
  return true;
}

bool RecordFrames::AtEnd() {
  if (at_ != piece_.data() + piece_.size() || Refill()) return Malformed("bytes follow the last");
  return false;
}

bool RecordFrames::Next() {
  if (!status_.ok()) return false;
  if (left_ <= 0) return AtEnd();
  int64_t size = 0;
  if (!TakeVarint(kVarint32Bytes, &size) || size < 1) return Malformed("its size");
  const int64_t end = position() + size;
  uint8_t attributes = 0;
  int64_t time = 0;
  int64_t offset = 0;
  if (!TakeByte(&attributes) || !TakeVarint(kVarint64Bytes, &time) ||
      !TakeVarint(kVarint32Bytes, &offset)) {
    return Malformed("its time or offset");
  }
  if (offset < 0 || offset > batch_.last_offset_delta()) return Malformed("offset outside");
  bool null_key = false;
  bool null_value = false;
  if (!SkipBytes(end, &null_key)) return Malformed("its key");
  if (!SkipBytes(end, &null_value)) return Malformed("its value");
  if (!TakeHeaders(end)) return Malformed("its headers");
  if (position() != end) return Malformed("its parts do not fill its size");
  offset_delta_ = static_cast<int32_t>(offset);
  timestamp_ = TimeAt(batch_.base_timestamp(), time);
  has_key_ = !null_key;
  --left_;
  return true;
}

absl::StatusOr<RecordFacts> SurveyRecords(const RecordBatchView& batch, int64_t max_bytes) {
  const bool is_plain = batch.codec() == CompressionCodec::kNone &&
                        std::ssize(batch.payload()) < max_bytes &&
                        batch.record_count() <= int64_t{batch.last_offset_delta()} + 1;
  if (is_plain) {
    const std::optional<RecordFacts> facts =
        PlainWalk(batch.payload()).Survey(batch.record_count(), batch.base_timestamp());
    if (facts.has_value()) return *facts;
  }
  return SurveyFrames(batch, max_bytes);
}

absl::StatusOr<RecordFacts> SurveyFrames(const RecordBatchView& batch, int64_t max_bytes) {
  RecordFacts facts;
  RecordFrames frames(batch, max_bytes);
  for (int32_t i = 0; frames.Next(); ++i) {
    if (frames.offset_delta() != i) {
      return absl::DataLossError(absl::StrFormat("record %d of a batch has the offset of record %d",
                                                 i, frames.offset_delta()));
    }
    NoteRecord(i, frames.timestamp(), frames.has_key(), &facts);
  }
  Q_RETURN_IF_ERROR(frames.status());
  return facts;
}

}  // namespace quorate
