// quorate topic offsets: where partitions begin and end, or their offsets at a time.
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/shared/offset_goal.h"
#include "cli/shared/partition_names.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/topic/partition_filter.h"
#include "cli/topic/topic_commands.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

using nlohmann::json;

struct OffsetsOptions {
  ClientOptions client;
  std::string topic;
  std::string partitions;
  std::string topic_partitions;
  std::string time;
  bool exclude_internal = false;
  bool kafka_output = false;
};

// A time, or the negative one by which ListOffsets names an offset.
absl::StatusOr<int64_t> TimeOf(const std::string& text) {
  static const auto& words = *new std::map<std::string, int64_t>{
      {"latest", -1},         {"earliest", -2},      {"max-timestamp", -3},
      {"earliest-local", -4}, {"latest-tiered", -5}, {"earliest-pending-upload", -6}};
  if (const auto word = words.find(text); word != words.end()) return word->second;
  if (const std::optional<int64_t> number = ParseInteger(text)) return *number;
  const absl::StatusOr<WallMillis> time = ParseTime(text);
  if (time.ok()) return *time;
  return absl::InvalidArgumentError(absl::StrFormat(
      "Malformed time argument %s. Please use -1 or latest / -2 or earliest / -3 or max-timestamp "
      "/ -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a "
      "specified "
      "long format timestamp",
      text));
}

absl::StatusOr<PartitionFilter> PartitionFilterOf(const OffsetsOptions& options) {
  return options.topic_partitions.empty() ? PartitionFilter::Of(options.topic, options.partitions)
                                          : PartitionFilter::OfRules(options.topic_partitions);
}

absl::StatusOr<std::vector<PartitionName>> FilteredPartitions(BrokerClients& clients,
                                                              const PartitionFilter& filter,
                                                              const OffsetsOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto topics, TopicsOf(clients));
  std::vector<PartitionName> names;
  for (const auto& [topic, found] : topics) {
    if (found.is_internal && options.exclude_internal) continue;
    for (const int32_t partition : found.partitions) {
      Q_ASSIGN_OR_RETURN(const bool matches, filter.Matches(topic, partition));
      if (matches) names.emplace_back(topic, partition);
    }
  }
  if (!names.empty()) return names;
  return absl::NotFoundError("Could not match any topic-partitions with the specified filters");
}

// "orders:0:120" a line. Kafka sorts them as text: 10 comes before 2.
void PrintOffsetsAsKafka(const std::vector<PartitionName>& names,
                         const std::map<PartitionName, int64_t>& offsets) {
  std::map<std::string, std::string> lines;
  for (const auto& name : names) {
    const std::string partition = absl::StrFormat("%s-%d", name.first, name.second);
    const auto offset = offsets.find(name);
    if (offset == offsets.end()) {
      SayOnStderr(
          absl::StrFormat("Skip getting offsets for topic-partition %s due to error: it has "
                          "no leader",
                          partition));
    } else if (offset->second >= 0) {
      lines[partition] = absl::StrFormat("%s:%d:%d", name.first, name.second, offset->second);
    }
  }
  for (const auto& [partition, line] : lines) PrintLine(line);
}

struct Column {
  const char* title;
  const char* member;                        // of the JSON object
  std::map<PartitionName, int64_t> offsets;  // -1: there is no such offset
};

void PrintOffsetColumns(const OffsetsOptions& options, const std::vector<PartitionName>& names,
                        const std::vector<Column>& columns) {
  json partitions = json::array();
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> header = {"TOPIC", "PARTITION"};
  for (const Column& column : columns) header.emplace_back(column.title);
  for (const PartitionName& name : names) {
    json one = {{"topic", name.first}, {"partition", name.second}};
    auto& row =
        rows.emplace_back(std::vector<std::string>{name.first, std::to_string(name.second)});
    for (const Column& column : columns) {
      const auto found = column.offsets.find(name);
      const bool is_told = found != column.offsets.end();
      const bool is_there = is_told && found->second >= 0;
      row.push_back(is_there ? std::to_string(found->second) : is_told ? "-" : "no leader");
      one[column.member] = is_there ? json(found->second) : json();
    }
    partitions.push_back(std::move(one));
  }
  if (!options.client.json()) return PrintTable(header, rows);
  PrintJson(json{{"schema", "quorate.topic.offsets/1"}, {"partitions", partitions}});
}

absl::Status ShowFilteredOffsets(BrokerClients& clients, const PartitionFilter& filter,
                                 const std::optional<int64_t>& time,
                                 const OffsetsOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto names, FilteredPartitions(clients, filter, options));
  if (time) {
    Q_ASSIGN_OR_RETURN(const auto offsets, OffsetsSince(clients, names, *time).Take(CommandGaps()));
    if (options.kafka_output) {
      PrintOffsetsAsKafka(names, offsets);
    } else {
      PrintOffsetColumns(options, names, {{"OFFSET", "offset", offsets}});
    }
    return absl::OkStatus();
  }
  Q_ASSIGN_OR_RETURN(const auto begins,
                     OffsetsSince(clients, names, kEarliest).Take(CommandGaps()));
  Q_ASSIGN_OR_RETURN(const auto ends, OffsetsSince(clients, names, kLatest).Take(CommandGaps()));
  PrintOffsetColumns(
      options, names,
      {{"EARLIEST", "log_start_offset", begins}, {"LATEST", "log_end_offset", ends}});
  return absl::OkStatus();
}

int ShowOffsets(const OffsetsOptions& options) {
  const std::string what = "offsets not shown";
  const auto fail = [&](const absl::Status& status) {
    if (!options.kafka_output) {
      return ReportError(
          what, status,
          absl::IsNotFound(status) ? Suggest(options.client, Suggestion("topic list")) : "");
    }
    SayOnStderr(absl::StrFormat("Error occurred: %s", status.message()));
    return +kExitFailed;
  };
  const absl::StatusOr<PartitionFilter> filter = PartitionFilterOf(options);
  std::optional<int64_t> time;
  absl::Status valid = filter.status();
  if (valid.ok() && (options.kafka_output || !options.time.empty())) {
    const auto parsed = TimeOf(options.time.empty() ? "latest" : options.time);
    if (parsed.ok()) time = *parsed;
    valid = parsed.status();
  }
  if (!valid.ok()) {
    fail(valid);
    return kExitUsage;
  }
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    const absl::Status shown = ShowFilteredOffsets(clients, *filter, time, options);
    return shown.ok() ? +kExitDone : fail(shown);
  });
}

}  // namespace

void RegisterTopicOffsets(Command topic) {
  const auto options = std::make_shared<OffsetsOptions>();
  Command offsets = topic.AddCommand(
      "offsets", "Show the start and end offsets of partitions, or their offsets at a time");
  AddClientOptions(offsets, &options->client);
  const Option name =
      offsets.Add("topic,--topic", &options->topic,
                  "Only this topic, or topics whose whole name matches this regular expression");
  const Option partitions =
      offsets.Add("-p,--partitions", &options->partitions, "Only these partitions, such as 0,1");
  offsets
      .Add("--topic-partitions", &options->topic_partitions,
           "Only these partitions, such as orders:1,returns:0-3,audit:5-; a range excludes its end")
      .Excludes(name)
      .Excludes(partitions);
  offsets.Add("--time", &options->time,
              "Offset to look up: latest, earliest, max-timestamp, a time such as "
              "2026-12-19T03:14:07.000 (UTC) or in milliseconds since 1970");
  offsets.AddFlag("--exclude-internal-topics", &options->exclude_internal,
                  "Exclude internal topics");
  offsets
      .AddFlag("--kafka-output", &options->kafka_output, "Print what kafka-get-offsets.sh prints")
      .Excludes(offsets.Get("--output"));
  offsets.OnRun([options] { return ShowOffsets(*options); });
  offsets.Footer(
      "Examples:\n  quorate topic offsets orders\n"
      "  quorate topic offsets 'orders.*' --time 2026-12-19T03:14:07.000");
}

}  // namespace quorate
