// broker/group/managed_service.h
//
// ManagedService connects the groups of one type, share or streams, to their GroupCoordinator. A
// subclass adds the type's requests:
//
//   heartbeat --> Accept --> (assignment job) --> Complete --> Settle --> RespondAfterCommit
//
// A heartbeat waits for the target that it caused, if that is being computed. While anything else
// delays the member's assignment, its response has a short interval.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "broker/group/group_writer.h"

namespace quorate {

// The part of a broker that serves the groups of one type.
class ManagedService {
 public:
  virtual ~ManagedService() = default;

  GroupType type() const { return type_; }
  // As ProtocolCheck::ErrorAt.
  const GroupError& CheckEnabled() const;
  // The dynamic setting.
  void SetAssignmentInterval(Micros interval) { members_.assignment_interval = interval; }

  // For GroupCoordinator.
  std::unique_ptr<ManagedSlot> NewSlot(const std::string& group_id);
  ManagedContext ContextFor(const std::string& group_id);
  // Passes on the group's output, and starts what is due.
  void Settle(GroupShard& shard, GroupSlot& slot, const ManagedContext& context);
  // Whether the group has state outside its coordinator's log.
  virtual bool HasOutsideState(const GroupSlot& /*slot*/) const { return false; }
  // Deletes that state. `done` runs once the slot is idle, unless a member has joined.
  virtual void PrepareDeletion(GroupShard& /*shard*/, GroupSlot& slot, GroupWaiter done) {
    slot.AfterCommit(std::move(done));
  }

 protected:
  // `writer` and `feature` outlive it.
  ManagedService(GroupWriter* writer, GroupType type, const Feature* feature,
                 const MemberOptions& members)
      : writer_(*writer),
        members_(members),
        type_(type),
        protocol_(feature, type, members.enabled) {}

  virtual std::unique_ptr<ManagedGroup> NewGroup(const std::string& group_id) const = 0;
  // Starts the type's own work, unless the log takes no records.
  virtual void StartWork(GroupShard& /*shard*/, GroupSlot& /*slot*/,
                         const ManagedContext& /*context*/) {}

  // A request's group. Without an error, `shard` is set.
  struct Opened {
    GroupError error;
    GroupShard* shard = nullptr;
    GroupSlot* slot = nullptr;  // null: Create may make the group
    bool can_write = false;
  };
  // ERRORS: those of Locate, INVALID_GROUP_ID, GROUP_ID_NOT_FOUND, COORDINATOR_NOT_AVAILABLE.
  Opened Open(const std::string& group_id, bool may_create);
  // Takes the place of an empty classic group, if there is one.
  static GroupSlot& Create(GroupShard& shard, std::unique_ptr<ManagedSlot> managed);

  // Gives `done` the group's Describe().
  template <typename Group, typename Description>
  void ServeDescribe(const std::string& group_id, absl::AnyInvocable<void(Description)> done) {
    Opened opened = Open(group_id, /*may_create=*/false);
    Description description;
    description.error = std::move(opened.error);
    if (!description.error.ok()) return done(std::move(description));
    RespondAfterCommit(*opened.slot, static_cast<Group&>(*opened.slot->managed->group).Describe(),
                       std::move(done));
  }

  // The group's Accept leaves it alone if it returns an error.
  template <typename Group, typename Request, typename Result>
  void ServeHeartbeat(Request request, bool joins, absl::AnyInvocable<void(Result)> done) {
    Opened opened = Open(request.group_id, /*may_create=*/joins);
    Result rejected;
    rejected.error = std::move(opened.error);
    if (rejected.error.ok() && joins && opened.slot && opened.slot->managed->excludes_members)
      rejected.error.code = kafka::KafkaError::kCoordinatorLoadInProgress;
    if (!rejected.error.ok()) return done(std::move(rejected));
    std::unique_ptr<ManagedSlot> created = opened.slot ? nullptr : NewSlot(request.group_id);
    const ManagedContext context = ContextFor(request.group_id);
    auto& group = static_cast<Group&>(*(created ? created : opened.slot->managed)->group);
    const int32_t epoch_before = group.epoch();
    const uint64_t number = ++last_request_;
    rejected.error = group.Accept(request, number, opened.can_write, context);
    if (created && !rejected.error.ok()) return done(std::move(rejected));
    GroupShard& shard = *opened.shard;
    GroupSlot& slot = created ? Create(shard, std::move(created)) : *opened.slot;
    if (!rejected.error.ok()) return RespondAfterCommit(slot, std::move(rejected), std::move(done));
    auto complete = [this, &shard, &slot, &group, number, request = std::move(request),
                     done = std::move(done)](kafka::KafkaError error) mutable {
      Result result;
      result.error.code = error;
      if (!result.error.ok()) return done(std::move(result));
      const ManagedContext now = ContextFor(request.group_id);
      result = group.Complete(request, number, writer_.CanWrite(shard), now);
      Settle(shard, slot, now);
      RespondAfterCommit(slot, std::move(result), std::move(done));
    };
    if (group.epoch() == epoch_before) return complete(kafka::KafkaError::kNone);
    Settle(shard, slot, context);
    if (!group.is_computing()) return complete(kafka::KafkaError::kNone);
    slot.managed->awaiting_target.emplace_back(std::move(complete));
  }

  GroupWriter& writer_;
  MemberOptions members_;

 private:
  const GroupType type_;
  const ProtocolCheck protocol_;
  uint64_t last_request_ = 0;
};

}  // namespace quorate
