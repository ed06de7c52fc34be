// quorate config list, describe: what was set for topics and brokers, and what counts.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "admin/group_view.h"
#include "admin/outages.h"
#include "base/status_macros.h"
#include "cli/config/config_options.h"
#include "cli/config/kafka_config_text.h"
#include "cli/config/user_configs.h"
#include "cli/shared/partition_names.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "history/past_answers.h"
#include "metadata/config/config_text.h"
#include "metadata/config/topic_config.h"
#include "node/config/config_keys.h"
#include "node/node_settings.h"
#include "proto/kafka/status_to_error.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

using nlohmann::json;

std::string ValueText(const DescribedConfig& config) {
  return config.is_sensitive ? "(hidden)" : config.value.value_or("");
}

// "topic", "broker", "brokers", "group".
const char* KindOf(const ConfigOwner& owner) {
  if (owner.is_all_brokers()) return "brokers";
  if (owner.type == kGroupResource) return "group";
  return owner.type == kTopicResource ? "topic" : "broker";
}

json ConfigJson(const DescribedConfig& config) {
  json out = {{"key", config.name},
              {"value", config.value ? json(*config.value) : json()},
              {"set_for", SetFor(static_cast<ConfigSource>(config.config_source))},
              {"read_only", config.read_only},
              {"sensitive", config.is_sensitive},
              {"synonyms", json::array()}};
  for (const auto& synonym : config.synonyms) {
    out["synonyms"].push_back({{"key", synonym.name},
                               {"value", synonym.value ? json(*synonym.value) : json()},
                               {"set_for", SetFor(static_cast<ConfigSource>(synonym.source))}});
  }
  return out;
}

// All that can have settings of their own: topics, all brokers together, each broker.
absl::StatusOr<std::vector<ConfigOwner>> Owners(BrokerClients& clients, bool topics, bool brokers) {
  std::vector<ConfigOwner> owners;
  if (topics) {
    Q_ASSIGN_OR_RETURN(const auto found, TopicsOf(clients));
    for (const auto& [name, partitions] : found) owners.push_back({kTopicResource, name});
  }
  if (brokers) {
    AddGaps(DownBrokers(clients), CommandGaps());
    for (const auto& [id, address] : clients.brokers()) {
      if (const absl::Status reached = clients.Reach(id); !reached.ok()) {
        CommandGaps()->push_back(
            absl::StrFormat("configs of broker %d: %s", id, reached.message()));
        continue;
      }
      owners.push_back({kBrokerResource, std::to_string(id)});
    }
    owners.push_back({kBrokerResource, ""});
  }
  return owners;
}

// The groups that have configs, and if `with_existing`, also those that exist without any.
std::vector<ConfigOwner> GroupOwners(BrokerClients& clients, bool with_existing, Gaps* gaps) {
  std::set<std::string> ids;
  if (const auto configured = GroupsWithConfigs(clients); configured.ok()) {
    ids.insert(configured->begin(), configured->end());
  } else {
    gaps->push_back(absl::StrFormat("configs of groups: %s", configured.status().message()));
  }
  if (with_existing) {
    const GroupList list = ListGroups(clients).Take(gaps);
    for (const GroupLine& group : list.groups) ids.insert(group.id);
  }
  std::vector<ConfigOwner> owners;
  for (const std::string& id : ids) owners.push_back({kGroupResource, id});
  return owners;
}

// Brokers describe the configs of any group id, whether it is in use or not.
bool IsUnusedGroup(BrokerClients& clients, const ConfigOwner& owner) {
  Gaps gaps;
  return owner.type == kGroupResource &&
         !absl::c_linear_search(GroupOwners(clients, true, &gaps), owner) && gaps.empty();
}

// Records a broker's error about one of several owners as a gap, so that the others are listed.
bool SkipsOwner(const ConfigOwner& owner, const absl::Status& status) {
  if (status.ok() || !kafka::CarriedError(status)) return false;
  CommandGaps()->push_back(absl::StrFormat("%s: %s", owner.Text(), status.message()));
  return true;
}

absl::Status PrintAll(BrokerClients& clients, const ConfigOptions& options) {
  Q_ASSIGN_OR_RETURN(auto owners, Owners(clients, true, true));
  for (ConfigOwner& group : GroupOwners(clients, false, CommandGaps()))
    owners.push_back(std::move(group));
  json out = {{"schema", "quorate.config.list/1"}, {"configs", json::array()}};
  std::vector<std::vector<std::string>> rows;
  for (const ConfigOwner& owner : owners) {
    const auto configs = SettingsOf(clients, owner);
    if (SkipsOwner(owner, configs.status())) continue;
    Q_RETURN_IF_ERROR(configs.status());
    for (const DescribedConfig& config : *configs) {
      if (!IsOwn(owner, config)) continue;
      rows.push_back({owner.Text(), config.name, ValueText(config)});
      out["configs"].push_back({{"for", KindOf(owner)},
                                {"name", owner.name},
                                {"key", config.name},
                                {"value", config.value ? json(*config.value) : json()}});
    }
  }
  if (options.client.json()) {
    PrintJson(out);
  } else if (rows.empty()) {
    PrintLine(CommandGaps()->empty()
                  ? "No dynamic configuration is set: defaults and server.properties apply"
                  : "No dynamic configuration was found");
  } else {
    PrintTable({"FOR", "KEY", "VALUE"}, rows);
  }
  return absl::OkStatus();
}

// Those of `configs` that the options ask for. ERRORS: kNotFound: there is no such setting.
absl::StatusOr<std::vector<DescribedConfig>> Asked(std::vector<DescribedConfig> configs,
                                                   const ConfigOwner& owner,
                                                   const ConfigOptions& options) {
  std::vector<std::string> names;
  for (const DescribedConfig& config : configs) names.push_back(config.name);
  const auto& asked = options.settings;
  for (const std::string& name : asked) {
    // Brokers leave out a throttle that is not set.
    if (owner.type == kBrokerResource && NodeSettings().Find(name) != nullptr) continue;
    if (!absl::c_linear_search(names, name)) {
      return NotThere("setting", name, names);
    }
  }
  std::erase_if(configs, [&](const DescribedConfig& config) {
    if (!asked.empty()) return !absl::c_linear_search(asked, config.name);
    if (options.all) return false;
    return options.kafka_output
               ? !IsOwn(owner, config)
               : static_cast<ConfigSource>(config.config_source) == ConfigSource::kDefault;
  });
  return configs;
}

absl::Status DescribeOwnerConfigs(BrokerClients& clients, const ConfigOwner& owner,
                                  const ConfigOptions& options) {
  auto found = SettingsOf(clients, owner);
  const bool is_named = !options.entity_name.empty() || !options.group.empty();
  if (options.kafka_output && !options.all &&
      (absl::IsNotFound(found.status()) || (is_named && IsUnusedGroup(clients, owner)))) {
    if (owner.type == kBrokerResource) AddGaps(DownBrokers(clients), CommandGaps());
    PrintLine(absl::StrFormat("The %s '%s' doesn't exist and doesn't have dynamic config.",
                              KindOf(owner), owner.name));
    return absl::OkStatus();
  }
  Q_RETURN_IF_ERROR(found.status());
  Q_ASSIGN_OR_RETURN(const auto configs, Asked(*std::move(found), owner, options));
  if (options.kafka_output) {
    Print(KafkaConfigsText(owner.is_all_brokers() ? "" : owner.Text(), configs, options.all));
    return absl::OkStatus();
  }
  if (options.client.json()) {
    json out = {{"schema", "quorate.config.describe/1"},
                {"for", KindOf(owner)},
                {"name", owner.name},
                {"configs", json::array()}};
    for (const DescribedConfig& config : configs) out["configs"].push_back(ConfigJson(config));
    PrintJson(out);
    return absl::OkStatus();
  }
  for (const std::string& name : options.settings) {
    if (std::ranges::count(configs, name, &DescribedConfig::name) == 0)
      PrintLine(absl::StrFormat("%s is not set for %s", name, owner.Text()));
  }
  if (configs.empty() && !options.settings.empty()) return absl::OkStatus();
  if (configs.empty()) {
    PrintLine(absl::StrFormat("Nothing is set for %s%s", owner.Text(),
                              owner.is_all_brokers() ? "" : "; --all also shows the defaults"));
    return absl::OkStatus();
  }
  std::vector<std::vector<std::string>> rows;
  for (const DescribedConfig& config : configs) {
    rows.push_back({config.name, ValueText(config),
                    std::string(SetFor(static_cast<ConfigSource>(config.config_source)))});
  }
  PrintTable({"KEY", "VALUE", "SET FOR"}, rows);
  return absl::OkStatus();
}

}  // namespace

std::string ConfigOwner::Text() const {
  if (is_all_brokers()) return "all brokers";
  return absl::StrFormat("%s %s", KindOf(*this), name);
}

bool IsOwn(const ConfigOwner& owner, const DescribedConfig& config) {
  const ConfigSource own = owner.type == kTopicResource   ? ConfigSource::kTopic
                           : owner.type == kGroupResource ? ConfigSource::kGroup
                           : owner.name.empty()           ? ConfigSource::kDynamicDefaultBroker
                                                          : ConfigSource::kDynamicBroker;
  return static_cast<ConfigSource>(config.config_source) == own;
}

absl::StatusOr<std::vector<DescribedConfig>> SettingsOf(BrokerClients& clients,
                                                        const ConfigOwner& owner) {
  if (owner.type == kBrokerResource && !owner.name.empty()) {
    const auto id = static_cast<int32_t>(*ParseInteger(owner.name));
    if (!clients.brokers().contains(id)) {
      return absl::NotFoundError(absl::StrFormat("broker %s is not up", owner.name));
    }
    return DescribeConfigs(clients.At(id), owner.type, owner.name);
  }
  return DescribeConfigs(clients, owner.type, owner.name);
}

int ReportConfigError(const ConfigOptions& options, std::string_view what,
                      const absl::Status& status) {
  if (!options.kafka_output) return ReportError(what, status);
  SayOnStderr(HideSecrets(std::string(status.message())));
  return kExitFailed;
}

int ListConfigs(const ConfigOptions& options) {
  const std::string what = "settings not listed";
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    const absl::Status printed = PrintAll(clients, options);
    return printed.ok() ? +kExitDone : ReportError(what, printed);
  });
}

int DescribeOwners(const ConfigOptions& options) {
  if (SelectsUsers(options)) return DescribeUserConfigs(options);
  const std::string what = "settings not described";
  const auto owner = OwnerOf(options);
  if (!owner.ok()) {
    ReportConfigError(options, what, owner.status());
    return kExitUsage;
  }
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    std::vector<ConfigOwner> owners;
    if (*owner) {
      owners = {**owner};
    } else if (options.entity_type == "groups") {
      owners = GroupOwners(clients, true, CommandGaps());
    } else {
      const bool are_topics = options.entity_type == "topics";
      auto all = Owners(clients, are_topics, !are_topics);
      if (!all.ok()) return ReportConfigError(options, what, all.status());
      owners = *std::move(all);
    }
    int code = kExitDone;
    for (const ConfigOwner& one : owners) {
      const absl::Status described = DescribeOwnerConfigs(clients, one, options);
      if (described.ok()) continue;
      if (*owner || !SkipsOwner(one, described)) return ReportConfigError(options, what, described);
      code = kExitPartly;
    }
    return code;
  });
}

}  // namespace quorate
