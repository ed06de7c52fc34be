#include "admin/coordinator_logs.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/group_placement.h"
#include "metadata/internal_topics.h"

namespace quorate {

const absl::StatusOr<TopicMetadata>& CoordinatorLogs::MetadataFor(const std::string& topic) {
  if (!topics_.contains(topic)) topics_.emplace(topic, MetadataOfTopic(*clients_, topic));
  return topics_.at(topic);
}

void CoordinatorLogs::BeginNextPass() {
  if (records_ > kMaxRecords) *this = CoordinatorLogs(clients_);
  budget_bytes_ = kBudgetBytes;
  topics_.clear();
  for (auto& [name, reading] : readings_) reading.status.reset();
}

absl::StatusOr<CoordinatorLogs::Reading> CoordinatorLogs::Read(std::string_view topic,
                                                               const std::string& key,
                                                               Visit visit) {
  const absl::StatusOr<TopicMetadata>& metadata = MetadataFor(std::string(topic));
  Q_RETURN_IF_ERROR(metadata.status());
  const auto& partitions = metadata->partitions;
  if (partitions.empty()) return absl::UnavailableError("the topic has no partitions yet");
  const PartitionName name(topic,
                           PartitionForGroup(key, static_cast<int32_t>(partitions.size())).value());
  const auto partition = std::ranges::find_if(
      partitions, [&name](const auto& one) { return one.partition_index == name.second; });
  if (partition == partitions.end() || partition->leader_id < 0)
    return absl::UnavailableError(absl::StrFormat("%s/%d has no leader", topic, name.second));
  Reading& reading = readings_[name];
  if (!reading.status) {
    const int64_t records = kRecordsPerPartition / (budget_bytes_ > kBudgetBytes / 2 ? 1 : 10);
    reading.status =
        ReadLogTail(clients_->At(partition->leader_id), name, records, &reading.tail,
                    &budget_bytes_, [&](const RecordBatchView& batch, const Record& record) {
                      if (reading.first_time == 0) reading.first_time = record.timestamp;
                      ++records_;
                      visit(batch, record);
                    });
  }
  Q_RETURN_IF_ERROR(*reading.status);
  return reading;
}

absl::Status CoordinatorLogs::AddShareCommits(const GroupView& group, CommitHistory* history) {
  for (const auto& [name, position] : group.positions) {
    const absl::StatusOr<TopicMetadata>& topic = MetadataFor(name.first);
    if (!topic.ok() || position.committed < 0) continue;
    const std::string key =
        absl::StrFormat("%s:%s:%d", group.id, topic->topic_id.ToString(), name.second);
    Q_ASSIGN_OR_RETURN(
        const Reading reading,
        Read(kShareStateTopic, key, [this](const RecordBatchView&, const Record& record) {
          AddShareStateRecord(record, &share_partitions_);
        }));
    history->known_since = std::max(history->known_since, reading.first_time);
    history->is_cut |= reading.tail.is_cut;
    if (share_partitions_.contains(key)) history->commits[name] = share_partitions_.at(key);
  }
  return absl::OkStatus();
}

absl::StatusOr<CommitHistory> CoordinatorLogs::HistoryOf(const GroupView& group) {
  Q_ASSIGN_OR_RETURN(
      const Reading reading,
      Read(kOffsetsTopic, group.id, [this](const RecordBatchView& batch, const Record& record) {
        AddOffsetsRecord(record, batch.is_transactional(), &groups_);
      }));
  CommitHistory history = groups_[group.id];
  history.known_since = reading.first_time;
  history.is_cut = reading.tail.is_cut;
  if (group.is_share()) Q_RETURN_IF_ERROR(AddShareCommits(group, &history));
  return history;
}

absl::StatusOr<TransactionLengths> CoordinatorLogs::LengthsOf(const std::string& transactional_id) {
  const auto add = [this](const RecordBatchView&, const Record& record) {
    AddTransactionRecord(record, &transactions_);
  };
  Q_RETURN_IF_ERROR(Read(kTransactionTopic, transactional_id, add).status());
  return transactions_[transactional_id];
}

}  // namespace quorate
