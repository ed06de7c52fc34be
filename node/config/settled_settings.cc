#include "node/config/settled_settings.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

std::string Shown(const ConfigKey& key, const std::string& value) {
  return key.type == ConfigType::kPassword ? "[hidden]" : value;
}

class Collector {
 public:
  explicit Collector(const ServerConfig& config) : config_(config) {}

  // `key`, whose value was worked out from the first of `said` that is set.
  void Add(std::string_view key, std::string value, std::initializer_list<std::string_view> said) {
    std::string from = "default";
    for (std::string_view source : said) {
      const auto it = config_.origins.find(source);
      if (it == config_.origins.end()) continue;
      if (const auto provided = config_.references.find(source);
          provided != config_.references.end())
        value = provided->second;
      const std::string line = config_.file + ":";
      from = it->second.starts_with(line) ? "line " + it->second.substr(line.size()) : it->second;
      break;
    }
    settings_.push_back({std::string(key), std::move(value), std::move(from)});
  }

  void AddNode();
  void AddOthers(bool defaults);
  std::vector<SettledSetting> Take() { return std::move(settings_); }

 private:
  void AddQuorum();
  // Whether another key for the same matter outdoes `key`.
  bool IsOutdone(const ConfigKey& key) const;

  const ServerConfig& config_;
  std::vector<SettledSetting> settings_;
};

void Collector::AddNode() {
  std::vector<std::string> roles;
  if (config_.is_broker) roles.emplace_back("broker");
  if (config_.is_controller) roles.emplace_back("controller");
  Add("process.roles", absl::StrJoin(roles, ","), {"process.roles"});
  Add("node.id", std::to_string(config_.node_id.value()), {"node.id", "broker.id"});
  std::vector<ListenerConfig> listeners = config_.client_listeners;
  if (config_.controller_listener) listeners.push_back(*config_.controller_listener);
  std::vector<std::string> bound;
  std::vector<std::string> advertised;
  for (const ListenerConfig& listener : listeners) {
    bound.push_back(listener.name + "://" + listener.bind.ToString());
    advertised.push_back(listener.name + "://" + listener.advertised.ToString());
  }
  Add("listeners", absl::StrJoin(bound, ","), {"listeners"});
  Add("advertised.listeners", absl::StrJoin(advertised, ","),
      {"advertised.listeners", "listeners"});
  if (config_.is_broker) {
    Add("inter.broker.listener.name", config_.client_listeners[config_.inter_broker_listener].name,
        {"inter.broker.listener.name"});
  }
  if (config_.is_broker) {
    const Endpoint place = FollowersPlace(config_);
    Add("quorate.internal.listener", place.ToString(), {"quorate.internal.listener"});
  }
  Add("controller.listener.names", absl::StrJoin(config_.controller_listener_names, ","),
      {"controller.listener.names"});
  AddQuorum();
  Add("log.dirs", absl::StrJoin(config_.log_dirs, ","), {"log.dirs", "log.dir"});
  Add("metadata.log.dir", config_.metadata_log_dir, {"metadata.log.dir", "log.dirs", "log.dir"});
}

void Collector::AddQuorum() {
  std::vector<std::string> members;
  for (const VoterConfig& voter : config_.voters) {
    members.push_back(absl::StrFormat("%d@%s", voter.id.value(), voter.endpoint.ToString()));
  }
  if (!members.empty()) {
    Add("controller.quorum.voters", absl::StrJoin(members, ","), {"controller.quorum.voters"});
    return;
  }
  for (const Endpoint& server : config_.bootstrap_servers) members.push_back(server.ToString());
  Add("controller.quorum.bootstrap.servers", absl::StrJoin(members, ","),
      {"controller.quorum.bootstrap.servers"});
}

bool Collector::IsOutdone(const ConfigKey& key) const {
  if (key.topic == nullptr) return false;
  for (const BrokerSynonym& synonym : BrokerSynonymsOf(*key.topic)) {
    if (synonym.name == key.name) return false;
    if (config_.origins.contains(synonym.name)) return true;
  }
  return false;
}

void Collector::AddOthers(bool defaults) {
  // Said above, in one way or another.
  constexpr std::string_view kOfTheNode[] = {"broker.id",
                                             "controller.quorum.bootstrap.servers",
                                             "controller.quorum.voters",
                                             "listener.security.protocol.map",
                                             "log.dir",
                                             "security.inter.broker.protocol"};
  const auto is_said = [&](std::string_view name) {
    return std::any_of(settings_.begin(), settings_.end(),
                       [name](const SettledSetting& one) { return one.key == name; }) ||
           std::find(std::begin(kOfTheNode), std::end(kOfTheNode), name) != std::end(kOfTheNode);
  };
  std::vector<const ConfigKey*> others;
  for (const ConfigKey& key : config_.table->keys()) {
    const auto value = config_.values.find(key.name);
    if (value == config_.values.end() || key.use != ConfigUse::kServed || is_said(key.name)) {
      continue;
    }
    if ((value->second.second || defaults) && !IsOutdone(key)) others.push_back(&key);
  }
  for (const ConfigKey* key : others) {
    Add(key->name, Shown(*key, config_.values.find(key->name)->second.first), {key->name});
  }
  for (const auto& [listener, values] : config_.of_listeners) {
    for (const auto& [name, value] : values) {
      const std::string key = config_.KeyFor(listener, name);
      // The JAAS entry of an unknown mechanism is in no table, and has passwords.
      const ConfigKey* const known = config_.table->Find(WithoutMechanism(name));
      Add(key, known == nullptr ? "[hidden]" : Shown(*known, value), {key});
    }
  }
}

}  // namespace

std::vector<SettledSetting> SettledSettings(const ServerConfig& config, bool defaults) {
  Collector collector(config);
  collector.AddNode();
  collector.AddOthers(defaults);
  return collector.Take();
}

}  // namespace quorate
