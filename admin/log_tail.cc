#include "admin/log_tail.h"

#include <algorithm>

#include "admin/records.h"
#include "base/status_macros.h"

namespace quorate {

absl::Status ReadLogTail(BrokerChannel& leader, const PartitionName& partition, int64_t max_records,
                         LogTail* tail, int64_t* budget_bytes,
                         absl::FunctionRef<void(const RecordBatchView&, const Record&)> visit) {
  constexpr int32_t kTailFetchBytes = 1 << 20;
  constexpr size_t kMaxTailBatchBytes = 16 << 20;
  Q_ASSIGN_OR_RETURN(const int64_t begin, OffsetAt(leader, partition, kEarliest));
  Q_ASSIGN_OR_RETURN(const int64_t end, OffsetAt(leader, partition, kLatest));
  if (tail->next < 0) *tail = {std::max(begin, end - max_records), end - max_records > begin};
  int64_t& offset = tail->next;
  for (offset = std::max(offset, begin); offset < end;) {
    if (*budget_bytes <= 0) return absl::ResourceExhaustedError("the logs are too large to read");
    Q_ASSIGN_OR_RETURN(
        const FetchedPartition fetched,
        FetchRecords(leader, partition, offset, kTailFetchBytes, /*read_committed=*/false));
    const SharedBytes bytes = fetched.records.bytes();
    *budget_bytes -= static_cast<int64_t>(bytes.size());
    const int64_t before = offset;
    for (std::string_view rest = bytes.view(); !rest.empty();) {
      const auto batch = RecordBatchView::Parse(rest);
      if (!batch.ok()) break;  // A response may end in a part of one.
      rest.remove_prefix(batch->size_bytes());
      offset = std::max(offset, batch->next_offset().value());
      if (batch->is_control()) continue;
      Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(*batch, kMaxTailBatchBytes));
      Q_RETURN_IF_ERROR(ForEachRecord(records, [&](const Record& one) { visit(*batch, one); }));
    }
    if (offset == before) return absl::UnavailableError("the broker returns no records");
  }
  return absl::OkStatus();
}

}  // namespace quorate
