#include "node/metadata_files.h"

#include <algorithm>
#include <memory>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "node/shown_log.h"
#include "raft/fork/forked_nodes.h"
#include "raft/metadata_log_scan.h"
#include "raft/snapshot_file.h"

namespace quorate {
namespace {

bool IsShown(const std::string& name) {
  return MetadataSegmentBegin(name).has_value() || ParseSnapshotFileName(name).has_value();
}

}  // namespace

absl::StatusOr<pb::MetadataFiles> ListMetadataFiles(FileSystem* files, const std::string& log) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files->List(log));
  pb::MetadataFiles shown;
  for (const std::string& name : names) {
    if (!IsShown(name) && !ParseForkedNodeFileName(name)) continue;
    const auto file = files->Open(log + "/" + name, OpenMode::kRead);
    if (absl::IsNotFound(file.status())) continue;  // it went just now
    Q_RETURN_IF_ERROR(file.status());
    Q_ASSIGN_OR_RETURN(const int64_t size, (*file)->Size());
    auto* out = shown.add_files();
    out->set_name(name);
    out->set_size_bytes(size);
  }
  return shown;
}

absl::StatusOr<pb::FileContents> ReadMetadataFile(FileSystem* files, const std::string& log,
                                                  const pb::ReadMetadataFile& piece,
                                                  BatchPlaces* places) {
  if (!IsShown(piece.name()) || piece.offset() < 0 || piece.length() < 0) {
    return absl::InvalidArgumentError(
        absl::StrFormat("no piece of a metadata log's file: %d bytes at %d of '%s'", piece.length(),
                        piece.offset(), piece.name()));
  }
  const std::string path = log + "/" + piece.name();
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, files->Open(path, OpenMode::kRead));
  Offset begin(0);  // snapshots count their records from 0
  std::shared_ptr<File> index;
  if (const auto segment = MetadataSegmentBegin(piece.name())) {
    begin = Offset(segment->value());
    const std::string stem = path.substr(0, path.size() - std::string_view(".log").size());
    index = files->Open(stem + ".index", OpenMode::kRead).value_or(nullptr);
  }
  BatchPlaces none;
  pb::FileContents contents;
  Q_ASSIGN_OR_RETURN(
      *contents.mutable_contents(),
      ReadShownPiece(file, begin, index, places == nullptr ? &none : places, piece.offset(),
                     static_cast<size_t>(std::min(piece.length(), kMaxPieceBytes))));
  return contents;
}

}  // namespace quorate
