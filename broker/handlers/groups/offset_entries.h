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
#include "broker/handlers/topic_rights.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"

namespace quorate {

// `Topic` is the response's element: partitions with partition_index and error_code.
template <typename Topic>
class OffsetEntries {
 public:
  // Takes the offsets of the `asked` topics that `access` may read into `commit`, and begins the
  // response. With a `refusal` all partitions have this error.
  template <typename AskedTopics>
  void Add(const MetadataImage& image, const AskedTopics& asked, bool by_id, Access& access,
           kafka::KafkaError refusal, CommitRequest* commit) {
    for (const auto& one : asked) {
      const TopicImage* const topic =
          by_id ? image.FindTopic(one.topic_id) : image.FindTopicByName(one.name);
      kafka::KafkaError error = refusal;
      if (error == kafka::KafkaError::kNone) {
        error = by_id ? CheckById(access, AclOperation::kRead, topic)
                      : CheckByName(access, AclOperation::kRead, one.name, topic);
      }
      Topic& out = AddTopic(one.partitions, topic, error, commit);
      out.name = one.name;
      out.topic_id = one.topic_id;
    }
  }

  // The response's topics; `errors` has the outcome of each entry that was committed.
  std::vector<Topic> Finish(const std::vector<kafka::KafkaError>& errors) && {
    for (size_t i = 0; i < places_.size(); ++i) {
      topics_[places_[i].first].partitions[places_[i].second].error_code = Code(errors.at(i));
    }
    return std::move(topics_);
  }

 private:
  // REQUIRES: without a `refusal`, `topic` is not null.
  template <typename AskedPartitions>
  Topic& AddTopic(const AskedPartitions& partitions, const TopicImage* topic,
                  kafka::KafkaError refusal, CommitRequest* commit) {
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

  std::vector<Topic> topics_;
  std::vector<std::pair<size_t, size_t>> places_;  // of the entries: topic, partition
};

}  // namespace quorate
