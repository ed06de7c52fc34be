#include "storage/wal/wal_replay.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/flush_mark.h"
#include "storage/log_files.h"
#include "storage/records/record_batch.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_reader.h"

namespace quorate {
namespace {

// Consecutive entries of a log become one write. All logs together buffer at most so much.
constexpr size_t kMaxReplayBuffered = 16 << 20;

// The replay into one log.
class LogReplay {
 public:
  // `may_be_outdated`: an operator has put the log and the WAL together, so the log may have been
  // written since.
  LogReplay(FileSystem* files, const std::string& directory, const std::string& name,
            const Uuid& topic_id, bool may_be_outdated)
      : files_(files),
        directory_(directory),
        path_(directory + "/" + name),
        topic_id_(topic_id),
        may_be_outdated_(may_be_outdated) {}

  // Finds what the log has.
  absl::Status Load() {
    if (!files_->IsDirectory(path_)) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files_->List(path_));
    const std::string_view partition = std::string_view(path_).substr(path_.rfind('-') + 1);
    for (const std::string& name : names) {
      if (const auto base = ParseSegmentFileName(name, ".log")) segments_.insert(*base);
      const std::optional<Offset> start = ParseStartMarker(name);
      if (start && name == StartMarkerName(topic_id_, partition, *start))
        start_ = std::max(start_, start);
    }
    Q_ASSIGN_OR_RETURN(const std::string metadata, ReadIfPresent(kPartitionMetadataName));
    stored_id_ = ParsePartitionMetadata(metadata);
    Q_ASSIGN_OR_RETURN(const std::string manifest, ReadIfPresent(kManifestName));
    manifest_ = LogManifest::Parse(manifest);
    FlushMark mark(files_, PathOf(kFlushMarkName), /*enabled=*/true);
    Q_ASSIGN_OR_RETURN(flushed_, mark.Read());
    return absl::OkStatus();
  }

  // Buffers the write, unless the log has the batches or no longer wants them.
  absl::Status Add(const WalEntry& entry, std::string_view batches) {
    // An operator has put another topic's log here. A manifest overrules a corrupt id.
    const Uuid owner = manifest_ ? manifest_->topic_id : stored_id_.value_or(topic_id_);
    if (entry.topic_id != topic_id_ || owner != topic_id_) return absl::OkStatus();
    const absl::StatusOr<RecordBatchView> first = RecordBatchView::ParseHeader(batches);
    Q_RETURN_IF_ERROR(first.status());
    if (first->base_offset() < flushed_) return absl::OkStatus();
    if (IsSuperseded(*first)) return absl::OkStatus();
    // A log that was copied from another replica may have rolled at other offsets.
    const auto later = segments_.upper_bound(entry.segment);
    if (later != segments_.end() && *later <= first->base_offset()) return absl::OkStatus();
    if (!segments_.contains(entry.segment) && !MayCreate(entry)) return absl::OkStatus();
    if (entry.segment != segment_ || entry.position != position_ + std::ssize(buffer_))
      Q_RETURN_IF_ERROR(WriteBuffer());
    if (buffer_.empty()) position_ = entry.position;
    segment_ = entry.segment;
    segments_.insert(segment_);
    has_written_ = true;
    buffer_.append(batches);
    for (auto batch = RecordBatchView::Parse(batches); batch.ok();
         batch = RecordBatchView::Parse(batches)) {
      if (runs_.empty() || runs_.back().epoch != batch->leader_epoch())
        runs_.push_back({batch->leader_epoch(), batch->base_offset(), kNoOffset});
      runs_.back().last = batch->last_offset();
      batches.remove_prefix(batch->bytes().size());
    }
    return absl::OkStatus();
  }

  absl::Status WriteBuffer() {
    if (buffer_.empty()) return absl::OkStatus();
    if (stored_id_ != topic_id_) {
      Q_RETURN_IF_ERROR(files_->CreateDirectories(path_));
      Q_RETURN_IF_ERROR(ReplaceUnsynced(files_, PathOf(kPartitionMetadataName),
                                        PartitionMetadataText(topic_id_)));
      stored_id_ = topic_id_;
    }
    const std::string bytes = std::exchange(buffer_, {});
    const std::string_view piece = bytes;
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                       files_->Open(PathOf(SegmentFileName(segment_, ".log")), OpenMode::kCreate));
    FAILPOINT("wal.in_replay");
    return file->WriteAt(position_, {&piece, 1});
  }

  absl::Status Finish(const StorageBugSwitches& bugs) {
    Q_RETURN_IF_ERROR(WriteBuffer());
    return bugs.wal_forgets_epochs ? absl::OkStatus() : NoteEpochs();
  }

  const std::string& directory() const { return directory_; }
  bool has_written() const { return has_written_; }
  bool is_missing() const { return !files_->IsDirectory(path_); }

 private:
  // Replayed batches of one leader epoch.
  struct EpochRun {
    LeaderEpoch epoch;
    Offset first;
    Offset last;
  };

  std::string PathOf(std::string_view name) const { return path_ + "/" + std::string(name); }

  absl::StatusOr<std::string> ReadIfPresent(std::string_view name) const {
    absl::StatusOr<std::string> bytes = files_->ReadFile(PathOf(name), INT32_MAX);
    return absl::IsNotFound(bytes.status()) ? std::string() : bytes;
  }

  // Whether a later leader has given the batch's offsets away.
  bool IsSuperseded(const RecordBatchView& batch) const {
    if (!may_be_outdated_ || !manifest_.has_value()) return false;
    return manifest_->epochs.EpochAt(batch.base_offset()).value_or(kNoLeaderEpoch) >
           batch.leader_epoch();
  }

  // Whether the entry's segment is missing because it was never synced. It is then in the WAL from
  // its first byte on.
  bool MayCreate(const WalEntry& entry) const {
    if (entry.position != 0) return false;
    const auto later = segments_.upper_bound(entry.segment);
    if (later != segments_.begin()) return true;
    // Retention deletes the oldest segments without voiding their entries.
    if (later != segments_.end()) return start_.has_value() && *start_ < *later;
    // Without the segments before it, the log would seem to begin here.
    return entry.is_first_segment;
  }

  // Recovery would cut off batches whose epochs differ from the note, or else from the manifest.
  absl::Status NoteEpochs() const {
    if (!manifest_.has_value() || runs_.empty()) return absl::OkStatus();
    FlushMark mark(files_, PathOf(kFlushMarkName), /*enabled=*/true);
    Q_RETURN_IF_ERROR(mark.Open());
    EpochNote note(&mark);
    Q_RETURN_IF_ERROR(note.Load(manifest_->note_sequence));
    LeaderEpochCache epochs = manifest_->epochs;
    if (!note.epochs().empty())
      epochs.TruncateFromEnd(note.epochs().entries().front().start_offset);
    for (const EpochStart& noted : note.epochs().entries())
      epochs.Assign(noted.epoch, noted.start_offset);
    const uint64_t version = epochs.version();
    for (const EpochRun& run : runs_) {
      // No epoch is recorded below the log start offset.
      const auto fits = [&](Offset at) {
        return epochs.EpochAt(at).value_or(run.epoch) == run.epoch;
      };
      if (fits(run.first) && fits(run.last)) continue;
      epochs.TruncateFromEnd(run.first);
      epochs.Assign(run.epoch, run.first);
    }
    return epochs.version() == version ? absl::OkStatus() : note.Write(epochs);
  }

  FileSystem* const files_;
  const std::string directory_;
  const std::string path_;
  const Uuid topic_id_;
  const bool may_be_outdated_;
  std::optional<Uuid> stored_id_;
  std::optional<LogManifest> manifest_;
  std::optional<Offset> start_;
  Offset flushed_{0};
  std::set<Offset> segments_;
  bool has_written_ = false;
  std::vector<EpochRun> runs_;
  std::string buffer_;  // for `position_` in `segment_`
  Offset segment_ = kNoOffset;
  int64_t position_ = 0;
};

}  // namespace

absl::StatusOr<WalReplay> ReplayWal(FileSystem& files, const std::string& directory,
                                    const StorageBugSwitches& bugs,
                                    const MovedLogFinder& find_moved) {
  Q_ASSIGN_OR_RETURN(const std::optional<uint64_t> mark, ReadWalMark(files, directory));
  WalReplay replay;
  std::map<std::string, LogReplay, std::less<>> logs;
  size_t buffered = 0;
  const auto add = [&](const WalEntry& entry, std::string_view batches) -> absl::Status {
    auto log = logs.find(entry.log);
    if (log == logs.end()) {
      const std::string name(entry.log);
      const bool may_have_moved = find_moved && !files.IsDirectory(directory + "/" + name);
      const std::string moved_to = may_have_moved ? find_moved(name) : "";
      const bool may_be_outdated = !mark.has_value() || !moved_to.empty();
      const std::string& place = moved_to.empty() ? directory : moved_to;
      log = logs.try_emplace(name, &files, place, name, entry.topic_id, may_be_outdated).first;
      Q_RETURN_IF_ERROR(log->second.Load());
    }
    Q_RETURN_IF_ERROR(log->second.Add(entry, batches));
    replay.bytes += std::ssize(batches);
    buffered += batches.size();
    if (buffered < kMaxReplayBuffered) return absl::OkStatus();
    buffered = 0;
    for (auto& [name, other] : logs) Q_RETURN_IF_ERROR(other.WriteBuffer());
    return absl::OkStatus();
  };
  Q_ASSIGN_OR_RETURN(replay.fault, ReadWal(files, directory, bugs, add));
  std::map<std::string, std::vector<std::string>> written;  // by log directory
  for (auto& [name, log] : logs) {
    Q_RETURN_IF_ERROR(log.Finish(bugs));
    if (log.is_missing()) replay.missing.push_back(name);
    if (log.has_written()) written[log.directory()].push_back(name);
  }
  for (const auto& [place, names] : written) {
    replay.logs += std::ssize(names);
    Q_RETURN_IF_ERROR(files.SyncAll(place, names));
  }
  return replay;
}

absl::Status EmptyWal(FileSystem& files, const std::string& directory) {
  if (!HasWal(files, directory)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayWal(files, directory));
  if (!replay.fault.empty()) {
    return absl::DataLossError(
        replay.fault +
        ", so partitions may lack acknowledged records. Put the files of the "
        "write-ahead log back, or start the node, which reports the fault");
  }
  if (replay.missing.empty()) return RemoveWal(files, directory);
  return absl::FailedPreconditionError(
      "the write-ahead log has records of " + directory + "/" + replay.missing.front() +
      ", which is missing. Put it back, or start the node, which finds it in any of log.dirs");
}

}  // namespace quorate
