// quorate topic create, alter; the commands of quorate topic
#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/commands/commands.h"
#include "cli/config/cleanup_risks.h"
#include "cli/config/described_configs.h"
#include "cli/records/property.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/topic/topic_options.h"
#include "cli/topic/topic_stakes.h"
#include "client/blocking/admin_client.h"
#include "history/past_answers.h"
#include "metadata/cleanup_pause.h"
#include "node/config/config_keys.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_partitions.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate {

int ReportTopicError(const TopicOptions& options, std::string_view what, int16_t code,
                     std::string_view message) {
  using kafka::KafkaError;
  if (options.kafka_output) {
    const KafkaError error = kafka::ErrorFromCode(code);
    PrintLine("Error while executing topic command : " +
              (error == KafkaError::kUnknownTopicOrPartition
                   ? absl::StrFormat("Topic '%s' does not exist as expected", options.topic)
                   : std::string(message.empty() ? kafka::Message(error) : message)));
  }
  std::string next;
  switch (kafka::ErrorFromCode(code)) {
    case KafkaError::kUnknownTopicOrPartition:
      next = Suggest(options.client, "topic list");
      break;
    case KafkaError::kTopicAlreadyExists:
      next = Suggest(options.client, "topic describe " + ShellWord(options.topic));
      break;
    case KafkaError::kInvalidReplicationFactor:
    case KafkaError::kInvalidReplicaAssignment:
      next = Suggest(options.client, "cluster info", "shows the brokers and their state");
      break;
    default:
      break;  // The reason says it all.
  }
  return ReportKafkaError(what, code, message, next);
}

namespace {

using nlohmann::json;

constexpr char kNames[] = "Only this topic, or those that a regular expression matches as a whole";
constexpr int8_t kConfigSet = 0;
constexpr int8_t kConfigDelete = 1;
constexpr int16_t kNone = 0;
constexpr int16_t kTopicAlreadyExists = 36;

// "1:2,2:3" -> one list of brokers per partition.
absl::StatusOr<std::vector<std::vector<int32_t>>> ParseAssignment(const std::string& text) {
  std::vector<std::vector<int32_t>> partitions;
  for (const std::string& part : SplitList(text)) {
    std::vector<int32_t>& brokers = partitions.emplace_back();
    const std::vector<std::string> words = absl::StrSplit(part, ':');
    for (const std::string& word : words) {
      const std::optional<int64_t> id = ParseInteger(word);
      if (!id || *id < 0 || *id > INT32_MAX) {
        return absl::InvalidArgumentError(absl::StrFormat(
            "--replica-assignment %s: brokers as 1:2 for each partition expected", text));
      }
      brokers.push_back(static_cast<int32_t>(*id));
    }
  }
  return partitions;
}

absl::StatusOr<kafka::CreateTopicsRequest> BuildCreate(const TopicOptions& options) {
  kafka::CreateTopicsRequest request;
  request.timeout_ms = options.client.timeout_ms;
  request.validate_only = options.dry_run;
  auto& topic = request.topics.emplace_back();
  topic.name = options.topic;
  topic.num_partitions = options.partitions;
  topic.replication_factor = static_cast<int16_t>(options.replication_factor);
  Q_ASSIGN_OR_RETURN(auto assignment, ParseAssignment(options.assignment));
  for (size_t i = 0; i < assignment.size(); ++i) {
    auto& entry = topic.assignments.emplace_back();
    entry.partition_index = static_cast<int32_t>(i);
    entry.broker_ids = assignment[i];
  }
  for (const std::string& text : options.configs) {
    Q_ASSIGN_OR_RETURN(auto config, ParseProperty("--config", text));
    auto& entry = topic.configs.emplace_back();
    entry.name = config.first;
    entry.value = config.second;
  }
  return request;
}

int Create(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not created", options.topic);
  absl::StatusOr<kafka::CreateTopicsRequest> request = BuildCreate(options);
  if (!request.ok()) return ReportUsage(what, request.status());
  return WithClient(options, what, [&](AdminClient& client) {
    auto response = client.Call(*request, options.client.timeout_ms + 1000);
    if (!response.ok()) return ReportError(what, response.status());
    if (response->topics.size() != 1) {
      return ReportError(what, absl::InternalError("the answer does not name the topic"));
    }
    const auto& topic = response->topics[0];
    if (topic.error_code == kTopicAlreadyExists && options.if_not_exists) return +kExitDone;
    if (topic.error_code != kNone) {
      return ReportTopicError(options, what, topic.error_code, topic.error_message.value_or(""));
    }
    if (options.client.json()) {
      const json out = {{"schema", "quorate.topic.create/1"},
                        {"name", topic.name},
                        {"topic_id", topic.topic_id.ToString()},
                        {"partitions", topic.num_partitions},
                        {"replication_factor", topic.replication_factor},
                        {"dry_run", options.dry_run}};
      PrintJson(out);
    } else if (options.kafka_output) {
      PrintLine(absl::StrFormat("Created topic %s.", topic.name));
    } else if (topic.num_partitions < 0) {  // the user may not describe it
      PrintLine((options.dry_run ? "Could create topic " : "Created topic ") + topic.name);
    } else {
      PrintLine(absl::StrFormat("%s topic %s: %d partitions, replication factor %d",
                                options.dry_run ? "Could create" : "Created", topic.name,
                                topic.num_partitions, topic.replication_factor));
    }
    return +kExitDone;
  });
}

// A wrong word would take nothing back, and say that it did. ERRORS: kNotFound with the nearest.
absl::Status CheckNames(AdminClient& client, const TopicOptions& options) {
  if (options.deleted_configs.empty()) return absl::OkStatus();
  kafka::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kTopicResource;
  resource.resource_name = options.topic;
  resource.configuration_keys.reset();  // all
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, options.client.timeout_ms));
  std::vector<std::string> names;
  for (const auto& result : answer.results) {
    if (result.error_code != kNone) return absl::OkStatus();  // the change itself says it
    for (const auto& config : result.configs) names.push_back(config.name);
  }
  for (const std::string& name : options.deleted_configs) {
    if (!absl::c_linear_search(names, name)) {
      return NotThere("setting", name, names);
    }
  }
  return absl::OkStatus();
}

int AlterConfigs(AdminClient& client, const TopicOptions& options, const std::string& what) {
  kafka::IncrementalAlterConfigsRequest request;
  request.validate_only = options.dry_run;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kTopicResource;
  resource.resource_name = options.topic;
  for (const std::string& text : options.configs) {
    auto config = ParseProperty("--config", text);
    if (!config.ok()) return ReportUsage(what, config.status());
    auto& entry = resource.configs.emplace_back();
    entry.name = config->first;
    entry.config_operation = kConfigSet;
    entry.value = config->second;
  }
  for (const std::string& name : options.deleted_configs) {
    auto& entry = resource.configs.emplace_back();
    entry.name = name;
    entry.config_operation = kConfigDelete;
    entry.value.reset();
  }
  auto response = client.Call(request, options.client.timeout_ms);
  if (!response.ok()) return ReportError(what, response.status());
  for (const auto& result : response->responses) {
    if (result.error_code != kNone) {
      return ReportTopicError(options, what, result.error_code, result.error_message.value_or(""));
    }
  }
  return kExitDone;
}

int AddPartitions(AdminClient& client, const TopicOptions& options, const std::string& what,
                  bool only_check) {
  kafka::CreatePartitionsRequest request;
  request.timeout_ms = options.client.timeout_ms;
  request.validate_only = only_check;
  auto& topic = request.topics.emplace_back();
  topic.name = options.topic;
  topic.count = options.partitions;
  topic.assignments.reset();
  auto response = client.Call(request, options.client.timeout_ms + 1000);
  if (!response.ok()) return ReportError(what, response.status());
  for (const auto& result : response->results) {
    if (result.error_code != kNone) {
      return ReportTopicError(options, what, result.error_code, result.error_message.value_or(""));
    }
  }
  return kExitDone;
}

bool ResumesCleanup(const TopicOptions& options) {
  return std::ranges::any_of(options.deleted_configs, IsCleanupPauseKey) ||
         std::ranges::any_of(options.configs, [](const std::string& text) {
           const auto config = ParseProperty("--config", text);
           return config.ok() && MayResumeCleanup(config->first, config->second);
         });
}

}  // namespace

std::vector<std::string> RisksOf(AdminClient& client, const TopicOptions& options) {
  auto clients = BrokerClients::Of(client, options.client.timeout_ms);
  if (!clients.ok()) return {};
  std::vector<std::string> lines;
  const auto stakes = StakesOf(*clients, options.topic);
  const auto configs = KeepConfigsOf(*clients, options.topic);
  if (!stakes.ok() || !configs.ok()) return {};
  std::map<std::string, std::string> wanted = configs->values;
  for (const std::string& text : options.configs) {
    const auto config = ParseProperty("--config", text);
    if (config.ok() && wanted.contains(config->first)) wanted[config->first] = config->second;
  }
  for (const std::string& name : options.deleted_configs) {
    if (wanted.contains(name)) wanted[name] = configs->without_own.at(name);
  }
  if (ResumesCleanup(options)) lines = CleanupRiskLines(*clients, options.client, options.topic);
  const KeepRules before = KeepRules::Of(configs->values);
  const KeepRules after = KeepRules::Of(wanted);
  if (after.KeepLessThan(before)) {
    const auto excess =
        ExcessOf(*clients, stakes->partitions, before, after, PosixClock().WallNow());
    lines.push_back(absl::StrFormat("keeps records: %s, in place of: %s%s", after.Text(),
                                    before.Text(),
                                    excess.ok() && excess->any() ? "; " + excess->Text() : ""));
  }
  if (options.partitions > static_cast<int>(stakes->partitions.size())) {
    lines.push_back(absl::StrFormat(
        "%d partitions, in place of %d: new records of most keys go to another partition than the "
        "older ones, so their order is lost; what keeps state by partition, as Kafka Streams does, "
        "has to begin anew",
        options.partitions, stakes->partitions.size()));
  }
  for (std::string& line : InWords(*stakes, PosixClock().WallNow())) lines.push_back(line);
  return lines;
}

namespace {

int Alter(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not altered", options.topic);
  if (options.partitions < 0 && options.configs.empty() && options.deleted_configs.empty()) {
    return ReportUsage(what, absl::InvalidArgumentError(
                                 "give --partitions, --config key=value or --delete-config key"));
  }
  const bool changes_configs = !options.configs.empty() || !options.deleted_configs.empty();
  return WithClient(options, what, [&](AdminClient& client) {
    if (const absl::Status known = CheckNames(client, options); !known.ok()) {
      return ReportError(what, known);
    }
    // All or nothing: what can be refused is checked before the first change.
    if (options.partitions >= 0) {
      const bool only_check = options.dry_run || changes_configs;
      if (int code = AddPartitions(client, options, what, only_check); code != kExitDone) {
        return code;
      }
    }
    if (changes_configs) {
      if (int code = AlterConfigs(client, options, what); code != kExitDone) return code;
    }
    if (options.partitions >= 0 && changes_configs && !options.dry_run) {
      const int code = AddPartitions(client, options, what + " in full", /*only_check=*/false);
      if (code != kExitDone) return code;
    }
    if (!options.client.json() && !options.kafka_output) {
      PrintLine(absl::StrFormat("%s topic %s", options.dry_run ? "Could alter" : "Altered",
                                options.topic));
      if (options.dry_run) {
        for (const std::string& line : RisksOf(client, options)) PrintLine("  " + Printable(line));
      }
    }
    return +kExitDone;
  });
}

Command AddVerb(Command noun, const std::string& verb, const std::string& sentence,
                const std::shared_ptr<TopicOptions>& options, bool name_required,
                int (*run)(const TopicOptions&)) {
  Command command = noun.AddCommand(verb, sentence);
  AddClientOptions(command, &options->client);
  Option name = command.Add("topic,--topic", &options->topic, "The topic's name");
  if (name_required) name.Required();
  command.AddFlag("--kafka-output", &options->kafka_output, "Print what kafka-topics.sh prints")
      .Excludes(command.Get("--output"));
  command.OnRun([options, run] { return run(*options); });
  return command;
}

void AddCreate(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command create = AddVerb(noun, "create", "Create a topic", options, true, &Create);
  const Option partitions =
      create.Add("-p,--partitions", &options->partitions, "Partitions (default: the cluster's)");
  const Option replicas = create
                              .Add("-r,--replication-factor", &options->replication_factor,
                                   "Replicas of each partition (default: the cluster's)")
                              .Between(-1, 32767);
  create
      .Add("--replica-assignment", &options->assignment, "Brokers of each partition, e.g. 1:2,2:3")
      .Excludes(partitions)
      .Excludes(replicas);
  create.Add("-c,--config", &options->configs, "key=value, may be repeated");
  create.AddFlag("--if-not-exists", &options->if_not_exists, "An existing topic is no error");
  create.AddFlag("--dry-run", &options->dry_run, "Only check");
  create.Footer(
      "Examples:\n  quorate topic create orders -p 6 -r 3\n"
      "  quorate topic create log -p 1 -c retention.ms=86400000");
}

void AddList(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command list = AddVerb(noun, "list", "List topics", options, false, &ListTopics);
  list.AddFlag("--deleted", &options->deleted, "Those that can come back instead");
  list.AddFlag("--exclude-internal", &options->exclude_internal, "Leave out internal topics");
  list.Get("--topic").Describe(kNames);
  list.Footer("Examples:\n  quorate topic list\n  quorate topic list 'orders-.*' -o json");
}

void AddDescribe(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command describe = AddVerb(noun, "describe", "Show partitions, leaders, ISR, durability", options,
                             false, &DescribeTopics);
  describe.AddFlag("--if-exists", &options->if_exists, "A missing topic is no error");
  describe.AddFlag("--exclude-internal", &options->exclude_internal, "Leave out internal topics");
  describe.Get("--topic").Describe(kNames);
  Option kafka = describe.Get("--kafka-output");
  KafkaTopicFilter& filter = options->filter;
  const std::tuple<const char*, bool*, const char*> filters[] = {
      {"--under-replicated-partitions", &filter.under_replicated,
       "Only partitions that lack in-sync replicas"},
      {"--unavailable-partitions", &filter.unavailable, "Only partitions without a leader"},
      {"--under-min-isr-partitions", &filter.under_min_isr, "Only partitions that refuse acks=all"},
      {"--at-min-isr-partitions", &filter.at_min_isr,
       "Only partitions that can lose no further replica"},
      {"--topics-with-overrides", &filter.with_overrides, "Only topics with settings of their own"},
  };
  for (const auto& [name, wanted, help] : filters) {
    describe.AddFlag(name, wanted, help).Needs(kafka);
  }
  describe.Add("--topic-id", &options->topic_id, "The topic with this id")
      .Excludes(describe.Get("--topic"));
  describe.Footer("Examples:\n  quorate topic describe orders\n  quorate topic describe -o json");
}

void AddAlter(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command alter = AddVerb(noun, "alter", "Add partitions or change configs", options, true, &Alter);
  alter.Add("-p,--partitions", &options->partitions, "The new number of partitions");
  alter.Add("-c,--config", &options->configs, "key=value, may be repeated");
  alter.Add("--delete-config", &options->deleted_configs, "key back to its default");
  alter.AddFlag("--dry-run", &options->dry_run, "Only check");
  alter.Footer(
      "Examples:\n  quorate topic alter orders -p 12\n"
      "  quorate topic alter orders -c quorate.durability=os");
}

void AddTrim(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command trim =
      AddVerb(noun, "trim", "Delete a topic's oldest records", options, true, &TrimTopic);
  trim.Add("-b,--before", &options->before, "First offset to keep; 'latest': none is kept")
      .Required();
  trim.Add("-p,--partition", &options->partitions, "Only this partition (default: all)")
      .Between(0, INT32_MAX);
  trim.AddFlag("--dry-run", &options->dry_run, "Only show what would go, and who has not read it");
  trim.AddFlag("-y,--yes", &options->yes, "Do not ask");
  trim.Footer(
      "Examples:\n  quorate topic trim orders -p 0 --before 1500 --yes\n"
      "  quorate topic trim orders --before latest --yes");
}

void AddDelete(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command remove =
      AddVerb(noun, "delete", "Delete a topic and its records", options, true, &DeleteTopic);
  remove.AddFlag("--if-exists", &options->if_exists, "A missing topic is no error");
  remove.AddFlag("--now", &options->now,
                 "For good: its space is free at once, it cannot come back");
  remove.AddFlag("--dry-run", &options->dry_run, "Only show what would go");
  remove.AddFlag("-y,--yes", &options->yes, "Do not ask");
  remove.Footer(
      "The topic can come back, with its records, for quorate.deleted.topic.retention.ms\n"
      "(a day), unless space runs low.\n"
      "Examples:\n  quorate topic delete orders --yes\n"
      "  quorate topic delete orders --now --yes");
}

void AddRestore(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command restore = AddVerb(noun, "restore", "Bring a deleted topic back, with its records",
                            options, true, &RestoreTopic);
  restore.Add("--id", &options->id, "This one of several of that name; topic list --deleted");
  restore.AddFlag("--dry-run", &options->dry_run, "Only check");
  restore.Footer(
      "Consumer groups go on where they were. Producers may write meanwhile: what a newer topic "
      "of\n"
      "the name got since is readable under another name, which is printed.\n"
      "Example:\n  quorate topic restore orders");
}

}  // namespace

void RegisterTopicCommands(Command app) {
  const Command noun =
      app.AddCommand("topic", "Create, list, describe, alter, trim, delete and restore topics");
  const auto options = std::make_shared<TopicOptions>();
  AddCreate(noun, options);
  AddList(noun, options);
  AddDescribe(noun, options);
  AddAlter(noun, options);
  AddTrim(noun, options);
  AddDelete(noun, options);
  AddRestore(noun, options);
  RegisterTopicOffsets(noun);
}

}  // namespace quorate
