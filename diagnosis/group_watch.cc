#include "diagnosis/group_watch.h"

#include <algorithm>
#include <map>
#include <set>

#include "admin/configs.h"
#include "admin/topics.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"

namespace quorate {
namespace {

bool AwaitsTarget(const WatchedGroup& group) {
  const auto is_assigning = [](const GroupView& view) {
    return view.type() == "consumer" && view.state == "Assigning";
  };
  return is_assigning(group.before) && is_assigning(group.after) &&
         group.before.epochs->target == group.after.epochs->target &&
         !std::ranges::all_of(group.after.members, &GroupMemberView::is_away);
}

// A target is computed by the first heartbeat after the assignment interval at the latest.
WallMillis TimeToAssign(BrokerClients& clients, const GroupView& view) {
  constexpr WallMillis kDefaultMaxMs = 15'000;  // of each interval
  WallMillis time = 2000;                       // for the assignor and the commit
  const auto configs = DescribeConfigs(clients.At(view.coordinator), kGroupResource, view.id);
  if (!configs.ok()) return time + (2 * kDefaultMaxMs);
  for (const DescribedConfig& config : *configs) {
    if (config.name == kGroupAssignmentInterval || config.name == kGroupHeartbeatInterval)
      time += ParseInteger(config.value.value_or("")).value_or(kDefaultMaxMs);
  }
  return time;
}

// `since`: a time after the previous view.
void ViewAgain(BrokerClients& clients, WallMillis since, WatchedGroup* group) {
  const auto view = ViewGroup(clients, group->before.id).IgnoreGaps("named by the first view");
  group->view_status = view.status();
  if (view.ok()) AddUnassigned(clients, &(group->after = *view));
  if (!view.ok() || !AwaitsTarget(*group)) {
    group->target_due.reset();
  } else if (!group->target_due) {
    group->target_due = TimeToAssign(clients, group->after);
  }
  // A view that failed shows nothing about that time.
  group->span =
      std::max<WallMillis>(group->span + (view.ok() ? clients.clock().WallNow() - since : 0), 1);
}

}  // namespace

GroupPace PaceOf(const WatchedGroup& group) {
  bool has_committed = false;
  for (const auto& [name, position] : group.after.positions) {
    if (position.committed < 0) continue;
    has_committed = true;
    const auto was = group.before.positions.find(name);
    if (was == group.before.positions.end() || was->second.committed != position.committed) {
      return GroupPace::kGetsOn;
    }
  }
  if (!has_committed) {
    const bool has_nothing_to_read = !group.after.positions.empty() && WaitingIn(group.after) == 0;
    return has_nothing_to_read ? GroupPace::kUnknown : GroupPace::kStandsStill;
  }
  if (group.after.members.empty()) return GroupPace::kUnknown;
  // A rebalance of the consumer protocol does not stop the group.
  const bool is_consuming = group.after.epochs || group.after.state == "Stable";
  const bool has_read_all = is_consuming && WaitingIn(group.after) == 0;
  return has_read_all ? GroupPace::kGetsOn : GroupPace::kStandsStill;
}

void AddUnassigned(BrokerClients& clients, GroupView* view) {
  std::set<PartitionName> owned;
  std::set<std::string> topics;
  for (const GroupMemberView& member : view->members)
    owned.insert(member.partitions.begin(), member.partitions.end());
  for (const auto& [topic, index] : owned) topics.insert(topic);
  if (view->state != "Stable" || view->epochs || topics.empty())
    return;  // The broker assigns for those.
  const auto metadata = MetadataOf(clients, {topics.begin(), topics.end()});
  if (!metadata.ok()) return;
  std::map<PartitionName, GroupPlace> others;
  for (const auto& topic : metadata->topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name(topic.name.value_or(""), partition.partition_index);
      if (!owned.contains(name) && !view->positions.contains(name)) others[name];
    }
  }
  if (others.empty() ||
      !ReadEnds(clients, &others).IgnoreGaps("other checks name offline partitions").ok())
    return;
  std::erase_if(others, [](const auto& one) { return one.second.lag() <= 0; });
  view->positions.merge(others);
}

void Watch(BrokerClients& clients, const std::vector<WatchedGroup*>& groups) {
  constexpr int kMaxRounds = 11;  // covers the longest intervals that brokers allow by default
  std::vector<WatchedGroup*> left = groups;
  for (int round = 1; round <= kMaxRounds && !left.empty(); ++round) {
    WatchAgain(clients, left);
    std::erase_if(left, [round](const WatchedGroup* group) {
      if (group->span < group->target_due.value_or(0)) return false;
      return round >= 2 ||
             (PaceOf(*group) == GroupPace::kGetsOn && StandingPartitions(*group).empty());
    });
  }
}

void WatchAgain(BrokerClients& clients, const std::vector<WatchedGroup*>& groups) {
  const WallMillis begin = clients.clock().WallNow();
  clients.Sleep(Millis(kWatchRoundMs));
  for (WatchedGroup* const group : groups) ViewAgain(clients, begin, group);
}

}  // namespace quorate
