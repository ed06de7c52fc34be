#include "broker/share/share_leaders.h"

#include <iterator>

#include "base/event_loop.h"

namespace quorate {

using kafka::KafkaError;

ShareLeaders::~ShareLeaders() { env_.loop->Cancel(sweep_); }

KafkaError ShareLeaders::CheckLeads(const TopicPartition& partition) const {
  const TopicImage* const topic = env_.images->image()->FindTopic(partition.topic_id);
  if (topic == nullptr) return KafkaError::kUnknownTopicId;
  const PartitionState* const state = topic->FindPartition(partition.partition);
  if (state == nullptr) return KafkaError::kUnknownTopicOrPartition;
  return state->leader == env_.self ? KafkaError::kNone : KafkaError::kNotLeaderOrFollower;
}

bool ShareLeaders::IsCurrent(const ShareKey& key, const ShareLeader& leader) const {
  const PartitionState* const state = env_.images->image()->FindPartition(key.partition);
  return state != nullptr && state->leader == env_.self && state->leader_epoch == leader.epoch();
}

ShareLeader& ShareLeaders::Open(const ShareKey& key) {
  auto& [stored_key, leader] = *leaders_.try_emplace(key).first;
  if (leader && IsCurrent(key, *leader)) return *leader;
  if (leader) leader->Unload();
  if (sweep_ == TimerId::kNone) ArmSweep();
  return leader.emplace(&env_, &stored_key,
                        env_.images->image()->FindPartition(key.partition)->leader_epoch);
}

ShareLeader* ShareLeaders::Find(const ShareKey& key) {
  const auto found = leaders_.find(key);
  return found == leaders_.end() ? nullptr : &*found->second;
}

void ShareLeaders::Release(const std::string& group, const std::string& member_id) {
  for (auto it = leaders_.lower_bound({group, {Uuid(), PartitionIndex(0)}});
       it != leaders_.end() && it->first.group == group; ++it)
    it->second->Release(member_id);
}

void ShareLeaders::OnImage(const MetadataDelta& delta) {
  if (delta.partitions.empty() && delta.topics_deleted.empty()) return;
  for (auto it = leaders_.begin(); it != leaders_.end();) {
    const bool is_current = IsCurrent(it->first, *it->second);
    if (!is_current) it->second->Unload();
    it = is_current ? std::next(it) : leaders_.erase(it);
  }
}

void ShareLeaders::ArmSweep() {
  sweep_ = env_.loop->RunAfter(std::chrono::seconds(30), [this] {
    for (auto it = leaders_.begin(); it != leaders_.end();)
      it = it->second->TakeIsUnused() ? leaders_.erase(it) : std::next(it);
    sweep_ = TimerId::kNone;
    if (!leaders_.empty()) ArmSweep();
  });
}

}  // namespace quorate
