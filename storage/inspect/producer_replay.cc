#include "storage/inspect/producer_replay.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/segment.h"
#include "storage/transaction_index.h"

namespace quorate {

ProducerReplay::ProducerReplay(FileSystem* files, const StoredLog* log,
                               std::vector<LogFinding>* findings)
    : files_(files), log_(*log), findings_(findings) {
  for (auto name = log_.names.rbegin(); name != log_.names.rend(); ++name) {
    if (const auto offset = ParseSegmentFileName(*name, ".snapshot")) snapshots_.push_back(*offset);
  }
}

absl::Status ProducerReplay::Begin(Offset segment) {
  segment_ = segment;
  indexed_.clear();
  aborted_.clear();
  index_error_.clear();
  Q_RETURN_IF_ERROR(PassSnapshots(segment));
  const std::string name = SegmentFileName(segment, ".txnindex");
  if (!log_.names.contains(name)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const std::string bytes, files_->ReadFile(log_.PathOf(name), INT32_MAX));
  absl::StatusOr<std::vector<AbortedTransaction>> parsed = ParseAborted(bytes);
  index_error_ = std::string(parsed.status().message());
  if (parsed.ok()) indexed_ = *std::move(parsed);
  return absl::OkStatus();
}

absl::Status ProducerReplay::Add(const RecordBatchView& batch, Offset offset) {
  Q_RETURN_IF_ERROR(PassSnapshots(offset));
  has_batches_ = true;
  if (!batch.has_producer_id()) return absl::OkStatus();
  const std::optional<DecidedTransaction> decided =
      table_.Update(batch, offset, batch.max_timestamp(), log_.gaps_to > Offset(0));
  if (decided && decided->aborted) {
    aborted_.push_back({decided->producer_id, decided->first_offset, decided->last_offset,
                        decided->last_stable_offset});
  }
  return absl::OkStatus();
}

absl::Status ProducerReplay::End(Offset end, bool is_whole) {
  if (is_whole) CompareAborted();
  return PassSnapshots(end);
}

void ProducerReplay::CompareAborted() {
  std::string wrong = index_error_;
  std::map<Offset, AbortedTransaction> left;  // by marker
  for (const AbortedTransaction& one : indexed_) left[one.last_offset] = one;
  // Records before the first segment, or before the end of a compaction, may be gone.
  const Offset known_from = std::max(*log_.segments.begin(), log_.gaps_to);
  const auto differs = [&wrong](const AbortedTransaction& one, const char* how) {
    if (!wrong.empty()) return;
    wrong = absl::StrFormat(
        "it %s a transaction of producer %d that is aborted from offset %d to %d", how,
        one.producer_id.value(), one.first_offset.value(), one.last_offset.value());
  };
  for (const AbortedTransaction& one : aborted_) {
    const auto found = left.extract(one.last_offset);
    const bool fits = !found.empty() && found.mapped().producer_id == one.producer_id &&
                      (found.mapped().first_offset == one.first_offset ||
                       found.mapped().first_offset < std::min(known_from, one.first_offset));
    if (!fits) differs(one, "lacks");
  }
  for (const auto& [marker, one] : left) {
    if (one.first_offset >= known_from) differs(one, "alone has");
  }
  if (wrong.empty()) return;
  findings_->push_back({SegmentFileName(segment_, ".txnindex"), wrong, LogFinding::Cure::kReplace,
                        SerializeAborted(aborted_)});
}

std::string ProducerReplay::Disagreement(const ProducerStateTable& snapshot) const {
  for (const auto& [id, entry] : table_.entries()) {
    if (entry.batch_count == 0 || entry.last_offset() < log_.gaps_to) continue;
    const ProducerEntry* const noted = snapshot.Find(id);
    const bool is_open = entry.transaction_first_offset != kNoOffset;
    // A silent producer is forgotten, unless its transaction is open.
    const bool fits =
        noted == nullptr
            ? !is_open
            : is_open == (noted->transaction_first_offset != kNoOffset) &&
                  (noted->batch_count == 0 || noted->last_offset() == entry.last_offset());
    if (!fits)
      return absl::StrFormat("it has another state of producer %d than the log", id.value());
  }
  return {};
}

absl::Status ProducerReplay::PassSnapshots(Offset offset) {
  for (; !snapshots_.empty() && snapshots_.back() <= offset; snapshots_.pop_back()) {
    const Offset at = snapshots_.back();
    if (at < *log_.segments.begin() || !log_.WasFlushed(at)) continue;
    const std::string name = SegmentFileName(at, ".snapshot");
    Q_ASSIGN_OR_RETURN(const std::string bytes, files_->ReadFile(log_.PathOf(name), INT32_MAX));
    absl::StatusOr<ProducerStateTable> snapshot = ProducerStateTable::Parse(bytes);
    const std::string wrong =
        snapshot.ok() ? Disagreement(*snapshot) : std::string(snapshot.status().message());
    if (!wrong.empty()) {
      findings_->push_back({name, wrong, LogFinding::Cure::kRemove});
    } else if (!has_batches_ || at <= log_.gaps_to) {
      table_ = *std::move(snapshot);  // it knows of batches that are gone
    }
  }
  return absl::OkStatus();
}

}  // namespace quorate
