#include "broker/group/consumer_group.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {

ConsumerGroup::ConsumerGroup(std::string id, ConsumerGroupSnapshot snapshot,
                             const ConsumerContext& context)
    : id_(std::move(id)),
      group_(snapshot.group.value_or(GroupEpoch())),
      target_(snapshot.target),
      next_job_(context.time.now) {
  for (auto& [member_id, stored] : snapshot.members) {
    if (stored.profile == nullptr) continue;
    ConsumerMember& member = members_[member_id];
    member.id = member_id;
    member.target = std::move(stored.target);
    member.progress = std::move(stored.progress);
    member.subscribed_epoch = group_.epoch;
    member.pattern.pattern = stored.profile->pattern;
    patterns_.Add(member.pattern, snapshot.patterns[member.pattern.pattern]);
    SetProfile(member, std::move(stored.profile));
    CountHolder(member.progress, 1);
    RenewSession(member, context);
    if (!member.progress.revoking.empty())
      AwaitStep(member, GroupEvent::Kind::kNotRevoked, context);
  }
}

ConsumerMember* ConsumerGroup::Find(std::string_view member_id) {
  const auto it = members_.find(member_id);
  return it == members_.end() ? nullptr : &it->second;
}

ConsumerMember* ConsumerGroup::FindStatic(const std::optional<std::string>& instance_id) {
  const auto it = instance_id ? static_ids_.find(*instance_id) : static_ids_.end();
  return it == static_ids_.end() ? nullptr : Find(it->second);
}

ConsumerMember& ConsumerGroup::Update(const std::string& member_id, MemberProfile profile,
                                      const std::string& principal) {
  ConsumerMember* const predecessor = FindStatic(profile.instance_id);
  const bool replaces = predecessor != nullptr && predecessor->id != member_id;
  ConsumerMember& member = replaces ? Rename(*predecessor, member_id) : members_[member_id];
  member.id = member_id;
  const std::shared_ptr<const MemberProfile> before = member.profile;
  const bool resubscribes = before == nullptr ? !profile.topics.empty() || !profile.pattern.empty()
                                              : before->topics != profile.topics ||
                                                    before->pattern != profile.pattern ||
                                                    before->assignor != profile.assignor;
  const bool matches_differ = SetPattern(member, {profile.pattern, principal});
  std::vector<LogRecord> unit;
  if (before == nullptr || *before != profile) {
    unit.push_back(ProfileRecord(id_, member_id, &profile));
    SetProfile(member, std::make_shared<const MemberProfile>(std::move(profile)));
  }
  if (before != nullptr && !before->pattern.empty() && !patterns_.Contains(before->pattern))
    unit.push_back(PatternRecord(id_, before->pattern, nullptr));
  if (resubscribes || matches_differ) {
    unit.push_back(RaiseEpoch());
    member.subscribed_epoch = group_.epoch;
    Note(before == nullptr ? GroupEvent::Kind::kJoined : GroupEvent::Kind::kAskedAgain, &member);
  }
  if (!unit.empty()) output_.units.push_back(std::move(unit));
  return member;
}

ConsumerMember& ConsumerGroup::Rename(ConsumerMember& member, const std::string& new_id) {
  std::vector<LogRecord>& unit = output_.units.emplace_back();
  AddMemberRecords(id_, member.id, nullptr, &unit);
  auto node = members_.extract(member.id);
  node.key() = new_id;
  const auto inserted = members_.insert(std::move(node));
  QCHECK(inserted.inserted);
  ConsumerMember& renamed = inserted.position->second;
  renamed.id = new_id;
  renamed.progress.epoch = renamed.progress.previous_epoch = kJoinEpoch;
  renamed.step_deadline = MonoTime::Max();
  SetProfile(renamed, renamed.profile);
  AddMemberRecords(id_, new_id, &renamed, &unit);
  if (job_ == Job::kRunning) job_ = Job::kObsolete;
  return renamed;
}

void ConsumerGroup::Remove(ConsumerMember& member, GroupEvent::Kind why,
                           const ConsumerContext& context) {
  auto node = members_.extract(member.id);
  ConsumerMember& removed = node.mapped();
  Note(why, &removed);
  std::vector<LogRecord>& unit = output_.units.emplace_back();
  AddMemberRecords(id_, removed.id, nullptr, &unit);
  patterns_.Remove(removed.pattern);
  const std::string& pattern = removed.pattern.pattern;
  if (!pattern.empty() && !patterns_.Contains(pattern))
    unit.push_back(PatternRecord(id_, pattern, nullptr));
  CountHolder(removed.progress, -1);
  SetProfile(removed, nullptr);
  if (members_.empty()) group_.topics_hash = 0;
  unit.push_back(RaiseEpoch());
  if (!members_.empty()) return;
  // The retention of the offsets starts now, and the next member need not wait for its target.
  target_ = {group_.epoch, context.time.wall};
  unit.push_back(TargetEpochRecord(id_, &target_));
  next_job_ = context.time.now;
  holders_.rehash(0);
  if (job_ == Job::kRunning) job_ = Job::kObsolete;
}

void ConsumerGroup::Suspend(ConsumerMember& member) {
  MemberProgress progress;
  progress.epoch = progress.previous_epoch = kStaticLeaveEpoch;
  progress.assigned = member.progress.assigned;
  SetProgress(member, std::move(progress));
  member.step_deadline = MonoTime::Max();
}

void ConsumerGroup::Advance(ConsumerMember& member, const std::optional<PartitionSet>& owned,
                            const ConsumerContext& context) {
  const MemberProgress& now = member.progress;
  const bool is_target_outdated = member.subscribed_epoch > target_.epoch;
  if (now.state == MemberProgress::State::kStable && now.epoch == target_.epoch &&
      !is_target_outdated)
    return;
  PartitionSet subscribed;
  if (is_target_outdated) subscribed = SubscribedPartOfTarget(member, *context.image);
  MemberProgress next =
      Reconcile(now, target_.epoch, is_target_outdated ? subscribed : *member.target, owned,
                [&](const TopicPartition& id) {
                  return IsFree(id) || MUTANT("hand-over-before-revocation");
                });
  if (next.revoking != now.revoking) member.step_deadline = MonoTime::Max();
  if (!next.revoking.empty()) AwaitStep(member, GroupEvent::Kind::kNotRevoked, context);
  SetProgress(member, std::move(next));
}

PartitionSet ConsumerGroup::SubscribedPartOfTarget(const ConsumerMember& member,
                                                   const MetadataImage& image) const {
  PartitionSet target = *member.target;
  const auto matches = patterns_.Find(member.pattern);
  if (!member.pattern.pattern.empty() && matches == nullptr) return target;
  std::erase_if(target, [&](const TopicPartition& id) {
    const TopicImage* const topic = image.FindTopic(id.topic_id);
    if (topic == nullptr) return true;
    if (std::ranges::binary_search(member.profile->topics, topic->name)) return false;
    return matches == nullptr || !std::ranges::binary_search(matches->topics, topic->name);
  });
  return target;
}

void ConsumerGroup::SetProfile(ConsumerMember& member,
                               std::shared_ptr<const MemberProfile> profile) {
  if (const MemberProfile* before = member.profile.get()) {
    if (before->is_classic()) --classic_members_;
    if (before->instance_id) static_ids_.erase(*before->instance_id);
  }
  if (const MemberProfile* after = profile.get()) {
    if (after->is_classic()) ++classic_members_;
    if (after->instance_id) static_ids_[*after->instance_id] = member.id;
  }
  member.profile = std::move(profile);
}

bool ConsumerGroup::SetPattern(ConsumerMember& member, PatternUse use) {
  if (use == member.pattern) return false;
  const auto before = patterns_.Find(member.pattern);
  patterns_.Add(use, use.pattern == member.pattern.pattern ? before : nullptr);
  patterns_.Remove(std::exchange(member.pattern, std::move(use)));
  return !SelectSameTopics(before, patterns_.Find(member.pattern));
}

void ConsumerGroup::SetProgress(ConsumerMember& member, MemberProgress progress) {
  if (progress == member.progress) return;
  if (progress.assigned != member.progress.assigned) member.knows_assignment = false;
  CountHolder(progress, 1);
  CountHolder(member.progress, -1);
  member.progress = std::move(progress);
  Write(ProgressRecord(id_, member.id, &member.progress));
}

void ConsumerGroup::CountHolder(const MemberProgress& progress, int change) {
  for (const auto* list : {&progress.assigned, &progress.revoking}) {
    for (const HeldPartition& held : *list) {
      const auto it = holders_.try_emplace(held.id).first;
      it->second += change;
      QCHECK_GE(it->second, 0);
      if (it->second == 0) holders_.erase(it);
    }
  }
}

LogRecord ConsumerGroup::RaiseEpoch() {
  ++group_.epoch;
  return GroupEpochRecord(id_, &group_);
}

void ConsumerGroup::Note(GroupEvent::Kind kind, const ConsumerMember* member) {
  GroupEvent& event = output_.events.emplace_back();
  event.group = id_;
  event.kind = kind;
  event.generation = group_.epoch;
  event.members = members_.size();
  if (member == nullptr) return;
  event.member_id = member->id;
  event.client_id = member->profile->client_id;
  event.client_host = member->profile->client_host;
}

void ConsumerGroup::RenewSession(ConsumerMember& member, const ConsumerContext& context) {
  const MemberProfile& profile = *member.profile;
  member.session_deadline =
      context.time.now +
      (profile.is_classic() ? profile.classic_session_timeout : context.timings.session_timeout);
  next_deadline_ = std::min(next_deadline_, member.session_deadline);
}

void ConsumerGroup::AwaitStep(ConsumerMember& member, GroupEvent::Kind if_missed,
                              const ConsumerContext& context) {
  if (member.step_deadline != MonoTime::Max()) return;
  member.missed_step = if_missed;
  member.step_since = context.time.wall;
  member.step_deadline = context.time.now + member.profile->rebalance_timeout;
  next_deadline_ = std::min(next_deadline_, member.step_deadline);
}

void ConsumerGroup::Tick(const ConsumerContext& context) {
  // Bounds one turn of the loop when many sessions end together, as they do after a load.
  int removals_left = 100;
  next_deadline_ = MonoTime::Max();
  for (auto it = members_.begin(); it != members_.end();) {
    ConsumerMember& member = (it++)->second;
    const MonoTime deadline = std::min(member.session_deadline, member.step_deadline);
    if (deadline > context.time.now || removals_left == 0) {
      next_deadline_ = std::min(next_deadline_, std::max(deadline, context.time.now + Millis(1)));
      continue;
    }
    --removals_left;
    const auto expired = member.progress.epoch == kStaticLeaveEpoch ? GroupEvent::Kind::kLeft
                                                                    : GroupEvent::Kind::kSilent;
    Remove(member, deadline == member.session_deadline ? expired : member.missed_step, context);
  }
}

std::string ConsumerGroup::Assignor(const ConsumerGroupOptions& options) const {
  return *std::ranges::max_element(options.assignors, {}, [this](const std::string& name) {
    return std::ranges::count_if(
        members_, [&name](const auto& entry) { return entry.second.profile->assignor == name; });
  });
}

std::optional<AssignmentJob> ConsumerGroup::MaybeStartJob(const ConsumerContext& context) {
  const bool is_outdated = group_.epoch > target_.epoch;
  if (!is_outdated && topics_version_ == context.topics_version) return std::nullopt;
  if (members_.empty() || IsComputing()) return std::nullopt;
  if (context.time.now < next_job_) {
    next_deadline_ = std::min(next_deadline_, next_job_);
    return std::nullopt;
  }
  job_ = Job::kRunning;
  topics_version_ = context.topics_version;
  AssignmentJob job{
      id_, group_, is_outdated, Assignor(*context.options), context.image, context.batch_bytes_max,
      {}};
  job.members.reserve(members_.size());
  for (const auto& [id, member] : members_)
    job.members.push_back({id, member.profile, member.target, patterns_.Find(member.pattern)});
  return job;
}

void ConsumerGroup::FinishJob(AssignmentResult result, const ConsumerContext& context) {
  constexpr Micros kOversizeRetry = std::chrono::seconds(10);
  QCHECK(job_ != Job::kNone);
  if (std::exchange(job_, Job::kNone) == Job::kObsolete || result.is_too_large) {
    if (result.is_too_large) next_job_ = context.time.now + kOversizeRetry;
    topics_version_ = 0;
    return;
  }
  const bool topics_changed = result.group.topics_hash != group_.topics_hash;
  if (result.group.epoch <= target_.epoch) {
    // The job only checked the topics. If the epoch has risen meanwhile, another job follows.
    if (!topics_changed || group_.epoch != result.group.epoch) return;
    group_.epoch = result.group.epoch = target_.epoch + 1;
  }
  group_.topics_hash = result.group.topics_hash;
  if (topics_changed) Write(GroupEpochRecord(id_, &group_));
  // The target's epoch comes last, so a coordinator that loads only a part computes it again.
  for (AssignmentResult::Change& change : result.changes) {
    ConsumerMember* const member = Find(change.member_id);
    if (member == nullptr) continue;
    member->target = std::move(change.target);
    Write(std::move(change.record));
  }
  target_ = {result.group.epoch, context.time.wall};
  Write(TargetEpochRecord(id_, &target_));
  next_job_ = context.time.now + context.timings.assignment_interval;
  Note(GroupEvent::Kind::kRebalanced, nullptr);
}

void ConsumerGroup::SetMatches(const PatternUse& use, PatternMatches matches,
                               const ConsumerContext& context) {
  const auto shared = std::make_shared<const PatternMatches>(std::move(matches));
  if (!patterns_.Resolve(use, shared)) return;
  // No job may have seen the epoch under which the topics change.
  if (group_.epoch <= target_.epoch || job_ != Job::kNone) Write(RaiseEpoch());
  LogRecord record = PatternRecord(id_, use.pattern, shared.get());
  // Without the record, the next coordinator resolves the pattern before it uses it.
  if (BatchBytesOf(record) > context.batch_bytes_max) record.value.reset();
  Write(std::move(record));
}

}  // namespace quorate
