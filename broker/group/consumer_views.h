// broker/group/consumer_views.h
//
// What clients, tools and offset expiry learn about a consumer group.
//
// Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/group/consumer_group.h"
#include "broker/group/consumer_protocol.h"

namespace quorate {

// "Empty", "Assigning" (the target is outdated), "Reconciling" (a member has not reached it) or
// "Stable".
std::string_view StateOf(const ConsumerGroup& group);
GroupListing ListingOf(const ConsumerGroup& group);

// The result of ConsumerGroupDescribe.
struct ConsumerGroupDescription {
  GroupError error;
  std::string state;
  int32_t epoch = 0;
  int32_t target_epoch = 0;
  std::string assignor;
  std::vector<std::pair<std::string, StoredMember>> members;  // by id
};
ConsumerGroupDescription DescriptionOf(const ConsumerGroup& group,
                                       const ConsumerGroupOptions& options);

// nullopt: a pattern is not resolved, so it may be any topic.
std::optional<std::set<std::string>> SubscribedTopicsOf(const ConsumerGroup& group);

// A member that was told to give up partitions, and has not done so yet.
struct PendingRevocation {
  std::string group_id;
  std::string member_id;
  std::shared_ptr<const MemberProfile> profile;
  PartitionSet partitions;
  WallMillis since = 0;  // it is fenced one rebalance timeout later
};
std::vector<PendingRevocation> RevocationsIn(const ConsumerGroup& group);

// Everything that a load must restore, as text.
std::string DumpOf(const ConsumerGroup& group);

}  // namespace quorate
