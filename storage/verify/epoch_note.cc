#include "storage/verify/epoch_note.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>

#include "base/byte_order.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr int64_t kEpochNoteAt = 1536;
constexpr size_t kEpochNoteHeaderBytes = 8 + 4;
constexpr size_t kEpochNoteEntryBytes = 4 + 8;
constexpr size_t kEpochNoteCrcAt =
    kEpochNoteHeaderBytes + EpochNote::kMaxEpochs * kEpochNoteEntryBytes;

}  // namespace

absl::Status EpochNote::Load(std::optional<int64_t> manifest_sequence) {
  QCHECK(epochs_.empty());
  sequence_ = manifest_sequence.value_or(0);
  if (!mark_->is_open()) return absl::OkStatus();
  std::array<char, kEpochNoteCrcAt + sizeof(uint32_t)> bytes;
  Q_ASSIGN_OR_RETURN(const size_t length,
                     mark_->file().ReadAt(kEpochNoteAt, bytes.data(), bytes.size()));
  const std::string_view covered(bytes.data(), kEpochNoteCrcAt);
  if (length < bytes.size() ||
      static_cast<uint32_t>(LoadBe32(&bytes[kEpochNoteCrcAt])) != Crc32c(covered)) {
    // A torn note may have had newer epochs than the manifest, of records that a replay restored.
    if (length > 0 && manifest_sequence.has_value()) ++sequence_;
    return absl::OkStatus();
  }
  const int64_t stored = LoadBe64(bytes.data());
  const auto count = static_cast<uint32_t>(LoadBe32(&bytes[8]));
  if (stored < sequence_ || count > kMaxEpochs) return absl::OkStatus();
  if (!manifest_sequence.has_value()) {
    sequence_ = stored + 1;  // The next manifest outranks this note.
    return absl::OkStatus();
  }
  sequence_ = stored;
  for (size_t i = 0; i < count; ++i) {
    const char* const entry = &bytes[kEpochNoteHeaderBytes + i * kEpochNoteEntryBytes];
    epochs_.Assign(LeaderEpoch(LoadBe32(entry)), Offset(LoadBe64(entry + 4)));
  }
  return absl::OkStatus();
}

absl::Status EpochNote::Write(const LeaderEpochCache& epochs) {
  QCHECK(mark_->enabled());
  epochs_.Clear();
  const auto latest =
      std::span(epochs.entries()).last(std::min(kMaxEpochs, epochs.entries().size()));
  std::string bytes;
  AppendBe64(&bytes, ++sequence_);
  AppendBe32(&bytes, static_cast<int32_t>(latest.size()));
  for (const EpochStart& entry : latest) {
    AppendBe32(&bytes, entry.epoch.value());
    AppendBe64(&bytes, entry.start_offset.value());
  }
  bytes.resize(kEpochNoteCrcAt);
  AppendBe32(&bytes, static_cast<int32_t>(Crc32c(bytes)));
  const bool was_open = mark_->is_open();
  Q_RETURN_IF_ERROR(mark_->Open());
  Q_RETURN_IF_ERROR(mark_->file().WriteAt(kEpochNoteAt, std::array{std::string_view(bytes)}));
  if (!was_open) mark_->Close();
  for (const EpochStart& entry : latest) epochs_.Assign(entry.epoch, entry.start_offset);
  return absl::OkStatus();
}

}  // namespace quorate
