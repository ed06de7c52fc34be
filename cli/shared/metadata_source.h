// cli/shared/metadata_source.h
//
// Where the commands under `quorate metadata` read: a directory or a file on this machine, or a
// running cluster of Quorate or Apache Kafka.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"
#include "history/kafka/kafka_log_files.h"
#include "history/metadata_past.h"

namespace quorate {

// What a command line says of the place.
struct MetadataAddress {
  // What to do if the cluster is Apache Kafka.
  enum class OnKafka {
    kRefuse,
    kReadLog,
    kReadLogOrApis,  // without access to the log, take the present state from the brokers
  };

  std::string directory;  // or a file; empty: the cluster
  ClientOptions client;
  std::set<int32_t> skipped_brokers = {};  // that would not respond
  std::string controllers = {};            // --bootstrap-controller
  OnKafka on_kafka = OnKafka::kRefuse;
  bool needs_history = true;  // Otherwise Kafka's log is fetched from its newest snapshot on.
};

// The files of that place.
struct MetadataSource {
  std::shared_ptr<FileSystem> files;
  std::string directory;                  // in `files`
  const KafkaRemarks* remarks = nullptr;  // of Apache Kafka's log; lives as long as `files`
  // Fetches what a running Apache Kafka has committed since; else null.
  std::function<absl::Status()> refresh = nullptr;
  std::optional<LogIndex> segment = std::nullopt;  // the first index, if one segment was named
  bool is_snapshot = false;                        // one snapshot was named
  absl::Status why_no_log = {};                    // if the state is from Kafka's brokers
};

// Adds the directory, the command's first word, and the options for a cluster. `place`
// outlives the parse.
Option AddMetadataAddress(Command command, MetadataAddress* place);
// Only --bootstrap-controller.
void AddControllerOption(Command command, MetadataAddress* place);

// For commands with `words` behind the directory, where it may be left out: a first word that names
// none is the first of `words`, and each of them the next. It names one if it begins as paths of
// files do (/, ., ~), if a metadata log or a file is there, or if all words are taken.
void TakeDirectory(MetadataAddress* place, const std::vector<std::string*>& words);

// ERRORS: as ClusterFiles::Connect, KafkaQuorumFiles and SingleFile.
absl::StatusOr<MetadataSource> OpenMetadataSource(const MetadataAddress& place);

// The past that the log at `place` tells. The result keeps the files open from which it reads.
// ERRORS: as above, and as MetadataPast::Open.
absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPast(const MetadataAddress& place);
absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPastIn(const MetadataSource& source);

// The whole present state of a cluster. ERRORS: as above, and as MetadataPast.
absl::StatusOr<MetadataImage> ReadPresentImage(
    const ClientOptions& client,
    MetadataAddress::OnKafka on_kafka = MetadataAddress::OnKafka::kRefuse);
absl::StatusOr<MetadataImage> ReadLastImage(const MetadataAddress& place);

}  // namespace quorate
