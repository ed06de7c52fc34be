#include "broker/group/consumer_protocol.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/fault_point.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// Null: it is well-formed.
const char* WhyMalformed(const ConsumerHeartbeat& request) {
  if (TrimBlanks(request.member_id).empty()) return "MemberId must not be empty";
  if (TrimBlanks(request.group_id).empty()) return "GroupId must not be empty";
  if (request.instance_id && TrimBlanks(*request.instance_id).empty())
    return "InstanceId must not be empty";
  if (request.rack && TrimBlanks(*request.rack).empty()) return "RackId must not be empty";
  if (request.epoch < kStaticLeaveEpoch) return "MemberEpoch must be at least -2";
  if (request.epoch == kStaticLeaveEpoch && !request.instance_id)
    return "InstanceId is required with MemberEpoch -2";

  if (request.epoch != kJoinEpoch) return nullptr;
  if (!request.rebalance_timeout) return "RebalanceTimeoutMs is required in a join";
  if (!request.owned || !request.owned->empty())
    return "TopicPartitions must be an empty list in a join";
  if (!request.topics && !request.pattern)
    return "SubscribedTopicNames or SubscribedTopicRegex is required in a join";
  return nullptr;
}

bool HasLostResponse(const ConsumerHeartbeat& request, const MemberProgress& progress) {
  return request.epoch < progress.epoch && request.epoch == progress.previous_epoch &&
         request.owned && std::ranges::all_of(*request.owned, [&](const TopicPartition& id) {
           return progress.Find(id) != nullptr;
         });
}

GroupError CheckSender(ConsumerGroup& group, const ConsumerHeartbeat& request) {
  if (request.epoch == kJoinEpoch) {
    // The same member id repeats a join whose response was lost. A classic static member never says
    // that it leaves.
    const ConsumerMember* const holder = group.FindStatic(request.instance_id);
    if (holder == nullptr || holder->id == request.member_id || holder->profile->is_classic() ||
        holder->progress.epoch == kStaticLeaveEpoch)
      return {};
    return {KafkaError::kUnreleasedInstanceId,
            absl::StrFormat(
                "member %s at %s uses this instance id until it leaves or its session expires",
                holder->id, holder->profile->client_host)};
  }
  GroupError error = CheckIdentity(group, request.member_id, request.instance_id);
  if (!error.ok() || request.epoch == kLeaveEpoch) return error;
  const ConsumerMember& member = *group.Find(request.member_id);
  if (member.profile->is_classic())
    return {KafkaError::kUnknownMemberId, "this member uses the classic protocol"};
  if (request.epoch == kStaticLeaveEpoch || request.epoch == member.progress.epoch ||
      HasLostResponse(request, member.progress))
    return {};
  return {KafkaError::kFencedMemberEpoch,
          absl::StrFormat(
              "the member's epoch is %d, not %d: it must give up its partitions and join again",
              member.progress.epoch, request.epoch)};
}

bool MayChangeProfile(const ConsumerHeartbeat& request, const ConsumerMember& member) {
  return request.rack || request.rebalance_timeout || request.topics || request.pattern ||
         request.assignor || request.client_id != member.profile->client_id ||
         request.client_host != member.profile->client_host ||
         request.principal != member.pattern.principal;
}

HeartbeatResult CurrentResult(ConsumerMember& member, const ConsumerHeartbeat& request,
                              bool is_repeated, const ConsumerContext& context) {
  HeartbeatResult result{
      {}, member.id, member.progress.epoch, context.timings.heartbeat_interval, std::nullopt};
  // Clients send all fields after any error.
  const bool is_full =
      request.rebalance_timeout && request.owned && (request.topics || request.pattern);
  if (is_full || is_repeated || !member.knows_assignment)
    result.assignment = IdsOf(member.progress.assigned);
  member.knows_assignment = true;
  return result;
}

MemberProfile UpdatedProfile(MemberProfile profile, const ConsumerHeartbeat& request) {
  if (request.instance_id) profile.instance_id = request.instance_id;
  if (request.rack) profile.rack = request.rack;
  if (request.rebalance_timeout) profile.rebalance_timeout = *request.rebalance_timeout;
  if (request.topics) profile.topics = *request.topics;
  if (request.pattern) profile.pattern = *request.pattern;
  if (request.assignor) profile.assignor = request.assignor;
  profile.client_id = request.client_id;
  profile.client_host = request.client_host;
  return profile;
}

}  // namespace

GroupError CheckHeartbeat(const ConsumerHeartbeat& request, const ConsumerGroupOptions& options) {
  if (const char* reason = WhyMalformed(request)) return {KafkaError::kInvalidRequest, reason};
  if (request.assignor && std::ranges::count(options.assignors, *request.assignor) == 0) {
    return {KafkaError::kUnsupportedAssignor,
            absl::StrFormat("ServerAssignor '%s' is not supported; this broker has %s",
                            *request.assignor, absl::StrJoin(options.assignors, ", "))};
  }
  return {};
}

GroupError CheckIdentity(ConsumerGroup& group, const std::string& member_id,
                         const std::optional<std::string>& instance_id) {
  const ConsumerMember* const member =
      instance_id ? group.FindStatic(instance_id) : group.Find(member_id);
  if (member == nullptr)
    return {KafkaError::kUnknownMemberId,
            absl::StrFormat("%s is not a member of group %s", instance_id.value_or(member_id),
                            group.id())};
  if (member->id == member_id) return {};
  return {KafkaError::kFencedInstanceId,
          absl::StrFormat("member %s has taken over this instance id", member->id)};
}

GroupError CheckAdmission(ConsumerGroup& group, const std::string& member_id,
                          const MemberProfile& profile, const ConsumerContext& context) {
  const ConsumerMember* const member = group.Find(member_id);
  const ConsumerMember* const instance = group.FindStatic(profile.instance_id);
  if (member == nullptr && instance == nullptr &&
      group.members().size() >= context.options->max_size) {
    return {KafkaError::kGroupMaxSizeReached,
            absl::StrFormat("the group is full: group.consumer.max.size is %d",
                            context.options->max_size)};
  }
  if (member != nullptr && instance != nullptr && member != instance)
    return {KafkaError::kInvalidRequest, "MemberId and InstanceId belong to different members"};
  // The other half is for the member's partitions.
  if (BatchBytesOf(ProfileRecord(group.id(), member_id, &profile)) > context.batch_bytes_max / 2) {
    return {KafkaError::kInvalidRequest,
            "SubscribedTopicNames takes more than half of max.message.bytes of __consumer_offsets"};
  }
  return {};
}

GroupError AcceptHeartbeat(ConsumerGroup& group, const ConsumerHeartbeat& request,
                           const ConsumerContext& context) {
  if (GroupError error = CheckSender(group, request); !error.ok()) return error;
  ConsumerMember* member = group.Find(request.member_id);
  if (request.epoch == kLeaveEpoch) {
    group.Remove(*member, GroupEvent::Kind::kLeft, context);
    return {};
  }
  if (request.epoch == kStaticLeaveEpoch) {
    group.Suspend(*member);
  } else if (request.epoch == kJoinEpoch || MayChangeProfile(request, *member)) {
    // A join inherits nothing, not even from a static member's earlier process.
    MemberProfile profile =
        UpdatedProfile(request.epoch == kJoinEpoch ? MemberProfile() : *member->profile, request);
    if (GroupError error = CheckAdmission(group, request.member_id, profile, context); !error.ok())
      return error;
    member = &group.Update(request.member_id, std::move(profile), request.principal);
    if (request.epoch == kJoinEpoch) member->step_deadline = MonoTime::Max();
  }
  group.RenewSession(*member, context);
  return {};
}

HeartbeatResult CompleteHeartbeat(ConsumerGroup& group, ConsumerMember& member,
                                  const ConsumerHeartbeat& request,
                                  const ConsumerContext& context) {
  // The lost response is repeated as it was. A second step could be lost too, and the request may
  // be a late duplicate whose list of partitions is outdated.
  const bool is_repeated = request.epoch != kJoinEpoch && request.epoch != member.progress.epoch;
  if (!is_repeated) group.Advance(member, request.owned, context);
  return CurrentResult(member, request, is_repeated, context);
}

HeartbeatResult HandleWithoutWriting(ConsumerGroup& group, const ConsumerHeartbeat& request,
                                     const ConsumerContext& context) {
  HeartbeatResult rejected;
  rejected.error = CheckSender(group, request);
  if (!rejected.error.ok()) return rejected;
  rejected.error.code = KafkaError::kCoordinatorNotAvailable;
  if (request.epoch <= kJoinEpoch) return rejected;
  ConsumerMember& member = *group.Find(request.member_id);
  group.RenewSession(member, context);
  // Clients report a change once, unless they get an error.
  if (!member.progress.revoking.empty() ||
      UpdatedProfile(*member.profile, request) != *member.profile)
    return rejected;
  return CurrentResult(member, request, request.epoch != member.progress.epoch, context);
}

KafkaError CheckConsumerCommit(ConsumerGroup& group, const CommitRequest& request) {
  const int32_t epoch = request.generation;
  if (epoch < 0 && group.members().empty()) return KafkaError::kNone;
  // Producers before KIP-447 name no member.
  if (request.transaction && epoch < 0 && request.member_id.empty() && !request.instance_id)
    return KafkaError::kNone;
  const ConsumerMember* const member = group.Find(request.member_id);
  if (member == nullptr) return KafkaError::kUnknownMemberId;
  const bool uses_generations =
      member->profile->is_classic() || (request.transaction && !request.knows_member_epochs);
  if (!uses_generations && !request.knows_member_epochs) return KafkaError::kUnsupportedVersion;
  const MemberProgress& progress = member->progress;
  const auto has_held = [&](const CommitRequest::Entry& entry) {
    const HeldPartition* const held =
        progress.Find({entry.topic_id, PartitionIndex(entry.key.partition)});
    return (held != nullptr && held->since_epoch <= epoch) || MUTANT("accept-any-old-epoch");
  };
  if (epoch == progress.epoch ||
      (epoch < progress.epoch && std::ranges::all_of(request.entries, has_held)))
    return KafkaError::kNone;
  return uses_generations ? KafkaError::kIllegalGeneration : KafkaError::kStaleMemberEpoch;
}

KafkaError CheckConsumerFetch(ConsumerGroup& group, const std::optional<std::string>& member_id,
                              int32_t epoch) {
  if (!member_id && epoch < 0) return KafkaError::kNone;
  const ConsumerMember* const member = group.Find(member_id.value_or(""));
  if (member == nullptr) return KafkaError::kUnknownMemberId;
  if (epoch == member->progress.epoch) return KafkaError::kNone;
  return member->profile->is_classic() ? KafkaError::kIllegalGeneration
                                       : KafkaError::kStaleMemberEpoch;
}

}  // namespace quorate
