// node/metadata_place.h
//
// A node's metadata log has one place. Which one, is found here before anything else is opened: a
// log that begins anew in another directory makes an empty cluster, and all partitions are set
// aside.
//
//   metadata.log.dir is set       there, or the start is refused: the log lies elsewhere
//   it is not                     whichever of log.dirs has it; at first the first of them
//
// Looked at are log.dirs, metadata.log.dir and the places that the notes of data directories name
// (metadata/directory_note.h), also where the settings no longer look.
//
// All calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

struct MetadataPlace {
  std::string directory;  // holds __cluster_metadata-0, or will
  // Other directories with a copy of the same log, which counts no more.
  std::vector<std::string> old_copies;
  // For the log; empty: there is nothing to say.
  std::string warning;
};

// Only reads.
// ERRORS: kFailedPrecondition, with the commands that help: the log lies where the settings do not
// look for it, or there are two different logs and nothing says which of them counts. kDataLoss; as
// FileSystem.
absl::StatusOr<MetadataPlace> FindMetadataPlace(FileSystem& files, const ServerConfig& config);

// Renames the metadata log of `directory` to FreeAsideLogIn(directory).
// REQUIRES: the directory is locked. DURABLE: when OK. ERRORS: as FileSystem.
absl::Status SetLogAside(FileSystem& files, const std::string& directory);

// The vote of the log at `place` is the newest of all copies; the others are set aside (renamed to
// *.stray). REQUIRES: the directories are locked. DURABLE: when OK. ERRORS: as FileSystem.
absl::Status SetOldCopiesAside(FileSystem& files, const MetadataPlace& place);

}  // namespace quorate
