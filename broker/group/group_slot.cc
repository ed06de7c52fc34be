#include "broker/group/group_slot.h"

#include <algorithm>

#include "broker/group/consumer_views.h"

namespace quorate {

using kafka::KafkaError;

GroupError WrongTypeError(const std::string& group_id, const GroupSlot* slot) {
  return {KafkaError::kGroupIdNotFound,
          "group " + group_id +
              (slot == nullptr ? " does not exist"
                               : " is a " + std::string(ToString(slot->type())) + " group")};
}

KafkaError ErrorForSync(KafkaError error) {
  return error == KafkaError::kCoordinatorLoadInProgress ? KafkaError::kRebalanceInProgress : error;
}

bool GroupSlot::IsUnstable(const OffsetKey& key) const {
  return pending_commits.contains(key) ||
         std::any_of(uncommitted.begin(), uncommitted.end(),
                     [&](const auto& entry) { return entry.second.contains(key); });
}

void GroupSlot::AfterCommit(GroupWaiter waiter) const {
  if (journal() == nullptr || journal()->writes.empty()) return waiter(KafkaError::kNone);
  journal()->writes.Wait(std::move(waiter));
}

bool GroupSlot::IsIdle() const {
  if (managed)
    return managed->group->size() == 0 && managed->writes.empty() && !managed->is_busy &&
           managed->awaiting_target.empty();
  if (consumer == nullptr) return group.IsIdle();
  return !IsDowngrading() && consumer->group->members().empty() && consumer->writes.empty() &&
         consumer->awaiting_target.empty();
}

WallMillis GroupSlot::state_time() const {
  if (managed) return managed->group->target().time;
  return consumer_group() == nullptr ? group.state_time() : consumer_group()->target().time;
}

MonoTime GroupSlot::NextDeadline() const {
  if (managed) return managed->group->NextDeadline();
  if (consumer == nullptr) return group.NextDeadline();
  return IsDowngrading() ? MonoTime::Max() : consumer->group->NextDeadline();
}

std::optional<std::set<std::string>> GroupSlot::SubscribedTopics() const {
  if (managed && managed->group->size() > 0) return managed->group->SubscribedTopics();
  if (managed) return std::nullopt;
  if (consumer == nullptr) return group.SubscribedTopics();
  if (IsDowngrading() || consumer->group->members().empty()) return std::nullopt;
  return SubscribedTopicsOf(*consumer->group);
}

std::set<OffsetKey> GroupSlot::AssignedPartitions(const MetadataImage& image) const {
  std::set<OffsetKey> assigned;
  for (const auto& [topic, number] : group.AssignedPartitions()) assigned.insert({topic, number});
  if (consumer_group() == nullptr) return assigned;
  for (const auto& [id, member] : consumer_group()->members()) {
    for (const auto& [topic_id, index] : *member.target) {
      if (const TopicImage* topic = image.FindTopic(topic_id))
        assigned.insert({topic->name, index.value()});
    }
  }
  return assigned;
}

std::optional<GroupListing> GroupSlot::Listing() const {
  if (journal() != nullptr) return journal()->listing;
  if (group.state() == GroupState::kDead) return std::nullopt;
  return GroupListing{group.id(), group.protocol_type(), std::string(ToString(group.state()))};
}

}  // namespace quorate
