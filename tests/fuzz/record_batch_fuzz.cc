// Fuzzes what a broker does with a batch before and after it is stored: the checks of a leader, the
// walk by frames, the records themselves. The CRC is made to fit, or nothing would come past it.
#include <string>

#include "base/byte_order.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_frames.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

constexpr size_t kCrcAt = 17;
constexpr size_t kCrcEnd = 21;  // where the bytes begin that it covers
constexpr int64_t kMostBytes = 1 << 20;

// Batches that decompress to the same records by both readers.
void Walk(const RecordBatchView& batch) {
  int64_t frames = 0;
  RecordFrames walk(batch, kMostBytes);
  while (walk.Next()) ++frames;
  int64_t records = 0;
  auto iterator = RecordIterator::Open(batch, kMostBytes);
  absl::Status status = iterator.status();
  while (status.ok()) {
    const auto record = iterator->Next();
    status = record.status();
    if (!status.ok() || !*record) break;
    QCHECK_GE((*record)->offset, batch.base_offset());
    ++records;
  }
  if (walk.status().ok() && status.ok()) QCHECK_EQ(frames, records);
  QCHECK(SurveyRecords(batch, kMostBytes) == SurveyFrames(batch, kMostBytes));
  if (batch.is_control()) ControlTypeOf(batch).status().IgnoreError();
}

void Fuzz(std::string_view input) {
  if (input.empty()) return;
  const BatchOrigin origin{.compacted_allowed = (input[0] & 1) != 0};
  std::string bytes(input.substr(1));
  const auto first = RecordBatchView::Parse(bytes);
  if (first.ok()) {
    const std::string_view covered = first->bytes().substr(kCrcEnd);
    StoreBe32(bytes.data() + kCrcAt, static_cast<int32_t>(Crc32c(covered)));
  }
  const auto batches = ValidateBatches(bytes, BatchLimits{}, origin);
  if (!batches.ok()) return;
  for (const RecordBatchView& batch : *batches) Walk(batch);
}

}  // namespace
}  // namespace quorate

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  quorate::Fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
