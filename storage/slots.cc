#include "storage/slots.h"

#include <span>

#include "base/byte_order.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr int64_t kStride = 512;  // what a disk writes in one piece
constexpr size_t kSequenceBytes = 8;
constexpr size_t kCrcBytes = 4;

}  // namespace

absl::StatusOr<std::string> Slots::Read() {
  std::string youngest;
  for (int place = 0; place < 2; ++place) {
    std::string buffer(kSequenceBytes + size_ + kCrcBytes, '\0');
    Q_ASSIGN_OR_RETURN(const size_t length,
                       file_->ReadAt(place * kStride, buffer.data(), buffer.size()));
    const std::string_view covered(buffer.data(), kSequenceBytes + size_);
    if (length < buffer.size() ||
        static_cast<uint32_t>(LoadBe32(&buffer[covered.size()])) != Crc32c(covered)) {
      continue;
    }
    const int64_t sequence = LoadBe64(buffer.data());
    if (sequence <= sequence_) continue;
    sequence_ = sequence;
    youngest = covered.substr(kSequenceBytes);
  }
  return youngest;
}

absl::Status Slots::Write(std::string_view bytes) {
  QCHECK_EQ(bytes.size(), size_);
  std::string slot;
  AppendBe64(&slot, ++sequence_);
  slot += bytes;
  AppendBe32(&slot, static_cast<int32_t>(Crc32c(slot)));
  const std::string_view piece = slot;
  return file_->WriteAt(sequence_ % 2 * kStride, std::span(&piece, 1));
}

}  // namespace quorate
