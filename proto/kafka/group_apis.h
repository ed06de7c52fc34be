// proto/kafka/group_apis.h
//
// What the APIs of the group types have in common.
//
// Pure.
#pragma once

#include "proto/kafka/api.h"

namespace quorate::kafka {

// True for the requests by which members of consumer, share and streams groups join, stay and
// leave.
constexpr bool IsGroupHeartbeat(ApiKey api) {
  return api == ApiKey::kConsumerGroupHeartbeat || api == ApiKey::kShareGroupHeartbeat ||
         api == ApiKey::kStreamsGroupHeartbeat;
}

}  // namespace quorate::kafka
