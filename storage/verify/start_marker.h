// storage/verify/start_marker.h
//
// StartMarker keeps the log start offset in the name of an empty file. Renaming it needs no space,
// file descriptor or sync, and reaches the disk before the segment removals that follow it. A first
// segment above the marker therefore means that a segment was lost, and not that retention ran.
//
// A wrong marker would delete records on every replica. So its name also has the partition, and a
// checksum that covers the topic id.
//
// Thread-compatible: owned by a Log. On disk: storage/FORMAT.md#start-marker.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"

namespace quorate {

// It ends in .tmp for the same reason as kManifestName.
inline constexpr char kStartMarkerSuffix[] = ".start.tmp";

// The offset in a marker's name, unverified; nullopt if `name` is another file's.
std::optional<Offset> ParseStartMarker(std::string_view name);
// `partition`: the digits at the end of the log's directory name.
std::string StartMarkerName(const Uuid& topic_id, std::string_view partition, Offset start);

class StartMarker {
 public:
  // All arguments outlive this object.
  StartMarker(FileSystem* files, const std::string* directory, const Uuid* topic_id)
      : files_(files), directory_(directory), topic_id_(topic_id) {}

  // nullopt: the log has no marker.
  std::optional<Offset> offset() const { return offset_; }
  // Adopts the log's own marker among the directory's `names`, and removes all others. A copy of a
  // running log can have several; the highest stays. `accepts_plain`: the log may be of an earlier
  // release, whose markers have no checksum.
  // ERRORS: a DamageError if the directory is that of another partition; else as FileSystem.
  absl::Status Load(const std::set<std::string>& names, bool accepts_plain);
  // ENSURES: when OK, the marker is at `start`, or is absent because it could not be put there.
  // DURABLE: after the next sync of the directory. ERRORS: as FileSystem; the old marker stays.
  absl::Status MoveTo(Offset start);
  // DURABLE, ERRORS: as MoveTo.
  absl::Status Remove();

 private:
  std::string_view partition() const;
  std::string PathFor(Offset start) const;

  FileSystem* const files_;
  const std::string* const directory_;
  const Uuid* const topic_id_;
  std::optional<Offset> offset_;
};

}  // namespace quorate
