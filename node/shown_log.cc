#include "node/shown_log.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string_view>

#include "base/byte_order.h"
#include "base/status_macros.h"
#include "metadata/secrets.h"
#include "storage/batch_reader.h"
#include "storage/records/record_iterator.h"
#include "storage/sparse_index.h"

namespace quorate {
namespace {

constexpr size_t kReadBytes = 64 << 10;  // at least so many at once
// Leaders make no batches as long as this: what claims to be one is damage.
constexpr int64_t kMostBatchBytes = 64 << 20;

struct BatchRange {
  Offset first;
  Offset last;
};

// Of the batch at `position`, by its header; nullopt if there is none.
absl::StatusOr<std::optional<BatchRange>> RangeAt(const File& file, int64_t position) {
  char bytes[kBatchHeaderBytes];
  Q_ASSIGN_OR_RETURN(const size_t got, file.ReadAt(position, bytes, sizeof(bytes)));
  const auto header = RecordBatchView::ParseHeader({bytes, got});
  if (!header.ok()) return std::optional<BatchRange>();
  return std::optional(BatchRange{header->base_offset(), header->last_offset()});
}

// The last entry of a batch that begins at or before `position`. The log may cut the file
// meanwhile, so it is not mapped.
absl::StatusOr<std::optional<IndexEntry>> Lookup(const File& index, Offset base, int64_t position) {
  Q_ASSIGN_OR_RETURN(const int64_t size, index.Size());
  std::optional<IndexEntry> last;
  int64_t low = 0;
  for (int64_t high = size / static_cast<int64_t>(OffsetIndex::kEntryBytes); low < high;) {
    const int64_t middle = low + (high - low) / 2;
    char bytes[OffsetIndex::kEntryBytes];
    Q_ASSIGN_OR_RETURN(const size_t got, index.ReadAt(middle * static_cast<int64_t>(sizeof(bytes)),
                                                      bytes, sizeof(bytes)));
    if (got < sizeof(bytes)) return std::optional<IndexEntry>();
    const IndexEntry entry{base + LoadBe32(bytes), LoadBe32(bytes + 4)};
    if (entry.position <= position) {
      last = entry;
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return last;
}

// The last batch at or before `offset` that can be found without going through the file.
absl::StatusOr<BatchPlace> StartFor(const File& file, Offset begin, const File* index,
                                    BatchPlaces* places, int64_t offset) {
  const BatchPlace file_begin{0, begin};
  BatchPlace start = places->Before(file.path(), offset, file_begin);
  if (start.position > 0) {
    Q_ASSIGN_OR_RETURN(const auto range, RangeAt(file, start.position));
    if (!range || range->first != start.first) {  // the file was cut, and others follow
      places->Forget(file.path());
      start = file_begin;
    }
  }
  if (index == nullptr) return start;
  Q_ASSIGN_OR_RETURN(const std::optional<IndexEntry> entry, Lookup(*index, begin, offset));
  if (!entry || entry->position <= start.position) return start;
  Q_ASSIGN_OR_RETURN(const auto range, RangeAt(file, entry->position));
  if (range && range->last == entry->offset) start = {entry->position, range->first};
  return start;
}

// Blanks the secrets of a whole batch. False if it cannot be read.
bool BlankRecords(std::string* bytes) {
  const auto batch = RecordBatchView::Parse(*bytes);
  if (!batch.ok() || !batch->VerifyCrc()) return false;
  if (batch->is_control()) return true;  // of the quorum
  if (batch->codec() != CompressionCodec::kNone) return false;
  auto records = RecordIterator::Open(*batch);
  if (!records.ok()) return false;
  bool blanked = false;
  while (true) {
    const auto record = records->Next();
    if (!record.ok()) return false;
    if (!*record) break;
    if (!(*record)->value) continue;
    const std::string_view value = *(*record)->value;
    blanked |= BlankSecrets({bytes->data() + (value.data() - bytes->data()), value.size()});
  }
  if (blanked) StampPayload(bytes->data(), batch->payload(), CompressionCodec::kNone);
  return true;
}

}  // namespace

absl::StatusOr<std::string> ReadShownPiece(const std::shared_ptr<const File>& file, Offset begin,
                                           const std::shared_ptr<const File>& index,
                                           BatchPlaces* places, int64_t offset, size_t length) {
  Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
  if (offset >= size) return std::string();
  length = static_cast<size_t>(std::min(static_cast<int64_t>(length), size - offset));
  const int64_t end = offset + static_cast<int64_t>(length);
  std::string piece(length, '\0');
  const auto show = [&](int64_t position, std::string_view bytes) {
    const int64_t from = std::max(position, offset);
    const int64_t to = std::min(position + static_cast<int64_t>(bytes.size()), end);
    if (from >= to) return;
    std::memcpy(piece.data() + (from - offset), bytes.data() + (from - position),
                static_cast<size_t>(to - from));
  };

  Q_ASSIGN_OR_RETURN(BatchPlace at, StartFor(*file, begin, index.get(), places, offset));
  BatchReader reader(file, at.position, size, kReadBytes);
  while (at.position < end) {
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/false));
    if (found != BatchReader::Found::kBatch) {
      // Either the batch is not whole yet, or this is none.
      char bytes[kBatchHeaderBytes];
      Q_ASSIGN_OR_RETURN(const size_t got, file->ReadAt(at.position, bytes, sizeof(bytes)));
      const auto header = RecordBatchView::ParseHeader({bytes, got});
      const bool is_header = header.ok() && header->base_offset() == at.first;
      if (is_header || at.position == 0) show(at.position, {bytes, got});
      break;
    }
    const RecordBatchView& header = reader.batch();
    if (header.base_offset() != at.first) break;
    places->Note(file->path(), at);
    const BatchPlace next{at.position + header.size_bytes(), header.next_offset()};
    if (next.position > offset) {
      std::string batch(header.bytes().substr(0, kBatchHeaderBytes));
      if (header.size_bytes() <= kMostBatchBytes) {
        Q_RETURN_IF_ERROR(reader.LoadWhole());
        std::string whole(reader.batch().bytes());
        if (BlankRecords(&whole)) batch = std::move(whole);
      }
      show(at.position, batch);
    }
    at = next;
  }
  return piece;
}

}  // namespace quorate
