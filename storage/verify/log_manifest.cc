#include "storage/verify/log_manifest.h"

#include <utility>

#include "base/byte_order.h"
#include "base/crc32c.h"

namespace quorate {
namespace {

constexpr size_t kManifestHeaderBytes = 2 + 16 + 3 * 8 + 4;
constexpr size_t kManifestEntryBytes = 3 * 8 + 4;

}  // namespace

std::string LogManifest::Serialize() const {
  std::string bytes;
  AppendBe16(&bytes, 0);
  bytes.append(topic_id.bytes().begin(), topic_id.bytes().end());
  AppendBe64(&bytes, note_sequence);
  AppendBe64(&bytes, gaps_to.value());
  AppendBe64(&bytes, purged_to.value());
  AppendBe32(&bytes, static_cast<int32_t>(segments.size()));
  for (const auto& [base, entry] : segments) {
    AppendBe64(&bytes, base.value());
    AppendBe64(&bytes, entry.end.value());
    AppendBe64(&bytes, entry.size);
    AppendBe32(&bytes, static_cast<int32_t>(entry.aborted_crc));
  }
  bytes += epochs.Serialize();
  AppendBe32(&bytes, static_cast<int32_t>(Crc32c(bytes)));
  return bytes;
}

std::optional<LogManifest> LogManifest::Parse(std::string_view bytes) {
  if (bytes.size() < kManifestHeaderBytes + sizeof(uint32_t)) return std::nullopt;
  const auto crc = static_cast<uint32_t>(LoadBe32(&bytes[bytes.size() - sizeof(uint32_t)]));
  bytes.remove_suffix(sizeof(uint32_t));
  if (crc != Crc32c(bytes) || LoadBe16(bytes.data()) != 0) return std::nullopt;
  LogManifest manifest;
  manifest.topic_id = Uuid::FromBytes(bytes.substr(2, 16));
  manifest.note_sequence = LoadBe64(&bytes[18]);
  manifest.gaps_to = Offset(LoadBe64(&bytes[26]));
  manifest.purged_to = Offset(LoadBe64(&bytes[34]));
  const auto count = static_cast<uint32_t>(LoadBe32(&bytes[42]));
  bytes.remove_prefix(kManifestHeaderBytes);
  if (count > bytes.size() / kManifestEntryBytes) return std::nullopt;
  for (uint32_t i = 0; i < count; ++i, bytes.remove_prefix(kManifestEntryBytes)) {
    manifest.segments[Offset(LoadBe64(bytes.data()))] = {
        Offset(LoadBe64(&bytes[8])), LoadBe64(&bytes[16]),
        static_cast<uint32_t>(LoadBe32(&bytes[24]))};
  }
  absl::StatusOr<LeaderEpochCache> epochs = LeaderEpochCache::Parse(bytes);
  if (!epochs.ok()) return std::nullopt;
  manifest.epochs = *std::move(epochs);
  return manifest;
}

}  // namespace quorate
