#include "raft/metadata_copy.h"

#include <charconv>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/metadata_topic.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "raft/metadata_log_scan.h"
#include "raft/quorum_state_file.h"
#include "raft/snapshot_file.h"
#include "raft/voters_record.h"

namespace quorate {
namespace {

std::string FirstBatchPath(const std::string& log_directory) {
  return absl::StrFormat("%s/%s", log_directory, kFirstBatchFileName);
}

int64_t SizeOf(FileSystem& files, const std::string& directory, const std::string& name) {
  const auto file = files.Open(directory + "/" + name, OpenMode::kRead);
  return file.ok() ? (*file)->Size().value_or(0) : 0;
}

// The newest snapshot's place in the log, and its voters.
absl::Status AddSnapshots(FileSystem& files, const std::string& log, MetadataCopy* copy) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(log));
  for (const std::string& name : names) {
    const std::optional<raft::SnapshotId> id = ParseSnapshotFileName(name);
    if (!id || id->end < copy->end) continue;
    const auto header = ReadSnapshotFile(&files, log + "/" + name, *id, "",
                                         [](std::string_view) { return absl::OkStatus(); });
    if (!header.ok()) continue;  // the start sets it aside
    copy->end = id->end;
    copy->last_term = id->term;
    copy->last_append = header->append_time;
    if (header->voters) copy->voters = header->voters;
  }
  return absl::OkStatus();
}

absl::Status AddRecords(FileSystem& files, const std::string& log, MetadataCopy* copy) {
  const auto scan = MetadataLogScan::Open(&files, log);
  if (absl::IsNotFound(scan.status())) return absl::OkStatus();
  if (!scan.ok()) return scan.status();
  const absl::Status read = (*scan)->Read(LogIndex(0), [copy](const MetadataBatchView& batch) {
    if (!batch.Decode().ok()) return false;
    if (batch.end() <= copy->end) return true;
    copy->end = batch.end();
    copy->last_term = batch.term();
    copy->last_append = batch.append_time();
    return true;
  });
  IgnoreError(read, "the copy ends before the corruption");
  return absl::OkStatus();
}

}  // namespace

std::string MetadataLogIn(const std::string& directory) {
  return directory + "/" + std::string(kMetadataLogName);
}

std::string AsideLogIn(const std::string& directory, int number) {
  return absl::StrFormat("%s.%08x.stray", MetadataLogIn(directory), number);
}

std::string FreeAsideLogIn(FileSystem& files, const std::string& directory) {
  int number = 1;
  while (files.Exists(AsideLogIn(directory, number))) ++number;
  return AsideLogIn(directory, number);
}

absl::Status WithCorruptLogRemedy(const absl::Status& status, FileSystem& files,
                                  const std::string& directory) {
  if (!absl::IsDataLoss(status)) return status;
  return absl::DataLossError(absl::StrFormat(
      "%s. If a majority of the controllers is intact, run `mv %s %s` and start this node, which "
      "then fetches the metadata again. Otherwise use `quorate quorum rescue`",
      std::string(status.message()), ShellWord(MetadataLogIn(directory)),
      ShellWord(FreeAsideLogIn(files, directory))));
}

bool IsCorruptCopyOf(std::string_view text, std::string_view original) {
  if (text.size() != original.size()) return false;
  int differences = 0;
  for (size_t i = 0; i < text.size(); ++i) differences += text[i] != original[i] ? 1 : 0;
  return differences == 1;
}

MetadataTrace FindMetadataTrace(FileSystem& files, const std::string& directory) {
  const auto names = files.List(MetadataLogIn(directory));
  if (!names.ok()) return MetadataTrace::kNone;
  MetadataTrace trace = MetadataTrace::kNone;
  for (const std::string& name : *names) {
    // An empty segment is all that a first start leaves that got no further.
    const bool has_records =
        name.ends_with(".log") && SizeOf(files, MetadataLogIn(directory), name) > 0;
    if (has_records || name == "quorum-state" || name.ends_with(".checkpoint")) {
      return MetadataTrace::kLog;
    }
    if (name == "bootstrap-voters") trace = MetadataTrace::kFormatted;
  }
  return trace;
}

uint64_t ReadFirstBatchFile(FileSystem& files, const std::string& log_directory) {
  const auto text = files.ReadFile(FirstBatchPath(log_directory), 64);
  uint64_t value = 0;
  if (!text.ok() || text->size() != 17 || text->back() != '\n') return 0;
  const char* const end = text->data() + 16;
  const auto read = std::from_chars(text->data(), end, value, 16);
  return read.ec == std::errc() && read.ptr == end ? value : 0;
}

absl::Status WriteFirstBatchFile(FileSystem& files, const std::string& log_directory,
                                 uint64_t first_batch) {
  return files.WriteFileAtomically(FirstBatchPath(log_directory),
                                   absl::StrFormat("%016x\n", first_batch));
}

absl::StatusOr<MetadataCopy> ReadMetadataCopy(FileSystem& files, const std::string& directory) {
  const std::string log = MetadataLogIn(directory);
  MetadataCopy copy;
  copy.first_batch = ReadFirstBatchFile(files, log);
  Q_ASSIGN_OR_RETURN(const auto vote, ReadQuorumState(&files, log + "/quorum-state"));
  if (vote) copy.vote = *vote;
  Q_ASSIGN_OR_RETURN(copy.voters, ReadBootstrapVoters(&files, log));
  Q_RETURN_IF_ERROR(AddSnapshots(files, log, &copy));
  Q_RETURN_IF_ERROR(AddRecords(files, log, &copy));
  return copy;
}

absl::StatusOr<Uuid> ReadReplicaId(FileSystem& files, const std::string& log_directory, NodeId node,
                                   const Uuid& directory_id) {
  const std::string path = log_directory + kReplicaIdName;
  const auto text = files.ReadFile(path, 64);
  if (text.ok()) {
    if (IsCorruptCopyOf(*text, directory_id.ToString() + "\n")) return directory_id;
    const std::optional<Uuid> id =
        text->ends_with('\n') ? Uuid::Parse(std::string_view(*text).substr(0, text->size() - 1))
                              : std::nullopt;
    if (!id) return absl::DataLossError(absl::StrFormat("%s: no id of a directory", path));
    return *id;
  }
  if (!absl::IsNotFound(text.status())) return text.status();
  Q_ASSIGN_OR_RETURN(const auto vote, ReadQuorumState(&files, log_directory + "/quorum-state"));
  if (vote && vote->voted_for.node == node && !vote->voted_for.directory.is_zero()) {
    return vote->voted_for.directory;
  }
  return directory_id;
}

absl::Status KeepReplicaId(FileSystem& files, const std::string& log_directory, const Uuid& id) {
  const std::string path = log_directory + kReplicaIdName;
  const std::string text = id.ToString() + "\n";
  const auto found = files.ReadFile(path, 64);
  if (found.ok() && *found == text) return absl::OkStatus();
  Q_RETURN_IF_ERROR(files.CreateDirectories(log_directory));
  return files.WriteFileAtomically(path, text);
}

}  // namespace quorate
