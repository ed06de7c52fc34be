// diagnosis/group_progress.h
//
// Watches consumer groups for some seconds, to find those that stall or fall behind.
#pragma once

#include <optional>
#include <set>

#include "admin/group_view.h"
#include "diagnosis/group_findings.h"

namespace quorate {

// A group at two moments.
struct WatchedGroup {
  GroupView before;
  GroupView after = before;
  WallMillis span = 0;                   // between the two
  std::set<PartitionName> ignored = {};  // whose stalls are not reported
  // Set if the group awaited the same target assignment throughout: how long that may take.
  std::optional<WallMillis> target_due = std::nullopt;
  // Stalled partitions whose offsets an open transaction has, and where those are stored; -1:
  // unknown.
  std::set<PartitionName> pending = {};
  int32_t offsets_partition = -1;
};

// The lag without the records that are already deleted.
int64_t WaitingIn(const GroupPlace& position);
int64_t WaitingIn(const GroupView& view);
// "lag 8", or "lag 8 (5 waiting, 3 deleted unread)".
std::string LagSummary(const GroupView& view);
// Whether a member is assigned a partition of the topic.
bool IsRead(const GroupView& view, const std::string& topic);

// Adds the positions of partitions that have records and no owner, in topics that a stable group
// reads: its members have not noticed them yet. Adds nothing if the brokers do not tell.
void AddUnassigned(BrokerClients& clients, GroupView* view);

// The read_committed share groups among `groups` that an open transaction holds up. It watches
// those that are at one. REQUIRES: all are share groups.
WhyFindings FindShareGroupsAtTransactions(BrokerClients& clients,
                                          const std::vector<GroupView>& groups);

// Waits, and sets `after` and `span` of each.
void Watch(BrokerClients& clients, std::vector<WatchedGroup>* groups);
GroupPace PaceOf(const WatchedGroup& group);
// `words` gets the rates. REQUIRES: the group was watched.
void CompareProgress(const WatchedGroup& group, WhyFindings* findings,
                     std::vector<std::string>* words);

}  // namespace quorate
