// broker/share/share_group.h
//
// ShareGroup is the membership of one share group. Partitions are not exclusive, so a member takes
// its target at once and revokes nothing. A partition is assigned only after its state is
// initialised.
//
//   Heartbeat --> DueCalls --> share coordinators --> OnResults --> MaybeStartJob --> Heartbeat
//
// Pure. Source: KIP-932; record types 10 to 15 of __consumer_offsets.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/group/consumer_protocol.h"
#include "broker/group/managed_group.h"
#include "broker/share/share_store.h"
#include "broker/share/share_topics.h"

namespace quorate {

// A member of a share group. Its progress has no revocations.
struct ShareMember : ManagedMember {
  std::optional<std::string> rack;
  TopicNames topics;
};

// The result of ShareGroupDescribe.
struct ShareGroupDescription {
  GroupError error;
  std::string state;
  int32_t epoch = 0;
  int32_t target_epoch = 0;
  std::vector<ShareMember> members;
  PartitionSet initialized;
};

// The checks of a ShareGroupHeartbeat that need no group. ERRORS: INVALID_REQUEST.
GroupError CheckShareHeartbeat(const ConsumerHeartbeat& request);

// Whether a call of a ShareGroup has reached its goal.
bool HasSucceeded(const StateCall& call, const StateResult& result);

// One share group.
class ShareGroup final : public ManagedGroup {
 public:
  ShareGroup(std::string id, size_t max_size)
      : ManagedGroup(GroupType::kShare, std::move(id)), max_size_(max_size) {}

  // Without `can_write`, a member only keeps its session. ERRORS: UNKNOWN_MEMBER_ID,
  // FENCED_MEMBER_EPOCH, GROUP_MAX_SIZE_REACHED, INVALID_REQUEST, COORDINATOR_NOT_AVAILABLE.
  GroupError Accept(const ConsumerHeartbeat& request, uint64_t number, bool can_write,
                    const ManagedContext& context);
  // The second half. ERRORS: COORDINATOR_LOAD_IN_PROGRESS if the member has gone or sent another
  // one.
  HeartbeatResult Complete(const ConsumerHeartbeat& request, uint64_t number, bool can_write,
                           const ManagedContext& context);
  ShareGroupDescription Describe() const;

  // The calls below are made once the group's records are committed, one list at a time, and their
  // results go to OnResults.
  // For a group with members. Every `check_interval` this covers the initialised partitions too,
  // whose state an import or an unclean election may have lost. Partitions that were added to a
  // known topic start at offset 0, whatever share.auto.offset.reset says (KAFKA-20742).
  std::vector<StateCall> DueCalls(Micros check_interval, const ManagedContext& context);
  // Sets start offsets. REQUIRES: the partitions exist, and no topic of them is being deleted.
  std::vector<StateCall> ResetCalls(const std::map<TopicPartition, int64_t>& offsets,
                                    const ManagedContext& context);
  // Also covers earlier deletions that have not ended. REQUIRES: topics() has the topics.
  std::vector<StateCall> DeleteCalls(const std::set<Uuid>& topics, const ManagedContext& context);
  // Returns how many initialised partitions had no state, and reports each as an event.
  size_t OnResults(const std::vector<StateCall>& calls, const std::vector<StateResult>& results,
                   const ManagedContext& context);

  const ShareTopics& topics() const { return topics_; }

  // ManagedGroup
  absl::Status Replay(const LogRecord& record) override;
  void Start(const ManagedContext& context) override;
  void Tick(const ManagedContext& context) override;
  std::optional<Job> MaybeStartJob(const ManagedContext& context) override;
  size_t size() const override { return members_.size(); }
  std::string_view State() const override { return members_.empty() ? "Empty" : "Stable"; }
  std::vector<LogRecord> Records() const override;
  kafka::KafkaError CheckCommit(const CommitRequest& /*request*/) const override {
    return kafka::KafkaError::kGroupIdNotFound;
  }
  kafka::KafkaError CheckFetch(const std::optional<std::string>& /*member_id*/,
                               int32_t /*epoch*/) const override {
    return kafka::KafkaError::kNone;
  }
  std::set<std::string> SubscribedTopics() const override;

 private:
  GroupError Update(const ConsumerHeartbeat& request, bool can_write,
                    const ManagedContext& context);
  // True if a subscribed partition cannot be assigned yet.
  bool AwaitsState(const ShareMember& member, const MetadataImage& image) const;
  void Advance(ShareMember& member, const MetadataImage& image);
  void Remove(ShareMember& member, GroupEvent::Kind why, const ManagedContext& context);
  LogRecord EpochRecord() const override;
  LogRecord TargetEpochRecord() const override;
  LogRecord TopicsRecord() const;
  LogRecord ProfileRecordOf(const ShareMember& member) const;
  LogRecord TargetRecordOf(const ShareMember& member) const;
  LogRecord ProgressRecordOf(const ShareMember& member) const;
  // Those three.
  std::vector<LogRecord> RecordsOf(const ShareMember& member) const;

  const size_t max_size_;
  std::map<std::string, ShareMember> members_;
  ShareTopics topics_;
  // The topics_version that each step has followed; 0 if it has to run again.
  uint64_t initialized_for_ = 0;
  uint64_t hashed_for_ = 0;
  MonoTime next_calls_;  // after a failure
  MonoTime next_check_;
};

}  // namespace quorate
