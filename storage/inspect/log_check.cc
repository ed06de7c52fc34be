#include "storage/inspect/log_check.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/status_macros.h"
#include "storage/compaction_marks.h"
#include "storage/inspect/epoch_check.h"
#include "storage/inspect/index_check.h"
#include "storage/inspect/producer_replay.h"
#include "storage/log_files.h"
#include "storage/records/record_batch_builder.h"
#include "storage/verify/log_manifest.h"
#include "storage/verify/segment_walk.h"

namespace quorate {
namespace {

using Cure = LogFinding::Cure;
using Piece = SegmentWalk::Piece;

// A batch without records that has the offsets [begin, end).
std::string EmptyBatch(Offset begin, Offset end, LeaderEpoch epoch) {
  RecordBatchBuilder builder({.base_offset = begin, .leader_epoch = epoch});
  builder.SkipOffsets(static_cast<int32_t>(end - begin - 1));
  builder.Add(kNoTimestamp, std::nullopt, std::nullopt);
  std::string header = builder.Build().substr(0, kBatchHeaderBytes);
  StampEmptied(header.data());
  StampPayload(header.data(), {}, CompressionCodec::kNone);
  return header;
}

// One check of one log.
class Checker {
 public:
  Checker(FileSystem* files, StoredLog log)
      : files_(files), log_(std::move(log)), producers_(files, &log_, &report_.findings) {}

  absl::StatusOr<LogReport> Run();

 private:
  // Bytes of the present segment that are no batch, or the place at which batches are missing.
  struct Hole {
    int64_t begin = 0;
    int64_t end = 0;
    std::string why;
  };

  absl::StatusOr<std::optional<std::string>> ReadIfThere(const std::string& name) const;
  absl::Status CheckTopicId();
  // `limit`: the base of the next segment.
  absl::Status CheckSegment(std::optional<Offset> limit);
  absl::Status WalkSegment(std::optional<Offset> limit, IndexCheck* indexes, Hole* tail);
  // The offset at which the batch truly begins; a finding if its header has another one.
  absl::StatusOr<Offset> OffsetOf(const Piece& piece, const SegmentWalk& walk,
                                  std::optional<Offset> limit);
  // The records from report_.end up to `end` should be in `hole`.
  absl::Status CloseHole(const Hole& hole, Offset end);
  // Batches that take the place of lost ones. Markers of aborts are known by the index.
  absl::StatusOr<std::string> Filling(const LostOffsets& lost);
  void CompareIndexes(const IndexCheck& indexes, bool is_sealed);

  FileSystem* const files_;
  const StoredLog log_;
  LogReport report_;  // its end is that of the batches so far
  EpochCheck epochs_;
  ProducerReplay producers_;
  LeaderEpochCache noted_epochs_;
  LeaderEpoch last_epoch_{0};
  Offset segment_{0};
  bool is_damaged_ = false;  // the present segment
  bool is_torn_ = false;     // a start cuts the log at report_.end
};

absl::StatusOr<std::optional<std::string>> Checker::ReadIfThere(const std::string& name) const {
  if (!log_.names.contains(name)) return std::nullopt;
  Q_ASSIGN_OR_RETURN(std::string bytes, files_->ReadFile(log_.PathOf(name), INT32_MAX));
  return bytes;
}

absl::Status Checker::CheckTopicId() {
  if (log_.is_metadata || log_.segments.empty() || !log_.WasFlushed(log_.start)) {
    return absl::OkStatus();
  }
  Q_ASSIGN_OR_RETURN(const auto text, ReadIfThere(kPartitionMetadataName));
  if (text && ParsePartitionMetadata(*text)) return absl::OkStatus();
  report_.findings.push_back(
      {kPartitionMetadataName,
       absl::StrFormat(
           "it is %s; copy it from another partition of the topic, or write the lines "
           "'version: 0' and 'topic_id: ID' with the id that 'quorate topic describe' shows",
           text ? "damaged" : "missing")});
  return absl::OkStatus();
}

absl::StatusOr<LogReport> Checker::Run() {
  report_.start = report_.end = log_.start;
  if (!log_.is_half_done.empty()) {
    report_.notes.push_back(log_.is_half_done + ", which a start finishes; it is not checked");
    return report_;
  }
  Q_RETURN_IF_ERROR(CheckTopicId());
  if (log_.has_bad_marks && log_.is_closed) {
    report_.findings.push_back(
        {kCompactionMarksName, "it is corrupt, so gaps in this log cannot be told from losses"});
  }
  Q_ASSIGN_OR_RETURN(auto checkpoint, ReadIfThere(kEpochCheckpointName));
  Q_ASSIGN_OR_RETURN(const auto stored, ReadIfThere(kManifestName));
  // Beside a manifest the checkpoint is not synced, so a power loss can tear it after a stop too.
  const std::optional<LogManifest> manifest = LogManifest::Parse(stored.value_or(""));
  if (manifest) {
    const std::string verified = manifest->epochs.Serialize();
    const auto is_same_or_unwritten = [](char found, char due) {
      return found == due || found == 0;
    };
    const bool is_at_most_torn =
        checkpoint &&
        std::ranges::mismatch(*checkpoint, verified, is_same_or_unwritten).in1 == checkpoint->end();
    if (!log_.is_closed || is_at_most_torn) checkpoint = verified;
  }
  noted_epochs_ = LeaderEpochCache::Parse(checkpoint.value_or("")).value_or(LeaderEpochCache());
  for (auto it = log_.segments.begin(); it != log_.segments.end() && !is_torn_; ++it) {
    segment_ = report_.end = *it;
    const auto next = std::next(it);
    Q_RETURN_IF_ERROR(
        CheckSegment(next == log_.segments.end() ? std::nullopt : std::optional(*next)));
  }
  for (LogFinding& finding : epochs_.Finish(log_, checkpoint)) {
    report_.findings.push_back(std::move(finding));
  }
  std::stable_sort(report_.findings.begin(), report_.findings.end(),
                   [](const auto& a, const auto& b) {
                     return std::tie(a.file, a.begin, a.end) < std::tie(b.file, b.begin, b.end);
                   });
  for (LogFinding& finding : report_.findings) {
    if (log_.is_metadata) finding.cure = Cure::kNone;
  }
  return std::move(report_);
}

absl::Status Checker::CheckSegment(std::optional<Offset> limit) {
  ++report_.segments;
  is_damaged_ = false;
  Q_RETURN_IF_ERROR(producers_.Begin(segment_));
  Q_ASSIGN_OR_RETURN(const auto offsets, ReadIfThere(SegmentFileName(segment_, ".index")));
  Q_ASSIGN_OR_RETURN(const auto times, ReadIfThere(SegmentFileName(segment_, ".timeindex")));
  IndexCheck indexes(segment_, offsets.value_or(""), times.value_or(""));
  Hole tail{0, 0, "the file is missing"};
  const bool is_there = log_.names.contains(SegmentFileName(segment_, ".log"));
  if (is_there) Q_RETURN_IF_ERROR(WalkSegment(limit, &indexes, &tail));
  const Offset end = limit.value_or(std::max(report_.end, log_.flushed));
  // Kafka's compaction leaves gaps between segments too.
  const bool ends_early = report_.end < end && !(limit && log_.gaps_to == Offset(INT64_MAX));
  if (!is_torn_ && (!is_there || tail.end > tail.begin || ends_early)) {
    Q_RETURN_IF_ERROR(CloseHole(tail, end));
  }
  // Indexes are written when a flush goes beyond the end of their segment.
  const bool is_final =
      !is_damaged_ && !is_torn_ && (log_.is_closed || (limit && *limit < log_.flushed));
  indexes.Finish(/*is_sealed=*/limit.has_value());
  if (is_final) CompareIndexes(indexes, limit.has_value());
  return producers_.End(report_.end, is_final);
}

absl::Status Checker::WalkSegment(std::optional<Offset> limit, IndexCheck* indexes, Hole* tail) {
  Q_ASSIGN_OR_RETURN(const auto file,
                     files_->Open(log_.PathOf(SegmentFileName(segment_, ".log")), OpenMode::kRead));
  Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
  if (size > INT32_MAX) return absl::OutOfRangeError(file->path() + " is larger than any segment");
  report_.bytes += size;
  *tail = {size, size, "the file ends early"};
  SegmentWalk walk(file, segment_, size);
  std::optional<Hole> hole;
  while (!is_torn_) {
    Q_ASSIGN_OR_RETURN(const std::optional<Piece> piece, walk.Next());
    if (!piece) break;
    if (piece->is_zeros && !hole && !limit && !log_.is_closed && report_.end >= log_.flushed) break;
    if (!piece->batch) {
      hole = {hole ? hole->begin : piece->begin, piece->end, hole ? hole->why : piece->why};
      continue;
    }
    const RecordBatchView& batch = *piece->batch;
    Offset offset = batch.base_offset();
    if (!hole) {
      Q_ASSIGN_OR_RETURN(offset, OffsetOf(*piece, walk, limit));
    }
    const int64_t count = int64_t{batch.last_offset_delta()} + 1;
    if (offset < report_.end || offset > limit.value_or(Offset(INT64_MAX)) - count ||
        offset - segment_ > INT32_MAX - count + 1) {
      hole = {hole ? hole->begin : piece->begin, piece->end,
              absl::StrFormat("a batch of offset %d does not belong here", offset.value())};
      continue;
    }
    if (!hole && offset > std::max(report_.end, log_.gaps_to)) {
      hole = {piece->begin, piece->begin, "batches are missing"};
    }
    if (hole) Q_RETURN_IF_ERROR(CloseHole(*std::exchange(hole, std::nullopt), offset));
    if (is_torn_) break;
    report_.end = offset + count;
    report_.records += batch.record_count();
    last_epoch_ = batch.leader_epoch();
    BatchFacts facts = BatchFacts::Of(batch, piece->begin);
    facts.base_offset = offset;
    facts.last_offset = report_.end - 1;
    indexes->Add(facts);
    epochs_.Add(last_epoch_, offset, report_.end - 1, segment_, piece->begin);
    Q_RETURN_IF_ERROR(producers_.Add(batch, offset));
  }
  if (hole) *tail = *hole;
  return absl::OkStatus();
}

absl::StatusOr<Offset> Checker::OffsetOf(const Piece& piece, const SegmentWalk& walk,
                                         std::optional<Offset> limit) {
  const Offset told = piece.batch->base_offset();
  if (told == report_.end || !log_.WasFlushed(report_.end)) return told;
  Q_ASSIGN_OR_RETURN(const std::optional<Offset> peeked, walk.PeekOffset());
  const Offset behind = peeked.value_or(limit.value_or(log_.flushed));
  if (behind != report_.end + piece.batch->last_offset_delta() + 1) return told;
  is_damaged_ = true;
  LogFinding finding{
      SegmentFileName(segment_, ".log"),
      absl::StrFormat("the batch of offset %d, at byte %d, says that it has offset %d",
                      report_.end.value(), piece.begin, told.value()),
      Cure::kEdit};
  AppendBe64(&finding.bytes, report_.end.value());
  finding.begin = piece.begin;
  finding.end = piece.begin + int64_t{sizeof(int64_t)};
  report_.findings.push_back(std::move(finding));
  return report_.end;
}

absl::Status Checker::CloseHole(const Hole& hole, Offset end) {
  const std::string file = SegmentFileName(segment_, ".log");
  if (!log_.WasFlushed(report_.end)) {
    is_torn_ = true;
    report_.notes.push_back(absl::StrFormat(
        "%s: nothing was flushed from offset %d on, and a start cuts the log there, at byte %d: %s",
        file, report_.end.value(), hole.begin, hole.why));
    return absl::OkStatus();
  }
  is_damaged_ = true;
  LogFinding finding{file, hole.why, Cure::kEdit, {}, hole.begin, hole.end};
  if (hole.end > hole.begin) {
    finding.what = absl::StrFormat("%d bytes from byte %d on are corrupt: %s",
                                   hole.end - hole.begin, hole.begin, hole.why);
  }
  if (end > report_.end) finding.lost = {report_.end, end};
  if (end - segment_ > INT32_MAX) {
    finding.cure = Cure::kNone;
    finding.what += "; the next offset is too far for one segment: is a file's name wrong?";
  } else if (finding.lost) {
    Q_ASSIGN_OR_RETURN(finding.bytes, Filling(*finding.lost));
    if (producers_.table().FirstOpenTransaction()) {
      finding.what += "; a transaction is open here, whose end may be lost too";
    }
  }
  report_.end = std::max(report_.end, end);
  report_.findings.push_back(std::move(finding));
  return absl::OkStatus();
}

absl::StatusOr<std::string> Checker::Filling(const LostOffsets& lost) {
  const auto epoch_at = [this](Offset offset) {
    return noted_epochs_.EpochAt(offset).value_or(last_epoch_);
  };
  std::map<Offset, const AbortedTransaction*> cuts = {{lost.end, nullptr}};
  for (const EpochStart& epoch : noted_epochs_.entries()) cuts.emplace(epoch.start_offset, nullptr);
  for (const AbortedTransaction& aborted : producers_.indexed())
    cuts[aborted.last_offset] = &aborted;
  std::string bytes;
  Offset next = lost.begin;
  for (auto cut = cuts.lower_bound(next); cut != cuts.upper_bound(lost.end); ++cut) {
    if (cut->first > next) bytes += EmptyBatch(next, cut->first, epoch_at(next));
    next = std::max(next, cut->first);
    const ProducerEntry* const producer = cut->second == nullptr || next == lost.end
                                              ? nullptr
                                              : producers_.table().Find(cut->second->producer_id);
    if (producer == nullptr) continue;
    std::string marker = BuildEndTransactionMarker(
        cut->second->producer_id, producer->epoch, /*commit=*/false,
        std::max(producer->coordinator_epoch, 0), producer->last_timestamp);
    PatchBatchHeader(marker.data(), next, epoch_at(next));
    Q_ASSIGN_OR_RETURN(const RecordBatchView batch, RecordBatchView::Parse(marker));
    Q_RETURN_IF_ERROR(producers_.Add(batch, next));
    bytes += marker;
    next = next + 1;
  }
  return bytes;
}

void Checker::CompareIndexes(const IndexCheck& indexes, bool is_sealed) {
  for (const auto& [suffix, result] :
       {std::pair(".index", &indexes.offsets()), std::pair(".timeindex", &indexes.times())}) {
    const std::string name = SegmentFileName(segment_, suffix);
    const bool is_missing = is_sealed && !log_.names.contains(name);
    if (!is_missing && result->wrong.empty()) continue;
    report_.findings.push_back(
        {name, is_missing ? "it is missing" : result->wrong, Cure::kReplace, result->bytes});
  }
}

}  // namespace

std::optional<LogFinding> CheckMissingLog(FileSystem* files, const std::string& directory,
                                          const std::string& name) {
  auto points = OffsetCheckpointFile(files, directory + "/" + kRecoveryPointCheckpointName).Read();
  if (!points.ok()) return std::nullopt;
  const auto point = std::ranges::find_if(*points, [&name](const auto& one) {
    return absl::StrFormat("%s-%d", one.first.first, one.first.second.value()) == name;
  });
  const Offset start = StoredDirectory::Read(files, directory).log_starts[name];
  if (point == points->end() || point->second <= start) return std::nullopt;
  LogFinding finding{
      .file = kRecoveryPointCheckpointName,
      .what = "it lists " + name + ", which is missing; a repair lets it start empty",
      .cure = Cure::kReplace,
      .lost = LostOffsets{start, point->second}};
  points->erase(point);
  finding.bytes = OffsetCheckpointFile::TextOf(*points);
  return finding;
}

absl::StatusOr<LogReport> CheckLog(FileSystem* files, const std::string& path,
                                   const StoredDirectory& around) {
  Q_ASSIGN_OR_RETURN(StoredLog log, StoredLog::Read(files, path, around));
  return Checker(files, std::move(log)).Run();
}

}  // namespace quorate
