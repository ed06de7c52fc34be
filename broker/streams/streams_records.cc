// The records of a StreamsGroup (streams_group.h), as Kafka 4.4 writes them. Warm-up tasks are
// never assigned, so their lists stay empty.
#include <algorithm>

#include "broker/streams/streams_group.h"
#include "metadata/config/config_text.h"
#include "proto/kafka/messages/streams_assignment_record.h"
#include "proto/kafka/messages/streams_group_record.h"
#include "proto/kafka/messages/streams_target_epoch_record.h"
#include "proto/kafka/messages/streams_target_record.h"

namespace quorate {

using kafka::StreamsGroupCurrentMemberAssignmentKey;
using kafka::StreamsGroupMemberMetadataKey;
using kafka::StreamsGroupMemberMetadataValue;
using kafka::StreamsGroupMetadataKey;
using kafka::StreamsGroupMetadataValue;
using kafka::StreamsGroupTargetAssignmentMemberKey;
using kafka::StreamsGroupTargetAssignmentMemberValue;
using kafka::StreamsGroupTargetAssignmentMetadataKey;
using kafka::StreamsGroupTargetAssignmentMetadataValue;
using kafka::StreamsGroupTopologyKey;

namespace {

using StoredProgress = kafka::StreamsGroupCurrentMemberAssignmentValue;
using StoredTasks = std::vector<StoredProgress::TaskIds>;

constexpr char kStandbysKey[] = "num.standby.replicas";

void StoreHeld(const std::vector<HeldPartition>& held, TaskNames& names,
               const MemberProgress& progress, StoredTasks* active, StoredTasks* standby) {
  names.Put(IdsOf(held), TaskRole::kActive, active);
  names.Put(IdsOf(held), TaskRole::kStandby, standby);
  for (auto& one : *standby) one.assignment_epochs.reset();
  for (auto& one : *active) {
    one.assignment_epochs.emplace();
    for (const int32_t index : one.partitions) {
      one.assignment_epochs->push_back(
          progress.Find(names.TaskOf(one.subtopology_id, index, TaskRole::kActive))->since_epoch);
    }
  }
}

std::vector<HeldPartition> RestoreHeld(const StoredTasks& active, const StoredTasks& standby,
                                       int32_t member_epoch, TaskNames& names) {
  std::vector<HeldPartition> held;
  for (const TaskRole role : {TaskRole::kActive, TaskRole::kStandby}) {
    for (const auto& one : role == TaskRole::kActive ? active : standby) {
      const auto& epochs = one.assignment_epochs;
      for (size_t i = 0; i < one.partitions.size(); ++i) {
        held.push_back({names.TaskOf(one.subtopology_id, one.partitions[i], role),
                        epochs && i < epochs->size() ? (*epochs)[i] : member_epoch});
      }
    }
  }
  return SortedSet(std::move(held));
}

MemberProgress RestoreProgress(const StoredProgress& stored, TaskNames& names) {
  MemberProgress progress;
  progress.epoch = stored.member_epoch;
  progress.previous_epoch = stored.previous_member_epoch;
  progress.assigned = RestoreHeld(stored.active_tasks, stored.standby_tasks, progress.epoch, names);
  progress.revoking = RestoreHeld(stored.active_tasks_pending_revocation,
                                  stored.standby_tasks_pending_revocation, progress.epoch, names);
  if (stored.state != 1) progress.state = MemberProgress::State::kWaiting;
  if (!progress.revoking.empty()) progress.state = MemberProgress::State::kRevoking;
  return progress;
}

int32_t StandbysIn(const StreamsGroupMetadataValue& stored) {
  if (!stored.last_assignment_configs) return 0;
  for (const auto& [key, value] : *stored.last_assignment_configs) {
    if (key == kStandbysKey) return static_cast<int32_t>(ParseInteger(value).value_or(0));
  }
  return 0;
}

}  // namespace

LogRecord StreamsGroup::EpochRecord() const {
  StreamsGroupMetadataValue value;
  value.epoch = group_.epoch;
  value.metadata_hash = group_.topics_hash;
  if (topology_ && !plan_.obstacle) value.validated_topology_epoch = topology_->epoch;
  value.last_assignment_configs.emplace().push_back(
      {kStandbysKey, std::to_string(standby_replicas_)});
  return {StreamsGroupMetadataKey{id_}.ToBytes(), value.ToBytes(0)};
}

LogRecord StreamsGroup::TargetEpochRecord() const {
  return {StreamsGroupTargetAssignmentMetadataKey{id_}.ToBytes(),
          StreamsGroupTargetAssignmentMetadataValue{target_.epoch, target_.time}.ToBytes(0)};
}

LogRecord StreamsGroup::TopologyRecord() const {
  return {StreamsGroupTopologyKey{id_}.ToBytes(),
          topology_ ? std::optional(topology_->ToBytes(0)) : std::nullopt};
}

LogRecord StreamsGroup::ProfileRecordOf(const StreamsMember& member) const {
  return {StreamsGroupMemberMetadataKey{id_, member.id}.ToBytes(), member.profile.ToBytes(0)};
}

LogRecord StreamsGroup::TargetRecordOf(const StreamsMember& member) const {
  StreamsGroupTargetAssignmentMemberValue target;
  names_.Put(member.target, TaskRole::kActive, &target.active_tasks);
  names_.Put(member.target, TaskRole::kStandby, &target.standby_tasks);
  return {StreamsGroupTargetAssignmentMemberKey{id_, member.id}.ToBytes(), target.ToBytes(0)};
}

LogRecord StreamsGroup::ProgressRecordOf(const StreamsMember& member) const {
  const MemberProgress& progress = member.progress;
  StoredProgress stored;
  stored.member_epoch = progress.epoch;
  stored.previous_member_epoch = progress.previous_epoch;
  stored.state = static_cast<int8_t>(static_cast<int>(progress.state) + 1);  // Kafka counts from 1
  StoreHeld(progress.assigned, names_, progress, &stored.active_tasks, &stored.standby_tasks);
  StoreHeld(progress.revoking, names_, progress, &stored.active_tasks_pending_revocation,
            &stored.standby_tasks_pending_revocation);
  return {StreamsGroupCurrentMemberAssignmentKey{id_, member.id}.ToBytes(), stored.ToBytes(0)};
}

std::vector<LogRecord> StreamsGroup::RecordsOf(const StreamsMember& member) const {
  return {ProfileRecordOf(member), TargetRecordOf(member), ProgressRecordOf(member)};
}

std::vector<LogRecord> StreamsGroup::Records() const {
  std::vector<LogRecord> records = {EpochRecord(), TopologyRecord(), TargetEpochRecord()};
  for (const auto& [id, member] : members_) {
    for (LogRecord& record : RecordsOf(member)) records.push_back(std::move(record));
  }
  return records;
}

absl::Status StreamsGroup::Replay(const LogRecord& record) {
  switch (record.key.at(1)) {
    case StreamsGroupMetadataKey::kRecordType:
      return Decode<StreamsGroupMetadataKey, StreamsGroupMetadataValue>(
          record, [this](const auto& /*key*/, const auto* value) {
            exists_ = value != nullptr;
            if (!exists_) return members_.clear();
            group_ = {value->epoch, value->metadata_hash};
            standby_replicas_ = std::max(StandbysIn(*value), 0);
          });
    case StreamsGroupTopologyKey::kRecordType:
      return Decode<StreamsGroupTopologyKey, Topology>(
          record, [this](const auto& /*key*/, const auto* value) {
            topology_ = value == nullptr ? std::nullopt : std::optional(*value);
          });
    case StreamsGroupTargetAssignmentMetadataKey::kRecordType:
      return Decode<StreamsGroupTargetAssignmentMetadataKey,
                    StreamsGroupTargetAssignmentMetadataValue>(
          record, [this](const auto& /*key*/, const auto* value) {
            target_ = {};
            if (value != nullptr) target_ = {value->assignment_epoch, value->assignment_timestamp};
          });
    case StreamsGroupMemberMetadataKey::kRecordType:
      return Decode<StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue>(
          record, [this](const auto& key, const auto* value) {
            if (value == nullptr) return static_cast<void>(members_.erase(key.member_id));
            StreamsMember& member = members_[key.member_id];
            member.has_profile = true;
            member.profile = *value;
            member.client_id = value->client_id;
            member.client_host = value->client_host;
          });
    case StreamsGroupTargetAssignmentMemberKey::kRecordType:
      return Decode<StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue>(
          record, [this](const auto& key, const auto* value) {
            PartitionSet& target = members_[key.member_id].target = {};
            if (value == nullptr) return;
            names_.Add(value->active_tasks, TaskRole::kActive, &target);
            names_.Add(value->standby_tasks, TaskRole::kStandby, &target);
          });
    default:
      return Decode<StreamsGroupCurrentMemberAssignmentKey, StoredProgress>(
          record, [this](const auto& key, const auto* value) {
            members_[key.member_id].progress =
                value == nullptr ? MemberProgress() : RestoreProgress(*value, names_);
          });
  }
}

}  // namespace quorate
