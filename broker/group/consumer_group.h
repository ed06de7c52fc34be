// broker/group/consumer_group.h
//
// ConsumerGroup is the state of one group with broker-side assignment (KIP-848). Each change
// takes effect at once and adds its records to the output; the owner delays responses until
// they are committed. The two protocols that drive it are in consumer_protocol.h and
// classic_members.h.
//
//   Update, Remove, SetMatches --> group epoch
//   MaybeStartJob, FinishJob   --> target epoch, and each member's target
//   Advance                    --> member epoch, and the partitions that the member holds
//
// Pure. Its owner calls Tick at NextDeadline.
// Invariant: a member receives a partition only while no other member holds it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "broker/group/assignment_job.h"
#include "broker/group/group_event.h"
#include "broker/group/pattern_subscriptions.h"

namespace quorate {

// A member, with the state that a new coordinator starts afresh.
struct ConsumerMember : StoredMember {
  std::string id;
  PatternUse pattern;
  MonoTime session_deadline = MonoTime::Max();
  // For the step that the group waits for: a revocation, or a classic member's join or sync.
  MonoTime step_deadline = MonoTime::Max();
  GroupEvent::Kind missed_step = GroupEvent::Kind::kNotRevoked;
  WallMillis step_since = 0;
  int32_t subscribed_epoch = 0;   // targets below this group epoch do not know its subscription
  uint64_t last_request = 0;      // only this join or heartbeat may still be completed
  bool knows_assignment = false;  // this coordinator has sent it
};

// What the group's owner must write and report.
struct ConsumerOutput {
  // In order. Each unit is atomic, and the group is consistent after each.
  std::vector<std::vector<LogRecord>> units;
  std::vector<GroupEvent> events;
};

// References to members are valid until they are removed.
class ConsumerGroup {
 public:
  using Members = std::map<std::string, ConsumerMember, std::less<>>;

  // All timeouts start now. Adds nothing to the output.
  ConsumerGroup(std::string id, ConsumerGroupSnapshot snapshot, const ConsumerContext& context);

  // Null: there is none.
  ConsumerMember* Find(std::string_view member_id);
  ConsumerMember* FindStatic(const std::optional<std::string>& instance_id);

  // Adds or changes a member. A new member takes the place and partitions of the one that has its
  // instance id. REQUIRES: an existing member does not claim another's instance id.
  ConsumerMember& Update(const std::string& member_id, MemberProfile profile,
                         const std::string& principal);
  void Remove(ConsumerMember& member, GroupEvent::Kind why, const ConsumerContext& context);
  // A static member leaves, and its partitions stay reserved until its session expires.
  void Suspend(ConsumerMember& member);
  // Moves the member towards its target; see Reconcile.
  void Advance(ConsumerMember& member, const std::optional<PartitionSet>& owned,
               const ConsumerContext& context);

  void RenewSession(ConsumerMember& member, const ConsumerContext& context);
  // Starts the member's rebalance timeout, unless it runs already.
  void AwaitStep(ConsumerMember& member, GroupEvent::Kind if_missed,
                 const ConsumerContext& context);
  // Removes the members whose time is up.
  void Tick(const ConsumerContext& context);
  // May be earlier than necessary.
  MonoTime NextDeadline() const { return next_deadline_; }

  // A job, if one is due and none runs. Its result goes to FinishJob.
  std::optional<AssignmentJob> MaybeStartJob(const ConsumerContext& context);
  void FinishJob(AssignmentResult result, const ConsumerContext& context);
  // The result of a resolution that patterns().MaybeStart asked for.
  void SetMatches(const PatternUse& use, PatternMatches matches, const ConsumerContext& context);

  ConsumerOutput TakeOutput() { return std::exchange(output_, {}); }

  const std::string& id() const { return id_; }
  int32_t epoch() const { return group_.epoch; }
  const TargetEpoch& target() const { return target_; }
  const Members& members() const { return members_; }
  size_t classic_members() const { return classic_members_; }
  PatternSubscriptions& patterns() { return patterns_; }
  const PatternSubscriptions& patterns() const { return patterns_; }
  bool IsFree(const TopicPartition& id) const { return !holders_.contains(id); }
  // True while a new target is on its way.
  bool IsComputing() const { return job_ != Job::kNone || patterns_.IsResolving(); }
  // The one that most members name.
  std::string Assignor(const ConsumerGroupOptions& options) const;

 private:
  // An obsolete job names a static member by its former id.
  enum class Job : uint8_t { kNone, kRunning, kObsolete };

  ConsumerMember& Rename(ConsumerMember& member, const std::string& new_id);
  void SetProfile(ConsumerMember& member, std::shared_ptr<const MemberProfile> profile);
  // Returns whether the member's pattern selects other topics than before.
  bool SetPattern(ConsumerMember& member, PatternUse use);
  void SetProgress(ConsumerMember& member, MemberProgress progress);
  void CountHolder(const MemberProgress& progress, int change);
  PartitionSet SubscribedPartOfTarget(const ConsumerMember& member,
                                      const MetadataImage& image) const;
  LogRecord RaiseEpoch();
  void Note(GroupEvent::Kind kind, const ConsumerMember* member);
  void Write(LogRecord record) { output_.units.emplace_back().push_back(std::move(record)); }

  std::string id_;
  GroupEpoch group_;
  TargetEpoch target_;
  Members members_;
  std::map<std::string, std::string, std::less<>> static_ids_;  // instance id -> member id
  size_t classic_members_ = 0;
  // A count exceeds 1 only if a classic assignor gave a partition to several members.
  absl::flat_hash_map<TopicPartition, int> holders_;
  PatternSubscriptions patterns_;
  Job job_ = Job::kNone;
  MonoTime next_job_;            // the end of the assignment interval
  uint64_t topics_version_ = 0;  // that the last job saw
  MonoTime next_deadline_ = MonoTime::Max();
  ConsumerOutput output_;
};

}  // namespace quorate
