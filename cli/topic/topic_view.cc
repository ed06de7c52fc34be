// quorate topic list, quorate topic describe
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/freshness.h"
#include "cli/shared/listed_moves.h"
#include "cli/shared/name_pattern.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/topic/topic_options.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;
using Topic = kafka::MetadataResponse::MetadataResponseTopic;

// The topics that options.topic names: all if it is empty, else those it matches as a whole, as
// --topic of Kafka's tools does: names or patterns with commas between them.
absl::StatusOr<std::map<std::string, Topic>> FindTopics(AdminClient& client,
                                                        const TopicOptions& options) {
  Q_ASSIGN_OR_RETURN(const NamePattern pattern, NamePattern::Of(options.topic));
  Q_ASSIGN_OR_RETURN(auto response, MetadataOfAll(client));
  std::map<std::string, Topic> topics;
  for (Topic& topic : response.topics) {
    const std::string name = topic.name.value_or("");
    if (topic.is_internal && options.exclude_internal) continue;
    Q_ASSIGN_OR_RETURN(const bool matches, pattern.Matches(name));
    if (!options.topic.empty() && !matches) continue;
    if (!options.topic_id.empty() && topic.topic_id.ToString() != options.topic_id) continue;
    topics.emplace(name, std::move(topic));
  }
  return topics;
}

int ReportNotFound(const TopicOptions& options, std::string_view what, const absl::Status& status) {
  const int code = ReportError(
      what, status,
      absl::IsNotFound(status) ? Suggest(options.client, Suggestion("topic list")) : "");
  return absl::IsInvalidArgument(status) ? +kExitUsage : code;
}

void PrintNames(const std::map<std::string, Topic>& topics, const AdminClient& client) {
  ListedMoves moves;
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, topic] : topics) {
    size_t leaderless = 0;
    for (const auto& partition : topic.partitions) leaderless += partition.leader_id < 0;
    moves.AskAbout(topic, client);
    rows.push_back({name, std::to_string(topic.partitions.size()),
                    std::to_string(moves.Factor(topic)), std::to_string(leaderless)});
  }
  PrintTable({"TOPIC", "PARTITIONS", "REPLICAS", "LEADERLESS"}, rows);
}

json PartitionJson(const TopicDescription& topic, const ListedMoves& moves) {
  json partitions = json::array();
  for (const auto& p : topic.partitions) {
    const ListedMoves::Move move = moves.Of(topic.name.value_or(""), p.partition_index);
    partitions.push_back({{"partition", p.partition_index},
                          {"leader", p.leader_id},
                          {"leader_epoch", p.leader_epoch},
                          {"replicas", p.replica_nodes},
                          {"isr", p.isr_nodes},
                          {"elr", p.eligible_leader_replicas.value_or(std::vector<int32_t>{})},
                          {"last_known_elr", p.last_known_elr.value_or(std::vector<int32_t>{})},
                          {"offline_replicas", p.offline_replicas},
                          {"adding_replicas", move.adding},
                          {"removing_replicas", move.removing}});
  }
  return partitions;
}

// The topic's own lines, then a line for each partition.
void PrintDescription(const TopicDescription& topic, const std::vector<DescribedConfig>& configs,
                      const ListedMoves& moves) {
  std::string durability = "?";
  std::vector<std::string> overrides;
  for (const DescribedConfig& config : configs) {
    if (config.name == "quorate.durability") durability = config.value.value_or("?");
    if (config.config_source == kSourceTopic) {
      overrides.push_back(config.name + "=" + config.value.value_or(""));
    }
  }
  PrintLine(absl::StrFormat("Topic: %s", topic.name.value_or("")));
  PrintLine(absl::StrFormat("  Partitions: %d  Replication: %d  Durability: %s",
                            topic.partitions.size(), moves.Factor(topic), durability));
  PrintLine(absl::StrFormat("  Id: %s", topic.topic_id.ToString()));
  const char* label = "  Configs: ";
  for (const std::string& config : overrides) {
    PrintLine(label + Printable(config));
    label = "           ";
  }
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> moving;
  for (const auto& p : topic.partitions) {
    const ListedMoves::Move move = moves.Of(topic.name.value_or(""), p.partition_index);
    if (!move.adding.empty() || !move.removing.empty()) {
      moving.push_back(absl::StrFormat(
          "Partition %d is being reassigned: adding replicas %s, removing replicas %s",
          p.partition_index, JoinIds(move.adding), JoinIds(move.removing)));
    }
    rows.push_back({std::to_string(p.partition_index),
                    p.leader_id < 0 ? "none" : std::to_string(p.leader_id),
                    std::to_string(p.leader_epoch), JoinIds(p.replica_nodes), JoinIds(p.isr_nodes),
                    JoinIds(p.eligible_leader_replicas.value_or(std::vector<int32_t>{})),
                    JoinIds(p.offline_replicas)});
  }
  PrintTable({"PARTITION", "LEADER", "EPOCH", "REPLICAS", "ISR", "ELR", "OFFLINE"}, rows);
  for (const std::string& line : moving) PrintLine(line);
}

json DescriptionJson(const TopicDescription& topic, const std::vector<DescribedConfig>& configs,
                     const ListedMoves& moves) {
  json values = json::object();
  for (const DescribedConfig& config : configs) {
    values[config.name] = config.value ? json(*config.value) : json();
  }
  return {{"name", topic.name.value_or("")},
          {"topic_id", topic.topic_id.ToString()},
          {"internal", topic.is_internal},
          {"configs", values},
          {"partitions", PartitionJson(topic, moves)}};
}

// A name stands for itself, whether or not there is such a topic: the broker says so then.
absl::StatusOr<std::vector<std::string>> NamesToDescribe(AdminClient& client,
                                                         const TopicOptions& options) {
  if (!options.topic.empty() && CanBeName(options.topic)) return std::vector{options.topic};
  std::vector<std::string> names;
  Q_ASSIGN_OR_RETURN(const auto topics, FindTopics(client, options));
  for (const auto& [name, topic] : topics) names.push_back(name);
  if (names.empty() && !options.topic_id.empty() && !options.if_exists) {
    return kafka::KafkaStatus(KafkaError::kUnknownTopicId,
                              absl::StrFormat("no topic has the id %s", options.topic_id));
  }
  if (names.empty() && !options.topic.empty() && !options.if_exists) {
    return kafka::KafkaStatus(KafkaError::kUnknownTopicOrPartition,
                              absl::StrFormat("no topic matches %s", options.topic));
  }
  return names;
}

}  // namespace

bool CanBeName(const std::string& text) {
  return std::ranges::all_of(text, [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == '_' || c == '-';
  });
}

absl::StatusOr<std::vector<std::string>> TopicsNamed(AdminClient& client,
                                                     const TopicOptions& options) {
  if (CanBeName(options.topic)) return std::vector<std::string>{options.topic};
  Q_ASSIGN_OR_RETURN(const auto topics, FindTopics(client, options));
  std::vector<std::string> names;
  for (const auto& [name, topic] : topics) {
    if (!topic.is_internal) names.push_back(name);
  }
  return names;
}

int ListTopics(const TopicOptions& options) {
  if (options.deleted) return ListDeletedTopics(options);
  const std::string what = "topics not listed";
  return WithClient(options, what, [&](AdminClient& client) {
    const auto topics = FindTopics(client, options);
    if (!topics.ok()) return ReportNotFound(options, what, topics.status());
    if (options.kafka_output) {
      std::string names;
      for (const auto& [name, topic] : *topics) names += (names.empty() ? "" : "\n") + name;
      PrintLine(names);  // Kafka's prints a line for no topic too.
      return +kExitDone;
    }
    if (!options.client.json()) {
      PrintNames(*topics, client);
      const absl::Status fresh = CheckFresh(client, options.client.timeout_ms);
      return fresh.ok() ? +kExitDone : ReportStale(client, fresh);
    }
    json out = {{"schema", "quorate.topic.list/1"}, {"topics", json::array()}};
    for (const auto& [name, topic] : *topics) {
      out["topics"].push_back({{"name", name},
                               {"topic_id", topic.topic_id.ToString()},
                               {"partitions", topic.partitions.size()},
                               {"internal", topic.is_internal}});
    }
    PrintJson(out);
    return +kExitDone;
  });
}

int DescribeTopics(const TopicOptions& options) {
  const std::string what = "topics not described";
  return WithClient(options, what, [&](AdminClient& client) {
    const auto names = NamesToDescribe(client, options);
    if (!names.ok()) return ReportNotFound(options, what, names.status());
    json out = {{"schema", "quorate.topic.describe/1"}, {"topics", json::array()}};
    ListedMoves moves;
    int code = kExitDone;
    // One topic that is denied, or was just deleted, does not hide the others.
    const auto skips = [&](const std::string& name, const absl::Status& status) {
      if (status.ok() || names->size() == 1 || !kafka::CarriedError(status)) return false;
      CommandGaps()->push_back(absl::StrFormat("topic %s: %s", name, status.message()));
      code = kExitPartly;
      return true;
    };
    for (const std::string& name : *names) {
      const auto topic = DescribeTopic(client, name);
      const bool is_missing =
          kafka::CarriedError(topic.status()) == KafkaError::kUnknownTopicOrPartition;
      if (is_missing && options.if_exists) continue;
      if (skips(name, topic.status())) continue;
      if (!topic.ok()) {
        return ReportTopicError(
            options, absl::StrFormat("topic '%s' not described", name),
            is_missing
                ? kafka::KafkaStatus(KafkaError::kUnknownTopicOrPartition, "there is no such topic")
                : topic.status());
      }
      const auto configs = DescribeConfigs(client, kTopicResource, name);
      if (skips(name, configs.status())) continue;
      if (!configs.ok()) return ReportError(what, configs.status());
      moves.AskAbout(*topic, client);
      if (options.kafka_output) {
        Print(KafkaTopicText(*topic, *configs, options.filter, moves));
      } else if (options.client.json()) {
        out["topics"].push_back(DescriptionJson(*topic, *configs, moves));
      } else {
        PrintDescription(*topic, *configs, moves);
      }
    }
    if (options.client.json()) PrintJson(out);
    const absl::Status fresh = CheckFresh(client, options.client.timeout_ms);
    return fresh.ok() ? code : ReportStale(client, fresh);
  });
}

}  // namespace quorate
