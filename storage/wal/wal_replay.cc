#include "storage/wal/wal_replay.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/fault_point.h"
#include "base/mutex.h"
#include "base/status_macros.h"
#include "storage/flush_mark.h"
#include "storage/log_files.h"
#include "storage/records/record_batch.h"
#include "storage/rewrite.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_reader.h"

namespace quorate {
namespace {

// Consecutive entries of a log become one write. All logs together buffer at most so much.
constexpr size_t kMaxReplayBuffered = 16 << 20;

// The pool runs only as many of them at once as the disk's latency needs.
constexpr size_t kMaxSyncHelpers = 64;

// A kept WAL's files end with ".NONCE.kept-wal". This one beside them names the missing logs.
constexpr std::string_view kMissingLogsName = "wal.missing";
constexpr std::string_view kKeptWalEnding = ".kept-wal";

// Which entries a replay applies.
struct ReplayScope {
  MovedLogFinder find_moved = nullptr;
  bool creates_logs = false;
  // The WAL may be older than the logs.
  bool may_be_outdated = false;
  std::string suffix = {};                       // of a kept WAL
  std::set<std::string, std::less<>> only = {};  // empty: all logs
  BlockingPool* pool = nullptr;
};

// Whether `stored` begins with a batch that a later leader has put in the place of `batch`.
bool IsReplacedIn(std::string_view stored, const RecordBatchView& batch) {
  const absl::StatusOr<RecordBatchView> found = RecordBatchView::ParseHeader(stored);
  // The checksum does not cover the epoch, so a flipped bit leaves it equal.
  return found.ok() && found->base_offset() == batch.base_offset() &&
         found->leader_epoch() > batch.leader_epoch() && found->crc() != batch.crc();
}

// The replay into one log.
class LogReplay {
 public:
  // `may_be_outdated`: an operator has put the log and the WAL together, so the log may have been
  // written since.
  LogReplay(FileSystem* files, const std::string& directory, const std::string& name,
            const Uuid& topic_id, bool may_be_outdated, bool may_create)
      : files_(files),
        directory_(directory),
        path_(directory + "/" + name),
        topic_id_(topic_id),
        may_be_outdated_(may_be_outdated),
        may_create_(may_create) {}

  // Finds what the log has.
  absl::Status Load() {
    was_absent_ = !files_->IsDirectory(path_);
    if (was_absent_) return absl::OkStatus();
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
    is_superseded_ = is_superseded_ || IsSuperseded(*first);
    if (is_superseded_) return absl::OkStatus();
    known_flushed_ = std::max(known_flushed_, entry.flushed);
    // Flushed batches are not written, but they are compared with the log's.
    if (first->base_offset() < flushed_ && !segments_.contains(entry.segment))
      return absl::OkStatus();
    // A log that was copied from another replica may have rolled at other offsets.
    const auto later = segments_.upper_bound(entry.segment);
    if (later != segments_.end() && *later <= first->base_offset()) return absl::OkStatus();
    if (!segments_.contains(entry.segment) && !MayCreate(entry)) return absl::OkStatus();
    if (entry.segment != segment_ || entry.position != position_ + std::ssize(buffer_))
      Q_RETURN_IF_ERROR(WriteBuffer());
    if (buffer_.empty()) position_ = entry.position;
    segment_ = entry.segment;
    segments_.insert(segment_);
    buffer_.append(batches);
    return absl::OkStatus();
  }

  absl::Status WriteBuffer() {
    if (buffer_.empty()) return absl::OkStatus();
    const std::string bytes = std::exchange(buffer_, {});
    if (is_replaced_) return absl::OkStatus();
    const std::string path = PathOf(SegmentFileName(segment_, ".log"));
    Q_ASSIGN_OR_RETURN(const std::optional<std::string> stored, ReadStored(path, bytes.size()));
    // The batches would follow a gap in a log that has been copied again.
    if (!stored.has_value() && may_be_outdated_) return absl::OkStatus();
    const auto [begin, end] = TakeBatches(bytes, stored.value_or(""));
    if (begin == end) return absl::OkStatus();
    if (stored_id_ != topic_id_) {
      Q_RETURN_IF_ERROR(files_->CreateDirectories(path_));
      Q_RETURN_IF_ERROR(ReplaceUnsynced(files_, PathOf(kPartitionMetadataName), ""));
    }
    // The first flush makes it durable.
    if (stored_id_ != topic_id_ || (!has_written() && flushed_ == Offset(0)))
      Q_RETURN_IF_ERROR(Write(PathOf(kPartitionMetadataName), 0, PartitionMetadataText(topic_id_)));
    stored_id_ = topic_id_;
    FAILPOINT("wal.in_replay");
    return Write(path, position_ + static_cast<int64_t>(begin),
                 std::string_view(bytes).substr(begin, end - begin));
  }

  absl::Status Finish() {
    Q_RETURN_IF_ERROR(WriteBuffer());
    return MUTANT("wal-forgets-epochs") ? absl::OkStatus() : NoteEpochs();
  }

  // Makes all writes durable. No descriptor was kept for them, so the kernel may have dropped a
  // file from its cache together with the error of a write. Reading the bytes back shows that.
  absl::Status Sync() const {
    for (const auto& [path, ranges] : written_) {
      Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, files_->Open(path, OpenMode::kWrite));
      Q_RETURN_IF_ERROR(SyncRewritten(*file));
      for (const WrittenRange& range : ranges) {
        std::string bytes(range.length, '\0');
        Q_ASSIGN_OR_RETURN(const size_t got,
                           file->ReadAt(range.position, bytes.data(), range.length));
        if (got < range.length || Crc32c(bytes) != range.crc)
          return absl::DataLossError(path + ": a write has not reached the disk");
      }
    }
    return continues_flush_ ? absl::OkStatus() : files_->SyncDirectory(path_);
  }

  const std::string& directory() const { return directory_; }
  bool has_written() const { return !written_.empty(); }
  bool was_absent() const { return was_absent_; }
  bool is_superseded() const { return is_superseded_; }
  WalReplay::Flushed known_flushed() const { return {topic_id_, known_flushed_}; }

 private:
  // Replayed batches of one leader epoch.
  struct EpochRun {
    LeaderEpoch epoch;
    Offset first;
    Offset last;
  };

  // Bytes of a file that wait for Sync.
  struct WrittenRange {
    int64_t position = 0;
    size_t length = 0;
    uint32_t crc = 0;
  };

  std::string PathOf(std::string_view name) const { return path_ + "/" + std::string(name); }

  absl::Status Write(const std::string& path, int64_t position, std::string_view bytes) {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, files_->Open(path, OpenMode::kCreate));
    std::vector<WrittenRange>& ranges = written_[path];
    while (!ranges.empty() &&
           ranges.back().position + static_cast<int64_t>(ranges.back().length) > position)
      ranges.pop_back();
    ranges.push_back({position, bytes.size(), Crc32c(bytes)});
    return file->WriteAt(position, std::array{bytes});
  }

  absl::StatusOr<std::string> ReadIfPresent(std::string_view name) const {
    absl::StatusOr<std::string> bytes = files_->ReadFile(PathOf(name), INT32_MAX);
    return absl::IsNotFound(bytes.status()) ? std::string() : bytes;
  }

  // What the segment has where `length` buffered bytes belong; nullopt if it ends before them.
  absl::StatusOr<std::optional<std::string>> ReadStored(const std::string& path,
                                                        size_t length) const {
    if (!files_->Exists(path)) return position_ == 0 ? std::optional(std::string()) : std::nullopt;
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, files_->Open(path, OpenMode::kRead));
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    if (size < position_) return std::nullopt;
    std::string bytes(std::min(length, static_cast<size_t>(size - position_)), '\0');
    Q_ASSIGN_OR_RETURN(const size_t got, file->ReadAt(position_, bytes.data(), bytes.size()));
    bytes.resize(got);
    return bytes;
  }

  // Returns the range of `batches` that is neither flushed nor replaced, and notes its epochs.
  std::pair<size_t, size_t> TakeBatches(std::string_view batches, std::string_view stored) {
    size_t begin = 0;
    size_t end = 0;
    for (auto batch = RecordBatchView::Parse(batches); batch.ok();
         batch = RecordBatchView::Parse(batches.substr(end))) {
      if (IsReplacedIn(stored.substr(std::min(end, stored.size())), *batch)) {
        is_superseded_ = is_replaced_ = true;
        break;
      }
      end += batch->bytes().size();
      if (batch->base_offset() < flushed_) {
        begin = end;
        continue;
      }
      if (runs_.empty() || runs_.back().epoch != batch->leader_epoch())
        runs_.push_back({batch->leader_epoch(), batch->base_offset(), kNoOffset});
      runs_.back().last = batch->last_offset();
    }
    return {begin, end};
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
    if (entry.position != 0 || (was_absent_ && !may_create_)) return false;
    const auto later = segments_.upper_bound(entry.segment);
    if (later != segments_.begin()) return true;
    // Retention deletes the oldest segments without voiding their entries.
    if (later != segments_.end()) return start_.has_value() && *start_ < *later;
    // Without the segments before it, the log would seem to begin here.
    return entry.is_first_segment;
  }

  // Recovery would cut off batches whose epochs differ from the note, or else from the manifest.
  absl::Status NoteEpochs() {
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
    if (epochs.version() != version) Q_RETURN_IF_ERROR(note.Write(epochs));
    continues_flush_ = written_.size() == 1 && segment_ < flushed_ &&
                       note.sequence() == manifest_->note_sequence &&
                       manifest_->epochs.EpochAt(flushed_ - 1) == runs_.back().epoch;
    if (continues_flush_) return absl::OkStatus();
    // A note that was right already may be in the page cache alone.
    Q_ASSIGN_OR_RETURN(const std::string bytes, ReadIfPresent(kFlushMarkName));
    return Write(PathOf(kFlushMarkName), 0, bytes);
  }

  FileSystem* const files_;
  const std::string directory_;
  const std::string path_;
  const Uuid topic_id_;
  const bool may_be_outdated_;
  const bool may_create_;
  bool was_absent_ = false;
  bool is_superseded_ = false;  // no further entry applies
  bool is_replaced_ = false;    // nor do the buffered ones
  Offset known_flushed_{0};     // by the entries
  std::optional<Uuid> stored_id_;
  std::optional<LogManifest> manifest_;
  std::optional<Offset> start_;
  Offset flushed_{0};
  std::set<Offset> segments_;
  std::map<std::string, std::vector<WrittenRange>> written_;  // by path; ascending and disjoint
  // The batches are in the segment and the epoch of the last flush, which has synced all else.
  bool continues_flush_ = false;
  std::vector<EpochRun> runs_;
  std::string buffer_;  // for `position_` in `segment_`
  Offset segment_ = kNoOffset;
  int64_t position_ = 0;
};

// Syncs logs side by side, since each fsync waits for the device. Thread-safe.
class ReplaySyncs {
 public:
  // Returns the first error. The caller works too, so it never waits for a thread of `pool`.
  static absl::Status Run(std::vector<const LogReplay*> logs, BlockingPool* pool) {
    const size_t helpers = pool == nullptr ? 0 : std::min(logs.size() - 1, kMaxSyncHelpers);
    const auto syncs = std::make_shared<ReplaySyncs>(std::move(logs));
    for (size_t i = 0; i < helpers; ++i) pool->Run([syncs] { syncs->Work(); });
    syncs->Work();
    const MutexLock lock(&syncs->mu_);
    while (syncs->running_ > 0) syncs->mu_.Wait();
    return syncs->status_;
  }

  explicit ReplaySyncs(std::vector<const LogReplay*> logs) : waiting_(std::move(logs)) {}

 private:
  void Work() {
    mu_.Lock();
    while (!waiting_.empty() && status_.ok()) {
      const LogReplay* const log = waiting_.back();
      waiting_.pop_back();
      ++running_;
      mu_.Unlock();
      const absl::Status synced = log->Sync();
      mu_.Lock();
      --running_;
      status_.Update(synced);
    }
    mu_.Unlock();
    mu_.WakeAll();
  }

  Mutex mu_;
  std::vector<const LogReplay*> waiting_ ABSL_GUARDED_BY(mu_);
  int running_ ABSL_GUARDED_BY(mu_) = 0;
  absl::Status status_ ABSL_GUARDED_BY(mu_);
};

absl::StatusOr<WalReplay> ReplayScoped(FileSystem& files, const std::string& directory,
                                       const ReplayScope& scope) {
  WalReplay replay;
  std::map<std::string, LogReplay, std::less<>> logs;
  size_t buffered = 0;
  const auto add = [&](const WalEntry& entry, std::string_view batches) -> absl::Status {
    if (!scope.only.empty() && !scope.only.contains(entry.log)) return absl::OkStatus();
    auto log = logs.find(entry.log);
    if (log == logs.end()) {
      const std::string name(entry.log);
      const bool may_have_moved = scope.find_moved && !files.IsDirectory(directory + "/" + name);
      const std::string moved_to = may_have_moved ? scope.find_moved(name) : "";
      const std::string& place = moved_to.empty() ? directory : moved_to;
      log = logs.try_emplace(name, &files, place, name, entry.topic_id,
                             scope.may_be_outdated || !moved_to.empty(), scope.creates_logs)
                .first;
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
  Q_ASSIGN_OR_RETURN(replay.fault, ReadWal(files, directory, add, scope.suffix));
  std::map<std::string, std::vector<std::string>> written;  // by log directory
  for (auto& [name, log] : logs) {
    Q_RETURN_IF_ERROR(log.Finish());
    const bool was_flushed = log.known_flushed().end > Offset(0);
    if (log.was_absent() && was_flushed) replay.missing.push_back(name);
    if (log.was_absent() && !log.has_written()) replay.has_unapplied = true;
    if (log.is_superseded()) replay.is_outdated = true;
    if (was_flushed && !scope.may_be_outdated && !log.is_superseded())
      replay.flushed[name] = log.known_flushed();
    if (log.has_written()) written[log.directory()].push_back(name);
  }
  for (const auto& [place, names] : written) {
    replay.logs += std::ssize(names);
    // This only makes the syncs below cheap, because it may hide errors.
    Q_RETURN_IF_ERROR(files.SyncAll(place, names));
    if (MUTANT("wal-trusts-syncfs")) continue;
    std::vector<const LogReplay*> to_sync;
    for (const std::string& name : names) to_sync.push_back(&logs.at(name));
    Q_RETURN_IF_ERROR(ReplaySyncs::Run(std::move(to_sync), scope.pool));
    Q_RETURN_IF_ERROR(files.SyncDirectory(place));
  }
  return replay;
}

// Completes `scope` by what meta.properties says of the WAL.
absl::StatusOr<WalReplay> ReplayCurrent(FileSystem& files, const std::string& directory,
                                        ReplayScope scope) {
  Q_ASSIGN_OR_RETURN(const std::optional<uint64_t> mark, ReadWalMark(files, directory));
  scope.may_be_outdated = !mark.has_value() || mark != ReadWalNonce(files, directory);
  if (mark.has_value() && scope.may_be_outdated) scope.creates_logs = false;
  return ReplayScoped(files, directory, scope);
}

}  // namespace

absl::StatusOr<WalReplay> ReplayWal(FileSystem& files, const std::string& directory,
                                    const MovedLogFinder& find_moved, BlockingPool* pool) {
  return ReplayCurrent(files, directory,
                       {.find_moved = find_moved, .creates_logs = true, .pool = pool});
}

absl::StatusOr<WalReplay> ReplayWalIntoPresentLogs(FileSystem& files,
                                                   const std::string& directory) {
  return ReplayCurrent(files, directory, {});
}

absl::Status ReplayWalInto(FileSystem& files, const std::string& directory,
                           std::span<const std::string> logs) {
  ReplayScope scope;
  for (const std::string& log : logs) {
    if (files.IsDirectory(directory + "/" + log)) scope.only.insert(log);
  }
  if (scope.only.empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayCurrent(files, directory, scope));
  return replay.fault.empty() ? absl::OkStatus() : absl::DataLossError(replay.fault);
}

absl::Status RetireWal(FileSystem& files, const std::string& directory, const WalReplay& replay) {
  QCHECK(replay.fault.empty());
  if (replay.missing.empty()) return RemoveWal(files, directory);
  const std::string suffix = "." + std::to_string(ReadWalNonce(files, directory).value_or(0)) +
                             std::string(kKeptWalEnding);
  Q_RETURN_IF_ERROR(
      files.WriteFileAtomically(directory + "/" + std::string(kMissingLogsName) + suffix,
                                absl::StrJoin(replay.missing, "\n")));
  Q_RETURN_IF_ERROR(RemoveWal(files, directory, suffix));
  return files.SyncDirectory(directory);
}

absl::StatusOr<std::vector<std::string>> ReplayKeptWals(FileSystem& files,
                                                        const std::string& directory,
                                                        const MovedLogFinder& find_moved) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  std::vector<std::string> missing;
  for (const std::string& name : names) {
    if (!name.starts_with(kMissingLogsName) || !name.ends_with(kKeptWalEnding)) continue;
    const std::string list = directory + "/" + name;
    Q_ASSIGN_OR_RETURN(const std::string text, files.ReadFile(list));
    const std::vector<std::string> wanted = absl::StrSplit(text, '\n');
    const ReplayScope scope{.find_moved = find_moved,
                            .may_be_outdated = true,
                            .suffix = name.substr(kMissingLogsName.size()),
                            .only = {wanted.begin(), wanted.end()}};
    Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayScoped(files, directory, scope));
    missing.insert(missing.end(), replay.missing.begin(), replay.missing.end());
    if (replay.missing.size() == wanted.size()) continue;
    if (!replay.missing.empty()) {
      Q_RETURN_IF_ERROR(files.WriteFileAtomically(list, absl::StrJoin(replay.missing, "\n")));
      continue;
    }
    for (const std::string& kept : names) {
      if (kept != name && kept.ends_with(scope.suffix))
        Q_RETURN_IF_ERROR(files.Remove(directory + "/" + kept));
    }
    Q_RETURN_IF_ERROR(files.Remove(list));
    Q_RETURN_IF_ERROR(files.SyncDirectory(directory));
  }
  return missing;
}

absl::Status EmptyWal(FileSystem& files, const std::string& directory) {
  Q_RETURN_IF_ERROR(ReplayKeptWals(files, directory, nullptr).status());
  if (!HasWal(files, directory)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayWal(files, directory));
  if (!replay.fault.empty()) return absl::DataLossError(replay.fault);
  if (replay.missing.empty()) return RemoveWal(files, directory);
  return absl::FailedPreconditionError("the write-ahead log has records of " + directory + "/" +
                                       replay.missing.front() + ", which is missing");
}

}  // namespace quorate
