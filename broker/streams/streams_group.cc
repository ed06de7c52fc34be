#include "broker/streams/streams_group.h"

#include <algorithm>

#include "base/check.h"
#include "base/fault_point.h"
#include "broker/streams/sticky_assignor.h"
#include "metadata/config/group_config.h"

namespace quorate {

void StreamsGroup::Start(const ManagedContext& context) {
  std::erase_if(members_,
                [this](const auto& entry) { return !entry.second.has_profile || !topology_; });
  target_.epoch = std::max(target_.epoch, 1);
  for (auto& [id, member] : members_) {
    member.id = id;
    RenewSession(member, context);
    SetProgress(member, std::exchange(member.progress, {}), context);
  }
  FollowCluster(/*can_write=*/false, context);
}

StreamsMember* StreamsGroup::FindStatic(const std::optional<std::string>& instance_id) {
  if (!instance_id) return nullptr;
  for (auto& [id, member] : members_) {
    if (member.profile.instance_id == instance_id) return &member;
  }
  return nullptr;
}

StreamsMember& StreamsGroup::Add(const std::string& id,
                                 const kafka::StreamsGroupMemberMetadataValue& profile,
                                 const ManagedContext& context) {
  if (members_.empty()) {
    delayed_until_ = next_job_ =
        context.time.now +
        GroupConfigs(*context.image, id_)
            .Duration(kStreamsInitialDelay, options_.initial_delay, Micros(0), Micros::max());
  }
  StreamsMember* const predecessor = FindStatic(profile.instance_id);
  StreamsMember& member = members_[id];
  member.id = id;
  if (predecessor == nullptr) return member;
  std::vector<LogRecord> unit = TombstonesFor(RecordsOf(*predecessor));
  member.profile = predecessor->profile;
  member.has_profile = true;
  member.target = predecessor->target;
  MemberProgress progress;
  progress.assigned = predecessor->progress.assigned;
  SetHolder(*predecessor, false);
  members_.extract(predecessor->id);
  SetProgress(member, std::move(progress), context);
  for (LogRecord& record : RecordsOf(member)) unit.push_back(std::move(record));
  // A running job has the former id, so another one must follow.
  is_computing_ ? RaiseEpoch(std::move(unit), context) : Write(std::move(unit));
  return member;
}

void StreamsGroup::Remove(StreamsMember& member, GroupEvent::Kind why,
                          const ManagedContext& context) {
  std::vector<LogRecord> unit = TombstonesFor(RecordsOf(member));
  SetHolder(member, false);
  if (member.profile.user_endpoint) OnEndpointsChanged();
  const auto removed = members_.extract(member.id);
  if (members_.empty()) shutdown_by_.reset();
  RaiseEpoch(std::move(unit), context);
  Note(why, &removed.mapped());
}

bool StreamsGroup::IsFreeFor(const StreamsMember& member, const TopicPartition& task) const {
  for (const TaskRole role : {TaskRole::kActive, TaskRole::kStandby}) {
    const auto found = holders_.find(InRole(task, role));
    if (found == holders_.end()) continue;
    const bool is_exclusive = role == TaskRole::kActive && RoleOf(task) == TaskRole::kActive;
    // The member itself gets new tasks only after all of its revocations.
    for (const StreamsMember* holder : found->second) {
      if (holder != &member &&
          (is_exclusive || holder->profile.process_id == member.profile.process_id))
        return false;
    }
  }
  return true;
}

void StreamsGroup::Advance(StreamsMember& member, const std::optional<PartitionSet>& owned,
                           const ManagedContext& context) {
  const MemberProgress& now = member.progress;
  if (now.state == MemberProgress::State::kStable && now.epoch == target_.epoch) return;
  MemberProgress next =
      Reconcile(now, target_.epoch, member.target, owned, [&](const TopicPartition& task) {
        return IsFreeFor(member, task) || MUTANT("activate-before-release");
      });
  if (next == now) return;
  SetProgress(member, std::move(next), context);
  Write({ProgressRecordOf(member)});
}

void StreamsGroup::SetProgress(StreamsMember& member, MemberProgress progress,
                               const ManagedContext& context) {
  if (progress.assigned != member.progress.assigned) {
    member.knows_assignment = false;
    if (member.profile.user_endpoint) OnEndpointsChanged();
  }
  if (progress.revoking != member.progress.revoking) {
    member.revocation_deadline =
        progress.revoking.empty()
            ? MonoTime::Max()
            : context.time.now + Millis(std::max(member.profile.rebalance_timeout_ms, 0));
    WakeAt(member.revocation_deadline);
  }
  SetHolder(member, false);
  member.progress = std::move(progress);
  SetHolder(member, true);
}

void StreamsGroup::SetHolder(const StreamsMember& member, bool holds) {
  for (const auto* list : {&member.progress.assigned, &member.progress.revoking}) {
    for (const HeldPartition& held : *list) {
      std::vector<const StreamsMember*>& holders = holders_[held.id];
      if (holds) {
        holders.push_back(&member);
        continue;
      }
      const auto found = std::ranges::find(holders, &member);
      QCHECK(found != holders.end());
      holders.erase(found);
      if (holders.empty()) holders_.erase(held.id);
    }
  }
}

void StreamsGroup::OnEndpointsChanged() {
  endpoints_epoch_ = (endpoints_epoch_ % INT32_MAX) + 1;
  for (auto& [id, member] : members_) member.knows_endpoints = false;
}

void StreamsGroup::Tick(const ManagedContext& context) {
  int removals_left = kMaxRemovalsPerTick;
  next_deadline_ = MonoTime::Max();
  for (auto it = members_.begin(); it != members_.end();) {
    StreamsMember& member = (it++)->second;
    const MonoTime deadline = std::min(member.session_deadline, member.revocation_deadline);
    if (deadline > context.time.now || removals_left-- <= 0) {
      WakeAt(std::max(deadline, context.time.now + Millis(1)));
      continue;
    }
    const auto expired = member.progress.epoch == kStaticLeaveEpoch ? GroupEvent::Kind::kLeft
                                                                    : GroupEvent::Kind::kSilent;
    Remove(member, deadline == member.session_deadline ? expired : GroupEvent::Kind::kNotRevoked,
           context);
  }
}

void StreamsGroup::FollowCluster(bool can_write, const ManagedContext& context) {
  if (!topology_) return;
  if (std::exchange(planned_for_, context.topics_version) != context.topics_version)
    plan_ = PlanTopology(*topology_, *context.image);
  const auto standbys = static_cast<int32_t>(
      GroupConfigs(*context.image, id_)
          .Number(kStreamsStandbys, options_.standby_replicas, 0, options_.max_standby_replicas));
  if (!can_write || members_.empty() ||
      (plan_.topics_hash == group_.topics_hash && standbys == standby_replicas_))
    return;
  group_.topics_hash = plan_.topics_hash;
  standby_replicas_ = standbys;
  // No job has seen the present epoch if it is still waiting for one.
  group_.epoch > target_.epoch && !is_computing_ ? Write({EpochRecord()}) : RaiseEpoch({}, context);
}

std::optional<ManagedGroup::Job> StreamsGroup::MaybeStartJob(const ManagedContext& context) {
  FollowCluster(/*can_write=*/true, context);
  if (!MayStartJob(context)) return std::nullopt;
  StickyInput input;
  input.standby_replicas = standby_replicas_;
  for (const Topology::Subtopology& subtopology : topology_->subtopologies) {
    const int32_t count = plan_.obstacle ? 0 : plan_.tasks.at(subtopology.subtopology_id);
    for (int32_t index = 0; index < count; ++index) {
      input.tasks.push_back(names_.TaskOf(subtopology.subtopology_id, index, TaskRole::kActive));
      if (!subtopology.state_changelog_topics.empty()) input.stateful.push_back(input.tasks.back());
    }
  }
  input.tasks = SortedSet(std::move(input.tasks));
  input.stateful = SortedSet(std::move(input.stateful));
  std::vector<std::string> ids;
  for (const auto& [id, member] : members_) {
    ids.push_back(id);
    input.members.push_back({member.profile.process_id, member.target});
  }
  return [this, epoch = group_.epoch, ids = std::move(ids),
          input = std::move(input)]() mutable -> JobResult {
    return [this, epoch, ids = std::move(ids),
            targets = AssignSticky(input)](const ManagedContext& now) mutable {
      TakeTargets(epoch, ids, std::move(targets), now, &members_,
                  [this](const StreamsMember& member) { return TargetRecordOf(member); });
    };
  };
}

}  // namespace quorate
