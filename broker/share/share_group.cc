#include "broker/share/share_group.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "broker/share/simple_assignor.h"
#include "metadata/config/config_text.h"

namespace quorate {

using kafka::KafkaError;

namespace {

// The lowest state epoch, so that the start of an added partition replaces no existing state.
constexpr int32_t kAddedStateEpoch = 1;

}  // namespace

bool HasSucceeded(const StateCall& call, const StateResult& result) {
  return result.error == KafkaError::kNone || (result.error == KafkaError::kFencedStateEpoch &&
                                               call.state.state_epoch == kAddedStateEpoch);
}

GroupError CheckShareHeartbeat(const ConsumerHeartbeat& request) {
  const auto invalid = [](const char* why) { return GroupError{KafkaError::kInvalidRequest, why}; };
  if (!IsValidShareMemberId(request.member_id))
    return invalid("MemberId must have from 1 to 36 characters");
  if (TrimBlanks(request.group_id).empty()) return invalid("GroupId must not be empty");
  if (request.rack && TrimBlanks(*request.rack).empty()) return invalid("RackId must not be empty");
  if (request.epoch < kLeaveEpoch) return invalid("MemberEpoch must be at least -1");
  if (request.epoch == kJoinEpoch && request.topics.value_or(TopicNames()).empty())
    return invalid("SubscribedTopicNames is required in a join");
  return {};
}

void ShareGroup::Start(const ManagedContext& context) {
  std::erase_if(members_, [](const auto& entry) { return !entry.second.has_profile; });
  target_.epoch = std::max(target_.epoch, 1);
  for (auto& [id, member] : members_) {
    member.id = id;
    RenewSession(member, context);
  }
}

ShareGroupDescription ShareGroup::Describe() const {
  ShareGroupDescription out{{}, std::string(State()), group_.epoch, target_.epoch, {}, {}};
  for (const auto& [id, member] : members_) out.members.push_back(member);
  for (const auto& [id, topic] : topics_.all()) {
    for (const TopicPartition& one : topics_.Assignable(id)) out.initialized.push_back(one);
  }
  return out;
}

GroupError ShareGroup::Accept(const ConsumerHeartbeat& request, uint64_t number, bool can_write,
                              const ManagedContext& context) {
  GroupError error = Update(request, can_write, context);
  if (error.ok() && request.epoch != kLeaveEpoch)
    members_.at(request.member_id).last_request = number;
  return error;
}

HeartbeatResult ShareGroup::Complete(const ConsumerHeartbeat& request, uint64_t number,
                                     bool can_write, const ManagedContext& context) {
  HeartbeatResult result;
  result.member_id = request.member_id;
  result.epoch = request.epoch;
  if (request.epoch == kLeaveEpoch) return result;
  const auto found = members_.find(request.member_id);
  if (found == members_.end() || found->second.last_request != number) {
    result.error.code = KafkaError::kCoordinatorLoadInProgress;
    return result;
  }
  ShareMember& member = found->second;
  // A lost response is repeated as it was, so that several losses fence no member.
  const bool is_repeated = request.epoch != kJoinEpoch && request.epoch != member.progress.epoch;
  if (can_write && !is_repeated) Advance(member, *context.image);
  result.epoch = member.progress.epoch;
  result.interval = IntervalFor(
      can_write && (result.epoch < group_.epoch || AwaitsState(member, *context.image)), context);
  if (!std::exchange(member.knows_assignment, true) || request.topics || is_repeated)
    result.assignment = IdsOf(member.progress.assigned);
  return result;
}

GroupError ShareGroup::Update(const ConsumerHeartbeat& request, bool can_write,
                              const ManagedContext& context) {
  const auto found = members_.find(request.member_id);
  const bool is_new = found == members_.end();
  if (is_new && request.epoch != kJoinEpoch)
    return {KafkaError::kUnknownMemberId, request.member_id + " is not a member of group " + id_};
  if (is_new && members_.size() >= max_size_) {
    return {KafkaError::kGroupMaxSizeReached,
            absl::StrFormat("the group is full: group.share.max.size is %d", max_size_)};
  }
  if (request.epoch <= kJoinEpoch && !can_write) return {KafkaError::kCoordinatorNotAvailable};
  if (request.epoch == kLeaveEpoch) {
    Remove(found->second, GroupEvent::Kind::kLeft, context);
    return {};
  }
  if (!is_new) {
    const MemberProgress& progress = found->second.progress;
    if (request.epoch != kJoinEpoch && request.epoch != progress.epoch &&
        request.epoch != progress.previous_epoch) {
      return {KafkaError::kFencedMemberEpoch,
              absl::StrFormat("the member's epoch is %d, not %d: it must join again",
                              progress.epoch, request.epoch)};
    }
    RenewSession(found->second, context);
    if (!request.topics && !request.rack) return {};
  }
  ShareMember updated = is_new ? ShareMember() : found->second;
  updated.id = request.member_id;
  updated.has_profile = true;
  updated.client_id = request.client_id;
  updated.client_host = request.client_host;
  if (request.rack) updated.rack = request.rack;
  if (request.topics) updated.topics = *request.topics;
  LogRecord profile = ProfileRecordOf(updated);
  if (!is_new && profile == ProfileRecordOf(found->second)) return {};
  if (!can_write) return {KafkaError::kCoordinatorNotAvailable};
  if (BatchBytesOf(profile) > context.batch_bytes_max / 2) {
    return {KafkaError::kInvalidRequest,
            "SubscribedTopicNames takes more than half of max.message.bytes of __consumer_offsets"};
  }
  const bool resubscribes = is_new || updated.topics != found->second.topics;
  ShareMember& member = members_[request.member_id] = std::move(updated);
  RenewSession(member, context);
  if (!resubscribes) {
    Write({std::move(profile)});
    return {};
  }
  initialized_for_ = hashed_for_ = 0;
  RaiseEpoch({std::move(profile)}, context);
  Note(is_new ? GroupEvent::Kind::kJoined : GroupEvent::Kind::kAskedAgain, &member);
  return {};
}

bool ShareGroup::AwaitsState(const ShareMember& member, const MetadataImage& image) const {
  return std::ranges::any_of(member.topics, [&](const std::string& name) {
    const TopicImage* const topic = image.FindTopicByName(name);
    if (topic == nullptr) return false;
    const auto known = topics_.all().find(topic->id);
    return known == topics_.all().end() ||
           known->second.initialized.size() < topic->partitions.size();
  });
}

void ShareGroup::Advance(ShareMember& member, const MetadataImage& image) {
  MemberProgress& progress = member.progress;
  if (progress.epoch == target_.epoch && target_.epoch == group_.epoch) return;
  std::vector<HeldPartition> assigned;
  for (const TopicPartition& id : member.target) {
    // The target may be older than the subscription.
    const TopicImage* const topic = image.FindTopic(id.topic_id);
    if (topic != nullptr && std::ranges::binary_search(member.topics, topic->name))
      assigned.push_back({id});
  }
  if (assigned == progress.assigned && progress.epoch == target_.epoch) return;
  member.knows_assignment &= assigned == progress.assigned;
  progress.assigned = std::move(assigned);
  if (progress.epoch != target_.epoch)
    progress.previous_epoch = std::exchange(progress.epoch, target_.epoch);
  Write({ProgressRecordOf(member)});
}

void ShareGroup::Remove(ShareMember& member, GroupEvent::Kind why, const ManagedContext& context) {
  std::vector<LogRecord> unit = TombstonesFor(RecordsOf(member));
  const auto removed = members_.extract(member.id);
  hashed_for_ = 0;
  RaiseEpoch(std::move(unit), context);
  Note(why, &removed.mapped());
}

void ShareGroup::Tick(const ManagedContext& context) {
  int removals_left = kMaxRemovalsPerTick;
  next_deadline_ = MonoTime::Max();
  for (auto it = members_.begin(); it != members_.end();) {
    ShareMember& member = (it++)->second;
    if (member.session_deadline <= context.time.now && removals_left-- > 0) {
      Remove(member, GroupEvent::Kind::kSilent, context);
    } else {
      WakeAt(std::max(member.session_deadline, context.time.now + Millis(1)));
    }
  }
}

std::set<std::string> ShareGroup::SubscribedTopics() const {
  std::set<std::string> topics;
  for (const auto& [id, member] : members_)
    topics.insert(member.topics.begin(), member.topics.end());
  return topics;
}

std::vector<StateCall> ShareGroup::DueCalls(Micros check_interval, const ManagedContext& context) {
  const bool checks = context.time.now >= next_check_;
  if (members_.empty() || (!checks && initialized_for_ == context.topics_version)) return {};
  if (context.time.now < next_calls_) {
    WakeAt(next_calls_);
    return {};
  }
  std::vector<StateCall> calls = DeleteCalls({}, context);
  if (!calls.empty()) return calls;
  initialized_for_ = context.topics_version;
  if (checks) next_check_ = context.time.now + check_interval;
  bool has_changed = checks && topics_.ForgetLost(*context.image);
  for (const std::string& name : SubscribedTopics()) {
    const TopicImage* const topic = context.image->FindTopicByName(name);
    if (topic == nullptr) continue;
    const bool is_known = topics_.all().contains(topic->id);
    for (const auto& [index, state] : topic->partitions) {
      if (!is_known) has_changed |= topics_.Expect(*topic, index.value());
      const bool is_new = !topics_.IsInitialized({topic->id, index});
      if (!is_new && !checks) continue;
      const bool is_added =
          is_new && !topics_.all().at(topic->id).initializing.contains(index.value());
      calls.push_back(
          {StateCall::Kind::kInitialize,
           {id_, {topic->id, index}},
           is_added ? ShareState{kAddedStateEpoch, kNoLeaderEpoch, 0} : ShareState{group_.epoch}});
    }
  }
  if (has_changed) Write({TopicsRecord()});
  return calls;
}

std::vector<StateCall> ShareGroup::ResetCalls(const std::map<TopicPartition, int64_t>& offsets,
                                              const ManagedContext& context) {
  std::vector<StateCall> calls;
  RaiseEpoch({}, context);
  for (const auto& [id, offset] : offsets) {
    topics_.Expect(*context.image->FindTopic(id.topic_id), id.partition.value());
    calls.push_back(
        {StateCall::Kind::kInitialize, {id_, id}, {group_.epoch, kNoLeaderEpoch, offset}});
  }
  Write({TopicsRecord()});
  return calls;
}

std::vector<StateCall> ShareGroup::DeleteCalls(const std::set<Uuid>& topics,
                                               const ManagedContext& context) {
  std::set<Uuid> deleting = topics;
  for (const auto& [id, topic] : topics_.all()) {
    if (topic.is_deleting) deleting.insert(id);
  }
  std::vector<StateCall> calls;
  bool has_changed = false;
  for (const Uuid& id : deleting) {
    has_changed |= topics_.MarkDeleting(id, *context.image);
    for (const int32_t index : topics_.all().at(id).initializing)
      calls.push_back({StateCall::Kind::kDelete, {id_, {id, PartitionIndex(index)}}});
    if (topics_.all().at(id).initializing.empty()) has_changed |= topics_.Forget(id);
  }
  if (has_changed) Write({TopicsRecord()});
  return calls;
}

size_t ShareGroup::OnResults(const std::vector<StateCall>& calls,
                             const std::vector<StateResult>& results,
                             const ManagedContext& context) {
  QCHECK_EQ(calls.size(), results.size());
  size_t lost = 0;
  bool has_changed = false;
  int32_t highest_state_epoch = 0;
  std::map<Uuid, bool> deleted;
  for (size_t i = 0; i < calls.size(); ++i) {
    const TopicPartition& id = calls[i].key.partition;
    const bool is_done = HasSucceeded(calls[i], results[i]);
    highest_state_epoch = std::max(highest_state_epoch, results[i].state.state_epoch);
    if (calls[i].kind == StateCall::Kind::kDelete) {
      deleted.try_emplace(id.topic_id, true).first->second &= is_done;
    } else if (is_done && topics_.MarkInitialized(id)) {
      has_changed = true;
    } else if (results[i].was_missing) {
      ++lost;
      GroupEvent& event = Note(GroupEvent::Kind::kStateLost, nullptr);
      event.topic = topics_.all().at(id.topic_id).name;
      event.partition = id.partition.value();
    }
    if (is_done) continue;
    initialized_for_ = 0;
    next_calls_ = context.time.now + Millis(500);
  }
  for (const auto& [topic, is_gone] : deleted) has_changed |= is_gone && topics_.Forget(topic);
  if (has_changed) {
    hashed_for_ = 0;
    next_job_ = context.time.now;  // the members wait for these partitions
    Write({TopicsRecord()});
  }
  // State that has outlived an earlier group of this id would fence every reset.
  if (highest_state_epoch > group_.epoch && highest_state_epoch < INT32_MAX / 2) {
    group_.epoch = highest_state_epoch;
    RaiseEpoch({}, context);
  }
  return lost;
}

std::optional<ManagedGroup::Job> ShareGroup::MaybeStartJob(const ManagedContext& context) {
  if (members_.empty()) return std::nullopt;
  const bool must_hash =
      std::exchange(hashed_for_, context.topics_version) != context.topics_version;
  const bool starts = MayStartJob(context);
  if (!must_hash && !starts) return std::nullopt;
  std::map<Uuid, SharedTopic> by_id;
  std::vector<std::string> ids;
  std::vector<PartitionSet> previous;
  for (const auto& [id, member] : members_) {
    for (const std::string& name : member.topics) {
      if (const TopicImage* topic = context.image->FindTopicByName(name))
        by_id[topic->id].subscribers.push_back(ids.size());
    }
    ids.push_back(id);
    previous.push_back(member.target);
  }
  std::vector<SharedTopic> topics;
  TopicsHash hash;
  for (auto& [id, topic] : by_id) {
    topic.partitions = topics_.Assignable(id);
    if (topic.partitions.empty()) continue;
    hash.Add(id, topic.partitions.size());
    topics.push_back(std::move(topic));
  }
  if (std::exchange(group_.topics_hash, hash.value()) != hash.value()) {
    // No job has seen the present epoch if it is still waiting for one.
    const bool is_unseen = starts || (group_.epoch > target_.epoch && !is_computing_);
    is_unseen ? Write({EpochRecord()}) : RaiseEpoch({}, context);
  }
  if (!starts && !MayStartJob(context)) return std::nullopt;
  return [this, epoch = group_.epoch, ids = std::move(ids), topics = std::move(topics),
          previous = std::move(previous)]() mutable -> JobResult {
    return [this, epoch, ids = std::move(ids),
            targets = AssignSimple(topics, previous)](const ManagedContext& now) mutable {
      TakeTargets(epoch, ids, std::move(targets), now, &members_,
                  [this](const ShareMember& member) { return TargetRecordOf(member); });
    };
  };
}

}  // namespace quorate
