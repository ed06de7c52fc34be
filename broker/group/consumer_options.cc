#include "broker/group/consumer_options.h"

#include <algorithm>

#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"

namespace quorate {

ConsumerTimings TimingsFor(const ConsumerGroupOptions& options, const MetadataImage& image,
                           std::string_view group_id) {
  ConsumerTimings timings{options.session_timeout, options.heartbeat_interval,
                          options.assignment_interval};
  const ConfigMap* const configs = image.FindConfigs(ConfigResourceType::kGroup, group_id);
  const auto take = [configs](std::string_view name, Micros min, Micros max, Micros* value) {
    if (configs == nullptr) return;
    const auto found = configs->find(name);
    if (found == configs->end()) return;
    // The bounds may have changed since the config was set.
    if (const auto millis = ParseInteger(found->second))
      *value = std::min(std::max<Micros>(Millis(*millis), min), max);
  };
  take(kGroupSessionTimeout, options.min_session_timeout, options.max_session_timeout,
       &timings.session_timeout);
  take(kGroupHeartbeatInterval, options.min_heartbeat_interval, options.max_heartbeat_interval,
       &timings.heartbeat_interval);
  take(kGroupAssignmentInterval, options.min_assignment_interval, options.max_assignment_interval,
       &timings.assignment_interval);
  // So may the default of one of these two.
  if (timings.heartbeat_interval >= timings.session_timeout)
    timings.heartbeat_interval = timings.session_timeout / 3;
  return timings;
}

}  // namespace quorate
