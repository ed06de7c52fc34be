#include "console/web/message_stretch.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

// What a batch may decompress to: more than brokers take, and little enough for a page.
constexpr size_t kMostDecompressed = 64 << 20;

std::optional<std::string> Copy(const std::optional<std::string_view>& bytes) {
  return bytes ? std::optional<std::string>(*bytes) : std::nullopt;
}

ShownMessage Show(const Record& record, Fate fate) {
  ShownMessage shown = {record.offset, record.timestamp, Copy(record.key), Copy(record.value), {},
                        fate};
  for (const RecordHeader& header : record.headers) {
    shown.headers.emplace_back(std::string(header.key), Copy(header.value));
  }
  return shown;
}

// `text` is in small letters. `buffer` saves an allocation for each record.
bool HasText(const Record& record, const std::string& text, std::string* buffer) {
  const auto has = [&](const std::optional<std::string_view>& bytes) {
    if (!bytes || bytes->size() < text.size()) return false;
    buffer->assign(*bytes);
    absl::AsciiStrToLower(buffer);
    return buffer->find(text) != std::string::npos;
  };
  return text.empty() || has(record.key) || has(record.value) ||
         std::ranges::any_of(record.headers, [&has](const RecordHeader& header) {
           return has(header.key) || has(header.value);
         });
}

// Follows which producers' transactions are aborted, from batch to batch.
class AbortedNow {
 public:
  explicit AbortedNow(const StretchTransactions& all) : all_(all), next_(all.aborted.begin()) {}

  Fate Of(const RecordBatchView& batch) {
    for (; next_ != all_.aborted.end() && next_->first < batch.next_offset(); ++next_) {
      now_.insert(next_->second);
    }
    if (batch.is_control()) now_.erase(batch.producer_id());  // the marker that ends it
    if (batch.base_offset() >= all_.stable_end) return Fate::kWaits;
    const bool aborted = batch.is_transactional() && now_.contains(batch.producer_id());
    return aborted ? Fate::kAborted : Fate::kRead;
  }

 private:
  const StretchTransactions& all_;
  std::multimap<Offset, ProducerId>::const_iterator next_;
  std::set<ProducerId> now_;
};

}  // namespace

MessageStretch::MessageStretch(Offset from, Offset end, size_t most, std::optional<std::string> key,
                               const std::string& text)
    : begin_(from),
      next_(from),
      end_(end),
      most_(most),
      key_(std::move(key)),
      text_(absl::AsciiStrToLower(text)) {}

absl::Status MessageStretch::Take(std::string_view batches,
                                  const StretchTransactions& transactions) {
  AbortedNow aborted(transactions);
  std::string buffer;
  while (!full() && batches.size() >= kBatchHeaderBytes) {
    const absl::StatusOr<RecordBatchView> header = RecordBatchView::ParseHeader(batches);
    if (!header.ok()) return absl::DataLossError(header.status().message());
    const auto size = static_cast<size_t>(header->size_bytes());
    if (size > batches.size()) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const RecordBatchView batch, RecordBatchView::Parse(batches));
    batches.remove_prefix(size);
    const Fate fate = aborted.Of(batch);
    if (!batch.is_control() && batch.record_count() > 0) {
      Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(batch, kMostDecompressed));
      while (true) {
        Q_ASSIGN_OR_RETURN(const std::optional<Record> record, records.Next());
        if (!record || record->offset >= end_) break;
        if (record->offset < next_) continue;
        next_ = record->offset + 1;
        if ((!key_ || record->key == *key_) && HasText(*record, text_, &buffer)) {
          messages_.push_back(Show(*record, fate));
        }
        if (messages_.size() >= most_) return absl::OkStatus();
      }
    }
    if (batch.next_offset() > next_) next_ = batch.next_offset();
  }
  return absl::OkStatus();
}

}  // namespace quorate
