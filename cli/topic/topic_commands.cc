// quorate topic create, alter; the commands of quorate topic
#include "cli/topic/topic_commands.h"

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "admin/configs.h"
#include "admin/manual_placement.h"
#include "admin/topics.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/cleanup_risks.h"
#include "cli/shared/property.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/topic/topic_options.h"
#include "client/blocking/admin_client.h"
#include "diagnosis/config_risks.h"
#include "diagnosis/topic_stakes.h"
#include "history/past_answers.h"
#include "metadata/cleanup_pause.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "proto/kafka/error.h"

namespace quorate {

int ReportTopicError(const TopicOptions& options, std::string_view what,
                     const absl::Status& status) {
  using kafka::KafkaError;
  if (!kafka::CarriedError(status)) return ReportError(what, status);
  const KafkaError error = kafka::ErrorFor(status);
  if (options.kafka_output) {
    PrintLine("Error while executing topic command : " +
              (error == KafkaError::kUnknownTopicOrPartition
                   ? absl::StrFormat("Topic '%s' does not exist as expected", options.topic)
                   : std::string(status.message())));
  }
  std::string next;
  switch (error) {
    case KafkaError::kUnknownTopicOrPartition:
      next = Suggest(options.client, Suggestion("topic list"));
      break;
    case KafkaError::kTopicAlreadyExists:
      next = Suggest(options.client, Suggestion("topic describe {topic}", options.topic));
      break;
    case KafkaError::kInvalidReplicationFactor:
    case KafkaError::kInvalidReplicaAssignment:
      next =
          Suggest(options.client, Suggestion("cluster info"), "shows the brokers and their state");
      break;
    default:
      break;  // The reason says it all.
  }
  ReportError(what, status, next);
  return kExitFailed;
}

namespace {

using nlohmann::json;

constexpr char kNames[] =
    "Only this topic, or topics whose whole name matches this regular expression";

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

absl::StatusOr<std::vector<ConfigEdit>> EditsOf(const TopicOptions& options) {
  std::vector<ConfigEdit> edits;
  for (const std::string& text : options.configs) {
    Q_ASSIGN_OR_RETURN(const auto config, ParseProperty("--config", text));
    edits.push_back({config.first, config.second});
  }
  for (const std::string& key : options.deleted_configs) edits.push_back({key, std::nullopt});
  return edits;
}

absl::StatusOr<NewTopic> NewTopicOf(const TopicOptions& options) {
  NewTopic topic{
      options.topic, options.partitions, static_cast<int16_t>(options.replication_factor), {}, {}};
  Q_ASSIGN_OR_RETURN(const auto assignment, ParseAssignment(options.assignment));
  for (int32_t i = 0; i < std::ssize(assignment); ++i)
    topic.assignments.push_back({i, assignment[i]});
  Q_ASSIGN_OR_RETURN(const std::vector<ConfigEdit> edits, EditsOf(options));
  for (const auto& [key, value] : edits) topic.configs.push_back({key, value});
  return topic;
}

int Create(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not created", options.topic);
  const absl::StatusOr<NewTopic> request = NewTopicOf(options);
  if (!request.ok()) return ReportUsage(what, request.status());
  return WithClient(options, what, [&](AdminClient& client) {
    const auto created = CreateTopic(client, *request, options.dry_run);
    const bool exists = kafka::ErrorFor(created.status()) == kafka::KafkaError::kTopicAlreadyExists;
    if (exists && options.if_not_exists) return +kExitDone;
    if (!created.ok()) return ReportTopicError(options, what, created.status());
    const CreatedTopic& topic = *created;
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
      PrintLine((options.dry_run ? "Would create topic " : "Created topic ") + topic.name);
    } else {
      PrintLine(absl::StrFormat(
          "%s topic %s: %s, replication factor %d", options.dry_run ? "Would create" : "Created",
          topic.name, Counted(topic.num_partitions, "partition"), topic.replication_factor));
    }
    return +kExitDone;
  });
}

// A wrong word would take nothing back, and say that it did. ERRORS: kNotFound with the nearest.
absl::Status CheckNames(BrokerChannel& client, const TopicOptions& options) {
  if (options.deleted_configs.empty()) return absl::OkStatus();
  const auto configs = DescribeConfigs(client, kTopicResource, options.topic);
  if (kafka::CarriedError(configs.status())) return absl::OkStatus();  // the change itself says it
  Q_RETURN_IF_ERROR(configs.status());
  std::vector<std::string> names;
  for (const DescribedConfig& config : *configs) names.push_back(config.name);
  for (const std::string& name : options.deleted_configs) {
    if (!absl::c_linear_search(names, name)) {
      return NotThere("setting", name, names);
    }
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<std::string> RisksOf(BrokerClients& clients, const TopicOptions& options,
                                 const std::vector<ConfigEdit>& edits) {
  std::vector<std::string> lines;
  const auto stakes = StakesOf(clients, options.topic);
  if (!stakes.ok()) return {};
  AddGaps(stakes->missing, CommandGaps());
  bool resumes_cleanup = false;
  for (const auto& [key, value] : edits) {
    resumes_cleanup |= value ? MayResumeCleanup(key, *value) : IsCleanupPauseKey(key);
  }
  if (resumes_cleanup) lines = CleanupRiskLines(clients, options.client, options.topic);
  const ConfigEdits change = {{{kTopicResource, options.topic}, edits}};
  for (std::string& line : RecordsAtRisk(clients, change).Take(CommandGaps()))
    lines.push_back(std::move(line));
  if (options.partitions > static_cast<int>(stakes->partitions.size())) {
    lines.push_back(
        absl::StrFormat("%d partitions instead of %d: new records of most keys go to another "
                        "partition than the older ones, so their order is lost; applications with "
                        "state per partition, such as Kafka Streams, must rebuild it",
                        options.partitions, stakes->partitions.size()));
  }
  for (std::string& line : InWords(*stakes, PosixClock().WallNow())) lines.push_back(line);
  return lines;
}

namespace {

int AlterOneTopic(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not altered", options.topic);
  if (options.partitions < 0 && options.configs.empty() && options.deleted_configs.empty()) {
    return ReportUsage(what, absl::InvalidArgumentError(
                                 "give --partitions, --config key=value or --delete-config key"));
  }
  const auto edits = EditsOf(options);
  if (!edits.ok()) return ReportUsage(what, edits.status());
  const auto replicas = ParseAssignment(options.assignment);
  if (!replicas.ok()) return ReportUsage(what, replicas.status());
  if (!replicas->empty() && std::ssize(*replicas) != options.partitions) {
    return ReportUsage(what, absl::InvalidArgumentError(
                                 "--replica-assignment needs an entry for each of --partitions"));
  }
  return WithBrokers(options.client, what, [&](BrokerClients& client) {
    if (const absl::Status known = CheckNames(client, options); !known.ok()) {
      return ReportError(what, known);
    }
    // All or nothing: what can be refused is checked before the first change.
    const auto grow = [&](bool dry_run) {
      if (!replicas->empty())
        return AddAssignedPartitions(client, options.topic, *replicas, dry_run);
      return options.partitions < 0
                 ? absl::OkStatus()
                 : AddPartitions(client, options.topic, options.partitions, dry_run);
    };
    absl::Status status = grow(options.dry_run || !edits->empty());
    if (status.ok() && !edits->empty())
      status = ChangeConfigs(client, {{{kTopicResource, options.topic}, *edits}}, options.dry_run);
    if (options.if_exists && absl::IsNotFound(status)) return +kExitDone;
    if (!status.ok()) return ReportTopicError(options, what, status);
    if (!edits->empty() && !options.dry_run) status = grow(/*dry_run=*/false);
    if (!status.ok()) {
      ReportTopicError(options, what + " in full", status);
      return +kExitPartly;
    }
    if (options.client.json())
      PrintJson(json{{"schema", "quorate.topic.alter/1"},
                     {"name", options.topic},
                     {"dry_run", options.dry_run}});
    if (!options.client.json() && !options.kafka_output) {
      PrintLine(absl::StrFormat("%s topic %s", options.dry_run ? "Would alter" : "Altered",
                                options.topic));
      if (options.dry_run) {
        for (const std::string& line : RisksOf(client, options, *edits))
          PrintLine("  " + Printable(line));
      }
    }
    return +kExitDone;
  });
}

// Kafka's tool also takes a regular expression.
int Alter(const TopicOptions& options) {
  if (!options.kafka_output || options.topic.empty() || CanBeName(options.topic))
    return AlterOneTopic(options);
  const std::string what = absl::StrFormat("topics '%s' not altered", options.topic);
  return WithClient(options, what, [&](AdminClient& client) {
    auto names = TopicsNamed(client, options);
    if (names.ok() && names->empty() && !options.if_exists)
      names = kafka::KafkaStatus(kafka::KafkaError::kUnknownTopicOrPartition);
    if (!names.ok()) return ReportTopicError(options, what, names.status());
    int code = kExitDone;
    for (TopicOptions one = options; const std::string& name : *names) {
      one.topic = name;
      code = std::max(code, AlterOneTopic(one));
    }
    return code;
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
                                   "Replication factor (default: the cluster's)")
                              .Between(-1, 32767);
  create
      .Add("--replica-assignment", &options->assignment, "Brokers of each partition, e.g. 1:2,2:3")
      .Excludes(partitions)
      .Excludes(replicas);
  create.Add("-c,--config", &options->configs, "key=value, may be repeated");
  create.AddFlag("--if-not-exists", &options->if_not_exists, "Succeed if the topic already exists");
  create.AddFlag("--dry-run", &options->dry_run, "Only check");
  create.Footer(
      "Examples:\n  quorate topic create orders -p 6 -r 3\n"
      "  quorate topic create log -p 1 -c retention.ms=86400000");
}

void AddList(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command list = AddVerb(noun, "list", "List topics", options, false, &ListTopics);
  list.AddFlag("--deleted", &options->deleted, "List deleted topics that can be restored instead");
  list.AddFlag("--exclude-internal", &options->exclude_internal, "Exclude internal topics");
  list.Get("--topic").Describe(kNames);
  list.Footer("Examples:\n  quorate topic list\n  quorate topic list 'orders-.*' -o json");
}

void AddDescribe(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command describe = AddVerb(noun, "describe", "Show partitions, leaders, ISR, durability", options,
                             false, &DescribeTopics);
  describe.AddFlag("--if-exists", &options->if_exists, "Succeed if the topic does not exist");
  describe.AddFlag("--exclude-internal", &options->exclude_internal, "Exclude internal topics");
  describe.Get("--topic").Describe(kNames);
  Option kafka = describe.Get("--kafka-output");
  KafkaTopicFilter& filter = options->filter;
  const std::tuple<const char*, bool*, const char*> filters[] = {
      {"--under-replicated-partitions", &filter.under_replicated,
       "Only under-replicated partitions"},
      {"--unavailable-partitions", &filter.unavailable, "Only partitions without a leader"},
      {"--under-min-isr-partitions", &filter.under_min_isr,
       "Only partitions below min.insync.replicas, which reject acks=all"},
      {"--at-min-isr-partitions", &filter.at_min_isr,
       "Only partitions whose ISR size equals min.insync.replicas"},
      {"--topics-with-overrides", &filter.with_overrides,
       "Only topics with configuration overrides"},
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
  alter
      .Add("-r,--replication-factor", &options->replication_factor,
           "Rejected: use kafka-reassign-partitions")
      .Check({"", [](const std::string&) -> std::string {
                return "only a reassignment changes the replication factor; give "
                       "kafka-reassign-partitions a plan with the new replicas";
              }});
  alter.Add("--replica-assignment", &options->assignment,
            "Brokers of all partitions, such as 1:2,2:3; existing partitions do not move");
  alter.AddFlag("--if-exists", &options->if_exists, "Succeed if the topic does not exist");
  alter.Add("-c,--config", &options->configs, "key=value, may be repeated");
  alter.Add("--delete-config", &options->deleted_configs, "Key to revert to its default");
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
  trim.AddFlag("--dry-run", &options->dry_run,
               "Only show what would be deleted and which groups have not consumed it");
  trim.AddFlag("-y,--yes", &options->yes, "Do not ask");
  trim.Footer(
      "Examples:\n  quorate topic trim orders -p 0 --before 1500 --yes\n"
      "  quorate topic trim orders --before latest --yes");
}

void AddDelete(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command remove =
      AddVerb(noun, "delete", "Delete a topic and its records", options, true, &DeleteTopic);
  remove.AddFlag("--if-exists", &options->if_exists, "Succeed if the topic does not exist");
  remove.AddFlag("--now", &options->now,
                 "Delete permanently and free the space now; the topic cannot be restored");
  remove.AddFlag("--dry-run", &options->dry_run, "Only show what would be deleted");
  remove.AddFlag("-y,--yes", &options->yes, "Do not ask");
  remove.Footer(
      "You can restore the topic and its records for quorate.deleted.topic.retention.ms\n"
      "(a day), unless space runs low.\n"
      "Examples:\n"
      "  quorate topic delete orders --yes\n"
      "  quorate topic delete orders --now --yes");
}

void AddElect(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command elect = noun.AddCommand("elect", "Elect the preferred leaders, or force a leader, once");
  AddClientOptions(elect, &options->client);
  const Option topic = elect.Add("topic,--topic", &options->topic, "Only this topic");
  elect.Add("-p,--partition", &options->partitions, "Only this partition")
      .Between(0, INT32_MAX)
      .Needs(topic);
  elect.AddFlag("--unclean", &options->unclean,
                "Elect a leader for each offline partition, although records may be lost");
  elect.AddFlag("--dry-run", &options->dry_run, "Only list the partitions that need an election");
  elect.AddFlag("-y,--yes", &options->yes, "Do not ask before an unclean election");
  elect.OnRun([options] { return ElectTopicLeaders(*options); });
  elect.Footer(
      "No configuration changes. It also works on Apache Kafka.\n"
      "Exit code 5: some elections failed.\n"
      "Examples:\n  quorate topic elect\n  quorate topic elect orders --unclean --dry-run");
}

void AddRestore(Command noun, const std::shared_ptr<TopicOptions>& options) {
  Command restore = AddVerb(noun, "restore", "Restore a deleted topic with its records", options,
                            true, &RestoreTopic);
  restore.Add("--id", &options->id,
              "Topic id, if several deleted topics have this name; see topic list --deleted");
  restore.AddFlag("--dry-run", &options->dry_run, "Only check");
  restore.AddFlag("--force", &options->force,
                  "Restore it even if groups read a newer topic of this name");
  restore.Footer(
      "Consumer groups resume at their committed offsets. Producers can keep running: records in\n"
      "a newer topic of the same name stay readable under another name, which is printed. Its\n"
      "consumers would skip restored records, so the command refuses until they have stopped.\n"
      "Example:\n  quorate topic restore orders");
}

}  // namespace

void RegisterTopicCommands(CommandLine* line) {
  const Command noun = line->root().AddCommand(
      "topic", "Create, list, describe, alter, trim, delete and restore topics");
  const auto options = std::make_shared<TopicOptions>();
  AddCreate(noun, options);
  AddList(noun, options);
  AddDescribe(noun, options);
  AddAlter(noun, options);
  AddTrim(noun, options);
  AddDelete(noun, options);
  AddRestore(noun, options);
  AddElect(noun, options);
  RegisterTopicOffsets(noun);
  for (const char* path : {"topic trim", "topic restore", "topic elect"})
    line->RejectEmptyValues(path);
}

}  // namespace quorate
