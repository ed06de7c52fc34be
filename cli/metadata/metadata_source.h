// cli/metadata/metadata_source.h
//
// Where the commands under `quorate metadata` read: a directory on this machine, or the cluster at
// --bootstrap-server if none is given.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"
#include "history/metadata_past.h"
#include "metadata/metadata_image.h"

namespace quorate {

struct MetadataAddress {
  std::string directory;  // empty: the cluster
  ClientOptions client;
  std::set<int32_t> skipped_brokers = {};  // that would not respond
};

struct MetadataSource {
  std::unique_ptr<FileSystem> files;
  std::string directory;  // in `files`
};

// Adds the directory, the command's first word, and the options for a cluster. `place`
// outlives the parse.
Option AddMetadataAddress(Command command, MetadataAddress* place);

// For commands with `words` behind the directory, where it may be left out: a first word that names
// none is the first of `words`, and each of them the next. It names one if it begins as paths of
// files do (/, ., ~), if a metadata log is there, or if all words are taken.
void TakeDirectory(MetadataAddress* place, const std::vector<std::string*>& words);

// Of a directory of Apache Kafka, says so on stderr, once. ERRORS: as ClusterFiles::Connect.
absl::StatusOr<MetadataSource> OpenMetadataSource(const MetadataAddress& place);

// The past that the log at `place` tells. The result keeps the files open from which it reads.
// ERRORS: as above, and as MetadataPast::Open.
absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPast(const MetadataAddress& place);

// The whole present state of a cluster. ERRORS: as above, and as MetadataPast.
absl::StatusOr<MetadataImage> ReadPresentImage(const ClientOptions& client);

}  // namespace quorate
