// storage/verify/start_marker.h
//
// StartMarker keeps the log start offset in the name of an empty file. Renaming it needs no space,
// file descriptor or sync, and reaches the disk before the segment removals that follow it. A first
// segment above the marker therefore means that a segment was lost, and not that retention ran.
//
// Thread-compatible: owned by a Log. On disk: storage/FORMAT.md#start-marker.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"

namespace quorate {

// It ends in .tmp for the same reason as kManifestName.
inline constexpr char kStartMarkerSuffix[] = ".start.tmp";

class StartMarker {
 public:
  // Both arguments outlive this object.
  StartMarker(FileSystem* files, const std::string* directory)
      : files_(files), directory_(directory) {}

  // nullopt: the log has no marker.
  std::optional<Offset> offset() const { return offset_; }
  // Adopts a marker in the directory. A copy of a running log can have several; the highest stays.
  // ERRORS: as FileSystem.
  absl::Status Adopt(Offset found);
  // ENSURES: when OK, the marker is at `start`, or is absent because it could not be put there.
  // DURABLE: after the next sync of the directory. ERRORS: as FileSystem; the old marker stays.
  absl::Status MoveTo(Offset start);
  // DURABLE, ERRORS: as MoveTo.
  absl::Status Remove();

 private:
  std::string PathFor(Offset start) const;

  FileSystem* const files_;
  const std::string* const directory_;
  std::optional<Offset> offset_;
};

}  // namespace quorate
