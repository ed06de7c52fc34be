// The records of a ShareGroup (share_group.h), as Kafka 4.4 writes them.
#include <utility>

#include "broker/share/share_group.h"
#include "proto/kafka/messages/share_assignment_record.h"
#include "proto/kafka/messages/share_group_record.h"
#include "proto/kafka/messages/share_member_record.h"
#include "proto/kafka/messages/share_target_epoch_record.h"
#include "proto/kafka/messages/share_target_record.h"

namespace quorate {

using kafka::ShareGroupCurrentMemberAssignmentKey;
using kafka::ShareGroupCurrentMemberAssignmentValue;
using kafka::ShareGroupMemberMetadataKey;
using kafka::ShareGroupMemberMetadataValue;
using kafka::ShareGroupMetadataKey;
using kafka::ShareGroupMetadataValue;
using kafka::ShareGroupStatePartitionMetadataKey;
using kafka::ShareGroupStatePartitionMetadataValue;
using kafka::ShareGroupTargetAssignmentMemberKey;
using kafka::ShareGroupTargetAssignmentMemberValue;
using kafka::ShareGroupTargetAssignmentMetadataKey;
using kafka::ShareGroupTargetAssignmentMetadataValue;

LogRecord ShareGroup::EpochRecord() const {
  return {ShareGroupMetadataKey{id_}.ToBytes(),
          ShareGroupMetadataValue{group_.epoch, group_.topics_hash}.ToBytes(0)};
}

LogRecord ShareGroup::TargetEpochRecord() const {
  return {ShareGroupTargetAssignmentMetadataKey{id_}.ToBytes(),
          ShareGroupTargetAssignmentMetadataValue{target_.epoch, target_.time}.ToBytes(0)};
}

LogRecord ShareGroup::TopicsRecord() const {
  return {ShareGroupStatePartitionMetadataKey{id_}.ToBytes(), topics_.StoredForm().ToBytes(0)};
}

LogRecord ShareGroup::ProfileRecordOf(const ShareMember& member) const {
  const ShareGroupMemberMetadataValue profile{member.rack, member.client_id, member.client_host,
                                              member.topics};
  return {ShareGroupMemberMetadataKey{id_, member.id}.ToBytes(), profile.ToBytes(0)};
}

LogRecord ShareGroup::TargetRecordOf(const ShareMember& member) const {
  ShareGroupTargetAssignmentMemberValue target;
  for (const TopicPartition& id : member.target) AddToTopicArray(id, &target.topic_partitions);
  return {ShareGroupTargetAssignmentMemberKey{id_, member.id}.ToBytes(), target.ToBytes(0)};
}

LogRecord ShareGroup::ProgressRecordOf(const ShareMember& member) const {
  ShareGroupCurrentMemberAssignmentValue progress;
  progress.member_epoch = member.progress.epoch;
  progress.previous_member_epoch = member.progress.previous_epoch;
  for (const HeldPartition& held : member.progress.assigned)
    AddToTopicArray(held.id, &progress.assigned_partitions);
  return {ShareGroupCurrentMemberAssignmentKey{id_, member.id}.ToBytes(), progress.ToBytes(0)};
}

std::vector<LogRecord> ShareGroup::RecordsOf(const ShareMember& member) const {
  return {ProfileRecordOf(member), TargetRecordOf(member), ProgressRecordOf(member)};
}

std::vector<LogRecord> ShareGroup::Records() const {
  std::vector<LogRecord> records = {EpochRecord(), TopicsRecord(), TargetEpochRecord()};
  for (const auto& [id, member] : members_) {
    for (LogRecord& record : RecordsOf(member)) records.push_back(std::move(record));
  }
  return records;
}

absl::Status ShareGroup::Replay(const LogRecord& record) {
  switch (record.key.at(1)) {
    case ShareGroupMetadataKey::kRecordType:
      return Decode<ShareGroupMetadataKey, ShareGroupMetadataValue>(
          record, [this](const auto& /*key*/, const auto* value) {
            exists_ = value != nullptr;
            if (exists_) group_ = {value->epoch, value->metadata_hash};
            if (!exists_) members_.clear();
          });
    case ShareGroupTargetAssignmentMetadataKey::kRecordType:
      return Decode<ShareGroupTargetAssignmentMetadataKey, ShareGroupTargetAssignmentMetadataValue>(
          record, [this](const auto& /*key*/, const auto* value) {
            target_ = {};
            if (value != nullptr) target_ = {value->assignment_epoch, value->assignment_timestamp};
          });
    case ShareGroupStatePartitionMetadataKey::kRecordType:
      return Decode<ShareGroupStatePartitionMetadataKey, ShareGroupStatePartitionMetadataValue>(
          record, [this](const auto& /*key*/, const auto* value) {
            topics_ = {};
            if (value != nullptr) topics_.Restore(*value);
          });
    case ShareGroupMemberMetadataKey::kRecordType:
      return Decode<ShareGroupMemberMetadataKey, ShareGroupMemberMetadataValue>(
          record, [this](const auto& key, const auto* value) {
            if (value == nullptr) return static_cast<void>(members_.erase(key.member_id));
            ShareMember& member = members_[key.member_id];
            member.has_profile = true;
            member.rack = value->rack_id;
            member.client_id = value->client_id;
            member.client_host = value->client_host;
            member.topics = SortedSet(value->subscribed_topic_names);
          });
    case ShareGroupTargetAssignmentMemberKey::kRecordType:
      return Decode<ShareGroupTargetAssignmentMemberKey, ShareGroupTargetAssignmentMemberValue>(
          record, [this](const auto& key, const auto* value) {
            members_[key.member_id].target =
                value == nullptr ? PartitionSet() : FromTopicArray(value->topic_partitions);
          });
    default:
      return Decode<ShareGroupCurrentMemberAssignmentKey, ShareGroupCurrentMemberAssignmentValue>(
          record, [this](const auto& key, const auto* value) {
            MemberProgress& progress = members_[key.member_id].progress = {};
            if (value == nullptr) return;
            progress.epoch = value->member_epoch;
            progress.previous_epoch = value->previous_member_epoch;
            for (const TopicPartition& id : FromTopicArray(value->assigned_partitions))
              progress.assigned.push_back({id});
          });
  }
}

}  // namespace quorate
