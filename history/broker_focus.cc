#include "history/broker_focus.h"

#include <string>

#include "absl/algorithm/container.h"
#include "history/record_subject.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

using Record = pb::MetadataRecord;

}  // namespace

bool BrokerFocus::Note(const TopicPartition& partition, const Part& part) {
  const auto it = parts_.find(partition);
  const Part before = it == parts_.end() ? Part() : it->second;
  if (part == before) return false;
  if (part == Part()) {
    parts_.erase(it);
  } else {
    parts_[partition] = part;
  }
  return true;
}

bool BrokerFocus::Takes(std::string_view bytes) {
  const RecordSubject subject = SubjectOf(bytes);
  const TopicPartition partition{subject.topic, subject.partition};
  if (subject.type == Record::kProducerIds || subject.type == Record::kTopic) return false;
  Record record;
  if (!record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return false;
  switch (subject.type) {
    case Record::kRegisterBroker:
      return record.register_broker().broker_id() == broker_;
    case Record::kUnregisterBroker:
      return record.unregister_broker().broker_id() == broker_;
    case Record::kBrokerChange:
      return record.broker_change().broker_id() == broker_;
    case Record::kConfig:
      return record.config().resource_type() == pb::ConfigRecord::BROKER &&
             record.config().resource_name() == std::to_string(broker_);
    case Record::kPartition: {
      const pb::PartitionRecord& now = record.partition();
      return Note(partition, {absl::c_linear_search(now.replicas(), broker_),
                              absl::c_linear_search(now.isr(), broker_), now.leader() == broker_});
    }
    case Record::kPartitionChange: {
      const pb::PartitionChangeRecord& change = record.partition_change();
      const auto it = parts_.find(partition);
      Part part = it == parts_.end() ? Part() : it->second;
      if (change.has_replicas()) {
        part.replica = absl::c_linear_search(change.replicas().values(), broker_);
      }
      if (change.has_isr()) part.in_sync = absl::c_linear_search(change.isr().values(), broker_);
      if (change.has_leader()) part.leads = change.leader() == broker_;
      return Note(partition, part);
    }
    case Record::kRemoveTopic: {
      const size_t before = parts_.size();
      absl::erase_if(parts_,
                     [&](const auto& entry) { return entry.first.topic_id == subject.topic; });
      return parts_.size() != before;
    }
    default:
      return false;
  }
}

}  // namespace quorate
