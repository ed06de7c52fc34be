// backup/kafka/kafka_configs.h
//
// Gives the configs of an Apache Kafka cluster the same meaning in Quorate, so that no default
// deletes or rejects what Kafka would have kept.
//
// Pure, except for reading the file.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "metadata/metadata_image.h"

namespace quorate {

inline constexpr char kUsesZooKeeper[] =
    " belongs to a cluster with ZooKeeper; migrate it to KRaft first";

// The settings of a broker's server.properties that matter to an import.
// ERRORS: kFailedPrecondition for another kind of file; kInvalidArgument; as FileSystem.
absl::StatusOr<ConfigMap> ReadKafkaConfig(FileSystem& files, const std::string& path);

// Returns `image` with valid configs only, and adjusts `file` likewise. What is not imported gets
// a notice. ERRORS: kFailedPrecondition for a tiered topic; kInvalidArgument for a value in `file`.
absl::StatusOr<MetadataImage> TranslateKafkaConfigs(const MetadataImage& image, ConfigMap* file,
                                                    std::vector<std::string>* notices);

}  // namespace quorate
