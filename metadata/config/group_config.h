// metadata/config/group_config.h
//
// The dynamic configs of a group. They may exist before the group does, and have no effect on a
// classic group. The broker's settings give each one its default and bounds:
//
//   consumer.X   default: group.consumer.X   bounds: group.consumer.min.X, group.consumer.max.X
//
// and the same for share.X and streams.X.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "metadata/config/config_table.h"

namespace quorate {

inline constexpr std::string_view kGroupAssignmentInterval = "consumer.assignment.interval.ms";
inline constexpr std::string_view kGroupHeartbeatInterval = "consumer.heartbeat.interval.ms";
inline constexpr std::string_view kGroupSessionTimeout = "consumer.session.timeout.ms";
inline constexpr std::string_view kShareDeliveryLimit = "share.delivery.count.limit";
inline constexpr std::string_view kShareIsolation = "share.isolation.level";
inline constexpr std::string_view kShareLockDuration = "share.record.lock.duration.ms";
inline constexpr std::string_view kShareMaxLocks = "share.partition.max.record.locks";
inline constexpr std::string_view kShareOffsetReset = "share.auto.offset.reset";
inline constexpr std::string_view kShareRenewal = "share.renew.acknowledge.enable";
inline constexpr std::string_view kStreamsInitialDelay = "streams.initial.rebalance.delay.ms";
inline constexpr std::string_view kStreamsRecoveryLag = "streams.acceptable.recovery.lag";
inline constexpr std::string_view kStreamsStandbys = "streams.num.standby.replicas";
inline constexpr std::string_view kStreamsTaskOffsetInterval = "streams.task.offset.interval.ms";

// A value of share.auto.offset.reset; by default, latest.
struct OffsetReset {
  bool is_earliest = false;
  std::optional<int64_t> age_ms = std::nullopt;  // of by_duration
};
// "earliest", "latest", or "by_duration:" with an ISO 8601 duration such as P1DT12H.
std::optional<OffsetReset> ParseOffsetReset(std::string_view text);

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
