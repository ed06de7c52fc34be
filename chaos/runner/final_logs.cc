#include "chaos/runner/final_logs.h"

#include <poll.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/records.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "chaos/record_hash.h"
#include "checking/consumer.h"
#include "client/blocking/blocking_brokers.h"

namespace quorate {
namespace {

using chaos::FinalLog;
using chaos::FinalLogs;
using chaos::PartitionKey;
using kafka::KafkaError;

constexpr int kFinalReadTimeoutMs = 15'000;
constexpr std::chrono::milliseconds kPatience(20'000);
constexpr int kFinalReadRetryMs = 200;
constexpr int32_t kPieceBytes = 8 << 20;

constexpr int32_t kEach = -1;  // partition of a topic

// Leaders by partition, without those of topics that are gone.
absl::StatusOr<std::map<PartitionKey, int32_t>> LeadersOf(
    BrokerChannel& client, const std::set<PartitionKey>& partitions) {
  std::set<std::string> names;
  for (const auto& [topic, index] : partitions) names.insert(topic);
  Q_ASSIGN_OR_RETURN(const auto answer,
                     MetadataOf(client, std::vector(names.begin(), names.end())));
  std::map<PartitionKey, int32_t> leaders;
  for (const auto& topic : answer.topics) {
    if (topic.error_code == Code(KafkaError::kUnknownTopicOrPartition)) continue;
    Q_RETURN_IF_ERROR(CheckCode(topic.error_code));
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{topic.name.value_or(""), partition.partition_index};
      if (!partitions.contains(key) && !partitions.contains({key.first, kEach})) continue;
      if (partition.leader_id < 0)
        return absl::UnavailableError(
            absl::StrFormat("%s/%d has no leader", key.first, key.second));
      leaders[key] = partition.leader_id;
    }
  }
  return leaders;
}

using TakeRecord = std::function<void(const Record&)>;

// Takes the records of one answer that count; returns where to go on.
absl::StatusOr<int64_t> Take(const FetchedPartition& answer, int64_t at, const TakeRecord& take,
                             bool* has_gaps) {
  sim::AbortedProducers aborted(answer.aborted_transactions);
  const SharedBytes bytes = answer.records.bytes();
  std::string_view rest = bytes.view();
  while (const auto batch = chaos::TakeBatch(&rest)) {  // one that is cut short comes again
    *has_gaps = *has_gaps || batch->base_offset().value() > at;
    if (aborted.Counts(*batch)) {
      Q_RETURN_IF_ERROR(chaos::ForEachRecord(
          batch->bytes(), [&take, at](const RecordBatchView&, const Record& record) {
            if (record.offset.value() >= at) take(record);
          }));
    }
    at = std::max(at, batch->next_offset().value());
  }
  return at;
}

absl::Status ReadOne(BrokerChannel& client, const PartitionKey& partition, FinalLog* log,
                     const TakeRecord& take) {
  Q_ASSIGN_OR_RETURN(log->start, OffsetAt(client, partition, kEarliest));
  for (int64_t at = log->start;;) {
    Q_ASSIGN_OR_RETURN(const auto found,
                       FetchRecords(client, partition, at, kPieceBytes, /*read_committed=*/true));
    Q_ASSIGN_OR_RETURN(const int64_t next, Take(found, at, take, &log->has_gaps));
    if (next >= found.last_stable_offset || next == at) {
      if (next < found.high_watermark) log->end = next;
      return absl::OkStatus();
    }
    at = next;
  }
}

// Calls `read` for each partition that exists. When a leader moves, it calls `reset` and starts
// over.
absl::Status AtEachLeader(
    const ClusterAccess& access, const std::set<PartitionKey>& partitions,
    absl::FunctionRef<void()> reset,
    absl::FunctionRef<absl::Status(BrokerChannel&, const PartitionKey&)> read) {
  return WhileLeadersMove(kPatience, [&]() -> absl::Status {
    reset();
    Q_ASSIGN_OR_RETURN(auto brokers, BlockingBrokers::Connect(access, kFinalReadTimeoutMs));
    Q_ASSIGN_OR_RETURN(const auto leaders, LeadersOf(brokers, partitions));
    for (const auto& [partition, leader] : leaders)
      Q_RETURN_IF_ERROR(read(brokers.At(leader), partition));
    return absl::OkStatus();
  });
}

}  // namespace

absl::Status WhileLeadersMove(std::chrono::milliseconds patience,
                              absl::FunctionRef<absl::Status()> read) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (true) {
    absl::Status status = read();
    // A leader that has just gone is kUnavailable, another one kAborted.
    const bool moving = absl::IsUnavailable(status) || absl::IsAborted(status);
    if (!moving || std::chrono::steady_clock::now() >= deadline) return status;
    poll(nullptr, 0, kFinalReadRetryMs);
  }
}

absl::StatusOr<FinalLogs> ReadFinalLogs(const ClusterAccess& access,
                                        const std::set<PartitionKey>& partitions) {
  FinalLogs logs;
  if (partitions.empty()) return logs;
  std::map<std::string, std::string> policies;  // by topic
  const auto read = [&](BrokerChannel& leader, const PartitionKey& partition) -> absl::Status {
    FinalLog& log = logs[partition];
    const auto [policy, is_new] = policies.try_emplace(partition.first);
    if (is_new)
      policy->second = TopicConfigValue(leader, partition.first, "cleanup.policy").value_or("");
    log.is_compacted = policy->second.find("compact") != std::string::npos;
    return ReadOne(leader, partition, &log, [&log](const Record& record) {
      ++log.records[chaos::HashOf(record)];
      log.offsets.push_back(record.offset.value());
    });
  };
  const auto reset = [&] {
    logs.clear();
    policies.clear();
  };
  Q_RETURN_IF_ERROR(AtEachLeader(access, partitions, reset, read));
  return logs;
}

absl::StatusOr<std::vector<NamedRecord>> ReadRecords(
    const ClusterAccess& access, const std::string& topic,
    const std::function<std::optional<std::string>(const Record&)>& name_of) {
  std::vector<NamedRecord> found;
  bool exists = false;
  const auto read = [&](BrokerChannel& leader, const PartitionKey& partition) {
    exists = true;
    FinalLog log;
    return ReadOne(leader, partition, &log, [&](const Record& record) {
      if (const std::optional<std::string> name = name_of(record))
        found.push_back({partition.second, record.offset.value(), chaos::HashOf(record), *name});
    });
  };
  Q_RETURN_IF_ERROR(AtEachLeader(
      access, {{topic, kEach}}, [&] { found.clear(); }, read));
  if (!exists) return absl::NotFoundError("there is no topic " + topic);
  return found;
}

}  // namespace quorate
