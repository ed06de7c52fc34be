// quorate config set, unset: settings change while the cluster runs.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "admin/group_view.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/config/config_options.h"
#include "cli/config/kafka_config_text.h"
#include "cli/config/user_configs.h"
#include "cli/shared/cleanup_risks.h"
#include "cli/shared/property.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/topic/topic_options.h"
#include "diagnosis/config_risks.h"
#include "history/past_answers.h"
#include "metadata/cleanup_pause.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"
#include "metadata/config/properties.h"
#include "metadata/config/topic_config.h"
#include "node/config/config_keys.h"
#include "node/node_settings.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

using nlohmann::json;

// The last value of a key counts, as in a file.
void Put(std::string key, std::string value, std::vector<ConfigEdit>* changes) {
  std::erase_if(*changes, [&key](const ConfigEdit& one) { return one.value && one.key == key; });
  changes->push_back({std::move(key), std::move(value)});
}

// All that the options ask for; taken back first, as Kafka does.
absl::StatusOr<std::vector<ConfigEdit>> ChangesOf(const ConfigOptions& options) {
  constexpr int64_t kMostBytes = 1 << 20;
  std::vector<ConfigEdit> changes;
  for (const std::string& keys : options.remove) {
    for (std::string& key : SplitList(keys)) changes.push_back({std::move(key), {}});
  }
  for (const std::string& text : options.settings) {
    Q_ASSIGN_OR_RETURN(auto setting, ParseProperty("setting", text));
    Put(std::move(setting.first), std::move(setting.second), &changes);
  }
  if (!options.add_file.empty()) {
    Q_ASSIGN_OR_RETURN(const std::string text,
                       PosixFileSystem().ReadFile(options.add_file, kMostBytes));
    Q_ASSIGN_OR_RETURN(const auto entries, ParseProperties(text, options.add_file));
    for (const Property& entry : entries) {
      Put(entry.key, std::string(TrimBlanks(entry.value)), &changes);
    }
  }
  if (!options.add.empty()) {
    Q_ASSIGN_OR_RETURN(const auto configs, ParseAddConfig(options.add));
    for (const auto& [key, value] : configs) Put(key, value, &changes);
  }
  if (!changes.empty()) return changes;
  return absl::InvalidArgumentError(
      options.kafka_output ? "At least one of --add-config, --add-config-file, or --delete-config "
                             "must be specified with --alter"
                           : "no setting is given; give key=value");
}

// What a setting is called for the others, if that is what is wrong with its name.
std::string OtherName(const ConfigOwner& owner, const std::string& key) {
  if (owner.type == kTopicResource) {
    const ConfigKey* found = ConfigTable::OfTopics().Find(key);
    if (found == nullptr || found->topic->name == key) return "";
    return absl::StrFormat("'%s' is its name for brokers; for topics it is %s", key,
                           found->topic->name);
  }
  const TopicConfigKey* found = FindTopicConfigKey(key);
  if (found == nullptr || found->broker_synonym.empty() || found->broker_synonym == key) return "";
  return absl::StrFormat("'%s' is its name for topics; for brokers it is %s", key,
                         found->broker_synonym);
}

// nullptr if `configs` have no such key.
const DescribedConfig* FindConfig(const std::vector<DescribedConfig>& configs,
                                  const std::string& key) {
  const auto found =
      std::ranges::find_if(configs, [&key](const auto& config) { return config.name == key; });
  return found == configs.end() ? nullptr : &*found;
}

absl::Status CheckGroupKeys(const std::vector<ConfigEdit>& changes,
                            const std::vector<DescribedConfig>& described) {
  for (const ConfigEdit& change : changes) {
    const auto key = FindGroupConfigKey(change.key);
    if (!key.ok() && FindConfig(described, change.key) == nullptr)
      return absl::NotFoundError(key.status().message());
  }
  return absl::OkStatus();
}

// `described`: what brokers tell of `owner`, who may know more keys than this program.
// ERRORS: kNotFound for a key that `owner` cannot have, with the one that may be meant.
absl::Status CheckKeys(const ConfigOwner& owner, const std::vector<ConfigEdit>& changes,
                       const std::vector<DescribedConfig>& described) {
  if (owner.type == kGroupResource) return CheckGroupKeys(changes, described);
  const bool of_topic = owner.type == kTopicResource;
  std::vector<std::string> names;
  if (of_topic) {
    for (const TopicConfigKey& key : TopicConfigKeys()) names.emplace_back(key.name);
  } else {
    for (const ConfigKey& key : NodeSettings().keys()) {
      if (key.is_dynamic) names.emplace_back(key.name);
    }
  }
  for (const ConfigEdit& change : changes) {
    if (FindConfig(described, change.key) != nullptr) continue;
    if (const std::string name = OtherName(owner, change.key); !name.empty()) {
      return absl::NotFoundError(name);
    }
    if (absl::c_linear_search(names, change.key)) continue;
    // Brokers say why one that they have cannot change.
    if (!of_topic && (NodeSettings().Find(change.key) != nullptr || IsListenerTlsKey(change.key)))
      continue;
    return NotThere(of_topic ? "topic config" : "dynamic broker config", change.key, names);
  }
  return absl::OkStatus();
}

absl::Status SendConfigEdits(BrokerClients& clients, const ConfigOwner& owner,
                             const std::vector<ConfigEdit>& changes, bool only_check) {
  const std::optional<int64_t> broker = ParseInteger(owner.name);
  const bool reloads =
      owner.type == kBrokerResource && broker &&
      std::ranges::any_of(changes, [](const ConfigEdit& one) { return IsListenerTlsKey(one.key); });
  const ConfigEdits edits = {{{owner.type, owner.name}, changes}};
  return reloads ? ChangeConfigs(clients.At(static_cast<int32_t>(*broker)), edits, only_check)
                 : ChangeConfigs(clients, edits, only_check);
}

// "1000 (the topic)", or "-" if nothing counts there yet.
std::string Before(const std::vector<DescribedConfig>& configs, const std::string& key) {
  const DescribedConfig* found = FindConfig(configs, key);
  if (found == nullptr) return "-";
  return absl::StrFormat("%s (%s)", found->is_sensitive ? "hidden" : found->value.value_or(""),
                         SetFor(static_cast<ConfigSource>(found->config_source)));
}

// What a shorter retention deletes, and the like.
void PrintRisks(BrokerClients& clients, const ConfigOwner& owner,
                const std::vector<ConfigEdit>& changes, const ConfigOptions& options) {
  if (owner.type == kGroupResource) return;
  if (owner.type != kTopicResource && std::ranges::any_of(changes, [](const ConfigEdit& change) {
        return MayResumeCleanup(change.key, change.value.value_or(""));
      })) {
    for (const std::string& line : CleanupRiskLines(clients, options.client, ""))
      PrintLine("  " + Printable(line));
  }
  if (owner.type != kTopicResource) {
    const ConfigEdits edits = {{{owner.type, owner.name}, changes}};
    for (const std::string& line : RecordsAtRisk(clients, edits).Take(CommandGaps()))
      PrintLine("  " + Printable(line));
    return;
  }
  TopicOptions altered;
  altered.client = options.client;
  altered.topic = owner.name;
  for (const std::string& line : RisksOf(clients, altered, changes))
    PrintLine("  " + Printable(line));
}

// `unknown` says why `before` could not be read, or is OK.
void PrintConfigEdits(const ConfigOwner& owner, const std::vector<ConfigEdit>& changes,
                      const std::vector<DescribedConfig>& before, const absl::Status& unknown,
                      const ConfigOptions& options) {
  if (options.kafka_output) {
    return PrintLine(owner.is_all_brokers()
                         ? "Completed updating default config for brokers in the cluster."
                         : absl::StrFormat("Completed updating config for %s.", owner.Text()));
  }
  json out = {{"schema", "quorate.config.set/1"},
              {"for", owner.Text()},
              {"dry_run", options.dry_run},
              {"configs", json::array()}};
  for (ConfigEdit change : changes) {
    const bool reloads = change.value && IsListenerTlsKey(change.key);
    if (reloads && IsSecretKey(change.key)) change.value = "[hidden]";
    out["configs"].push_back(
        {{"key", change.key}, {"value", change.value ? json(*change.value) : json()}});
    if (options.client.json()) continue;
    if (reloads) {
      PrintLine(Printable(absl::StrFormat("%s the key files of %s for %s",
                                          options.dry_run ? "Would reload" : "Reloaded",
                                          owner.Text(), change.key)));
      continue;
    }
    const DescribedConfig* was = FindConfig(before, change.key);
    if (unknown.ok() && !change.value && (was == nullptr || !IsOwn(owner, *was))) {
      PrintLine(Printable(absl::StrFormat("%s is not set for %s", change.key, owner.Text())));
      continue;
    }
    const char* verb = options.dry_run ? (change.value ? "Would set" : "Would unset")
                                       : (change.value ? "Set" : "Unset");
    const std::string key = change.value ? change.key + "=" + *change.value : change.key;
    PrintLine(Printable(absl::StrFormat("%s %s for %s; before: %s", verb, key, owner.Text(),
                                        unknown.ok()
                                            ? Before(before, change.key)
                                            : absl::StrFormat("unknown (%s)", unknown.message()))));
  }
  if (options.client.json()) PrintJson(out);
}

void WarnIfClassic(BrokerClients& clients, const std::string& group) {
  const GroupList list = ListGroups(clients, {}, {"classic"}).IgnoreGaps("only a hint");
  if (std::ranges::count(list.groups, group, &GroupLine::id) == 0) return;
  SayOnStderr(
      "note: this is a classic group; its configs apply to members with group.protocol=consumer");
}

int Apply(const ConfigOptions& options, const absl::StatusOr<std::vector<ConfigEdit>>& changes) {
  if (SelectsUsers(options)) return AlterUserConfigs(options, changes);
  const auto owner = OwnerOf(options);
  const std::string what = owner.ok() && *owner
                               ? absl::StrFormat("settings of %s not changed", (*owner)->Text())
                               : "settings not changed";
  absl::Status valid = owner.status();
  if (valid.ok() && !*owner) {
    valid = absl::InvalidArgumentError("--entity-name or --entity-default is missing");
  }
  if (valid.ok()) valid = changes.status();
  if (!valid.ok()) {
    ReportConfigError(options, what, valid);
    return kExitUsage;
  }
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    std::vector<DescribedConfig> before;
    absl::Status unknown;
    if (!options.kafka_output) {
      auto found = SettingsOf(clients, **owner);
      if (!found.ok() && (*owner)->type == kTopicResource) {
        return ReportConfigError(options, what, found.status());
      }
      unknown = found.status();
      if (found.ok()) before = *std::move(found);  // a broker can be down
    }
    absl::Status known;
    if (!options.kafka_output) known = CheckKeys(**owner, *changes, before);
    // A broker takes back what does not exist without a word, and all else with it.
    const bool takes_back =
        std::ranges::any_of(*changes, [](const ConfigEdit& change) { return !change.value; });
    if (!known.ok() && takes_back) return ReportConfigError(options, what, known);
    absl::Status done = SendConfigEdits(clients, **owner, *changes, options.dry_run);
    // What is refused may have another name.
    if (kafka::ErrorFor(done) == kafka::KafkaError::kInvalidConfig && !known.ok()) done = known;
    if (!done.ok()) return ReportConfigError(options, what, done);
    for (const ConfigEdit& change : *changes) {
      const ConfigKey* const key =
          (*owner)->type != kBrokerResource ? nullptr : NodeSettings().Find(change.key);
      if (change.value && !options.kafka_output && key != nullptr &&
          key->use == ConfigUse::kWithoutEffect)
        SayOnStderr(absl::StrFormat("warning: %s has no effect: %s", key->name, key->text));
    }
    if ((*owner)->type == kGroupResource && !options.kafka_output && changes->back().value)
      WarnIfClassic(clients, (*owner)->name);
    PrintConfigEdits(**owner, *changes, before, unknown, options);
    if (options.dry_run && !options.client.json() && !options.kafka_output) {
      PrintRisks(clients, **owner, *changes, options);
    }
    return +kExitDone;
  });
}

}  // namespace

int SetConfigs(const ConfigOptions& options) { return Apply(options, ChangesOf(options)); }

int UnsetConfigs(const ConfigOptions& options) {
  std::vector<ConfigEdit> changes;
  for (const std::string& key : options.settings) changes.push_back({key, {}});
  return Apply(options, changes);
}

}  // namespace quorate
