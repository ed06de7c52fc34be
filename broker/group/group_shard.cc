#include "broker/group/group_shard.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "base/event_loop.h"
#include "broker/group/consumer_views.h"
#include "broker/group/managed_service.h"

namespace quorate {

using kafka::KafkaError;

GroupShard::GroupShard(EventLoop* loop, PartitionIndex partition, const GroupLimits* limits,
                       OnDue on_due, ContextFor context_for, const Services* services)
    : loop_(loop),
      partition_(partition),
      limits_(limits),
      on_due_(std::move(on_due)),
      context_for_(std::move(context_for)),
      services_(*services) {}

GroupShard::~GroupShard() {
  for (auto& [id, slot] : slots_) loop_->Cancel(slot->timer);
}

GroupTime GroupShard::Time() const { return {loop_->Now(), loop_->clock().WallNow()}; }

GroupSlot* GroupShard::Find(const std::string& group_id) {
  const auto it = slots_.find(group_id);
  return it == slots_.end() ? nullptr : it->second.get();
}

GroupSlot& GroupShard::FindOrAdd(const std::string& group_id) {
  auto& slot = slots_[group_id];
  if (slot == nullptr) slot = std::make_unique<GroupSlot>(group_id, limits_);
  return *slot;
}

void GroupShard::Apply(const CoordinatorBatch& batch) {
  if (batch.marker.has_value()) EndTransaction(batch.producer_id, *batch.marker);
  for (const LogRecord& record : batch.records) Replay(record, batch);
}

void GroupShard::Replay(const LogRecord& record, const CoordinatorBatch& batch) {
  if (IsConsumerRecord(record.key)) return ReplayConsumer(record);
  if (const auto key = ParseManagedKey(record.key); key && services_.contains(key->type))
    return ReplayManaged(*key, record);
  auto decoded = DecodeRecord(record);
  if (!decoded.ok()) return Skip(decoded.status());
  if (auto* offset = std::get_if<OffsetRecord>(&*decoded)) {
    ReplayOffset(std::move(*offset), batch);
  } else {
    ReplayGroup(std::get<GroupRecord>(*decoded));
  }
}

// A newer broker wrote it, or it is damaged. Guessing could give a wrong offset; the rest of the
// partition is good.
void GroupShard::Skip(const absl::Status& why) {
  if (++skipped_records_ > 10) return;
  LOG(WARNING) << "offsets partition " << partition_ << ": a record is skipped: " << why.message();
}

// Compaction may have removed the tombstones of a conversion, so the last value decides the type.
void GroupShard::ReplayConsumer(const LogRecord& record) {
  if (serving_) return;  // the group is ahead of its records
  const absl::Status replayed =
      ReplayConsumerRecord(record, [&](const std::string& id) -> ConsumerGroupSnapshot& {
        GroupSlot& slot = FindOrAdd(id);
        if (record.value.has_value()) {
          slot.loaded.reset();
          slot.managed.reset();
        }
        if (slot.consumer == nullptr) slot.consumer = std::make_unique<ConsumerSlot>();
        return slot.consumer->loaded;
      });
  if (!replayed.ok()) Skip(replayed);
}

void GroupShard::ReplayManaged(const ManagedKey& key, const LogRecord& record) {
  if (serving_) return;
  GroupSlot& slot = FindOrAdd(key.group_id);
  if (slot.type() != key.type) {
    if (!record.value.has_value()) return;
    slot.managed = services_.at(key.type)->NewSlot(key.group_id);
  }
  if (record.value.has_value()) {
    slot.loaded.reset();
    slot.consumer.reset();
  }
  if (const absl::Status replayed = slot.managed->group->Replay(record); !replayed.ok())
    Skip(replayed);
}

void GroupShard::ReplayOffset(OffsetRecord record, const CoordinatorBatch& batch) {
  if (record.value.has_value()) {
    record.value->written = batch.base;
    GroupSlot& slot = FindOrAdd(record.group_id);
    // A version without share groups has let consumers take the id of an imported one.
    if (!serving_ && slot.type() == GroupType::kShare) slot.managed.reset();
    if (!batch.transactional) {
      slot.offsets[record.key] = *std::move(record.value);
      return;
    }
    slot.uncommitted[batch.producer_id][record.key] = *std::move(record.value);
    transactions_[batch.producer_id].insert(record.group_id);
  } else if (GroupSlot* slot = Find(record.group_id); slot != nullptr) {
    slot->offsets.erase(record.key);
    // A marker must not bring back what was deleted after it was written.
    for (auto& [producer, offsets] : slot->uncommitted) offsets.erase(record.key);
    std::erase_if(slot->uncommitted, [](const auto& entry) { return entry.second.empty(); });
  }
}

void GroupShard::EndTransaction(ProducerId producer, bool commit) {
  const auto groups = transactions_.extract(producer);
  if (groups.empty()) return;
  for (const std::string& group_id : groups.mapped()) {
    GroupSlot* slot = Find(group_id);
    if (slot == nullptr) continue;
    const auto offsets = slot->uncommitted.extract(producer);
    if (commit && !offsets.empty()) {
      for (auto& [key, offset] : offsets.mapped()) {
        // By their place in the log, as compaction has it: what was written since stays.
        CommittedOffset& known = slot->offsets[key];
        if (known.written < offset.written) known = std::move(offset);
      }
    }
    if (serving_) ForgetIfBlank(group_id);
  }
}

void GroupShard::ReplayGroup(const GroupRecord& record) {
  GroupSlot& slot = FindOrAdd(record.group_id);
  slot.recorded = record.value.has_value();
  // Living groups know their members themselves.
  if (serving_) return;
  slot.loaded = record.value;
  if (!slot.recorded) return;
  slot.consumer.reset();
  slot.managed.reset();
}

void GroupShard::Serve(LeaderEpoch epoch) {
  QCHECK(!serving_);
  serving_ = true;
  for (auto it = slots_.begin(); it != slots_.end();) {
    GroupSlot& slot = *it->second;
    if (slot.loaded.has_value()) {
      slot.group = Group(it->first, limits_, *slot.loaded, Time());
      slot.loaded.reset();
    }
    if (slot.consumer != nullptr && !slot.consumer->loaded.group.has_value()) slot.consumer.reset();
    if (ConsumerSlot* consumer = slot.consumer.get()) {
      consumer->group = std::make_unique<ConsumerGroup>(
          it->first, std::exchange(consumer->loaded, {}), context_for_(it->first));
      consumer->listing = ListingOf(*consumer->group);
    }
    if (slot.managed != nullptr && !slot.managed->group->exists()) slot.managed.reset();
    if (ManagedSlot* managed = slot.managed.get()) {
      QCHECK(slot.consumer == nullptr);
      managed->group->Start(managed->service->ContextFor(it->first));
      managed->listing = managed->group->Listing();
    }
    it = slot.IsBlank() ? slots_.erase(it) : std::next(it);
  }
  if (!slots_.empty()) {
    LOG(INFO) << "offsets partition " << partition_ << ": " << slots_.size()
              << " groups loaded, leader epoch " << epoch;
  }
  for (auto& [id, slot] : slots_) Rearm(*slot);
}

void GroupShard::Stop(KafkaError why) {
  for (auto& [id, slot] : slots_) {
    if (slot->journal() == nullptr) continue;
    WakeAll(slot->journal()->writes.Abandon(), why);
    WakeAll(std::exchange(slot->journal()->awaiting_target, {}), why);
    if (slot->managed != nullptr) WakeAll(std::exchange(slot->managed->awaiting_turn, {}), why);
  }
  for (auto& [ticket, done] : joins) {
    JoinResult result;
    result.error = why;
    done(std::move(result));
  }
  for (auto& [ticket, done] : syncs) {
    SyncResult result;
    result.error = ErrorForSync(why);
    done(std::move(result));
  }
}

void GroupShard::Rearm(GroupSlot& slot) {
  const MonoTime due = slot.NextDeadline();
  if (due >= slot.timer_due) return;  // the timer looks again when it comes
  loop_->Cancel(slot.timer);
  slot.timer_due = due;
  slot.timer = loop_->RunAt(due, [this, group_id = slot.group.id()] { OnTimer(group_id); });
}

void GroupShard::OnTimer(const std::string& group_id) {
  GroupSlot* slot = Find(group_id);
  QCHECK(slot != nullptr);
  slot->timer = TimerId::kNone;
  slot->timer_due = MonoTime::Max();
  on_due_(*this, *slot);
}

void GroupShard::ForgetIfBlank(const std::string& group_id) {
  GroupSlot* slot = Find(group_id);
  if (slot == nullptr || !slot->IsBlank()) return;
  loop_->Cancel(slot->timer);
  slots_.erase(group_id);
}

}  // namespace quorate
