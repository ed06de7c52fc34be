#include "node/config/config_builder.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"
#include "metadata/config/config_constraints.h"
#include "metadata/config/config_text.h"
#include "metadata/config/replica_selector.h"
#include "node/config/config_keys.h"
#include "node/config/stock_assignors.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

constexpr std::string_view kStrictPrefixes[] = {"ssl.", "sasl.", "listener.name.", "authorizer.",
                                                "quorate."};

constexpr char kNoBreakSpace[] = "\xc2\xa0";
constexpr char kByteOrderMark[] = "\xef\xbb\xbf";

// Whether a key that protects (nullptr: an unknown one) is empty or has its default.
bool AsksForNothing(const ConfigKey* key, std::string_view value) {
  value = TrimBlanks(value);
  return value.empty() || (key != nullptr && value == key->default_value);
}

// Secrets do not go into messages.
std::string_view ShownValue(const ConfigKey& key, std::string_view value) {
  return key.type == ConfigType::kPassword || HoldsSecret(value) ? "[hidden]" : value;
}

// An error that does not show the value, which may be a secret.
absl::Status NotProtected(const std::string& where, const std::string& key) {
  return absl::InvalidArgumentError(
      absl::StrFormat("%s: %s asks for protection that is not built yet: leave it out, and keep "
                      "others away from this node by the network",
                      where, key));
}

// "/data/" is the directory "/data"; two names for one would lock each other out.
std::string WithoutSlashBehind(std::string directory) {
  while (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
  return directory;
}

// A topic's key that people write without "log.": which key the broker knows it by.
std::optional<std::string_view> BrokerKeyFor(std::string_view topic_key) {
  const TopicConfigKey* topic = FindTopicConfigKey(topic_key);
  if (topic == nullptr || BrokerSynonymsOf(*topic).empty()) return std::nullopt;
  return BrokerSynonymsOf(*topic).front().name;
}

// Sections of a JAAS file and lists of users become such keys too, but nobody wrote those.
bool IsJaasWithoutMechanism(const Property& property) {
  const std::string& key = property.key;
  const bool has_no_mechanism = key == "sasl.jaas.config" || (key.starts_with("listener.name.") &&
                                                              key.ends_with(".sasl.jaas.config") &&
                                                              std::ranges::count(key, '.') == 5);
  return has_no_mechanism && (property.line > 0 || property.source.starts_with("--") ||
                              property.source.ends_with("JAAS_CONFIG"));
}

}  // namespace

absl::Status ConfigBuilder::Bad(std::string_view key, std::string_view allowed) const {
  const auto it = config_.origins.find(key);
  if (it != config_.origins.end()) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: %s=%s: %s", it->second, key,
        ShownValue(*table_.Find(key), config_.values.find(key)->second.first), allowed));
  }
  const auto miss = near_misses_.find(key);
  return absl::InvalidArgumentError(
      absl::StrFormat("%s: %s is not set; %s%s", config_.file, key, allowed,
                      miss == near_misses_.end() ? std::string() : "; " + miss->second));
}

std::string_view ClueTo(std::string_view value) {
  if (value.find(kNoBreakSpace) != std::string_view::npos) {
    return "; a no-break space, as web pages have it, is no blank here: type a plain one";
  }
  if (value.find(" #") != std::string_view::npos) return "; a comment needs its own line";
  if (value.starts_with('"')) return "; leave the quotes out";
  if (value.find('$') != std::string_view::npos || value.find("{{") != std::string_view::npos) {
    return "; variables and templates are not filled in here: write the value out";
  }
  return "";
}

absl::Status ConfigBuilder::TakeUnknown(const std::string& where, const Property& property) {
  of_zookeeper_ = of_zookeeper_ || property.key.starts_with("zookeeper.");
  if (const auto why = FamilyWithoutEffect(property.key)) {
    Warn(absl::StrFormat("%s: %s has no effect: %s", where, property.key, *why));
    return absl::OkStatus();
  }
  if (const auto of_broker = BrokerKeyFor(property.key)) {
    Warn(absl::StrFormat("%s: %s is ignored: it is a setting of topics, whose default is set by %s",
                         where, property.key, *of_broker));
    return absl::OkStatus();
  }
  const std::optional<std::string_view> nearest =
      table_.Nearest(absl::StrReplaceAll(property.key, {{kNoBreakSpace, ""}}));
  std::string hint(ClueTo(property.key));
  if (hint.empty() && nearest) hint = absl::StrFormat("; did you mean %s?", *nearest);
  if (nearest) {
    near_misses_[std::string(*nearest)] =
        absl::StrFormat("%s has the unknown key %s%s", where, property.key, ClueTo(property.key));
  }
  // A known key in other letters, or behind what cannot be seen, was meant as that key.
  const std::string meant = absl::StrReplaceAll(
      absl::AsciiStrToLower(property.key), {{kNoBreakSpace, ""}, {kByteOrderMark, ""}, {"_", "."}});
  const bool is_misspelt = !property.key.starts_with("listener.name.") &&
                           (table_.Find(meant) != nullptr || meant.starts_with("listener.name."));
  if (is_misspelt && hint.empty()) hint = absl::StrFormat("; did you mean %s?", meant);
  for (std::string_view prefix : kStrictPrefixes) {
    if (!(is_misspelt ? meant : property.key).starts_with(prefix)) continue;
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %s: unknown key under %s, which would weaken security or durability "
                        "unnoticed%s",
                        where, property.key, prefix, hint));
  }
  if (after_secret_ && property.line > 0 && hint.empty()) {
    Warn(where +
         ": an unknown key is ignored; if it continues the line above, that line has to end with a "
         "backslash");
    return absl::OkStatus();
  }
  // It can be a line of a key file or of a password file.
  if (property.line > 0 && hint.empty() &&
      property.value.find_first_not_of('=') == std::string::npos) {
    Warn(where + ": a line without a known key and without a value is ignored");
    return absl::OkStatus();
  }
  Warn(absl::StrFormat("%s: unknown key %s is ignored%s", where, property.key, hint));
  return absl::OkStatus();
}

// "listener.name.<listener>.<key>": a key for one listener only.
absl::Status ConfigBuilder::TakeListenersOwn(const std::string& where, const Property& property) {
  constexpr std::string_view kPrefix = "listener.name.";
  const size_t dot = property.key.find('.', kPrefix.size());
  std::string rest = dot == std::string::npos ? "" : property.key.substr(dot + 1);
  // A mechanism may stand before it: "plain.sasl.jaas.config".
  const ConfigKey* key = table_.Find(WithoutMechanism(rest));
  for (const char* name : {"sasl.jaas.config", "connections.max.reauth.ms"}) {
    if (!rest.ends_with(std::string(".") + name)) continue;
    rest = absl::AsciiStrToLower(rest);
    key = table_.Find(name);
    const std::string mechanism = rest.substr(0, rest.size() - key->name.size() - 1);
    if (WithoutMechanism(rest) != rest) continue;
    if (key->type != ConfigType::kPassword) return TakeUnknown(where, property);
    Warn(absl::StrFormat("%s: %s has no effect: there is no mechanism %s", where, property.key,
                         mechanism));
  }
  const bool protects =
      key != nullptr ? key->use == ConfigUse::kProtects : rest.find("sasl.") != std::string::npos;
  if (protects) {
    if (AsksForNothing(key, property.value)) return absl::OkStatus();
    return NotProtected(where, property.key);
  }
  if (key == nullptr) return TakeUnknown(where, property);
  if (IsOfListeners(rest)) {
    const std::string value = CanonicalConfigValue(*key, property.value);
    Q_RETURN_IF_ERROR(CheckValue(where, property.key, *key, value));
    const std::string listener = property.key.substr(kPrefix.size(), dot - kPrefix.size());
    config_.of_listeners[absl::AsciiStrToUpper(listener)][rest] = value;
    const std::string standard = absl::AsciiStrToLower(property.key);
    config_.origins[standard] = where;
    if (standard != property.key) {
      Warn(
          absl::StrFormat("%s: %s applies here, but Apache Kafka ignores it: write the names of "
                          "the listener and the mechanism in lower case, or remove it",
                          where, property.key));
    }
    return absl::OkStatus();
  }
  if (!CheckConfigValue(*key, property.value).ok())
    return CheckValue(where, property.key, *key, property.value);
  Warn(absl::StrFormat("%s: %s has no effect: %s counts for all listeners alike", where,
                       property.key, rest));
  return absl::OkStatus();
}

absl::Status ConfigBuilder::CheckValue(const std::string& where, std::string_view name,
                                       const ConfigKey& key, const std::string& value) {
  if (value == "[hidden]") {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: %s=[hidden] is a placeholder: write the real value, which `config print` prints with "
        "--show-secrets",
        where, name));
  }
  if (absl::Status allowed = CheckConfigValue(key, value); !allowed.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %s=%s: %s expected%s", where, name, ShownValue(key, value),
                        std::string(allowed.message()), ClueTo(value)));
  }
  if (key.use == ConfigUse::kWithoutEffect) {
    Warn(absl::StrFormat("%s: %s has no effect: %s", where, name, key.text));
  } else if (name == "replica.selector.class" && !value.empty() && value != kRackAwareSelector) {
    Warn(absl::StrFormat("%s: %s has no effect: reads go to the leader", where, name));
  } else if (value.find("${") != std::string::npos) {
    Warn(
        absl::StrFormat("%s: %s=%s is taken as it stands: variables are not filled in here unless "
                        "config.providers lists their provider",
                        where, name, ShownValue(key, value)));
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::Take(const Property& property) {
  const std::string where =
      property.line > 0 ? absl::StrFormat("%s:%d", config_.file, property.line) : property.source;
  if (table_.Find(property.key) != nullptr || property.key.starts_with("listener.name."))
    after_secret_ = IsSecretKey(property.key);
  if (IsJaasWithoutMechanism(property)) {
    Warn(
        absl::StrFormat("%s: Apache Kafka ignores %s, but here it can define the PLAIN users: "
                        "write listener.name.LISTENER.plain.sasl.jaas.config, or remove it",
                        where, property.key));
  }
  if (property.key.starts_with("listener.name.")) return TakeListenersOwn(where, property);
  const ConfigKey* key = table_.Find(property.key);
  if (key == nullptr) return TakeUnknown(where, property);
  const std::string value = CanonicalConfigValue(*key, property.value);
  if (key->use == ConfigUse::kProtects) {
    if (AsksForNothing(key, value)) return absl::OkStatus();
    return NotProtected(where, property.key);
  }
  Q_RETURN_IF_ERROR(CheckValue(where, property.key, *key, value));
  config_.origins[property.key] = where;
  config_.values[property.key] = {value, true};
  return absl::OkStatus();
}

void ConfigBuilder::FillDefaults() {
  for (const ConfigKey& key : table_.keys()) {
    if (key.use == ConfigUse::kProtects || key.default_value.empty()) continue;
    config_.values.try_emplace(std::string(key.name), std::string(key.default_value), false);
  }
}

absl::Status ConfigBuilder::FillRoles() {
  if (!IsSet("process.roles")) {
    return Bad("process.roles",
               of_zookeeper_
                   ? "say broker,controller; as there is no ZooKeeper, a node also needs node.id, "
                     "controller.quorum.voters=1@kafka-1:9093,.., controller.listener.names="
                     "CONTROLLER and CONTROLLER://:9093 in listeners"
                   : "say broker, controller or broker,controller");
  }
  for (const std::string& role : SplitList(config_.Text("process.roles"))) {
    if (role == "broker") {
      config_.is_broker = true;
    } else if (role == "controller") {
      config_.is_controller = true;
    } else {
      return Bad("process.roles", "broker, controller or broker,controller expected");
    }
  }
  if (!config_.is_broker && !config_.is_controller) {
    return Bad("process.roles", "broker, controller or broker,controller expected");
  }
  const bool has_id = IsSet("node.id");
  if (!has_id && !(IsSet("broker.id") && config_.Int("broker.id") >= 0)) {
    return Bad("node.id", "give each node of the cluster its own number, 0 or higher");
  }
  config_.node_id =
      NodeId(static_cast<int32_t>(has_id ? config_.Int("node.id") : config_.Int("broker.id")));
  if (has_id && IsSet("broker.id") && config_.Int("broker.id") != config_.Int("node.id")) {
    return Bad("broker.id", "must equal node.id, or be left out");
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::FillDirectories() {
  for (const std::string& item :
       SplitList(IsSet("log.dirs") ? config_.Text("log.dirs") : config_.Text("log.dir"))) {
    const std::string directory = WithoutSlashBehind(item);
    const bool is_new = std::find(config_.log_dirs.begin(), config_.log_dirs.end(), directory) ==
                        config_.log_dirs.end();
    if (!is_new) continue;
    config_.log_dirs.push_back(directory);
    if (directory.find(" #") == std::string::npos) continue;
    Warn(absl::StrFormat("%s: the directory is taken to be named '%s'%s", config_.file, directory,
                         ClueTo(directory)));
  }
  if (config_.log_dirs.empty()) return Bad("log.dirs", "at least one directory expected");
  if (config_.log_dirs.front().starts_with('"')) {
    return Bad(IsSet("log.dirs") ? "log.dirs" : "log.dir", "leave the quotes out");
  }
  config_.metadata_log_dir = config_.metadata_dir_is_set()
                                 ? WithoutSlashBehind(config_.Text("metadata.log.dir"))
                                 : config_.log_dirs.front();
  return absl::OkStatus();
}

// Values that are allowed on their own, but not beside each other.
absl::Status ConfigBuilder::CheckTogether() const {
  ConfigMap values;
  for (const auto& [key, value] : config_.values) values[key] = value.first;
  // These once had no effect, and a file that started a node then must still start it.
  const auto only_warns = [](std::string_view key) {
    return key.starts_with("group.consumer.") || key == "max.connections.per.ip.overrides";
  };
  if (const auto doubtful = FindBrokenConstraint(
          values, [&](std::string_view key) { return IsSet(key) && only_warns(key); })) {
    warnings_->emplace_back(Bad(doubtful->key, doubtful->reason).message());
  }
  constexpr std::string_view kAssignors = "group.consumer.assignors";
  for (const std::string& name : SplitList(values[std::string(kAssignors)])) {
    if (StockAssignorNamed(name).empty())
      warnings_->emplace_back(
          Bad(kAssignors, name + " is ignored: no classes are loaded").message());
  }
  const auto broken = FindBrokenConstraint(
      values, [&](std::string_view key) { return IsSet(key) && !only_warns(key); });
  return broken ? Bad(broken->key, broken->reason) : absl::OkStatus();
}

// A broker that reports less often than three times within a session is taken for dead. Files from
// Apache Kafka have an interval that fits its longer sessions.
void ConfigBuilder::ShortenHeartbeat() {
  constexpr std::string_view kInterval = "broker.heartbeat.interval.ms";
  constexpr std::string_view kSession = "broker.session.timeout.ms";
  const int64_t longest = config_.Int(kSession) / 3;
  if (config_.Int(kInterval) <= longest) return;
  const auto interval = config_.values.find(kInterval);
  if (IsSet(kInterval)) {
    Warn(absl::StrFormat("%s: %s=%s is too long for %s=%d: %d is taken",
                         config_.origins.find(kInterval)->second, kInterval, interval->second.first,
                         kSession, config_.Int(kSession), longest));
  }
  interval->second.first = std::to_string(longest);
}

absl::StatusOr<ServerConfig> ConfigBuilder::Finish() {
  FillDefaults();
  Q_RETURN_IF_ERROR(CheckTogether());
  ShortenHeartbeat();
  Q_RETURN_IF_ERROR(FillRoles());
  Q_RETURN_IF_ERROR(FillListeners());
  Q_RETURN_IF_ERROR(FillInitialControllers());
  Q_RETURN_IF_ERROR(FillVoters());
  Q_RETURN_IF_ERROR(FillDirectories());
  Q_RETURN_IF_ERROR(CheckCertificates());
  Q_RETURN_IF_ERROR(CheckInsecure());
  Q_RETURN_IF_ERROR(FillConnectionAddresses());
  return std::move(config_);
}

}  // namespace quorate
