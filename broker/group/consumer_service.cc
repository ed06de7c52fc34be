#include "broker/group/consumer_service.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/group/classic_members.h"
#include "broker/group/group_conversion.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// The member's own expiry may have downgraded the group. It must then join again, unless a classic
// member has replaced it.
GroupError RejectFormerMember(GroupSlot* slot, const ConsumerHeartbeat& request,
                              const ConsumerContext& context) {
  GroupError error = WrongTypeError(request.group_id, slot);
  if (request.epoch < kJoinEpoch || slot == nullptr || !slot->group.IsOfConsumers() ||
      !context.options->may_upgrade)
    return error;
  // No group has this generation, so the call only checks the identity.
  const KafkaError identity =
      slot->group.Heartbeat({request.member_id, request.instance_id}, -1, context.time);
  error.code = identity == KafkaError::kFencedInstanceId ? identity : KafkaError::kUnknownMemberId;
  return error;
}

}  // namespace

ConsumerService::ConsumerService(GroupWriter* writer, const GroupCoordinatorOptions* options)
    : writer_(*writer),
      env_(writer->env()),
      classic_limits_(options->limits),
      options_(options->consumers),
      resolver_(env_.loop, env_.pool) {}

const GroupError& ConsumerService::CheckEnabled() {
  return protocol_.ErrorAt(env_.images->image());
}

ConsumerContext ConsumerService::ContextFor(const std::string& group_id) {
  const ImagePtr& image = env_.images->image();
  return {{env_.loop->Now(), env_.loop->clock().WallNow()},
          image,
          writer_.topics_version(),
          TimingsFor(options_, GroupConfigs(*image, group_id), "consumer"),
          writer_.BatchBytesMax(),
          &options_,
          &classic_limits_};
}

void ConsumerService::Call::Reject(GroupError error) {
  HeartbeatResult result;
  result.error = std::move(error);
  done(std::move(result));
}

void ConsumerService::Heartbeat(ConsumerHeartbeat request, TopicFilter may_describe,
                                HeartbeatDone done) {
  if (request.may_omit_member_id && request.epoch == kJoinEpoch && request.member_id.empty())
    request.member_id = Uuid::Generate(*env_.random).ToString();
  Call call{std::move(request), std::move(may_describe), std::move(done)};
  if (GroupError error = CheckHeartbeat(call.request, options_); !error.ok())
    return call.Reject(std::move(error));
  Route(std::move(call));
}

void ConsumerService::Route(Call call) {
  GroupShard* shard = nullptr;
  if (const KafkaError error = writer_.Locate(call.request.group_id, &shard);
      error != KafkaError::kNone)
    return call.Reject({error, ""});
  GroupSlot* const slot = shard->Find(call.request.group_id);
  if (slot != nullptr && slot->managed != nullptr)
    return call.Reject(WrongTypeError(call.request.group_id, slot));
  if (slot != nullptr && slot->consumer_group() != nullptr && !writer_.CanWrite(*shard)) {
    const ConsumerContext context = ContextFor(call.request.group_id);
    return RespondAfterCommit(*slot,
                              HandleWithoutWriting(*slot->consumer_group(), call.request, context),
                              std::move(call.done));
  }
  if (!writer_.CanWrite(*shard) || (slot != nullptr && slot->group.state() == GroupState::kDead))
    return call.Reject({KafkaError::kCoordinatorNotAvailable, ""});
  if (slot != nullptr && slot->IsDowngrading()) {
    return slot->AfterCommit([this, call = std::move(call)](KafkaError error) mutable {
      error == KafkaError::kNone ? Route(std::move(call)) : call.Reject({error, ""});
    });
  }
  const ConsumerGroup* const group = slot == nullptr ? nullptr : slot->consumer_group();
  std::string pattern = call.request.pattern.value_or("");
  if (pattern.empty() || call.is_pattern_checked || call.request.epoch < kJoinEpoch ||
      (group != nullptr && group->patterns().Contains(pattern))) {
    return Serve(*shard, slot, std::move(call));
  }
  call.is_pattern_checked = true;
  resolver_.Check(std::move(pattern),
                  [this, call = std::move(call)](const std::string& reason) mutable {
                    if (reason.empty()) return Route(std::move(call));
                    call.Reject({KafkaError::kInvalidRegularExpression,
                                 "SubscribedTopicRegex is not a valid RE2 expression: " + reason});
                  });
}

void ConsumerService::Serve(GroupShard& shard, GroupSlot* slot, Call call) {
  const ConsumerHeartbeat& request = call.request;
  const ConsumerContext context = ContextFor(request.group_id);
  HeartbeatResult result;
  int32_t epoch_before = 0;
  if (slot != nullptr && slot->consumer != nullptr) {
    epoch_before = slot->consumer_group()->epoch();
    result.error = AcceptHeartbeat(*slot->consumer_group(), request, context);
  } else {
    GroupError error = request.epoch == kJoinEpoch ? Upgrade(shard, request, context)
                                                   : RejectFormerMember(slot, request, context);
    if (!error.ok()) return call.Reject(std::move(error));
    slot = shard.Find(request.group_id);
  }
  if (!result.error.ok()) return RespondAfterCommit(*slot, std::move(result), std::move(call.done));
  ConsumerGroup& group = *slot->consumer_group();
  ConsumerMember* const sender = group.Find(request.member_id);
  if (request.epoch < kJoinEpoch) {
    if (sender != nullptr) sender->last_request = ++last_request_;
    result.member_id = request.member_id;
    result.epoch = request.epoch;
    Settle(shard, *slot, context);
    return RespondAfterCommit(*slot, std::move(result), std::move(call.done));
  }
  const bool resolves =
      MaybeResolve(shard, *slot, sender->pattern, std::move(call.may_describe), context);
  Complete(shard, *slot, *sender, resolves || group.epoch() != epoch_before, context,
           [this, &shard, slot, call = std::move(call)](KafkaError error, ConsumerMember* member,
                                                        const ConsumerContext& now) mutable {
             if (member == nullptr) return call.Reject({error, ""});
             HeartbeatResult completed =
                 CompleteHeartbeat(*slot->consumer_group(), *member, call.request, now);
             Settle(shard, *slot, now);
             if (MUTANT("respond-before-commit")) return call.done(std::move(completed));
             RespondAfterCommit(*slot, std::move(completed), std::move(call.done));
           });
}

// The join is tried on the converted group before that replaces anything.
GroupError ConsumerService::Upgrade(GroupShard& shard, const ConsumerHeartbeat& request,
                                    const ConsumerContext& context) {
  const std::string& id = request.group_id;
  const GroupSlot* const classic = shard.Find(id);
  Group empty(id, &classic_limits_);
  auto upgraded = UpgradeGroup(classic == nullptr ? empty : classic->group, context);
  if (!upgraded.ok()) {
    return {KafkaError::kGroupIdNotFound,
            absl::StrFormat("classic group %s cannot become a consumer group: %s", id,
                            upgraded.status().message())};
  }
  auto consumer = std::make_unique<ConsumerSlot>();
  consumer->group = std::make_unique<ConsumerGroup>(id, std::move(upgraded->snapshot), context);
  if (GroupError error = AcceptHeartbeat(*consumer->group, request, context); !error.ok())
    return error;
  if (classic != nullptr) consumer->listing = classic->Listing();
  consumer->writes.Add(std::move(upgraded->records));
  GroupSlot& slot = shard.FindOrAdd(id);
  slot.consumer = std::move(consumer);
  GroupOutput interrupted = std::exchange(slot.group, std::move(empty)).Interrupt();
  for (auto& [ticket, result] : interrupted.joins)
    RespondAfterCommit(slot, std::move(result), std::move(shard.joins.extract(ticket).mapped()));
  for (auto& [ticket, result] : interrupted.syncs)
    RespondAfterCommit(slot, std::move(result), std::move(shard.syncs.extract(ticket).mapped()));
  return {};
}

void ConsumerService::JoinClassic(GroupShard& shard, GroupSlot& slot, const JoinRequest& request,
                                  const std::string& member_id, JoinDone done) {
  const ConsumerContext context = ContextFor(request.group_id);
  ConsumerGroup& group = *slot.consumer_group();
  JoinResult rejected;
  rejected.error = writer_.CanWrite(shard) ? AcceptClassicJoin(group, request, member_id, context)
                                           : KafkaError::kCoordinatorNotAvailable;
  rejected.member_id =
      rejected.error == KafkaError::kMemberIdRequired ? member_id : request.member_id;
  if (rejected.error != KafkaError::kNone)
    return RespondAfterCommit(slot, std::move(rejected), std::move(done));
  Complete(shard, slot, *group.Find(member_id), true, context,
           [this, &shard, &slot, rejected, done = std::move(done)](
               KafkaError error, ConsumerMember* member, const ConsumerContext& now) mutable {
             rejected.error = error;
             if (member == nullptr) return done(std::move(rejected));
             JoinResult result = CompleteClassicJoin(*slot.consumer_group(), *member, now);
             Settle(shard, slot, now);
             RespondAfterCommit(slot, std::move(result), std::move(done));
           });
}

void ConsumerService::Complete(GroupShard& shard, GroupSlot& slot, ConsumerMember& member,
                               bool wants_target, const ConsumerContext& context,
                               Completion completion) {
  member.last_request = ++last_request_;
  wants_target |= MaybeAssign(shard, slot, context);
  if (!wants_target || !slot.consumer_group()->IsComputing())
    return completion(KafkaError::kNone, &member, context);
  slot.consumer->awaiting_target.emplace_back(
      [this, &slot, watch = slot.consumer->guard.watch(), id = member.id, request = last_request_,
       completion = std::move(completion)](KafkaError error) mutable {
        if (error != KafkaError::kNone) return completion(error, nullptr, {});
        ConsumerGroup* const group = watch.gone() ? nullptr : slot.consumer_group();
        ConsumerMember* const same = group == nullptr ? nullptr : group->Find(id);
        // What the request reported may be outdated, so the client must send it again.
        if (same == nullptr || same->last_request != request)
          return completion(KafkaError::kCoordinatorLoadInProgress, nullptr, {});
        completion(error, same, ContextFor(group->id()));
      });
  Settle(shard, slot, context);
}

void ConsumerService::Describe(const std::string& group_id,
                               absl::AnyInvocable<void(ConsumerGroupDescription)> done) {
  ConsumerGroupDescription description;
  GroupShard* shard = nullptr;
  description.error.code =
      group_id.empty() ? KafkaError::kInvalidGroupId : writer_.Locate(group_id, &shard);
  if (!description.error.ok()) return done(std::move(description));
  GroupSlot* const slot = shard->Find(group_id);
  description.error = WrongTypeError(group_id, slot);
  if (slot == nullptr) return done(std::move(description));
  if (const ConsumerGroup* group = slot->consumer_group())
    description = DescriptionOf(*group, options_);
  RespondAfterCommit(*slot, std::move(description), std::move(done));
}

bool ConsumerService::MaybeResolve(GroupShard& shard, GroupSlot& slot, const PatternUse& use,
                                   TopicFilter may_describe, const ConsumerContext& context) {
  if (!slot.consumer_group()->patterns().MaybeStart(use, context)) return false;
  resolver_.Resolve(use.pattern, context.image, std::move(may_describe),
                    slot.consumer->guard.Wrap([this, &shard, &slot, use](PatternMatches matches) {
                      if (slot.IsDowngrading()) return;
                      const ConsumerContext now = ContextFor(slot.group.id());
                      slot.consumer_group()->SetMatches(use, std::move(matches), now);
                      Settle(shard, slot, now);
                      if (!slot.IsDowngrading() && !slot.consumer_group()->IsComputing())
                        WakeAll(std::exchange(slot.consumer->awaiting_target, {}),
                                KafkaError::kNone);
                    }));
  return true;
}

bool ConsumerService::MaybeAssign(GroupShard& shard, GroupSlot& slot,
                                  const ConsumerContext& context) {
  if (!writer_.CanWrite(shard)) return false;
  std::optional<AssignmentJob> due = slot.consumer_group()->MaybeStartJob(context);
  if (!due) return false;
  auto work = [job = *std::move(due)]() mutable { return ComputeAssignment(std::move(job)); };
  auto done = slot.consumer->guard.Wrap([this, &shard, &slot](AssignmentResult result) {
    OnAssigned(shard, slot, std::move(result));
  });
  writer_.RunJob(options_.offload_assignor, std::move(work), std::move(done));
  return true;
}

void ConsumerService::OnAssigned(GroupShard& shard, GroupSlot& slot, AssignmentResult result) {
  if (slot.IsDowngrading()) return;
  LOG_IF(ERROR, result.is_too_large) << "group " << slot.group.id()
                                     << " gets no new assignment, because one member's share is "
                                        "too large: add members, or raise max.message.bytes of "
                                     << kOffsetsTopic;
  const ConsumerContext context = ContextFor(slot.group.id());
  slot.consumer_group()->FinishJob(std::move(result), context);
  std::vector<GroupWaiter> waiters = std::exchange(slot.consumer->awaiting_target, {});
  Settle(shard, slot, context);
  WakeAll(std::move(waiters), KafkaError::kNone);
}

void ConsumerService::Settle(GroupShard& shard, GroupSlot& slot, const ConsumerContext& context) {
  ConsumerGroup& group = *slot.consumer_group();
  ConsumerOutput output = group.TakeOutput();
  const bool has_changed = !output.units.empty();
  writer_.Take(slot, std::move(output));
  if (has_changed && !group.members().empty() && MaybeDowngrade(shard, slot, context)) return;
  MaybeAssign(shard, slot, context);
  writer_.MaybeAppend(shard, slot);
  shard.Rearm(slot);
}

bool ConsumerService::MaybeDowngrade(GroupShard& shard, GroupSlot& slot,
                                     const ConsumerContext& context) {
  ConsumerSlot& consumer = *slot.consumer;
  auto downgraded = DowngradeGroup(*consumer.group, context);
  if (!downgraded || !writer_.CanWrite(shard)) return false;
  slot.group = Group(consumer.group->id(), &classic_limits_, downgraded->snapshot, context.time);
  consumer.group.reset();
  consumer.writes.Add(std::move(downgraded->records));
  for (GroupWaiter& waiter : std::exchange(consumer.awaiting_target, {}))
    consumer.writes.Wait(std::move(waiter));
  writer_.MaybeAppend(shard, slot);
  return true;
}

}  // namespace quorate
