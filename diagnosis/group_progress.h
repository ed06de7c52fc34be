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

// Whether it is a read_committed share group whose members have reached an open transaction.
bool SharesUpToTransaction(BrokerClients& clients, const GroupView& view);
// The partitions in which such a group stayed at one transaction. REQUIRES: it was watched.
WhyFindings StallsAtTransactions(const WatchedGroup& group);

// Waits, and sets `after` and `span` of each.
void Watch(BrokerClients& clients, std::vector<WatchedGroup>* groups);
GroupPace PaceOf(const WatchedGroup& group);
// `words` gets the rates. REQUIRES: the group was watched.
void CompareProgress(const WatchedGroup& group, WhyFindings* findings,
                     std::vector<std::string>* words);

}  // namespace quorate
