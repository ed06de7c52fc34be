#include "broker/group/managed_service.h"

#include <optional>
#include <vector>

#include "base/check.h"

namespace quorate {

using kafka::KafkaError;

const GroupError& ManagedService::CheckEnabled() const {
  return protocol_.ErrorAt(writer_.env().images->image());
}

std::unique_ptr<ManagedSlot> ManagedService::NewSlot(const std::string& group_id) {
  auto managed = std::make_unique<ManagedSlot>();
  managed->service = this;
  managed->group = NewGroup(group_id);
  return managed;
}

ManagedContext ManagedService::ContextFor(const std::string& group_id) {
  const GroupCoordinatorEnv& env = writer_.env();
  const ImagePtr& image = env.images->image();
  return {{env.loop->Now(), env.loop->clock().WallNow()},
          image,
          writer_.topics_version(),
          TimingsFor(members_, GroupConfigs(*image, group_id), ToString(type_)),
          writer_.BatchBytesMax()};
}

ManagedService::Opened ManagedService::Open(const std::string& group_id, bool may_create) {
  Opened opened;
  opened.error.code =
      group_id.empty() ? KafkaError::kInvalidGroupId : writer_.Locate(group_id, &opened.shard);
  if (!opened.error.ok()) return opened;
  opened.can_write = writer_.CanWrite(*opened.shard);
  GroupSlot* const slot = opened.shard->Find(group_id);
  if (slot != nullptr && slot->type() == type_) {
    opened.slot = slot;
    return opened;
  }
  const bool is_classic = slot != nullptr && slot->type() == GroupType::kClassic;
  const bool is_being_deleted = is_classic && slot->group.state() == GroupState::kDead;
  // A streams application keeps its offsets when it leaves the classic protocol.
  const bool converts = is_classic && type_ == GroupType::kStreams && slot->IsIdle();
  if (!may_create || (slot != nullptr && !converts && !is_being_deleted)) {
    opened.error = WrongTypeError(group_id, is_being_deleted ? nullptr : slot);
  } else if (!opened.can_write || (slot != nullptr && slot->pending_writes > 0)) {
    opened.error.code = KafkaError::kCoordinatorNotAvailable;
  }
  return opened;
}

GroupSlot& ManagedService::Create(GroupShard& shard, std::unique_ptr<ManagedSlot> managed) {
  const std::string& id = managed->group->id();
  GroupSlot& slot = shard.FindOrAdd(id);
  QCHECK(slot.journal() == nullptr);
  QCHECK(slot.group.IsIdle());
  if (slot.recorded) managed->writes.Add({EncodeRecord(GroupRecord{id, std::nullopt})});
  if (!slot.IsBlank()) managed->listing = slot.Listing();
  slot.managed = std::move(managed);
  return slot;
}

void ManagedService::Settle(GroupShard& shard, GroupSlot& slot, const ManagedContext& context) {
  ManagedSlot& managed = *slot.managed;
  if (writer_.CanWrite(shard) && CheckEnabled().ok()) {
    StartWork(shard, slot, context);
    if (std::optional<ManagedGroup::Job> job = managed.group->MaybeStartJob(context)) {
      writer_.RunJob(members_.offload_assignor, *std::move(job),
                     managed.guard.Wrap([this, &shard, &slot](ManagedGroup::JobResult apply) {
                       const ManagedContext now = ContextFor(slot.group.id());
                       apply(now);
                       std::vector<GroupWaiter> waiters =
                           std::exchange(slot.managed->awaiting_target, {});
                       Settle(shard, slot, now);
                       WakeAll(std::move(waiters), KafkaError::kNone);
                     }));
    }
  }
  writer_.Take(slot, managed.group->TakeOutput());
  writer_.MaybeAppend(shard, slot);
  shard.Rearm(slot);
}

}  // namespace quorate
