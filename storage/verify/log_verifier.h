// storage/verify/log_verifier.h
//
// LogVerifier keeps what a partition's log is verified against when it is opened, and does those
// comparisons. Kafka's formats give none of the things on the right a checksum.
//
//   LogManifest   synced by flushes        topic id, segments, transaction indexes, leader epochs
//   EpochNote     written before appends   leader epochs of unflushed batches
//   StartMarker   renamed before deletes   log start offset, and so the first segment
//
// Any of the three may be absent, as in a log of an earlier release. The log's other files are then
// taken as they are, and it is written again.
//
// Thread-compatible: owned by a Log.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/compaction_marks.h"
#include "storage/flush_mark.h"
#include "storage/read_back.h"
#include "storage/verify/epoch_note.h"
#include "storage/verify/log_manifest.h"
#include "storage/verify/start_marker.h"

namespace quorate {

// Whether `name` is a manifest or a start marker, which are not leftovers despite their suffix.
bool IsVerifierFile(std::string_view name);

// Replaces a small file without a sync. Once its directory is synced, a power loss can leave the
// file torn, but not stale. ERRORS: as FileSystem.
absl::Status ReplaceUnsynced(FileSystem* files, const std::string& path, std::string_view bytes);

class LogVerifier {
 public:
  // All arguments outlive this object.
  LogVerifier(FileSystem* files, const std::string* directory, const Uuid* topic_id,
              FlushMark* mark)
      : files_(files), directory_(directory), start_(files, directory, topic_id), note_(mark) {}

  StartMarker& start() { return start_; }
  EpochNote& note() { return note_; }

  // --- Opening ---

  // Returns the manifest; nullopt if it is absent or corrupt. `names`: the directory's files.
  // `may_be_older`: an earlier release may have written them.
  // REQUIRES: the flush mark is open if it exists. BLOCKS. ERRORS: as StartMarker::Load.
  absl::StatusOr<std::optional<LogManifest>> Load(const std::set<std::string>& names,
                                                  bool may_be_older);

  // Gives the segments that begin below `until` the checksums of their transaction indexes. Returns
  // the first of them that has records from `start` on and differs from `manifest`, if any.
  // BLOCKS. ERRORS: as FileSystem.
  absl::StatusOr<std::optional<Offset>> CompareSegments(const std::optional<LogManifest>& manifest,
                                                        const std::set<std::string>& names,
                                                        const Segments& segments, Offset start,
                                                        Offset until) const;

  // The leader epoch that the record at `offset` must have; nullopt if it is not known.
  std::optional<LeaderEpoch> EpochFor(const LogManifest& manifest, Offset offset,
                                      Offset recovery_point) const;

  // --- Writing ---

  // Whether the manifest lacks a new note, new marks or a change reported by Invalidate.
  bool IsOutdated(const CompactionMarks& marks) const;
  // The segments were rewritten, or the last manifest may not have been stored.
  void Invalidate() { stored_sequence_ = -1; }
  // The bytes of `manifest`, which the caller stores or else calls Invalidate.
  std::string Issue(const LogManifest& manifest);
  // Removes the marker and the manifest, which needs no space. The epoch checkpoint goes too, to
  // show that they were not lost with the first segments. BLOCKS. ERRORS: as FileSystem.
  absl::Status Drop();

 private:
  void Remember(const LogManifest& manifest);

  FileSystem* const files_;
  const std::string* const directory_;
  StartMarker start_;
  EpochNote note_;
  // Of the latest manifest.
  int64_t stored_sequence_ = 0;
  Offset stored_gaps_to_{0};
  Offset stored_purged_to_{0};
};

}  // namespace quorate
