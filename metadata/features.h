// metadata/features.h
//
// The features of KIP-584 that this version knows, with the levels it can work at. Clients enable
// functions by these levels, so a feature is listed only once it is served.
//
// Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "metadata/levels.h"

namespace quorate {

class MetadataImage;

struct Feature {
  std::string_view name;
  int16_t min;
  int16_t max;
  int16_t finalized;   // if the metadata log has no level
  int16_t lowest_set;  // that UpdateFeatures may set: a lower one would change nothing but its name
  int32_t metadata_level = 0;  // below it, the feature has `earlier`
  int16_t earlier = 0;
};

// 1: the consumer group protocol (KIP-848).
inline constexpr Feature kGroupFeature = {"group.version", 0, 1, 1, 0, kConsumerGroupsLevel};
// 1: share groups (KIP-932), without the dead-letter topics of level 2.
inline constexpr Feature kShareFeature = {"share.version", 0, 1, 1, 0, kShareGroupsLevel};
// 1: streams groups (KIP-1071).
inline constexpr Feature kStreamsFeature = {"streams.version", 0, 1, 1, 0, kStreamsGroupsLevel};

// 33 is 4.4-IV2, 30 is 4.3-IV0, and 7 is 3.3-IV3, the oldest that Apache Kafka 4 knows.
inline constexpr Feature kMetadataFeature = {"metadata.version",  7, 33, 33, 33,
                                             kFollowerFetchLevel, 30};

inline constexpr Feature kFeatures[] = {
    {"eligible.leader.replicas.version", 0, 1, 1, 1},
    kGroupFeature,
    {"kraft.version", 0, 1, 1, 1},
    kMetadataFeature,
    kShareFeature,
    kStreamsFeature,
    // 2: an epoch per transaction (KIP-890).
    {"transaction.version", 0, 2, 2, 1},
};
// True for a feature that is on without a record, so that its level 0 has to be stored.
constexpr bool CanBeSwitchedOff(std::string_view name) {
  return name == kGroupFeature.name || name == kShareFeature.name || name == kStreamsFeature.name;
}

// The release of Apache Kafka whose metadata.version is the finalized one.
inline constexpr std::string_view kRelease = "4.4";
inline constexpr std::string_view kMetadataRelease = "4.4-IV2";

// The level of a feature by the metadata log; `otherwise` if the log has none.
int32_t FeatureLevel(const MetadataImage& image, std::string_view feature, int32_t otherwise);

// False until the upgrade that brings the feature is finished.
bool IsAvailable(const MetadataImage& image, const Feature& feature);
// The level that is in effect.
int32_t FinalizedLevel(const MetadataImage& image, const Feature& feature);

}  // namespace quorate
