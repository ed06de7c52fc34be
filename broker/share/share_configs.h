// broker/share/share_configs.h
//
// The configs of a share group that its partitions' leaders apply.
//
// Pure.
#pragma once

#include <cstdint>

#include "broker/replica/replica_requests.h"
#include "broker/share/share_options.h"
#include "broker/share/share_partition.h"
#include "metadata/config/group_config.h"

namespace quorate {

// The broker's defaults, overridden by the group's configs.
struct ShareConfigs : ShareLimits {
  ShareConfigs(const ShareGroupOptions& options, const GroupConfigs& configs)
      : ShareLimits{static_cast<int32_t>(configs.Number(kShareDeliveryLimit, options.delivery_limit,
                                                        options.min_delivery_limit,
                                                        options.max_delivery_limit)),
                    static_cast<int32_t>(configs.Number(kShareMaxLocks, options.max_locks,
                                                        options.min_max_locks,
                                                        options.max_max_locks)),
                    configs.Duration(kShareLockDuration, options.lock_duration,
                                     options.min_lock_duration, options.max_lock_duration)},
        isolation(configs.Text(kShareIsolation) == "read_committed" ? Isolation::kReadCommitted
                                                                    : Isolation::kReadUncommitted),
        may_renew(configs.Text(kShareRenewal) != "false") {}

  Isolation isolation;
  bool may_renew;
};

}  // namespace quorate
