// DescribeConfigs (32): topic configs as they resolve, and this broker's own.
#include "proto/kafka/messages/describe_configs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/configs/config_rights.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "metadata/config/config_table.h"
#include "metadata/config/group_config.h"
#include "metadata/config/topic_config.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeConfigsRequest;
using kafka::DescribeConfigsResponse;
using kafka::KafkaError;
using DescribedResource = DescribeConfigsResponse::DescribeConfigsResult;
using Entry = DescribeConfigsResponse::DescribeConfigsResourceResult;
using Resource = DescribeConfigsRequest::DescribeConfigsResource;

bool Asked(const Resource& resource, std::string_view key) {
  if (!resource.configuration_keys.has_value() || resource.configuration_keys->empty()) return true;
  return std::find(resource.configuration_keys->begin(), resource.configuration_keys->end(), key) !=
         resource.configuration_keys->end();
}

// A setting with the places where it is set, the one that counts first; none: it has no value, and
// a list is empty.
Entry EntryOf(const DescribeConfigsRequest& request, std::string_view name, ConfigType type,
              std::string documentation, const std::vector<ResolvedConfig>& places) {
  Entry entry;
  entry.name = std::string(name);
  entry.config_type = static_cast<int8_t>(type);
  entry.is_sensitive = type == ConfigType::kPassword;
  entry.documentation = std::nullopt;
  if (request.include_documentation) entry.documentation = std::move(documentation);
  const auto shown = [&entry](const ResolvedConfig& place) {
    return entry.is_sensitive ? std::nullopt : std::make_optional(place.value);
  };
  const auto unset = type == ConfigType::kList ? std::make_optional<std::string>() : std::nullopt;
  entry.value = places.empty() ? unset : shown(places.front());
  entry.config_source =
      static_cast<int8_t>(places.empty() ? ConfigSource::kDefault : places.front().source);
  if (!request.include_synonyms) return entry;
  for (const ResolvedConfig& place : places) {
    auto& synonym = entry.synonyms.emplace_back();
    synonym.name = place.source_key;
    synonym.value = shown(place);
    synonym.source = static_cast<int8_t>(place.source);
  }
  return entry;
}

void DescribeTopic(const BrokerConfig* config, ImageView* images,
                   const DescribeConfigsRequest& request, const Resource& asked,
                   DescribedResource* out) {
  const MetadataImage& image = *images->image();
  if (!IsValidTopicName(asked.resource_name)) {
    return SetError(out, KafkaError::kInvalidTopicException, "this cannot be the name of a topic");
  }
  if (image.FindTopicByName(asked.resource_name) == nullptr) {
    return SetError(out, KafkaError::kUnknownTopicOrPartition, "there is no topic of this name");
  }
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    if (!Asked(asked, key.name)) continue;
    out->configs.push_back(EntryOf(request, key.name, key.type, std::string(key.documentation),
                                   TopicConfigSynonyms(image, asked.resource_name, config->node_id,
                                                       config->static_configs, key)));
  }
}

void DescribeGroupConfigs(const BrokerConfig* config, const MetadataImage& image,
                          const DescribeConfigsRequest& request, const Resource& asked,
                          DescribedResource* out) {
  if (asked.resource_name.empty())
    return SetError(out, KafkaError::kInvalidRequest, "the group id must not be empty");
  const GroupDefaults defaults{&image, config->node_id, &config->static_configs, config->settings};
  const ConfigMap* const own = image.FindConfigs(ConfigResourceType::kGroup, asked.resource_name);
  for (const ConfigKey& key : GroupConfigKeys()) {
    if (!Asked(asked, key.name)) continue;
    out->configs.push_back(EntryOf(request, key.name, key.type, std::string(key.text),
                                   GroupConfigSynonyms(own, key.name, defaults)));
  }
}

// What a later version may have set; it may be a secret.
ConfigKey UnknownConfigKey(std::string_view name) {
  return {
      .name = name, .type = ConfigType::kPassword, .text = "this broker does not know the setting"};
}

// What there is to tell: of the cluster's default (`own` is false) what is set, of this broker
// every setting, but for those that Apache Kafka 4 does not know either.
std::map<std::string_view, ConfigKey> ToTell(const BrokerConfig& config, const MetadataImage& image,
                                             bool own) {
  std::map<std::string_view, ConfigKey> keys;
  for (const ConfigKey& key : config.settings->keys()) {
    if (own && (!key.is_foreign || config.static_configs.contains(key.name))) keys[key.name] = key;
  }
  const std::string self = own ? std::to_string(config.node_id.value()) : "";
  for (const std::string& resource : {std::string(), self}) {
    const ConfigMap* const set = image.FindConfigs(ConfigResourceType::kBroker, resource);
    if (set == nullptr) continue;
    for (const auto& [name, value] : *set) {
      const ConfigKey* const key = config.settings->Find(name);
      keys.try_emplace(name, key == nullptr ? UnknownConfigKey(name) : *key);
    }
  }
  return keys;
}

// Cruise Control deletes a throttle, and then waits until it is no longer described.
bool IsUnsetThrottle(std::string_view name, const std::vector<ResolvedConfig>& places) {
  const bool is_throttle = name.ends_with(".replication.throttled.rate") ||
                           name == "replica.alter.log.dirs.io.max.bytes.per.second";
  return is_throttle && (places.empty() || places.front().source == ConfigSource::kDefault);
}

// What a config provider has supplied may be a secret.
void HideProvidedValues(const BrokerConfig& config, const std::vector<ResolvedConfig>& places,
                        Entry* entry) {
  for (size_t i = 0; i < places.size(); ++i) {
    if (places[i].source != ConfigSource::kStaticBroker ||
        !config.references.contains(places[i].source_key))
      continue;
    if (i < entry->synonyms.size()) entry->synonyms[i].value.reset();
    if (i > 0) continue;
    entry->is_sensitive = true;
    entry->value.reset();
  }
}

void DescribeBroker(const BrokerConfig* config, ImageView* images,
                    const DescribeConfigsRequest& request, const Resource& asked,
                    DescribedResource* out) {
  const MetadataImage& image = *images->image();
  const std::string self = std::to_string(config->node_id.value());
  const bool own = !asked.resource_name.empty();
  if (own && asked.resource_name != self) {
    return SetError(out, KafkaError::kInvalidRequest,
                    "this is broker " + self + ": ask broker " + asked.resource_name +
                        " itself, or with an empty name for the cluster's defaults");
  }
  for (const auto& [name, key] : ToTell(*config, image, own)) {
    if (!Asked(asked, name)) continue;
    std::vector<ResolvedConfig> places =
        ConfigSynonyms(image, own ? config->node_id : kNoNode, config->static_configs, key);
    if (!own) {
      std::erase_if(places, [](const ResolvedConfig& place) {
        return place.source != ConfigSource::kDynamicDefaultBroker;
      });
    }
    if (IsUnsetThrottle(name, places)) continue;
    const bool idle = key.use == ConfigUse::kWithoutEffect;
    Entry& entry = out->configs.emplace_back(EntryOf(
        request, name, key.type, (idle ? "No effect: " : "") + std::string(key.text), places));
    entry.read_only = !key.is_dynamic;
    HideProvidedValues(*config, places, &entry);
  }
}

void DescribeConfigs(const RequestContext&, const DescribeConfigsRequest& request,
                     Reply<DescribeConfigsResponse> reply, const BrokerConfig* config,
                     ImageView* images) {
  DescribeConfigsResponse response;
  Access& access = reply.access();
  access.AsksForEach(request.resources);
  for (const Resource& asked : request.resources) {
    DescribedResource& out = response.results.emplace_back();
    out.resource_type = asked.resource_type;
    out.resource_name = asked.resource_name;
    const KafkaError refusal = CheckConfigs(access, AclOperation::kDescribeConfigs,
                                            asked.resource_type, asked.resource_name);
    if (refusal != KafkaError::kNone) {
      SetError(&out, refusal);
    } else if (asked.resource_type == kTopicResource) {
      DescribeTopic(config, images, request, asked, &out);
    } else if (asked.resource_type == kGroupResource) {
      DescribeGroupConfigs(config, *images->image(), request, asked, &out);
    } else if (asked.resource_type == kBrokerResource) {
      DescribeBroker(config, images, request, asked, &out);
    } else {
      SetError(&out, KafkaError::kInvalidRequest,
               "only configs of topics, brokers and groups can be described");
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeDescribeConfigs(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeConfigs);
}

}  // namespace quorate
