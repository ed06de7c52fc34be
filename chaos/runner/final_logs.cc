#include "chaos/runner/final_logs.h"

#include <poll.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/records.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "chaos/record_hash.h"
#include "client/blocking/admin_client.h"
#include "proto/kafka/messages/fetch.h"
#include "storage/records/record_iterator.h"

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

// Leaders' addresses by partition, without those of topics that are gone.
absl::StatusOr<std::map<PartitionKey, std::string>> LeadersOf(
    AdminClient& client, const std::set<PartitionKey>& partitions) {
  std::set<std::string> names;
  for (const auto& [topic, index] : partitions) names.insert(topic);
  Q_ASSIGN_OR_RETURN(const auto answer,
                     MetadataOf(client, std::vector(names.begin(), names.end())));
  std::map<int32_t, std::string> brokers;
  for (const auto& broker : answer.brokers) {
    brokers[broker.node_id] = Endpoint{broker.host, broker.port}.ToString();
  }
  std::map<PartitionKey, std::string> leaders;
  for (const auto& topic : answer.topics) {
    if (topic.error_code == Code(KafkaError::kUnknownTopicOrPartition)) continue;
    Q_RETURN_IF_ERROR(CheckCode(topic.error_code));
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{topic.name.value_or(""), partition.partition_index};
      if (!partitions.contains(key) && !partitions.contains({key.first, kEach})) continue;
      const auto leader = brokers.find(partition.leader_id);
      if (leader == brokers.end()) {
        return absl::UnavailableError(
            absl::StrFormat("%s/%d has no leader", key.first, key.second));
      }
      leaders[key] = leader->second;
    }
  }
  return leaders;
}

using TakeRecord = std::function<void(const Record&)>;

// Takes the records of one answer that count; returns where to go on.
absl::StatusOr<int64_t> Take(const FetchedPartition& answer, int64_t at, const TakeRecord& take,
                             bool* has_gaps) {
  auto aborted =
      answer.aborted_transactions.value_or(std::vector<kafka::FetchResponse::AbortedTransaction>());
  std::sort(aborted.begin(), aborted.end(),
            [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  auto next_aborted = aborted.begin();
  std::set<int64_t> aborting;  // producers whose records do not count here
  const SharedBytes bytes = answer.records.bytes();
  std::string_view rest = bytes.view();
  while (const auto batch = chaos::TakeBatch(&rest)) {  // one that is cut short comes again
    const int64_t producer = batch->producer_id().value();
    for (; next_aborted != aborted.end() &&
           next_aborted->first_offset <= batch->last_offset().value();
         ++next_aborted) {
      aborting.insert(next_aborted->producer_id);
    }
    *has_gaps = *has_gaps || batch->base_offset().value() > at;
    if (batch->is_control()) {
      aborting.erase(producer);
    } else if (!batch->is_transactional() || !aborting.contains(producer)) {
      Q_RETURN_IF_ERROR(chaos::ForEachRecord(
          batch->bytes(), [&take, at](const RecordBatchView&, const Record& record) {
            if (record.offset.value() >= at) take(record);
          }));
    }
    at = std::max(at, batch->next_offset().value());
  }
  return at;
}

absl::StatusOr<FinalLog> ReadOne(AdminClient& client, const PartitionKey& partition,
                                 const TakeRecord& take) {
  FinalLog log;
  Q_ASSIGN_OR_RETURN(log.start, OffsetAt(client, partition, kEarliest));
  int64_t at = log.start;
  while (true) {
    Q_ASSIGN_OR_RETURN(const auto found,
                       FetchRecords(client, partition, at, kPieceBytes, /*read_committed=*/true));
    Q_ASSIGN_OR_RETURN(const int64_t next, Take(found, at, take, &log.has_gaps));
    if (next >= found.last_stable_offset || next == at) {
      if (next < found.high_watermark) log.end = next;
      return log;
    }
    at = next;
  }
}

// Connections to leaders, made when they are needed.
class Leaders {
 public:
  explicit Leaders(ClusterAccess login) : login_(std::move(login)) {}

  absl::StatusOr<AdminClient*> At(const std::string& address) {
    std::unique_ptr<AdminClient>& client = clients_[address];
    if (client == nullptr) {
      Q_ASSIGN_OR_RETURN(client, AdminClient::Connect(login_.At(address), kFinalReadTimeoutMs));
    }
    return client.get();
  }

 private:
  const ClusterAccess login_;
  std::map<std::string, std::unique_ptr<AdminClient>> clients_;
};

absl::Status ReadFinalLogsOnce(const ClusterAccess& access,
                               const std::set<PartitionKey>& partitions, FinalLogs* out) {
  FinalLogs& logs = *out;
  logs.clear();
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(access, kFinalReadTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto leaders, LeadersOf(*first, partitions));
  Leaders clients(access);
  std::map<std::string, std::string> policies;  // by topic
  for (const auto& [partition, leader] : leaders) {
    Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(leader));
    std::unordered_map<uint64_t, int32_t> records;
    std::vector<int64_t> offsets;
    Q_ASSIGN_OR_RETURN(FinalLog log, ReadOne(*client, partition, [&](const Record& record) {
                         ++records[chaos::HashOf(record)];
                         offsets.push_back(record.offset.value());
                       }));
    const auto [policy, is_new] = policies.try_emplace(partition.first);
    if (is_new)
      policy->second = TopicConfigValue(*client, partition.first, "cleanup.policy").value_or("");
    log.is_compacted = policy->second.find("compact") != std::string::npos;
    log.records = std::move(records);
    log.offsets = std::move(offsets);
    logs[partition] = std::move(log);
  }
  return absl::OkStatus();
}

absl::Status ReadRecordsOnce(
    const ClusterAccess& access, const std::string& topic,
    const std::function<std::optional<std::string>(const Record&)>& name_of,
    std::vector<NamedRecord>* out) {
  std::vector<NamedRecord>& found = *out;
  found.clear();
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(access, kFinalReadTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto leaders, LeadersOf(*first, {{topic, kEach}}));
  if (leaders.empty()) return absl::NotFoundError("there is no topic " + topic);
  Leaders clients(access);
  for (const auto& [partition, leader] : leaders) {
    Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(leader));
    const auto take = [&found, &name_of, index = partition.second](const Record& record) {
      if (const std::optional<std::string> name = name_of(record)) {
        found.push_back({index, record.offset.value(), chaos::HashOf(record), *name});
      }
    };
    Q_RETURN_IF_ERROR(ReadOne(*client, partition, take).status());
  }
  return absl::OkStatus();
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
  Q_RETURN_IF_ERROR(
      WhileLeadersMove(kPatience, [&] { return ReadFinalLogsOnce(access, partitions, &logs); }));
  return logs;
}

absl::StatusOr<std::vector<NamedRecord>> ReadRecords(
    const ClusterAccess& access, const std::string& topic,
    const std::function<std::optional<std::string>(const Record&)>& name_of) {
  std::vector<NamedRecord> found;
  Q_RETURN_IF_ERROR(
      WhileLeadersMove(kPatience, [&] { return ReadRecordsOnce(access, topic, name_of, &found); }));
  return found;
}

}  // namespace quorate
