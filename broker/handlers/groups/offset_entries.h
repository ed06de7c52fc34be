// broker/handlers/groups/offset_entries.h
//
// What OffsetCommit and TxnOffsetCommit share: offsets by topic and partition on their way to the
// group coordinator, and the outcomes on their way back.
//
// A value.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "broker/group/group_requests.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"

namespace quorate {

// `Topic` is the response's element: partitions with partition_index and error_code.
template <typename Topic>
class OffsetEntries {
 public:
  // Takes the offsets of one topic into `commit`, and begins its part of the response. With a
  // `refusal` its partitions have this error. REQUIRES: else `topic` is not null.
  template <typename AskedPartitions>
  Topic& Add(const AskedPartitions& partitions, const TopicImage* topic, kafka::KafkaError refusal,
             CommitRequest* commit) {
    Topic& out = topics_.emplace_back();
    for (const auto& asked : partitions) {
      auto& result = out.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      if (refusal != kafka::KafkaError::kNone) {
        result.error_code = Code(refusal);
        continue;
      }
      if (topic->FindPartition(PartitionIndex(asked.partition_index)) == nullptr) {
        result.error_code = Code(kafka::KafkaError::kUnknownTopicOrPartition);
        continue;
      }
      auto& entry = commit->entries.emplace_back();
      entry.key = {topic->name, asked.partition_index};
      entry.topic_id = topic->id;
      entry.offset = asked.committed_offset;
      entry.leader_epoch = asked.committed_leader_epoch;
      entry.metadata = asked.committed_metadata.value_or("");
      places_.emplace_back(topics_.size() - 1, out.partitions.size() - 1);
    }
    return out;
  }

  // The response's topics; `errors` has the outcome of each entry that was committed.
  std::vector<Topic> Finish(const std::vector<kafka::KafkaError>& errors) && {
    for (size_t i = 0; i < places_.size(); ++i) {
      topics_[places_[i].first].partitions[places_[i].second].error_code = Code(errors.at(i));
    }
    return std::move(topics_);
  }

 private:
  std::vector<Topic> topics_;
  std::vector<std::pair<size_t, size_t>> places_;  // of the entries: topic, partition
};

}  // namespace quorate
