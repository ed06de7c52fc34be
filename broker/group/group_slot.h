// broker/group/group_slot.h
//
// GroupSlot is everything that a coordinator has under one group id: the offsets, and a group of
// one type.
//
// Thread-compatible: owned by its GroupShard.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "base/guard.h"
#include "broker/group/consumer_group.h"
#include "broker/group/consumer_protocol.h"
#include "broker/group/group.h"
#include "broker/group/group_write_queue.h"
#include "broker/group/managed_group.h"

namespace quorate {

class ManagedService;

// What a slot has while its group changes ahead of the log.
struct GroupJournal {
  GroupWriteQueue writes;
  bool is_appending = false;            // an append is posted or in flight
  std::optional<GroupListing> listing;  // of committed state
  std::vector<GroupWaiter> awaiting_target;
  Guard guard;
};

// What a slot has from the start of an upgrade until the commit of a downgrade.
struct ConsumerSlot : GroupJournal {
  ConsumerGroupSnapshot loaded;          // while loading only
  std::unique_ptr<ConsumerGroup> group;  // null while loading or downgrading
};

// What a slot has for a share or streams group.
struct ManagedSlot : GroupJournal {
  ManagedService* service = nullptr;
  std::unique_ptr<ManagedGroup> group;  // never null
  // The group's state outside this log is being changed, by one operation at a time.
  bool is_busy = false;
  bool excludes_members = false;  // that operation needs an empty group
  std::vector<GroupWaiter> awaiting_turn;
};

// A group with its offsets.
struct GroupSlot {
  GroupSlot(const std::string& id, const GroupLimits* limits) : group(id, limits) {}
  Group group;  // without members while the group is of another type
  // At most one of these is set; with none, the group is classic.
  std::unique_ptr<ConsumerSlot> consumer;
  std::unique_ptr<ManagedSlot> managed;
  std::map<OffsetKey, CommittedOffset> offsets;
  // Offsets of open transactions, by producer.
  std::map<ProducerId, std::map<OffsetKey, CommittedOffset>> uncommitted;
  // The last record of the group itself; set while loading only.
  std::optional<GroupSnapshot> loaded;
  bool recorded = false;                     // the log has a record of the group itself
  int pending_writes = 0;                    // for this slot
  std::multiset<OffsetKey> pending_commits;  // whose records are being written
  TimerId timer = TimerId::kNone;
  MonoTime timer_due = MonoTime::Max();

  GroupType type() const {
    if (managed != nullptr) return managed->group->type();
    return consumer != nullptr ? GroupType::kConsumer : GroupType::kClassic;
  }
  // Null for a classic group.
  GroupJournal* journal() const {
    return consumer != nullptr ? static_cast<GroupJournal*>(consumer.get()) : managed.get();
  }
  // True if the slot has nothing worth keeping.
  bool IsBlank() const {
    return journal() == nullptr && group.IsIdle() && offsets.empty() && uncommitted.empty() &&
           !recorded && pending_writes == 0;
  }
  // True if a later commit of this offset is in progress.
  bool IsUnstable(const OffsetKey& key) const;

  ConsumerGroup* consumer_group() const {
    return consumer == nullptr ? nullptr : consumer->group.get();
  }
  // True if `group` is in charge again, but that is not committed. It must not write until then.
  bool IsDowngrading() const { return consumer != nullptr && consumer->group == nullptr; }
  // Runs `waiter` once the group's present state is committed, which may be now.
  void AfterCommit(GroupWaiter waiter) const;

  // As the functions of Group, for any type.
  bool IsIdle() const;
  WallMillis state_time() const;
  MonoTime NextDeadline() const;
  std::optional<std::set<std::string>> SubscribedTopics() const;
  std::set<OffsetKey> AssignedPartitions(const MetadataImage& image) const;
  // nullopt: the group is being deleted, or its creation is not committed.
  std::optional<GroupListing> Listing() const;
};

// GROUP_ID_NOT_FOUND for a request that needs another type. `slot` is null if there is no group.
GroupError WrongTypeError(const std::string& group_id, const GroupSlot* slot);

// The error for SyncGroup: clients do not expect COORDINATOR_LOAD_IN_PROGRESS there. The load has
// ended their rebalance, so they have to join again.
kafka::KafkaError ErrorForSync(kafka::KafkaError error);

// Gives `done` the result once the state behind it is committed, or else only an error.
template <typename Result>
void RespondAfterCommit(const GroupSlot& slot, Result result,
                        absl::AnyInvocable<void(Result)> done) {
  slot.AfterCommit(
      [result = std::move(result), done = std::move(done)](kafka::KafkaError error) mutable {
        if (error != kafka::KafkaError::kNone) {
          result = Result();
          result.error = {std::is_same_v<Result, SyncResult> ? ErrorForSync(error) : error};
        }
        done(std::move(result));
      });
}

}  // namespace quorate
