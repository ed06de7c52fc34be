// quorate topic trim: the oldest records go before their time.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/group_view.h"
#include "admin/outages.h"
#include "admin/topics.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/topic/topic_options.h"
#include "client/blocking/blocking_brokers.h"
#include "diagnosis/topic_stakes.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

constexpr char kCleanupPolicy[] = "cleanup.policy";
constexpr char kKeepsAll[] = "its cleanup.policy does not allow deleting records";

// An offset, or "latest" for all records there are.
absl::StatusOr<int64_t> ParseBefore(const std::string& text) {
  if (text == "latest") return kLatest;
  const std::optional<int64_t> offset = ParseInteger(text);
  if (offset && *offset >= 0) return *offset;
  return absl::InvalidArgumentError(
      absl::StrFormat("--before %s: an offset, or 'latest', expected", text));
}

// The partitions to trim, by their leader.
absl::StatusOr<std::map<int32_t, std::vector<int32_t>>> ByLeader(BrokerClients& clients,
                                                                 const TopicOptions& options) {
  Q_ASSIGN_OR_RETURN(const TopicMetadata topic, MetadataOfTopic(clients, options.topic));
  std::map<int32_t, std::vector<int32_t>> found;
  for (const auto& partition : topic.partitions) {
    if (options.partitions >= 0 && partition.partition_index != options.partitions) continue;
    if (!clients.brokers().contains(partition.leader_id)) {
      return absl::UnavailableError(absl::StrFormat(
          "partition %d has %s", partition.partition_index,
          NoLeaderText({partition.replica_nodes.begin(), partition.replica_nodes.end()})));
    }
    found[partition.leader_id].push_back(partition.partition_index);
  }
  if (found.empty()) {
    return absl::NotFoundError(absl::StrFormat("there is no partition %d", options.partitions));
  }
  return found;
}

// Where each partition begins afterwards.
absl::Status TrimAt(BrokerClients& clients, int32_t leader, const std::vector<int32_t>& partitions,
                    int64_t before, const TopicOptions& options,
                    std::map<int32_t, int64_t>* starts) {
  Q_ASSIGN_OR_RETURN(const auto results,
                     DeleteRecords(clients, leader, options.topic, partitions, before));
  absl::Status first;
  for (const auto& [partition, start] : results) {
    const KafkaError error = kafka::ErrorFor(start.status());
    if (start.ok()) {
      (*starts)[partition] = *start;
    } else if (first.ok()) {
      const char* why = error == KafkaError::kPolicyViolation ? kKeepsAll
                        : error == KafkaError::kOffsetOutOfRange
                            ? "that offset is beyond its end; select other partitions with -p"
                            : "";
      first =
          kafka::KafkaStatus(error, absl::StrFormat("partition %d: %s", partition,
                                                    *why == '\0' ? kafka::Message(error) : why));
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

// Groups that are asked how far they have read; each costs some requests.
constexpr size_t kMaxTrimGroups = 100;

// ERRORS: as the trim itself, as far as can be told; as AdminClient.
absl::StatusOr<std::map<int32_t, TrimPreview>> TrimPreviewsOf(
    BrokerClients& clients, int64_t before, const TopicOptions& options,
    const std::map<int32_t, std::vector<int32_t>>& leaders) {
  std::map<PartitionName, GroupPlace> ends;
  for (const auto& [leader, partitions] : leaders) {
    for (const int32_t partition : partitions) ends[{options.topic, partition}];
  }
  Q_RETURN_IF_ERROR(ReadEnds(clients, &ends).Take(CommandGaps()));
  std::map<int32_t, TrimPreview> previews;
  for (const auto& [name, position] : ends) {
    if (position.end < 0) {
      return absl::UnavailableError(absl::StrFormat("partition %d has no leader", name.second));
    }
    if (before > position.end) {
      return kafka::KafkaStatus(KafkaError::kOffsetOutOfRange,
                                absl::StrFormat("partition %d: that offset is beyond its end "
                                                "offset, %d; select other partitions with -p",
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
  std::vector<std::string> missing;
  for (const GroupView& view : ViewGroups(clients, kMaxTrimGroups).Take(&missing)) {
    for (const auto& [name, position] : view.positions) {
      const auto preview = previews->find(name.second);
      if (name.first != topic || preview == previews->end()) continue;
      const int64_t from = std::max(position.committed, preview->second.begin);
      // A share group does not tell which records are left, so this is an upper bound.
      const int64_t unread =
          std::min(preview->second.new_begin - from, position.share_lag.value_or(INT64_MAX));
      if (unread > 0) preview->second.unread[view.id] = unread;
    }
  }
  AddGaps(missing, CommandGaps());
  return missing.empty();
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
  PrintTable({"PARTITION", "START", "NEW-START", "DELETED", "NOT-CONSUMED-BY"}, rows);
  if (!all_asked) PrintLine("The offsets of some groups could not be read");
}

int PreviewTrim(const TopicOptions& options, int64_t before, const std::string& what) {
  const auto preview = [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options.client));
    Q_ASSIGN_OR_RETURN(const auto leaders, ByLeader(clients, options));
    const auto policy = TopicConfigValue(clients, options.topic, kCleanupPolicy);
    if (policy && policy->find("delete") == std::string::npos)
      return kafka::KafkaStatus(KafkaError::kPolicyViolation, kKeepsAll);
    Q_ASSIGN_OR_RETURN(auto previews, TrimPreviewsOf(clients, before, options, leaders));
    const bool all_asked = AddTrimmedConsumers(clients, options.topic, &previews);
    PrintTrimResult(previews, all_asked, options);
    if (options.client.json()) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const TopicStakes stakes, StakesOf(clients, options.topic));
    AddGaps(stakes.missing, CommandGaps());
    PrintLine("The whole topic:");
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
  PrintTable({"PARTITION", "START"}, rows);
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
  auto clients = ConnectBrokers(options.client);
  const auto leaders = clients.ok() ? ByLeader(*clients, options) : clients.status();
  if (!leaders.ok()) return ReportUnreached(what, leaders.status(), options.client);
  if (*before != kLatest) {  // What the dry run rejects deletes nothing.
    const auto checked = TrimPreviewsOf(*clients, *before, options, *leaders);
    if (!checked.ok()) return ReportError(what, checked.status());
  }
  std::map<int32_t, int64_t> starts;
  absl::Status trimmed;
  Gaps failed;
  for (const auto& [leader, partitions] : *leaders) {
    trimmed.Update(TrimAt(*clients, leader, partitions, *before, options, &starts));
    for (const int32_t partition : partitions) {
      if (!starts.contains(partition))
        failed.push_back(
            absl::StrFormat("partition %d: broker %d did not confirm the trim", partition, leader));
    }
  }
  if (starts.empty() && !trimmed.ok()) return ReportError(what, trimmed);
  AddGaps(std::move(failed), CommandGaps());
  PrintTrimResult(starts, options);
  if (trimmed.ok()) return kExitDone;
  ReportError(what + " in full", trimmed);
  return kExitPartly;
}

}  // namespace quorate
