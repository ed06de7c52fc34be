// quorate topic trim: the oldest records go before their time.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/config/described_configs.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/text.h"
#include "cli/topic/topic_options.h"
#include "cli/topic/topic_stakes.h"
#include "cluster/group_view.h"
#include "cluster/topic_metadata.h"
#include "node/config/config_keys.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/delete_records.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

constexpr int64_t kLatest = -1;
constexpr char kCleanupPolicy[] = "cleanup.policy";
constexpr char kKeepsAll[] = "its cleanup.policy does not let records be deleted";

// An offset, or "latest" for all records there are.
absl::StatusOr<int64_t> ParseBefore(const std::string& text) {
  if (text == "latest") return kLatest;
  const std::optional<int64_t> offset = ParseInteger(text);
  if (offset && *offset >= 0) return *offset;
  return absl::InvalidArgumentError(
      absl::StrFormat("--before %s: an offset, or 'latest', expected", text));
}

// Partitions of the topic by the address of their leader.
absl::StatusOr<std::map<std::string, std::vector<int32_t>>> ByLeader(const TopicOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(options.client.access, options.client.timeout_ms));
  Q_ASSIGN_OR_RETURN(const auto answer,
                     MetadataOf(*client, {options.topic}, options.client.timeout_ms));
  if (answer.topics.size() != 1) return absl::InternalError("the answer does not name the topic");
  const auto& topic = answer.topics[0];
  if (topic.error_code != 0) return kafka::KafkaStatus(kafka::ErrorFromCode(topic.error_code));
  std::map<int32_t, std::string> brokers;
  for (const auto& broker : answer.brokers) {
    brokers[broker.node_id] = Endpoint{broker.host, broker.port}.ToString();
  }
  std::map<std::string, std::vector<int32_t>> found;
  for (const auto& partition : topic.partitions) {
    if (options.partitions >= 0 && partition.partition_index != options.partitions) continue;
    const auto leader = brokers.find(partition.leader_id);
    if (leader == brokers.end()) {
      return absl::UnavailableError(
          absl::StrFormat("partition %d has no leader", partition.partition_index));
    }
    found[leader->second].push_back(partition.partition_index);
  }
  if (found.empty()) {
    return absl::NotFoundError(absl::StrFormat("there is no partition %d", options.partitions));
  }
  return found;
}

// Where each partition begins afterwards.
absl::Status TrimAt(const std::string& leader, const std::vector<int32_t>& partitions,
                    int64_t before, const TopicOptions& options,
                    std::map<int32_t, int64_t>* starts) {
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(options.client.access.At(leader),
                                                             options.client.timeout_ms));
  kafka::DeleteRecordsRequest request;
  request.timeout_ms = options.client.timeout_ms;
  auto& topic = request.topics.emplace_back();
  topic.name = options.topic;
  for (const int32_t partition : partitions) {
    auto& asked = topic.partitions.emplace_back();
    asked.partition_index = partition;
    asked.offset = before;
  }
  Q_ASSIGN_OR_RETURN(const auto answer, client->Call(request, options.client.timeout_ms + 1000));
  absl::Status first;
  for (const auto& answered : answer.topics) {
    for (const auto& partition : answered.partitions) {
      const KafkaError error = kafka::ErrorFromCode(partition.error_code);
      if (error == KafkaError::kNone) {
        (*starts)[partition.partition_index] = partition.low_watermark;
      } else if (first.ok()) {
        const char* why = error == KafkaError::kPolicyViolation ? kKeepsAll
                          : error == KafkaError::kOffsetOutOfRange
                              ? "it ends before that offset; -p names another one"
                              : "";
        first =
            kafka::KafkaStatus(error, absl::StrFormat("partition %d: %s", partition.partition_index,
                                                      *why == '\0' ? kafka::Message(error) : why));
      }
    }
  }
  return first;
}

// Where the log would begin, and who has not read that far.
struct TrimPreview {
  int64_t begin = 0;
  int64_t new_begin = 0;
  std::map<std::string, int64_t> unread;  // records that go, by group
};

absl::Status CheckPolicy(AdminClient& client, const TopicOptions& options) {
  kafka::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kTopicResource;
  resource.resource_name = options.topic;
  resource.configuration_keys = {kCleanupPolicy};
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, options.client.timeout_ms));
  for (const auto& result : answer.results) {
    for (const auto& config : result.configs) {
      if (config.name != kCleanupPolicy) continue;
      if (config.value.value_or("").find("delete") != std::string::npos) return absl::OkStatus();
      return kafka::KafkaStatus(KafkaError::kPolicyViolation, kKeepsAll);
    }
  }
  return absl::OkStatus();
}

// Groups that are asked how far they have read; each costs some requests.
constexpr size_t kMaxTrimGroups = 100;

// ERRORS: as the trim itself, as far as can be told; as AdminClient.
absl::StatusOr<std::map<int32_t, TrimPreview>> TrimPreviewsOf(
    BrokerClients& clients, int64_t before, const TopicOptions& options,
    const std::vector<int32_t>& partitions) {
  std::map<PartitionName, GroupPlace> ends;
  for (const int32_t partition : partitions) ends[{options.topic, partition}];
  Q_RETURN_IF_ERROR(ReadEnds(clients, &ends));
  std::map<int32_t, TrimPreview> previews;
  for (const auto& [name, position] : ends) {
    if (position.end < 0) {
      return absl::UnavailableError(absl::StrFormat("partition %d has no leader", name.second));
    }
    if (before > position.end) {
      return kafka::KafkaStatus(
          KafkaError::kOffsetOutOfRange,
          absl::StrFormat("partition %d: it ends at %d, before that offset; -p "
                          "names another one",
                          name.second, position.end));
    }
    const int64_t wanted = before == kLatest ? position.end : before;
    previews[name.second] = {position.begin, std::max(wanted, position.begin), {}};
  }
  return previews;
}

// Adds who has not read what would go. False: there are more groups than are asked.
bool AddTrimmedConsumers(BrokerClients& clients, const std::string& topic,
                         std::map<int32_t, TrimPreview>* previews) {
  size_t asked = 0;
  for (const auto& [broker, address] : clients.brokers()) {
    const auto groups = GroupsAt(clients, broker);
    if (!groups.ok()) return false;
    for (const auto& [group, state] : *groups) {
      if (++asked > kMaxTrimGroups) return false;
      const absl::StatusOr<GroupView> view = ViewGroup(clients, group);
      if (!view.ok()) continue;  // it is gone
      for (const auto& [name, position] : view->positions) {
        const auto preview = previews->find(name.second);
        if (name.first != topic || preview == previews->end()) continue;
        const int64_t from = std::max(position.committed, preview->second.begin);
        if (from < preview->second.new_begin) {
          preview->second.unread[group] = preview->second.new_begin - from;
        }
      }
    }
  }
  return true;
}

void PrintTrimResult(const std::map<int32_t, TrimPreview>& previews, bool all_asked,
                     const TopicOptions& options) {
  json partitions = json::array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [partition, preview] : previews) {
    std::string unread;
    for (const auto& [group, records] : preview.unread) {
      unread += absl::StrFormat("%s%s (%d)", unread.empty() ? "" : ", ", group, records);
    }
    const int64_t records = preview.new_begin - preview.begin;
    rows.push_back({std::to_string(partition), std::to_string(preview.begin),
                    std::to_string(preview.new_begin), std::to_string(records),
                    unread.empty() ? "-" : Printable(unread)});
    partitions.push_back({{"partition", partition},
                          {"log_start_offset", preview.new_begin},
                          {"offsets", records},
                          {"unread", preview.unread}});
  }
  if (options.client.json()) {
    return PrintJson(json{{"schema", "quorate.topic.trim/1"},
                          {"name", options.topic},
                          {"dry_run", true},
                          {"all_groups_asked", all_asked},
                          {"partitions", partitions}});
  }
  PrintTable({"PARTITION", "BEGINS-AT", "WOULD-BEGIN-AT", "OFFSETS-GONE", "UNREAD-BY"}, rows);
  if (!all_asked) PrintLine("Not all groups were asked how far they have read");
}

int PreviewTrim(const TopicOptions& options, int64_t before, const std::string& what) {
  const auto preview = [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto client,
                       AdminClient::Connect(options.client.access, options.client.timeout_ms));
    Q_ASSIGN_OR_RETURN(BrokerClients clients,
                       BrokerClients::Of(*client, options.client.timeout_ms));
    Q_ASSIGN_OR_RETURN(const auto leaders, ByLeader(options));
    Q_RETURN_IF_ERROR(CheckPolicy(*client, options));
    std::vector<int32_t> partitions;
    for (const auto& [leader, led] : leaders) {
      partitions.insert(partitions.end(), led.begin(), led.end());
    }
    Q_ASSIGN_OR_RETURN(auto previews, TrimPreviewsOf(clients, before, options, partitions));
    const bool all_asked = AddTrimmedConsumers(clients, options.topic, &previews);
    PrintTrimResult(previews, all_asked, options);
    if (options.client.json()) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const TopicStakes stakes, StakesOf(clients, options.topic));
    PrintLine("Of the whole topic:");
    for (const std::string& line : InWords(stakes, PosixClock().WallNow())) {
      PrintLine("  " + Printable(line));
    }
    return absl::OkStatus();
  };
  const absl::Status status = preview();
  return status.ok() ? +kExitDone : ReportError(what, status);
}

std::string QuestionFor(const TopicOptions& options, int64_t before) {
  const std::string records =
      before == kLatest ? "all records" : absl::StrFormat("the records before offset %d", before);
  const std::string where =
      options.partitions < 0 ? "" : absl::StrFormat("partition %d of ", options.partitions);
  return absl::StrFormat("Delete %s of %stopic %s?", records, where, options.topic);
}

void PrintTrimResult(const std::map<int32_t, int64_t>& starts, const TopicOptions& options) {
  if (options.client.json()) {
    json partitions = json::array();
    for (const auto& [partition, start] : starts) {
      partitions.push_back({{"partition", partition}, {"log_start_offset", start}});
    }
    const json out = {
        {"schema", "quorate.topic.trim/1"}, {"name", options.topic}, {"partitions", partitions}};
    return PrintJson(out);
  }
  if (options.kafka_output) {
    PrintLine("Executing records delete operation\nRecords delete operation completed:");
    for (const auto& [partition, start] : starts) {
      PrintLine(
          absl::StrFormat("partition: %s-%d\tlow_watermark: %d", options.topic, partition, start));
    }
    return;
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& [partition, start] : starts) {
    rows.push_back({std::to_string(partition), std::to_string(start)});
  }
  PrintTable({"PARTITION", "BEGINS-AT"}, rows);
}

}  // namespace

int TrimTopic(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not trimmed", options.topic);
  const absl::StatusOr<int64_t> before = ParseBefore(options.before);
  if (!before.ok()) return ReportUsage(what, before.status());
  if (options.dry_run) return PreviewTrim(options, *before, what);
  if (!Confirmed(options.yes, QuestionFor(options, *before))) {
    return ReportError(what, NotConfirmed());
  }
  const auto leaders = ByLeader(options);
  if (!leaders.ok()) return ReportUnreached(what, leaders.status(), options.client);
  std::map<int32_t, int64_t> starts;
  for (const auto& [leader, partitions] : *leaders) {
    const absl::Status trimmed = TrimAt(leader, partitions, *before, options, &starts);
    if (trimmed.ok()) continue;
    if (!starts.empty()) PrintTrimResult(starts, options);
    return ReportError(starts.empty() ? what : what + " in full", trimmed);
  }
  PrintTrimResult(starts, options);
  return kExitDone;
}

}  // namespace quorate
