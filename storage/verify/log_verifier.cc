#include "storage/verify/log_verifier.h"

#include <glog/logging.h>

#include <array>

#include "base/check.h"
#include "base/crc32c.h"
#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/segment.h"

namespace quorate {

bool IsVerifierFile(std::string_view name) {
  return name == kManifestName || ParseStartMarker(name).has_value();
}

absl::Status ReplaceUnsynced(FileSystem* files, const std::string& path, std::string_view bytes) {
  const absl::Status removed = files->Remove(path);
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, files->Open(path, OpenMode::kCreate));
  return file->WriteAt(0, std::array{bytes});
}

absl::StatusOr<std::optional<LogManifest>> LogVerifier::Load(const std::set<std::string>& names,
                                                             bool may_be_older) {
  Q_RETURN_IF_ERROR(start_.Load(names, may_be_older));
  std::optional<LogManifest> manifest;
  if (names.contains(kManifestName)) {
    const std::string path = *directory_ + "/" + kManifestName;
    Q_ASSIGN_OR_RETURN(const std::string bytes, files_->ReadFile(path, INT32_MAX));
    manifest = LogManifest::Parse(bytes);
    LOG_IF(WARNING, !manifest.has_value() && !bytes.empty())
        << path << " is torn or corrupt; rebuilt from the log";
  }
  if (manifest.has_value()) Remember(*manifest);
  Q_RETURN_IF_ERROR(note_.Load(manifest ? std::optional(manifest->note_sequence) : std::nullopt));
  return manifest;
}

absl::StatusOr<std::optional<Offset>> LogVerifier::CompareSegments(
    const std::optional<LogManifest>& manifest, const std::set<std::string>& names,
    const Segments& segments, Offset start, Offset until) const {
  for (const auto& [base, segment] : segments) {
    if (base >= until) break;
    std::string aborted;
    if (names.contains(SegmentFileName(base, ".txnindex"))) {
      Q_ASSIGN_OR_RETURN(aborted, files_->ReadFile(segment->PathOf(".txnindex"), INT32_MAX));
    }
    segment->ExpectAbortedCrc(Crc32c(aborted));
    const bool is_last = base == segments.rbegin()->first;
    if (!manifest.has_value() || (!is_last && segment->end() <= start)) continue;
    const LogManifest::Entry found{is_last ? manifest->end() : segment->end(), segment->size(),
                                   segment->AbortedCrc()};
    const auto listed = manifest->segments.find(base);
    if (listed == manifest->segments.end() || listed->second != found) return base;
  }
  return std::nullopt;
}

std::optional<LeaderEpoch> LogVerifier::EpochFor(const LogManifest& manifest, Offset offset,
                                                 Offset recovery_point) const {
  if (const std::optional<LeaderEpoch> noted = note_.epochs().EpochAt(offset)) return noted;
  // More epochs may have begun since the last flush than a note holds.
  if (note_.sequence() > manifest.note_sequence && offset >= recovery_point) return std::nullopt;
  return manifest.epochs.EpochAt(offset);
}

bool LogVerifier::IsOutdated(const CompactionMarks& marks) const {
  return stored_sequence_ != note_.sequence() || stored_gaps_to_ != marks.gaps_to ||
         stored_purged_to_ != marks.purged_to;
}

void LogVerifier::Remember(const LogManifest& manifest) {
  stored_sequence_ = manifest.note_sequence;
  stored_gaps_to_ = manifest.gaps_to;
  stored_purged_to_ = manifest.purged_to;
}

std::string LogVerifier::Issue(const LogManifest& manifest) {
  QCHECK_EQ(manifest.note_sequence, note_.sequence());
  Remember(manifest);
  return manifest.Serialize();
}

absl::Status LogVerifier::Drop() {
  Invalidate();
  Q_RETURN_IF_ERROR(start_.Remove());
  for (const char* const name : {kEpochCheckpointName, kManifestName}) {
    const absl::Status removed = files_->Remove(*directory_ + "/" + name);
    if (!absl::IsNotFound(removed)) Q_RETURN_IF_ERROR(removed);
  }
  return absl::OkStatus();
}

}  // namespace quorate
