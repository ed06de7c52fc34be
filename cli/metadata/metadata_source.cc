#include "cli/metadata/metadata_source.h"

#include <cstdio>
#include <optional>
#include <utility>

#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cluster/cluster_files.h"
#include "history/kafka/kafka_log_files.h"
#include "history/metadata_past.h"
#include "raft/metadata_log_scan.h"

namespace quorate {
namespace {

// The metadata log, open for as long as questions are asked.
struct OpenedPast {
  MetadataSource source;
  std::unique_ptr<MetadataPast> past;  // reads from `source`
};

bool IsDirectory(const std::string& word) {
  if (word.starts_with('/') || word.starts_with('.') || word.starts_with('~')) return true;
  PosixFileSystem files;
  return !word.empty() && files.IsDirectory(word) && MetadataLogScan::Open(&files, word).ok();
}

}  // namespace

Option AddMetadataAddress(Command command, MetadataAddress* place) {
  AddServerOptions(command, &place->client);
  return command.Add("directory", &place->directory,
                     "A node's log directory, or its __cluster_metadata-0; may be in use. If "
                     "omitted, read from the cluster");
}

void TakeDirectory(MetadataAddress* place, const std::vector<std::string*>& words) {
  if (!words.back()->empty() || IsDirectory(place->directory)) return;
  std::string moved = std::exchange(place->directory, "");
  for (std::string* word : words) std::swap(moved, *word);
}

absl::StatusOr<MetadataSource> OpenMetadataSource(const MetadataAddress& place) {
  if (!place.directory.empty()) {
    auto files = std::make_unique<PosixFileSystem>();
    if (!HoldsKafkaLog(files.get(), place.directory)) {
      return MetadataSource{std::move(files), place.directory};
    }
    static bool said = false;
    if (!std::exchange(said, true)) {
      std::fputs("note: a log of Apache Kafka, which does not say who asked for a change\n",
                 stderr);
    }
    return MetadataSource{std::make_unique<KafkaLogFiles>(std::move(files), place.directory),
                          place.directory};
  }
  Q_ASSIGN_OR_RETURN(
      std::unique_ptr<ClusterFiles> files,
      ClusterFiles::Connect(place.client.access, place.client.timeout_ms, place.skipped_brokers));
  std::string directory = files->directory();
  return MetadataSource{std::move(files), std::move(directory)};
}

absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPast(const MetadataAddress& place) {
  const auto opened = std::make_shared<OpenedPast>();
  Q_ASSIGN_OR_RETURN(opened->source, OpenMetadataSource(place));
  auto past = MetadataPast::Open(opened->source.files.get(), opened->source.directory);
  if (!place.directory.empty() && std::string(past.status().message()).ends_with(": no segments")) {
    return absl::NotFoundError(
        place.directory +
        ": no segments of the metadata log; use the directory that contains __cluster_metadata-0: "
        "the node's metadata.log.dir, or another of its log.dirs");
  }
  Q_ASSIGN_OR_RETURN(opened->past, std::move(past));
  return std::shared_ptr<MetadataPast>(opened, opened->past.get());
}

absl::StatusOr<MetadataImage> ReadPresentImage(const ClientOptions& client) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast({"", client}));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  return walk.image();
}

}  // namespace quorate
