#include "broker/control/idle_settings.h"

#include <glog/logging.h>

#include "metadata/config/topic_config.h"
#include "metadata/internal_topics.h"

namespace quorate {

void IdleSettings::OnImage(const MetadataImage& image, const MetadataDelta& delta) {
  for (const ConfigResource& resource : delta.configs) {
    const ConfigMap* configs = image.FindConfigs(resource.type, resource.name);
    if (configs != nullptr) Look(resource, *configs);
  }
}

std::string_view IdleSettings::WhyIdle(ConfigResourceType type, std::string_view name) const {
  if (type == ConfigResourceType::kTopic) {
    const TopicConfigKey* const key = FindTopicConfigKey(name);
    return key == nullptr ? "" : key->without_effect;
  }
  const ConfigKey* const key = settings_.Find(name);
  return key == nullptr || key->use != ConfigUse::kWithoutEffect ? "" : key->text;
}

void IdleSettings::Look(const ConfigResource& resource, const ConfigMap& configs) {
  const bool is_topic = resource.type == ConfigResourceType::kTopic;
  if (is_topic && IsInternalTopic(resource.name)) return;  // No user chose them.
  if (!is_topic && !resource.name.empty() && resource.name != broker_) return;
  const std::string whose = is_topic                ? "topic " + resource.name
                            : resource.name.empty() ? "all brokers"
                                                    : "this broker";
  for (const auto& [name, value] : configs) {
    const std::string_view why = WhyIdle(resource.type, name);
    if (why.empty() || !named_.insert(name).second) continue;
    LOG(WARNING) << whose << ": " << name << "=" << value << " has no effect: " << why;
  }
}

}  // namespace quorate
