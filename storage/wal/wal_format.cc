#include "storage/wal/wal_format.h"

#include <algorithm>

#include "base/byte_order.h"
#include "base/check.h"
#include "base/crc32c.h"

namespace quorate {
namespace {

constexpr int16_t kWalStateVersion = 0;
constexpr size_t kWalStateHeaderBytes = 4 + 2 + 6 * 8;
constexpr size_t kWalEntryHeaderBytes = 51;
constexpr size_t kWalCrcBytes = 4;

}  // namespace

std::string WalFileName(int64_t generation) { return generation % 2 == 0 ? "wal.0" : "wal.1"; }

bool IsWalDataFile(std::string_view path) {
  return path.ends_with("/wal.0") || path.ends_with("/wal.1");
}

size_t WalEntryBytes(const WalEntry& entry, size_t batch_bytes) {
  return kWalEntryHeaderBytes + entry.log.size() + batch_bytes;
}

void StoreWalEntry(const WalEntry& entry, std::span<const std::string_view> pieces, char* out) {
  QCHECK_LE(entry.position, INT32_MAX);
  QCHECK_LE(entry.log.size(), size_t{INT16_MAX});
  size_t batch_bytes = 0;
  for (const std::string_view piece : pieces) batch_bytes += piece.size();
  std::array<char, kWalEntryHeaderBytes> header;
  StoreBe64(&header[0], static_cast<int64_t>(entry.stream));
  std::ranges::copy(entry.topic_id.bytes(), &header[8]);
  StoreBe64(&header[24], entry.segment.value());
  StoreBe32(&header[32], static_cast<int32_t>(entry.position));
  StoreBe32(&header[36], static_cast<int32_t>(batch_bytes));
  StoreBe16(&header[40], static_cast<int16_t>(entry.log.size()));
  header[42] = entry.is_first_segment ? 1 : 0;
  StoreBe64(&header[43], entry.flushed.value());
  out = std::copy(header.begin(), header.end(), out);
  out += entry.log.copy(out, entry.log.size());
  for (const std::string_view piece : pieces) out += piece.copy(out, piece.size());
}

std::optional<std::string_view> TakeWalEntry(std::string_view* entries, WalEntry* entry) {
  if (entries->size() < kWalEntryHeaderBytes) return std::nullopt;
  const char* const header = entries->data();
  const size_t batch_bytes = static_cast<uint32_t>(LoadBe32(header + 36));
  const size_t name_bytes = static_cast<uint16_t>(LoadBe16(header + 40));
  if (entries->size() - kWalEntryHeaderBytes < name_bytes + batch_bytes) return std::nullopt;
  entry->stream = static_cast<uint64_t>(LoadBe64(header));
  entry->topic_id = Uuid::FromBytes({header + 8, 16});
  entry->segment = Offset(LoadBe64(header + 24));
  entry->position = LoadBe32(header + 32);
  entry->is_first_segment = header[42] != 0;
  entry->flushed = Offset(LoadBe64(header + 43));
  entry->log = entries->substr(kWalEntryHeaderBytes, name_bytes);
  const std::string_view batches = entries->substr(kWalEntryHeaderBytes + name_bytes, batch_bytes);
  entries->remove_prefix(WalEntryBytes(*entry, batch_bytes));
  const bool is_name = !entry->log.empty() && entry->log.find('/') == std::string_view::npos;
  if (!is_name || entry->position < 0 || entry->segment < Offset(0)) return std::nullopt;
  return batches;
}

std::array<char, kWalGroupHeaderBytes> SealWalGroup(const WalGroupHeader& header,
                                                    std::span<const SharedBytes> entries) {
  QCHECK_GT(header.bytes, int64_t{kWalGroupHeaderBytes});
  QCHECK_LE(header.bytes, kWalMaxGroupBytes);
  QCHECK_EQ(header.position % kWalBlockBytes, 0);
  std::array<char, kWalGroupHeaderBytes> sealed;
  char* const bytes = sealed.data();
  StoreBe32(bytes + 4, static_cast<int32_t>(header.bytes));
  StoreBe64(bytes + 8, static_cast<int64_t>(header.nonce));
  StoreBe64(bytes + 16, header.generation);
  StoreBe64(bytes + 24, header.position);
  StoreBe64(bytes + 32, header.previous_bytes);
  uint32_t crc = Crc32c({bytes + kWalCrcBytes, sealed.size() - kWalCrcBytes});
  for (const SharedBytes& piece : entries) crc = Crc32cExtend(crc, piece.view());
  StoreBe32(bytes, static_cast<int32_t>(crc));
  return sealed;
}

std::optional<WalGroupHeader> ParseWalGroupHeader(std::string_view bytes) {
  if (bytes.size() < kWalGroupHeaderBytes) return std::nullopt;
  const char* const at = bytes.data();
  const WalGroupHeader header{.nonce = static_cast<uint64_t>(LoadBe64(at + 8)),
                              .generation = LoadBe64(at + 16),
                              .position = LoadBe64(at + 24),
                              .previous_bytes = LoadBe64(at + 32),
                              .bytes = LoadBe32(at + 4)};
  if (header.bytes <= int64_t{kWalGroupHeaderBytes} || header.bytes > kWalMaxGroupBytes)
    return std::nullopt;
  return header;
}

bool HasValidWalChecksum(std::string_view group) {
  return group.size() > kWalCrcBytes &&
         static_cast<uint32_t>(LoadBe32(group.data())) == Crc32c(group.substr(kWalCrcBytes));
}

std::string WalState::Serialize() const {
  std::string bytes(kWalCrcBytes, '\0');
  AppendBe16(&bytes, kWalStateVersion);
  AppendBe64(&bytes, static_cast<int64_t>(nonce));
  AppendBe64(&bytes, oldest);
  for (const int64_t synced : synced_bytes) AppendBe64(&bytes, synced);
  for (const int64_t size : file_bytes) AppendBe64(&bytes, size);
  for (const uint64_t stream : voided) AppendBe64(&bytes, static_cast<int64_t>(stream));
  const uint32_t crc = Crc32c(std::string_view(bytes).substr(kWalCrcBytes));
  StoreBe32(bytes.data(), static_cast<int32_t>(crc));
  return bytes;
}

std::optional<WalState> WalState::Parse(std::string_view bytes) {
  if (bytes.size() < kWalStateHeaderBytes || (bytes.size() - kWalStateHeaderBytes) % 8 != 0 ||
      !HasValidWalChecksum(bytes) || LoadBe16(bytes.data() + 4) != kWalStateVersion) {
    return std::nullopt;
  }
  WalState state;
  state.nonce = static_cast<uint64_t>(LoadBe64(bytes.data() + 6));
  state.oldest = LoadBe64(bytes.data() + 14);
  state.synced_bytes = {LoadBe64(bytes.data() + 22), LoadBe64(bytes.data() + 30)};
  state.file_bytes = {LoadBe64(bytes.data() + 38), LoadBe64(bytes.data() + 46)};
  for (size_t at = kWalStateHeaderBytes; at < bytes.size(); at += 8)
    state.voided.insert(static_cast<uint64_t>(LoadBe64(bytes.data() + at)));
  return state;
}

}  // namespace quorate
