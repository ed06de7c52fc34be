// metadata/config/group_config.h
//
// The dynamic configs of a group. They may exist before the group does, and have no effect on a
// classic group. The broker's settings give each one its default and bounds:
//
//   consumer.X   default: group.consumer.X   bounds: group.consumer.min.X, group.consumer.max.X
//
// Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "metadata/config/config_table.h"

namespace quorate {

inline constexpr std::string_view kGroupAssignmentInterval = "consumer.assignment.interval.ms";
inline constexpr std::string_view kGroupHeartbeatInterval = "consumer.heartbeat.interval.ms";
inline constexpr std::string_view kGroupSessionTimeout = "consumer.session.timeout.ms";

std::span<const ConfigKey> GroupConfigKeys();
// ERRORS: kInvalidArgument, with the names that exist.
absl::StatusOr<const ConfigKey*> FindGroupConfigKey(std::string_view name);

// The settings of one broker, as far as groups inherit them. The pointers are not null.
struct GroupDefaults {
  const MetadataImage* image = nullptr;
  NodeId broker = kNoNode;
  const ConfigMap* file = nullptr;
  const ConfigTable* settings = nullptr;
};

// Every place where the config has a value, the one that counts first. `own` may be null.
std::vector<ResolvedConfig> GroupConfigSynonyms(const ConfigMap* own, std::string_view name,
                                                const GroupDefaults& defaults);

// Checks the config `name` among a group's `configs` against the broker's bounds.
// ERRORS: kInvalidArgument, with the allowed range.
absl::Status CheckGroupConfigBounds(const ConfigMap& configs, std::string_view name,
                                    const GroupDefaults& defaults);

}  // namespace quorate
