#include "controller/config_control.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "controller/level_gate.h"
#include "controller/report_error.h"
#include "metadata/config/config_constraints.h"
#include "metadata/config/config_table.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"
#include "metadata/config/topic_config.h"
#include "metadata/features.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;
using Request = pb::AlterConfigsRequest;

absl::Status InvalidConfig(const std::string& message) {
  return KafkaStatus(KafkaError::kInvalidConfig, message);
}

// One setting of a resource: a topic's own, or one of brokers or of a group.
class Setting {
 public:
  // ERRORS: INVALID_CONFIG: the resource has none of that name, or it cannot be changed there.
  static absl::StatusOr<Setting> Find(const ConfigTable& of_brokers, const ConfigResource& resource,
                                      const std::string& name);

  bool is_list() const {
    return (topics_ != nullptr ? topics_->type : brokers_->type) == ConfigType::kList;
  }
  // `value`, which is allowed, as it is stored.
  std::string Clean(std::string_view value) const {
    return topics_ != nullptr ? CanonicalTopicConfig(*topics_, value)
                              : CanonicalConfigValue(*brokers_, value);
  }
  // ERRORS: INVALID_CONFIG, in a sentence.
  absl::Status Check(const std::string& value) const;
  // What counts where the resource has no value of its own.
  std::string Inherited(const MetadataImage& image, const ConfigMap& file) const;

 private:
  explicit Setting(const std::string& topic) : topic_(topic) {}

  std::string topic_;
  const TopicConfigKey* topics_ = nullptr;
  const ConfigKey* brokers_ = nullptr;  // if the other is null
};

// Why a setting of brokers that is known cannot be changed while they run.
std::string WhyFixed(const ConfigKey& key) {
  std::string why =
      absl::StrFormat("config '%s' cannot be changed while the broker runs", key.name);
  if (key.topic != nullptr) return why + "; " + std::string(key.topic->broker_synonym) + " can";
  if (key.use != ConfigUse::kServed) return why + ": " + std::string(key.text);
  return why + ": set it in server.properties and start the broker anew";
}

absl::StatusOr<Setting> Setting::Find(const ConfigTable& of_brokers, const ConfigResource& resource,
                                      const std::string& name) {
  if (resource.type == ConfigResourceType::kTopic) {
    Setting setting(resource.name);
    setting.topics_ = FindTopicConfigKey(name);
    if (setting.topics_ == nullptr) return InvalidConfig("Unknown topic config name: " + name);
    return setting;
  }
  if (resource.type == ConfigResourceType::kGroup) {
    const auto key = FindGroupConfigKey(name);
    if (!key.ok()) return InvalidConfig(std::string(key.status().message()));
    Setting setting("");
    setting.brokers_ = *key;
    return setting;
  }
  if (IsListenerTlsKey(name)) {
    return InvalidConfig(name +
                         " can only be sent to the broker that it is for; each broker also reads "
                         "its key files again by itself");
  }
  Setting setting("");
  setting.brokers_ = of_brokers.Find(name);
  if (setting.brokers_ == nullptr) return InvalidConfig("Unknown broker config name: " + name);
  if (!setting.brokers_->is_dynamic) return InvalidConfig(WhyFixed(*setting.brokers_));
  if (name == "min.insync.replicas" && !resource.name.empty()) {
    return InvalidConfig(
        "min.insync.replicas differs per topic or for the whole cluster, not per broker");
  }
  return setting;
}

absl::Status Setting::Check(const std::string& value) const {
  if (topics_ != nullptr) {
    const absl::Status valid = ValidateTopicConfigOf(topic_, topics_->name, value);
    return valid.ok() ? valid : InvalidConfig(std::string(valid.message()));
  }
  const absl::Status valid = CheckConfigValue(*brokers_, value);
  if (valid.ok()) return valid;
  return InvalidConfig(absl::StrFormat("Invalid value '%s' for configuration %s: it must be %s",
                                       value, brokers_->name, std::string(valid.message())));
}

std::string Setting::Inherited(const MetadataImage& image, const ConfigMap& file) const {
  if (topics_ != nullptr) {
    return ResolveTopicConfigKey(image, topic_, kNoNode, file, *topics_).value;
  }
  const std::vector<ResolvedConfig> places = ConfigSynonyms(image, kNoNode, file, *brokers_);
  return places.empty() ? "" : places.front().value;
}

// The value after `entry`, which deletes nothing. `before`: what counts now.
absl::StatusOr<std::string> NewValue(const Request::Entry& entry, const Setting& setting,
                                     const std::string& before) {
  if (!entry.has_value()) return InvalidConfig(entry.name() + " has no value");
  if (entry.operation() == Request::SET) return entry.value();
  if (!setting.is_list()) {
    return InvalidConfig(entry.name() + " is no list: it can be set or deleted");
  }
  std::vector<std::string> items = SplitList(before);
  for (const std::string& item : SplitList(entry.value())) {
    auto found = std::find(items.begin(), items.end(), item);
    if (entry.operation() == Request::APPEND && found == items.end()) items.push_back(item);
    if (entry.operation() == Request::SUBTRACT && found != items.end()) items.erase(found);
  }
  return absl::StrJoin(items, ",");
}

absl::StatusOr<ConfigResource> CheckResource(const MetadataImage& image,
                                             const Request::Resource& resource) {
  if (resource.type() == pb::ConfigRecord::TOPIC) {
    if (image.FindTopicByName(resource.name()) == nullptr) {
      return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
    }
    return ConfigResource{ConfigResourceType::kTopic, resource.name()};
  }
  if (resource.type() == pb::ConfigRecord::GROUP) {
    if (resource.name().empty())
      return KafkaStatus(KafkaError::kInvalidRequest, "the group id must not be empty");
    if (!IsAvailable(image, kGroupFeature)) {
      return KafkaStatus(KafkaError::kUnsupportedVersion,
                         "the previous version has no group configs: upgrade every node, then run "
                         "`quorate upgrade finish`");
    }
    return ConfigResource{ConfigResourceType::kGroup, resource.name()};
  }
  if (resource.type() != pb::ConfigRecord::BROKER) {
    return KafkaStatus(KafkaError::kInvalidRequest,
                       absl::StrFormat("resource type %d has no configs here", resource.type()));
  }
  if (resource.name().empty()) return ConfigResource{ConfigResourceType::kBroker, ""};
  int32_t id = -1;
  const char* end = resource.name().data() + resource.name().size();
  const auto parsed = std::from_chars(resource.name().data(), end, id);
  if (parsed.ec != std::errc() || parsed.ptr != end || id < 0) {
    return KafkaStatus(KafkaError::kInvalidRequest, "'" + resource.name() + "' is no broker id");
  }
  return ConfigResource{ConfigResourceType::kBroker, std::to_string(id)};
}

absl::Status CheckGroupTypeIsKnown(const std::string& config, const MetadataImage& image) {
  if ((!config.starts_with("share.") || IsAvailable(image, kShareFeature)) &&
      (!config.starts_with("streams.") || IsAvailable(image, kStreamsFeature)))
    return absl::OkStatus();
  return KafkaStatus(KafkaError::kUnsupportedVersion,
                     "the previous version does not know " + config +
                         ": upgrade every node, then run `quorate upgrade finish`");
}

std::optional<std::string> ValueIn(const ConfigMap& configs, const std::string& name) {
  const auto found = configs.find(name);
  return found == configs.end() ? std::nullopt : std::make_optional(found->second);
}

// For each broker that the change of `resource` reaches. The controller's own file stands in for
// the brokers' files.
absl::Status CheckBrokerConstraints(const MetadataImage& image, const ControllerConfig& config,
                                    const ConfigResource& resource,
                                    const std::set<std::string>& changed) {
  std::vector<std::string> brokers = {resource.name};
  for (const auto& [id, broker] : image.brokers()) {
    if (resource.name.empty()) brokers.push_back(std::to_string(id.value()));
  }
  for (const std::string& broker : brokers) {
    const ConfigMap* const own = image.FindConfigs(ConfigResourceType::kBroker, broker);
    const bool inherits = broker != resource.name;
    if (inherits && own == nullptr) continue;
    ConfigMap values;
    for (const ConfigMap* source :
         {own, image.FindConfigs(ConfigResourceType::kBroker, ""), &config.static_broker}) {
      if (source != nullptr) values.insert(source->begin(), source->end());
    }
    for (const ConfigKey& key : config.settings->keys())
      values.emplace(key.name, key.default_value);
    const auto broken = FindBrokenConstraint(values, [&](std::string_view key) {
      return changed.contains(std::string(key)) && !(inherits && own->contains(key));
    });
    if (broken)
      return InvalidConfig(
          absl::StrFormat("Invalid value for configuration %s: %s", broken->key, broken->reason));
  }
  return absl::OkStatus();
}

bool ConcernsElections(const std::string& name) {
  return name == "min.insync.replicas" || name == "unclean.leader.election.enable";
}

}  // namespace

void ConfigControl::Alter(const Request& request, Naming naming, ChangeSet* changes,
                          pb::AlterConfigsResponse* response) const {
  std::set<std::pair<int, std::string>> seen;
  for (const auto& resource : request.resources()) {
    auto* out = response->add_resources();
    out->set_type(resource.type());
    out->set_name(resource.name());
    const ChangeSet::Mark mark = changes->Here();
    absl::Status status =
        seen.insert({static_cast<int>(resource.type()), resource.name()}).second
            ? AlterOne(resource, naming, changes)
            : KafkaStatus(KafkaError::kInvalidRequest, "the request names this resource twice");
    if (status.ok()) {
      changes->EndUnit();
    } else {
      changes->RollBack(mark);
      ReportError(status, out);
    }
  }
}

absl::Status ConfigControl::AlterOne(const Request::Resource& resource, Naming naming,
                                     ChangeSet* changes) const {
  Q_ASSIGN_OR_RETURN(const ConfigResource id, CheckResource(changes->image(), resource));
  const ConfigMap* found = changes->image().configs().Find(id);
  const ConfigMap before = found == nullptr ? ConfigMap() : *found;
  ConfigMap now = before;
  std::set<std::string> names;
  bool elections = false;
  for (const auto& entry : resource.entries()) {
    if (!names.insert(entry.name()).second) {
      return KafkaStatus(KafkaError::kInvalidRequest, entry.name() + " is named twice");
    }
    elections |= ConcernsElections(entry.name());
    // Also what can have no value here: it may be stored all the same.
    if (entry.operation() == Request::DELETE) {
      now.erase(entry.name());
      continue;
    }
    Q_ASSIGN_OR_RETURN(const Setting setting, Setting::Find(*config_.settings, id, entry.name()));
    Q_RETURN_IF_ERROR(CheckConfigIsKnown(entry.name(), changes->image()));
    if (id.type == ConfigResourceType::kGroup)
      Q_RETURN_IF_ERROR(CheckGroupTypeIsKnown(entry.name(), changes->image()));
    const auto set = now.find(entry.name());
    const std::string current = set != now.end()
                                    ? setting.Clean(set->second)
                                    : setting.Inherited(changes->image(), config_.static_broker);
    Q_ASSIGN_OR_RETURN(const std::string value, NewValue(entry, setting, current));
    Q_RETURN_IF_ERROR(setting.Check(value));
    now[entry.name()] = setting.Clean(value);
  }
  for (const auto& [name, value] : before) {
    if (naming == Naming::kChanges || !names.insert(name).second) continue;
    now.erase(name);
    elections |= ConcernsElections(name);
  }
  if (id.type == ConfigResourceType::kTopic) {
    const absl::Status valid = ValidateTopicConfigs(now);
    if (!valid.ok()) return InvalidConfig(std::string(valid.message()));
    if (IsOwnedByRegistry(changes->image(), id.name) && ValueIn(now, "cleanup.policy") != "compact")
      return InvalidConfig(std::string("cleanup.policy must stay compact: ") + kSchemasAreOwned);
  }
  for (const std::string& name : names) {
    pb::MetadataRecord record;
    record.mutable_config()->set_resource_type(resource.type());
    record.mutable_config()->set_resource_name(id.name);
    record.mutable_config()->set_name(name);
    const auto value = now.find(name);
    if (value != now.end()) record.mutable_config()->set_value(value->second);
    if (ValueIn(before, name) != ValueIn(now, name)) changes->Add(record);
  }
  if (id.type == ConfigResourceType::kBroker)
    Q_RETURN_IF_ERROR(CheckBrokerConstraints(changes->image(), config_, id, names));
  if (elections && id.type == ConfigResourceType::kTopic) {
    const TopicImage topic = *changes->image().FindTopicByName(id.name);
    replication_.ConfigsChanged(&topic, changes);
  } else if (elections) {
    replication_.ConfigsChanged(nullptr, changes);
  }
  return absl::OkStatus();
}

}  // namespace quorate
