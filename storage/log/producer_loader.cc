#include "storage/log/producer_loader.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/read_back.h"

namespace quorate {
namespace {

// With a guessed outcome, consumers would read aborted records or miss committed ones.
absl::Status CheckEndsNoTransaction(const LogState& log, const CorruptRange& range) {
  const std::optional<Offset> open = log.producers.table().FirstOpenTransaction();
  if (!range.may_have_marker || !open.has_value()) return absl::OkStatus();
  return DamageError(absl::StrFormat("%s; the marker of the transaction at offset %d may be there",
                                     range.description, open->value()));
}

absl::Status ReplayProducers(LogState& log, Offset from, Offset rebuild_from,
                             std::span<const CorruptRange> corrupt) {
  auto it = log.segments.Holding(from);
  for (; it != log.segments.end(); ++it) {
    Segment& segment = *it->second;
    if (segment.base() > from && segment.base() >= rebuild_from) {
      log.snapshots.pending[segment.base()] = log.producers.table().Serialize();
    }
    int64_t position = 0;
    if (from > segment.base()) {
      if (from >= segment.end()) continue;  // the snapshot was taken at its end
      Q_ASSIGN_OR_RETURN(const BatchFacts first,
                         segment.BatchHolding(from, log.marks.get().gaps_to));
      position = first.position;
    }
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment.OpenFile());
    BatchReader reader(file, position, segment.size(), kReadBackChunk);
    // A corrupt header could hide a transaction. What was read back is verified already.
    const bool verifies = log.verifier != nullptr && segment.base() < rebuild_from;
    while (true) {
      Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(/*whole=*/verifies));
      if (!corrupt.empty() && corrupt.front().segment == segment.base() &&
          corrupt.front().begin == reader.position()) {
        Q_RETURN_IF_ERROR(CheckEndsNoTransaction(log, corrupt.front()));
        reader = BatchReader(file, corrupt.front().end, segment.size(), kReadBackChunk);
        corrupt = corrupt.subspan(1);
        continue;
      }
      if (found == BatchReader::Found::kBad && !log.topic_id.is_zero()) {
        // What follows cannot be found, and a producer that is forgotten may write twice.
        return NoBatch(*file, reader);
      }
      if (found != BatchReader::Found::kBatch) break;
      if (verifies && reader.batch().next_offset() > log.bounds.start &&
          !reader.batch().VerifyCrc()) {
        return DamageError(
            absl::StrFormat("%s: wrong CRC at byte %d", file->path(), reader.position()));
      }
      if (!reader.batch().has_producer_id()) continue;
      if (reader.batch().is_control()) Q_RETURN_IF_ERROR(reader.LoadWhole());
      const std::optional<DecidedTransaction> decided = log.producers.Update(
          reader.batch(), reader.batch().base_offset(), reader.batch().max_timestamp(),
          /*from_compacted=*/log.marks.get().gaps_to > Offset(0));
      if (decided.has_value()) {
        log.producers.NoteDecided(*decided);
        if (segment.base() >= rebuild_from) log.IndexDecided(*decided, &segment);
      }
    }
    segment.CloseIdle();
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status LoadProducers(LogState& log, Offset newest, Offset rebuild_from,
                           std::span<const CorruptRange> corrupt) {
  const bool recovering = rebuild_from != Offset(INT64_MAX);
  Offset from = log.segments.begin()->first;
  log.producers.Clear(/*has_past=*/from > Offset(0));
  // Snapshots above `newest` stand for records that may be gone.
  while (!log.snapshots.written.empty() && *log.snapshots.written.rbegin() > newest) {
    Q_RETURN_IF_ERROR(log.file_system->Remove(
        log.PathOf(SegmentFileName(*log.snapshots.written.rbegin(), ".snapshot"))));
    log.snapshots.written.erase(std::prev(log.snapshots.written.end()));
    log.directories_to_sync.push_back(log.directory);
  }
  log.snapshots.pending.erase(log.snapshots.pending.upper_bound(newest),
                              log.snapshots.pending.end());
  for (Offset at = newest; at >= from; at = at - 1) {
    const auto pending = log.snapshots.pending.upper_bound(at);
    const auto written = log.snapshots.written.upper_bound(at);
    const Offset newest_pending =
        pending == log.snapshots.pending.begin() ? kNoOffset : std::prev(pending)->first;
    const Offset newest_written =
        written == log.snapshots.written.begin() ? kNoOffset : *std::prev(written);
    at = std::max(newest_pending, newest_written);
    if (at < from) break;
    if (recovering && !log.segments.all().contains(at)) continue;
    absl::StatusOr<std::string> bytes =
        newest_pending == at
            ? log.snapshots.pending.at(at)
            : log.file_system->ReadFile(log.PathOf(SegmentFileName(at, ".snapshot")));
    absl::StatusOr<ProducerStateTable> table =
        bytes.ok() ? ProducerStateTable::Parse(*bytes)
                   : absl::StatusOr<ProducerStateTable>(bytes.status());
    if (table.ok() && !BUGGIFY("storage.producers_rebuild", 0.2)) {
      log.producers.Load(*std::move(table));
      from = at;
      break;
    }
    LOG(WARNING) << log.directory << ": producer snapshot at " << at << ": " << table.status();
  }
  Q_RETURN_IF_ERROR(ReplayProducers(log, from, rebuild_from, corrupt));
  // An old snapshot may have some open that a compaction has taken the markers of.
  log.producers.EndTransactionsBelow(
      MUTANT("forget-open-transactions") ? Offset(INT64_MAX) : log.marks.get().purged_to);
  return absl::OkStatus();
}

}  // namespace quorate
