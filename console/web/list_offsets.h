// console/web/list_offsets.h
//
// How the console asks the leaders of partitions for offsets.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>

#include "metadata/metadata_image.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {

inline constexpr int16_t kListOffsetsVersion = 7;
// In place of a time: where a partition ends, and where it begins.
inline constexpr int64_t kLatestOffset = -1;
inline constexpr int64_t kEarliestOffset = -2;

// The state of a partition that is known by its topic's name; null if `image` has none.
inline const PartitionState* PartitionNamed(const MetadataImage& image, const std::string& topic,
                                            int32_t partition) {
  const TopicImage* const found = image.FindTopicByName(topic);
  return found == nullptr ? nullptr : found->FindPartition(PartitionIndex(partition));
}

// Has `request` ask, as a client, for the first offset of a partition at `timestamp` or later.
// The partitions of one topic are added one after the other.
inline void AskForOffset(const std::string& topic, int32_t partition, int64_t timestamp,
                         kafka::ListOffsetsRequest* request) {
  request->replica_id = -1;
  auto& asked = kafka::TopicEntry(request->topics, topic).partitions.emplace_back();
  asked.partition_index = partition;
  asked.timestamp = timestamp;
}

}  // namespace quorate
