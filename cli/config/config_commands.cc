// The commands of quorate config that ask a cluster, and their options.
#include "cli/config/config_commands.h"

#include <memory>

#include "absl/strings/str_format.h"
#include "cli/config/config_options.h"
#include "cli/terminal/command_line.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

using SharedConfigOptions = std::shared_ptr<ConfigOptions>;

Command AddConfigVerb(Command config, const std::string& verb, const std::string& sentence,
                      const SharedConfigOptions& options, int (*run)(const ConfigOptions&)) {
  Command command = config.AddCommand(verb, sentence);
  AddClientOptions(command, &options->client);
  command.OnRun([options, run] { return run(*options); });
  return command;
}

void AddOwner(Command command, const SharedConfigOptions& options) {
  command.Add("-t,--topic", &options->topic, "Settings of this topic");
  command.Add("--group", &options->group, "Settings of this consumer group");
  command.Add("--broker", &options->broker, "Settings of the broker with this id");
  command.AddFlag("--broker-defaults", &options->broker_defaults, "Settings of all brokers");
  command.Add("--entity-type", &options->entity_type,
              "Entity type, as in Kafka: topics, brokers or groups");
  command.Add("--entity-name", &options->entity_name,
              "The topic's name, or the broker's or group's id");
  command.AddFlag("--entity-default", &options->entity_default, "All brokers");
  command.AddFlag("--kafka-output", &options->kafka_output, "Print what kafka-configs.sh prints")
      .Excludes(command.Get("--output"));
  command
      .Add("--quota-entity", &options->quota_entity,
           "A quota entity of kafka-configs.sh: users=NAME, clients:default or ips")
      .Needs(command.Get("--kafka-output"));
}

void AddConfigDescribe(Command config) {
  const auto options = std::make_shared<ConfigOptions>();
  Command describe = AddConfigVerb(config, "describe",
                                   "Show the effective configuration of a topic, broker or group",
                                   options, &DescribeOwners);
  describe.Add("setting", &options->settings, "Only these").TakesWords();
  AddOwner(describe, options);
  describe.AddFlag("--all", &options->all, "Include default values");
  describe.Footer(
      "What each setting does: docs/settings.md.\n"
      "Examples:\n  quorate config describe --topic orders\n"
      "  quorate config describe --broker 1 --all -o json");
}

void AddSet(Command config) {
  const auto options = std::make_shared<ConfigOptions>();
  Command set =
      AddConfigVerb(config, "set", "Change settings while the cluster runs", options, &SetConfigs);
  set.Add("setting", &options->settings, "key=value; may be repeated").TakesWords();
  AddOwner(set, options);
  set.Add("--add-config", &options->add, "Settings in Kafka's syntax: k=v,k2=[a,b]");
  set.Add("--add-config-file", &options->add_file, "File with one key=value per line");
  set.Add("--delete-config", &options->remove, "Keys to unset in the same request, such as k,k2");
  set.AddFlag("--dry-run", &options->dry_run, "Only check, and show what would change");
  set.Footer(
      "Dynamic broker settings are topic defaults, such as log.retention.ms, and some others, "
      "such\n"
      "as log.cleaner.threads. Set all others in server.properties.\n"
      "Examples:\n"
      "  quorate config set --topic orders retention.ms=86400000\n"
      "  quorate config set --group billing consumer.session.timeout.ms=60000\n"
      "  quorate config set --broker-defaults log.retention.ms=604800000 --dry-run");
}

void AddUnset(Command config) {
  const auto options = std::make_shared<ConfigOptions>();
  Command unset =
      AddConfigVerb(config, "unset", "Revert settings to their defaults", options, &UnsetConfigs);
  unset.Add("setting", &options->settings, "One or more keys").TakesWords().Required();
  AddOwner(unset, options);
  unset.AddFlag("--dry-run", &options->dry_run, "Only check, and show what would change");
  unset.Footer("Example:\n  quorate config unset --topic orders retention.ms");
}

}  // namespace

absl::StatusOr<std::optional<ConfigOwner>> OwnerOf(const ConfigOptions& options) {
  constexpr char kTopics[] = "topics";
  constexpr char kBrokers[] = "brokers";
  constexpr char kGroups[] = "groups";
  std::vector<ConfigOwner> owners;
  if (!options.topic.empty()) owners.push_back({kTopicResource, options.topic});
  if (!options.group.empty()) owners.push_back({kGroupResource, options.group});
  if (!options.broker.empty()) owners.push_back({kBrokerResource, options.broker});
  if (options.broker_defaults) owners.push_back({kBrokerResource, ""});
  const std::string& type = options.entity_type;
  if (!type.empty() && type != kTopics && type != kBrokers && type != kGroups) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "--entity-type %s is not supported: topics, brokers and groups have configs, and "
        "users have SCRAM credentials (kafka-configs --user NAME); for quotas see `quorate quota "
        "list`",
        type));
  }
  const bool has_entity = !options.entity_name.empty() || options.entity_default;
  if (has_entity && type.empty()) {
    return absl::InvalidArgumentError("--entity-type is missing: topics, brokers or groups");
  }
  if (options.entity_default && type != kBrokers) {
    return absl::InvalidArgumentError(
        type + " have no --entity-default: their defaults are those of --entity-type brokers");
  }
  if (!type.empty() && !has_entity && owners.empty()) return std::optional<ConfigOwner>();
  if (options.entity_default) owners.push_back({kBrokerResource, ""});
  if (!options.entity_name.empty()) {
    owners.push_back({type == kTopics   ? kTopicResource
                      : type == kGroups ? kGroupResource
                                        : kBrokerResource,
                      options.entity_name});
  }
  if (owners.size() != 1) {
    return absl::InvalidArgumentError(
        owners.empty() ? "no topic or broker is selected. Give --topic orders, --broker 1 or "
                         "--broker-defaults, or --group billing for a group"
                       : "settings of one topic, broker or group at a time");
  }
  const ConfigOwner& owner = owners[0];
  if (owner.type == kBrokerResource && !owner.name.empty() && !ParseInteger(owner.name)) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "'%s' is not a broker id: %s shows them", owner.name, Suggestion("cluster info").text()));
  }
  return std::optional(owner);
}

void RegisterConfigCommands(Command config) {
  const auto options = std::make_shared<ConfigOptions>();
  AddConfigVerb(config, "list", "List the dynamic configuration of topics, brokers and groups",
                options, &ListConfigs)
      .Footer("Examples:\n  quorate config list\n  quorate config list -o json");
  AddConfigDescribe(config);
  AddSet(config);
  AddUnset(config);
}

}  // namespace quorate
