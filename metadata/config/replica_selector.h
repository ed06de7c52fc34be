// metadata/config/replica_selector.h
//
// The value of replica.selector.class that sends consumers to a follower in their rack.
#pragma once

#include <string_view>

namespace quorate {

inline constexpr std::string_view kRackAwareSelector =
    "org.apache.kafka.common.replica.RackAwareReplicaSelector";

}  // namespace quorate
