// metadata/internal_topics.h
//
// Topics in which brokers keep their own state, by the names that Kafka's clients know.
#pragma once

#include <string_view>

namespace quorate {

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";
inline constexpr std::string_view kTransactionTopic = "__transaction_state";
// It is never compacted: the records of a key build on each other, and its coordinators trim it.
inline constexpr std::string_view kShareStateTopic = "__share_group_state";

// True for a topic whose latest records, one for each key, are the whole state of its coordinators:
// if records were deleted by age or size, offsets and transactions would be lost.
constexpr bool HoldsCoordinatorState(std::string_view name) {
  return name == kOffsetsTopic || name == kTransactionTopic;
}

// True for a topic that clients exclude from patterns, and to which they do not write.
constexpr bool IsInternalTopic(std::string_view name) {
  return name == kOffsetsTopic || name == kTransactionTopic || name == kShareStateTopic;
}

}  // namespace quorate
