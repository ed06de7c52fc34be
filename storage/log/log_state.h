// storage/log/log_state.h
//
// LogState is what the components of a Log share. Its members are of two kinds:
//
//   the view    what readers see; only the owner's thread changes it
//   the files   what the next write has to know; a step of a DiskWork may change it on any thread
//
// A log runs one DiskWork at a time. While a step runs, the owner may read the log and use the
// view, but must leave the files' members alone.
//
// Thread-compatible: owned by a Log.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/disk_work.h"
#include "base/file_system.h"
#include "storage/compaction_marks.h"
#include "storage/flush_mark.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log/segment_list.h"
#include "storage/log_files.h"
#include "storage/log_producers.h"
#include "storage/log_times.h"
#include "storage/log_types.h"
#include "storage/tail_buffer.h"
#include "storage/verify/log_verifier.h"

namespace quorate {

// The producer snapshots of a log, by the offset at which they were taken.
struct ProducerSnapshots {
  std::set<Offset> written;
  std::map<Offset, std::string> pending;  // taken at rolls, and written by the next flush

  void Forget(Offset offset) {
    written.erase(offset);
    pending.erase(offset);
  }
};

// One write of batches to the active segment. Its views are valid during the call.
struct SegmentWrite {
  int64_t position = 0;  // in the segment's file
  int64_t bytes = 0;
  std::span<const std::string_view> pieces;
  Offset first{0};  // the log's end before and after the write
  Offset next{0};
};

// Hears of each append on the log owner's thread, when readers see it. It must not change the log.
class AppendListener {
 public:
  virtual void OnSegmentWritten(const SegmentWrite& write) = 0;
  // Offers it a write before that is made. If it returns a copy of the batches, that becomes a part
  // of the log's tail, and no OnSegmentWritten follows. It must have created the tail, must make
  // the copy durable, and must have the tail written out soon.
  virtual std::optional<SharedBytes> MaybeDefer(const SegmentWrite& /*write*/) {
    return std::nullopt;
  }

 protected:
  ~AppendListener() = default;
};

// The state of one log.
struct LogState {
  LogState(FileSystem* files, std::string path, const LogConfig& initial);
  LogState(const LogState&) = delete;
  LogState& operator=(const LogState&) = delete;

  std::string PathOf(std::string_view name) const { return directory + "/" + std::string(name); }

  // --- On the owner's thread ---

  // OK, or kUnavailable with the reason why the log failed.
  absl::Status Usable() const { return failure.ok() ? absl::OkStatus() : Failed(); }
  absl::Status Failed() const;
  // Fails the log for good. Returns Failed().
  absl::Status Fail(const absl::Status& why);
  // A lost permission, or a file system that is mounted read-only, does not pass: the log fails.
  absl::Status FailIfDenied(const absl::Status& status);
  // REQUIRES: a verifier. See LogVerifier::Issue.
  std::string IssueManifest();
  // Adds an aborted transaction to the index of `segment`, which has its marker.
  void IndexDecided(const DecidedTransaction& decided, Segment* segment);

  bool has_tail() const { return tail != nullptr && !tail->empty(); }

  // --- In a step. All of them BLOCK ---

  absl::Status WriteMetadata();
  absl::Status MoveStartMarker(Offset start);
  absl::Status WriteMarks(const CompactionMarks& next);
  void RemoveIndexes(Offset base);

  // --- Works ---

  // Creates the directory, its small files and the first segment, unless the log has segments.
  DiskWork<absl::Status> EnsureActive();
  // Writes the tail into the active segment's file.
  // ERRORS: kResourceExhausted, and the tail stays; else the log has failed.
  DiskWork<absl::Status> WriteOutTail();
  // Begins a new segment at the log end. After an error the old one stays active.
  DiskWork<absl::Status> RollActive();
  // Makes the unflushed batches that recovery has found durable (rewrite.h). Nothing is
  // appended or flushed before that. ERRORS: kResourceExhausted; else the log has failed.
  DiskWork<absl::Status> RewriteRecovered();
  // Replaces the marks so that they survive the end of the process; durable with the next flush.
  DiskWork<absl::Status> SetMarks(CompactionMarks next);

  FileSystem* const file_system;
  const std::string directory;
  const std::shared_ptr<const char> identity = std::make_shared<const char>();
  Uuid topic_id;  // constant once the log is open

  // The view.
  LogConfig config;
  LogBounds bounds;
  absl::Status failure;
  SegmentList segments;
  LeaderEpochCache epochs;
  LogProducers producers{bounds, config};
  ProducerSnapshots snapshots;
  LogMarks marks;  // its file belongs to the files
  LogTimes times{bounds, &flush_mark};
  std::optional<TruncationMark> truncation_mark;  // the file's content; nullopt: no file
  uint64_t epochs_written = 0;                    // the version of `epochs` on the disk
  uint64_t swaps = 0;
  bool needs_rewrite = false;  // until RewriteRecovered has succeeded
  AppendListener* listener = nullptr;
  std::shared_ptr<TailBuffer> tail;  // null until the listener needs it
  // Segments that must stay: a flush is writing their indexes, or a swap is replacing them.
  std::vector<Offset> indexed_now;
  std::vector<Offset> swapped_now;

  // The files, to which the active segment's reserved space and dirty flag belong too.
  FlushMark flush_mark;
  std::unique_ptr<LogVerifier> verifier;         // null without a flush mark
  std::vector<std::string> directories_to_sync;  // their entries have changed
  bool metadata_pending = false;                 // partition.metadata is not durable yet
};

}  // namespace quorate
