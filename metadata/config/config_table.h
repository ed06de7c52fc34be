// metadata/config/config_table.h
//
// ConfigTable: all settings of a node. Every part that checks, shows or changes settings gets it:
// the parser of server.properties, the controller, the broker.
//
//   node/node_settings.cc: those that fill fields --+
//   node/config: those that do nothing, or protect -+-> ConfigTable
//   metadata/topic_config: defaults of topics ------+
//
// Pure; constant after construction.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "metadata/config/config_key.h"

namespace quorate {

class ConfigTable {
 public:
  // `others`, and the settings that set the defaults of topics. REQUIRES: no name is there twice.
  explicit ConfigTable(std::vector<ConfigKey> others);

  // A table with only the settings that set the defaults of topics.
  static const ConfigTable& OfTopics();

  // Sorted by name.
  std::span<const ConfigKey> keys() const { return keys_; }
  // nullptr if the name is unknown.
  const ConfigKey* Find(std::string_view name) const;
  // The name most like `name` (edit distance at most a third of its length), or nullopt.
  std::optional<std::string_view> Nearest(std::string_view name) const;

 private:
  std::vector<ConfigKey> keys_;
};

// Every place where a setting has a value for `broker`, in the order in which they count, the
// default last: the broker's own dynamic value, that of all brokers, `file` (server.properties),
// the default. After these, as in Apache Kafka, come the settings that would count without this one
// (log.retention.hours after log.retention.ms). Empty: the setting has no value.
std::vector<ResolvedConfig> ConfigSynonyms(const MetadataImage& image, NodeId broker,
                                           const ConfigMap& file, const ConfigKey& key);

}  // namespace quorate
