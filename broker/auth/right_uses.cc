#include "broker/auth/right_uses.h"

#include <utility>

namespace quorate {

RightUse* RightUses::Find(const RightAsked& asked, MonoTime now, Memo* memo) {
  Memo::Slot& slot = SlotFor(asked, memo);
  if (slot.asked != nullptr && slot.changes == changes_ && slot.asked->name == asked.name &&
      slot.asked->operation == asked.operation && slot.asked->type == asked.type &&
      slot.asked->client_id == asked.client_id) {
    return slot.use;
  }
  auto found = recent_.find(asked);
  if (found == recent_.end()) {
    const auto old = older_.find(asked);
    if (old == older_.end()) return nullptr;
    RightUse use = std::move(old->second);
    older_.erase(old);
    ++changes_;
    found = Insert(asked, std::move(use), now);
  }
  slot = {&found->first, &found->second, changes_};
  return &found->second;
}

RightUse& RightUses::Add(const RightAsked& asked, MonoTime now) {
  if (recent_.empty() && older_.empty()) complete_since_ = recent_since_ = now;
  return Insert(asked, RightUse(), now)->second;
}

RightUses::Map::iterator RightUses::Insert(const RightAsked& asked, RightUse use, MonoTime now) {
  if (recent_.size() >= kMost / 2) {
    older_ = std::exchange(recent_, {});
    complete_since_ = std::exchange(recent_since_, now);
    ++changes_;
  }
  return recent_.emplace(Owned(asked), std::move(use)).first;
}

void RightUses::ForEach(absl::FunctionRef<void(const RightAsked&, const RightUse&)> tell) const {
  for (const Map* map : {&older_, &recent_}) {
    for (const auto& [asked, use] : *map) tell(asked.view(), use);
  }
}

}  // namespace quorate
