// node/node_settings.h
//
// The settings of a node that do something, a row each: key, text, the field that it fills, what is
// allowed. Type and default are the field's, so that each default stands once.
//
//   {"log.cleaner.threads", "Logs that are ...", &CompactorOptions::threads}
//        |
//        +-> ConfigTable: checks server.properties, DescribeConfigs, docs/settings.md
//        +-> Fill(config, &compaction): what the part is told
//
// Where several settings decide together, node_config.cc does it.
//
// Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <tuple>

#include "broker/broker_options.h"
#include "controller/controller_config.h"
#include "metadata/config/config_table.h"
#include "metadata/config/setting_field.h"
#include "node/config/server_config.h"
#include "node/process_limits.h"
#include "raft/raft_config.h"
#include "raft/snapshot_store.h"

namespace quorate {

template <typename Options>
struct FieldSetting {
  std::string_view name;
  std::string_view text;  // for people
  SettingField<Options> field;
  int64_t min = 0;  // of whole numbers and durations, inclusive, in the unit of the key
  int64_t max = INT64_MAX;
  bool is_dynamic = false;  // can change while a broker runs: Broker::TakeSettings
};

// By whose options they fill.
template <typename... Options>
using TablesOf = std::tuple<std::span<const FieldSetting<Options>>...>;
using FieldTables =
    TablesOf<RaftConfig, SnapshotRetention, ControllerConfig, BrokerConfig, ReplicaManagerOptions,
             CompactorOptions, GroupLimits, ConsumerGroupOptions, ShareGroupOptions,
             ShareStateOptions, StreamsGroupOptions, GroupCoordinatorOptions,
             TransactionCoordinatorOptions, BrokerOptions, ProcessLimits>;
const FieldTables& SettingsWithField();

// All that is known of a node's settings: these, those without a field, those that do nothing or
// protect (node/config/config_keys.h), and the defaults of topics.
const ConfigTable& NodeSettings();

// Gives the fields of `options` that settings fill their values.
template <typename Options>
void Fill(const ServerConfig& config, Options* options) {
  for (const auto& setting :
       std::get<std::span<const FieldSetting<Options>>>(SettingsWithField())) {
    Put(setting.field, config.Text(setting.name), options, UnitOf(setting.name));
  }
}

}  // namespace quorate
