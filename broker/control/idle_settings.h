// broker/control/idle_settings.h
//
// IdleSettings names in the log the settings of topics and of brokers that are set while the broker
// runs, stored and shown, but do nothing here; each once in the life of a broker: who copies topics
// from Apache Kafka brings many.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "metadata/config/config_table.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class IdleSettings {
 public:
  // `settings`: what is known of brokers' settings; it outlives this.
  IdleSettings(const ConfigTable* settings, NodeId broker)
      : settings_(*settings), broker_(std::to_string(broker.value())) {}

  // Looks at the settings that `delta`, which ends in `image`, changed.
  void OnImage(const MetadataImage& image, const MetadataDelta& delta);

  // "remote.log.copy.disable", "cleanup.policy".
  const std::set<std::string, std::less<>>& named() const { return named_; }

 private:
  void Look(const ConfigResource& resource, const ConfigMap& configs);
  // Why a setting does nothing; empty: it does, or is unknown.
  std::string_view WhyIdle(ConfigResourceType type, std::string_view name) const;

  const ConfigTable& settings_;
  const std::string broker_;
  std::set<std::string, std::less<>> named_;
};

}  // namespace quorate
