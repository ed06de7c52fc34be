#include "storage/offset_checkpoint_file.h"

#include "absl/strings/str_format.h"
#include "base/crc32c.h"
#include "storage/checkpoint_text.h"

namespace quorate {
namespace {

// No topic can have this name.
constexpr std::string_view kChecksumEntry = "#crc32c=";

std::string ChecksumLineFor(std::string_view before) {
  return absl::StrFormat("%s%08x 00 0", kChecksumEntry, Crc32c(before));
}

}  // namespace

absl::StatusOr<OffsetCheckpointFile::Offsets> OffsetCheckpointFile::Read(bool verifies) const {
  absl::StatusOr<std::string> text = file_system_->ReadFile(path_);
  if (absl::IsNotFound(text.status())) return Offsets();
  if (!text.ok()) return text.status();
  absl::StatusOr<std::vector<std::string_view>> lines = CheckpointLines(*text);
  if (!lines.ok()) {
    return absl::DataLossError(
        absl::StrFormat("%s: %s", path_, std::string(lines.status().message())));
  }
  Offsets offsets;
  bool is_verified = false;
  for (std::string_view line : *lines) {
    if (line.starts_with(kChecksumEntry)) {
      // A release that knows no checksum carries the entry over, but writes its partition as "0".
      if (!verifies || line.ends_with(" 0 0")) continue;
      is_verified = line == ChecksumLineFor(std::string_view(text->c_str(), line.data()));
      if (is_verified) continue;
      return absl::DataLossError(absl::StrFormat("%s: wrong checksum", path_));
    }
    int64_t offset = 0;
    int64_t partition = 0;
    if (!TakeLastNumber(&line, &offset) || !TakeLastNumber(&line, &partition) || line.empty() ||
        partition < 0 || partition > INT32_MAX || offset < 0) {
      return absl::DataLossError(absl::StrFormat("%s: malformed line", path_));
    }
    offsets.insert_or_assign(offsets.end(),
                             {std::string(line), PartitionIndex(static_cast<int32_t>(partition))},
                             Offset(offset));
  }
  // Quorate's own entries prove something about the others, which an edit may have changed.
  if (!is_verified && verifies)
    std::erase_if(offsets, [](const auto& entry) { return entry.first.first.starts_with('#'); });
  return offsets;
}

std::string OffsetCheckpointFile::TextOf(const Offsets& offsets) {
  std::string text = absl::StrFormat("0\n%d\n", offsets.size() + 1);
  for (const auto& [key, offset] : offsets) {
    absl::StrAppendFormat(&text, "%s %d %d\n", key.first, key.second.value(), offset.value());
  }
  return text + ChecksumLineFor(text) + "\n";
}

absl::Status OffsetCheckpointFile::Write(const Offsets& offsets) const {
  return file_system_->WriteFileAtomically(path_, TextOf(offsets));
}

}  // namespace quorate
