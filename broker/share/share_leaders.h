// broker/share/share_leaders.h
//
// ShareLeaders has the ShareLeader of each share partition that is in use on this broker. One that
// nobody uses and that has no locks is dropped within a minute.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/share/batch_picker.h"
#include "broker/share/share_leader.h"
#include "metadata/metadata_delta.h"

namespace quorate {

// The share partitions of a broker.
class ShareLeaders {
 public:
  explicit ShareLeaders(ShareLeaderEnv env) : env_(std::move(env)) {}
  ~ShareLeaders();

  // NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID or UNKNOWN_TOPIC_OR_PARTITION, unless it leads.
  kafka::KafkaError CheckLeads(const TopicPartition& partition) const;
  // Valid in this turn of the loop. REQUIRES: CheckLeads passes.
  ShareLeader& Open(const ShareKey& key);
  // Null if there is none.
  ShareLeader* Find(const ShareKey& key);
  // Releases the member's records in all partitions.
  void Release(const std::string& group, const std::string& member_id);
  // Drops those whose leader epoch has ended.
  void OnImage(const MetadataDelta& delta);

  ShareLeaderEnv& env() { return env_; }
  BatchPicker& picker() { return picker_; }

 private:
  bool IsCurrent(const ShareKey& key, const ShareLeader& leader) const;
  void ArmSweep();

  ShareLeaderEnv env_;
  BatchPicker picker_;
  std::map<ShareKey, std::optional<ShareLeader>> leaders_;  // each has a value
  TimerId sweep_ = TimerId::kNone;
};

}  // namespace quorate
