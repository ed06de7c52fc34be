// broker/group/consumer_service.h
//
// ConsumerService connects the consumer groups (KIP-848) of a GroupCoordinator to the log, the pool
// and the timers. Every call changes its group at once, and then settles it:
//
//   request, timer, pool result --> ConsumerGroup --> Settle --> GroupWriter
//                                                       '--> assignment job, downgrade, timer
//
// A response waits until the state that it saw is committed.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <memory>
#include <string>

#include "broker/group/consumer_views.h"
#include "broker/group/group_coordinator_options.h"
#include "broker/group/group_shard.h"
#include "broker/group/group_writer.h"
#include "broker/group/pattern_resolver.h"
#include "metadata/features.h"

namespace quorate {

// The part of GroupCoordinator that serves groups of the consumer type.
class ConsumerService {
 public:
  // The pointers outlive it.
  ConsumerService(GroupWriter* writer, const GroupCoordinatorOptions* options);

  // Why the two APIs below must not be called: UNSUPPORTED_VERSION, or COORDINATOR_LOAD_IN_PROGRESS
  // in a new cluster.
  const GroupError& CheckEnabled();

  // A join creates or converts the group. `may_describe` restricts the member's pattern.
  // ERRORS: those of Locate, CheckHeartbeat and AcceptHeartbeat, GROUP_ID_NOT_FOUND,
  // INVALID_REGULAR_EXPRESSION.
  using HeartbeatDone = absl::AnyInvocable<void(HeartbeatResult)>;
  void Heartbeat(ConsumerHeartbeat request, TopicFilter may_describe, HeartbeatDone done);
  void Describe(const std::string& group_id,
                absl::AnyInvocable<void(ConsumerGroupDescription)> done);

  // For GroupCoordinator. REQUIRES: slot.consumer_group() is not null.
  void JoinClassic(GroupShard& shard, GroupSlot& slot, const JoinRequest& request,
                   const std::string& member_id, JoinDone done);
  // Passes on the group's output, and starts what is due. The group may be classic afterwards.
  void Settle(GroupShard& shard, GroupSlot& slot, const ConsumerContext& context);
  // Returns whether the group is now being downgraded.
  bool MaybeDowngrade(GroupShard& shard, GroupSlot& slot, const ConsumerContext& context);

  ConsumerContext ContextFor(const std::string& group_id);
  // The dynamic group.consumer.assignment.interval.ms.
  void SetAssignmentInterval(Micros interval) { options_.assignment_interval = interval; }

 private:
  // A heartbeat on its way.
  struct Call {
    ConsumerHeartbeat request;
    TopicFilter may_describe;
    HeartbeatDone done;
    bool is_pattern_checked = false;

    void Reject(GroupError error);
  };

  void Route(Call call);
  void Serve(GroupShard& shard, GroupSlot* slot, Call call);
  GroupError Upgrade(GroupShard& shard, const ConsumerHeartbeat& request,
                     const ConsumerContext& context);
  // Runs the second half of a join or heartbeat, after the next target if `wants_target`. `member`
  // is null with an error, and then the shard may be gone.
  using Completion =
      absl::AnyInvocable<void(kafka::KafkaError, ConsumerMember* member, const ConsumerContext&)>;
  void Complete(GroupShard& shard, GroupSlot& slot, ConsumerMember& member, bool wants_target,
                const ConsumerContext& context, Completion completion);
  bool MaybeResolve(GroupShard& shard, GroupSlot& slot, const PatternUse& use,
                    TopicFilter may_describe, const ConsumerContext& context);
  bool MaybeAssign(GroupShard& shard, GroupSlot& slot, const ConsumerContext& context);
  void OnAssigned(GroupShard& shard, GroupSlot& slot, AssignmentResult result);

  GroupWriter& writer_;
  const GroupCoordinatorEnv& env_;
  const GroupLimits& classic_limits_;
  ConsumerGroupOptions options_;
  PatternResolver resolver_;
  uint64_t last_request_ = 0;
  const ProtocolCheck protocol_{&kGroupFeature, GroupType::kConsumer, options_.enabled};
};

}  // namespace quorate
