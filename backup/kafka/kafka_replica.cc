#include "backup/kafka/kafka_replica.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/segment.h"

namespace quorate {
namespace {

constexpr size_t kKafkaPieceBytes = 1 << 20;

std::string SegmentPath(const StoredLog& log, Offset base) {
  return log.PathOf(SegmentFileName(base, ".log"));
}

// All formats have their length and their number in the same places.
absl::Status CheckMessageFormat(const File& file, int64_t position) {
  std::array<char, 17> head{};
  Q_ASSIGN_OR_RETURN(const size_t length, file.ReadAt(position, head.data(), head.size()));
  if (length < head.size() || LoadBe32(&head[8]) < 14 || (head[16] != 0 && head[16] != 1))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("%s has message format %d, and only 2 can be imported; delete those records "
                      "in Kafka, or mirror that topic",
                      file.path(), head[16]));
}

// Returns what is wrong where the valid batches end, or "". Unless `reads_all`, `take` gets only
// the header of a flushed batch.
absl::StatusOr<std::string> WalkKafkaSegment(
    FileSystem& files, const StoredLog& log, Offset base, bool reads_all,
    absl::FunctionRef<absl::Status(const RecordBatchView&)> take) {
  Q_ASSIGN_OR_RETURN(const auto file, files.Open(SegmentPath(log, base), OpenMode::kRead));
  Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
  BatchReader reader(file, 0, size, reads_all ? kKafkaPieceBytes : kScanChunk);
  for (Offset next = base;; next = reader.batch().next_offset()) {
    const bool is_whole = reads_all || !log.WasFlushed(next);
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(is_whole));
    if (found == BatchReader::Found::kEnd) return "";
    const bool is_bad = found == BatchReader::Found::kBad;
    if (is_bad && log.WasFlushed(next))
      Q_RETURN_IF_ERROR(CheckMessageFormat(*file, reader.position()));
    if (is_bad || (is_whole && !reader.batch().VerifyCrc()))
      return absl::StrFormat("%s is corrupt at position %d: %s", file->path(), reader.position(),
                             is_bad ? reader.bad() : "CRC mismatch");
    Q_RETURN_IF_ERROR(take(reader.batch()));
  }
}

}  // namespace

absl::StatusOr<KafkaReplica> KafkaReplica::Open(FileSystem& files, const std::string& path,
                                                const StoredDirectory& around) {
  KafkaReplica replica;
  Q_ASSIGN_OR_RETURN(replica.log, StoredLog::Read(&files, path, around));
  StoredLog& log = replica.log;
  for (const std::string& name : std::exchange(log.names, {})) {
    if (name.ends_with(".swap"))
      return absl::FailedPreconditionError(
          log.PathOf(name) +
          " is an unfinished segment swap; start that broker once, and stop it cleanly");
  }
  Offset scan_from{0};  // the last flushed segment that has batches
  for (const Offset base : log.segments) {
    Q_ASSIGN_OR_RETURN(const auto file, files.Open(SegmentPath(log, base), OpenMode::kRead));
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    Q_RETURN_IF_ERROR(CheckMessageFormat(*file, 0));
    replica.size_bytes += size;
    if (size > 0 && log.WasFlushed(base)) scan_from = base;
  }
  for (auto base = log.segments.lower_bound(scan_from); base != log.segments.end(); ++base) {
    replica.end = std::max(replica.end, *base);
    Q_ASSIGN_OR_RETURN(
        const std::string problem,
        WalkKafkaSegment(files, log, *base, /*reads_all=*/false, [&](const auto& batch) {
          replica.end = batch.next_offset();
          replica.last_epoch = batch.leader_epoch();
          return absl::OkStatus();
        }));
    if (problem.empty()) continue;
    if (log.WasFlushed(replica.end)) return absl::DataLossError(problem);
    replica.torn_tail = problem;  // Kafka would truncate it too
    break;
  }
  replica.end = std::max(replica.end, log.start);
  if (replica.end >= log.flushed) return replica;
  return absl::DataLossError(absl::StrFormat("%s ends at offset %d, below its recovery point %d",
                                             path, replica.end.value(), log.flushed.value()));
}

absl::Status KafkaReplica::Read(FileSystem& files, BatchSink take) const {
  std::string piece;
  const auto flush = [&] {
    return piece.empty() ? absl::OkStatus()
                         : take(SharedBytes::FromString(std::exchange(piece, {})));
  };
  Offset next = log.start;
  for (auto base = log.segments.begin(); base != log.segments.end() && *base < end; ++base) {
    Q_ASSIGN_OR_RETURN(
        const std::string problem,
        WalkKafkaSegment(files, log, *base, /*reads_all=*/true, [&](const auto& batch) {
          if (batch.next_offset() <= log.start || batch.base_offset() >= end)
            return absl::OkStatus();
          next = batch.next_offset();
          piece += batch.bytes();
          return piece.size() >= kKafkaPieceBytes ? flush() : absl::OkStatus();
        }));
    if (!problem.empty() && next < end)
      return absl::DataLossError(
          problem + "; to use another replica, rename that directory to end in -stray");
  }
  return flush();
}

absl::StatusOr<Offset> KafkaReplica::FindLastGap(FileSystem& files) const {
  Offset next = log.start;
  Offset gaps_to{0};
  for (auto base = log.segments.begin(); base != log.segments.end() && *base < end; ++base) {
    Q_RETURN_IF_ERROR(
        WalkKafkaSegment(files, log, *base, /*reads_all=*/false, [&](const auto& batch) {
          if (batch.base_offset() > next) gaps_to = batch.base_offset();
          next = std::max(next, batch.next_offset());
          return absl::OkStatus();
        }).status());
  }
  return next < end ? end : std::min(gaps_to, end);
}

}  // namespace quorate
