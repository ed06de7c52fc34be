#include "sim/clients/mixed_member.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/offset_fetch.h"

namespace quorate::sim {

using kafka::KafkaError;

MixedMember::MixedMember(SimClient& client, MixedGroupContext& group, bool is_static,
                         std::function<void()> on_end)
    : client_(client),
      group_(group),
      instance_id_(is_static ? std::optional(client.name()) : std::nullopt),
      on_end_(std::move(on_end)) {
  holding_.timeout = group.timeout;
}

std::string MixedMember::Describe() const {
  std::string text =
      absl::StrFormat("%s (%s) at epoch %d owns [", client_.name(), member_id_, epoch_);
  for (const PartitionName& name : owned())
    text += " " + name.ToString() + (assigned_.contains(name) ? "" : " (revoking)");
  return text + " ], last error: " + last_error_;
}

Micros MixedMember::MaybePause() {
  if (!Misbehaves(0.005)) return Micros(0);
  ++group_.effects["members paused beyond their session"];
  return group_.timeout + Millis(client_.random().Between(0, 2000));
}

Micros MixedMember::RevocationTime() {
  if (Misbehaves(0.05)) return group_.timeout + Millis(1000);
  return Millis(Misbehaves(0.5) ? client_.random().Between(0, 1500) : 0);
}

void MixedMember::Continue() {
  const Micros delay = Millis(client_.random().Between(50, 400));
  client_.loop().RunAfter(delay + MaybePause(), [this] { Step(); });
}

void MixedMember::Step() {
  is_settled_ = false;
  confirmed_by_commit_.reset();
  if (is_leaving_) return End();
  if (is_revoking() && client_.loop().Now() >= revoke_at_) {
    holding_.partitions = assigned_;
    Report();
    group_.log(Describe());
  }
  if (coordinator_ < 0) return FindCoordinator();
  if (!Misbehaves(0.04)) return Poll();
  is_leaving_ = true;
  holding_.confirmed.reset();
  RevokeAll();
  Misbehaves(0.15) ? End() : Leave();
}

void MixedMember::End() {
  holding_.confirmed.reset();
  RevokeAll();
  group_.log(client_.name() + " ends");
  on_end_();
}

void MixedMember::FindCoordinator() {
  for (const std::string& topic : group_.topics) {
    if (client_.TopicId(topic) != nullptr) continue;
    client_.RefreshMetadata();
    return Continue();
  }
  kafka::FindCoordinatorRequest request;
  request.key = group_.id;
  Call(3, request, [this](const kafka::FindCoordinatorResponse& response) {
    if (Failed("FindCoordinator", response.error_code)) return;
    coordinator_ = response.node_id;
    group_.has_coordinator = true;
    Step();
  });
}

KafkaPeer* MixedMember::BeginCall() {
  sent_ = client_.loop().Now();
  tenure_ = coordinator_ < 0 ? CoordinatorTenure() : group_.tenure_of(coordinator_);
  KafkaPeer* const peer = coordinator_ < 0 ? client_.AnyPeer() : client_.PeerOf(coordinator_);
  if (peer != nullptr) return peer;
  client_.RefreshMetadata();
  Retry();
  return nullptr;
}

bool MixedMember::EndCall(const absl::Status& status) {
  if (tenure_.epoch >= 0) {
    const CoordinatorTenure now = group_.tenure_of(coordinator_);
    if (now.epoch != tenure_.epoch) tenure_.epoch = -1;
    tenure_.is_contested |= now.is_contested;
  }
  if (status.ok() && !Misbehaves(0.04)) return true;
  last_error_ = status.ok() ? "a response was lost" : status.ToString();
  Retry();
  return false;
}

void MixedMember::Retry() {
  has_failed_ = true;
  coordinator_ = -1;
  Continue();
}

bool MixedMember::Failed(const char* call, int16_t code) {
  const KafkaError error = kafka::ErrorFromCode(code);
  if (error == KafkaError::kNone) return false;
  is_settled_ = false;
  last_error_ = absl::StrFormat("%s for %s", kafka::Name(error), call);
  switch (error) {
    case KafkaError::kUnknownMemberId:
    case KafkaError::kGroupIdNotFound:
    case KafkaError::kFencedMemberEpoch:
      if (is_from_coordinator())
        group_.owners.OnFenced(client_.name(), last_error_, client_.loop().Now());
      [[fallthrough]];
    // A conversion changes the generation, and a late join of an earlier process takes the
    // instance.
    case KafkaError::kIllegalGeneration:
    case KafkaError::kFencedInstanceId:
      OnFenced(error);
      return true;
    case KafkaError::kRebalanceInProgress:
    case KafkaError::kStaleMemberEpoch:
    case KafkaError::kUnreleasedInstanceId:
    case KafkaError::kNotCoordinator:
    case KafkaError::kCoordinatorNotAvailable:
    case KafkaError::kCoordinatorLoadInProgress:
    case KafkaError::kRequestTimedOut:
    case KafkaError::kUnknownTopicOrPartition:
      break;
    default:
      group_.history.OnOutrage("group", client_.name() + " gets " + last_error_, {});
  }
  Retry();
  return true;
}

void MixedMember::OnFenced(KafkaError error) {
  ++group_.effects["members fenced"];
  group_.log("fenced: " + Describe());
  holding_.confirmed.reset();
  RevokeAll();
  epoch_ = 0;
  Reset(error);
  Retry();
}

void MixedMember::Report() {
  group_.owners.OnHolding(client_.name(), holding_, client_.loop().Now());
}

void MixedMember::Adopt(std::set<PartitionName> assigned, bool adds_standby) {
  // A deposed coordinator can repeat an assignment that its successor has replaced.
  if (!is_from_coordinator() && (adds_standby || !std::ranges::includes(assigned_, assigned)))
    holding_.confirmed.reset();
  if (!is_revoking()) revoke_at_ = client_.loop().Now() + RevocationTime();
  assigned_ = std::move(assigned);
  holding_.partitions.insert(assigned_.begin(), assigned_.end());
  must_read_ = true;
  group_.log(Describe());
  Report();
}

void MixedMember::Confirm(MonoTime since) {
  // The rebalance timeout runs during a revocation, whatever the member sends.
  if (!is_from_coordinator() || is_revoking()) return;
  holding_.confirmed = since;
  Report();
}

void MixedMember::RevokeAll() {
  assigned_.clear();
  holding_.partitions.clear();
  Report();
}

void MixedMember::Work(const std::set<PartitionName>& partitions, bool is_at_target) {
  if (must_read_ || group_.is_calm || client_.random().Chance(0.3))
    return Read(partitions, is_at_target && group_.is_calm);
  client_.loop().RunAfter(MaybePause(), [this, partitions] { Commit(partitions); });
}

void MixedMember::Read(const std::set<PartitionName>& partitions, bool is_at_target) {
  kafka::OffsetFetchRequest request;
  auto& asked = request.groups.emplace_back();
  asked.group_id = group_.id;
  asked.member_id = member_id_;
  asked.member_epoch = epoch_;
  asked.topics.reset();
  std::map<PartitionName, int64_t> floors;
  for (const PartitionName& name : group_.partitions)
    floors[name] = group_.offsets.CommitFloor(asked.group_id, name);
  Call(9, request, [=, this](const kafka::OffsetFetchResponse& response) {
    if (Failed("OffsetFetch", response.groups.at(0).error_code)) return;
    if (tenure_.epoch < 0) return Retry();
    std::map<PartitionName, int64_t> found;
    for (const auto& topic : response.groups[0].topics) {
      for (const auto& partition : topic.partitions) {
        if (Failed("OffsetFetch", partition.error_code)) return;
        found[{topic.name, partition.partition_index}] = partition.committed_offset;
      }
    }
    for (const auto& [name, floor] : floors) {
      const int64_t offset = found.try_emplace(name, -1).first->second;
      group_.offsets.OnCommittedRead(group_.id, name, floor, offset);
      offsets_[name] = std::max(offsets_[name], offset);
    }
    must_read_ = false;
    is_settled_ = is_at_target && !is_revoking();
    Commit(partitions);
  });
}

void MixedMember::Commit(const std::set<PartitionName>& partitions) {
  if (partitions.empty()) return Continue();
  std::map<PartitionName, int64_t> offsets;
  for (const PartitionName& name : partitions) {
    if (unanswered_commits_ == 0) ++offsets_[name];
    offsets[name] = offsets_[name];
  }
  ++unanswered_commits_;
  SendCommit(epoch_, offsets, [this](int16_t error_code) {
    --unanswered_commits_;
    if (Failed("OffsetCommit", error_code)) return;
    ++group_.effects["commits in mixed groups"];
    if (confirmed_by_commit_) Confirm(*confirmed_by_commit_);
    Continue();
  });
}

void MixedMember::SendCommit(int32_t epoch, const std::map<PartitionName, int64_t>& offsets,
                             std::function<void(int16_t)> then) {
  kafka::OffsetCommitRequest request;
  request.group_id = group_.id;
  request.generation_id_or_member_epoch = epoch;
  request.member_id = member_id_;
  request.group_instance_id = instance_id_;
  for (const auto& [name, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().name != name.topic)
      request.topics.emplace_back().name = name.topic;
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = name.index;
    partition.committed_offset = offset;
    group_.offsets.OnCommitSent(request.group_id, name, offset);
  }
  Call(9, request,
       [this, offsets, then = std::move(then)](const kafka::OffsetCommitResponse& response) {
         for (const auto& topic : response.topics) {
           for (const auto& partition : topic.partitions) {
             if (partition.error_code != 0) return then(partition.error_code);
             const PartitionName name{topic.name, partition.partition_index};
             group_.offsets.OnCommitAcked(group_.id, name, offsets.at(name));
           }
         }
         then(0);
       });
}

}  // namespace quorate::sim
