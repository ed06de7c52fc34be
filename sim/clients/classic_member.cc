#include "sim/clients/classic_member.h"

#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/kafka/messages/heartbeat.h"
#include "proto/kafka/messages/leave_group.h"
#include "proto/kafka/messages/sync_group.h"
#include "proto/kafka/reader.h"
#include "proto/kafka/writer.h"

namespace quorate::sim {
namespace {

// The payloads are coded here, and not by the broker's functions, which they test.
constexpr int16_t kPayloadVersion = 1;
constexpr int32_t kNoUserData = -1;

void WritePartitionNames(const std::set<PartitionName>& names, kafka::Writer& out) {
  std::map<std::string, std::vector<int32_t>> topics;
  for (const PartitionName& name : names) topics[name.topic].push_back(name.index);
  out.Count(topics.size(), false);
  for (const auto& [topic, indexes] : topics) {
    out.String(topic, false);
    out.Array(indexes, false);
  }
}

std::set<PartitionName> ReadPartitionNames(kafka::Reader& in) {
  std::set<PartitionName> names;
  for (int32_t left = in.Int32(); left > 0 && in.ok(); --left) {
    const std::string topic = in.String(false);
    std::vector<int32_t> indexes;
    in.Array(indexes, false);
    for (const int32_t index : indexes) names.insert({topic, index});
  }
  return names;
}

std::set<PartitionName> OwnedInSubscription(const SharedBytes& subscription) {
  kafka::Reader in(subscription);
  std::vector<std::string> topics;
  in.Int16();
  in.Array(topics, false);
  in.NullableBytes(false, true);
  return ReadPartitionNames(in);
}

// Round robin. A partition that another member still owns waits for the next round.
void AssignAsLeader(const kafka::JoinGroupResponse& joined,
                    const std::set<PartitionName>& partitions, kafka::SyncGroupRequest* request) {
  std::vector<std::set<PartitionName>> shares(joined.members.size());
  size_t next = 0;
  for (const PartitionName& name : partitions) shares[next++ % shares.size()].insert(name);
  for (size_t i = 0; i < shares.size(); ++i) {
    for (const auto& other : joined.members) {
      if (&other == &joined.members[i]) continue;
      for (const PartitionName& name : OwnedInSubscription(other.metadata)) shares[i].erase(name);
    }
    kafka::Writer out;
    out.Int16(kPayloadVersion);
    WritePartitionNames(shares[i], out);
    out.Int32(kNoUserData);
    auto& assignment = request->assignments.emplace_back();
    assignment.member_id = joined.members[i].member_id;
    assignment.assignment = SharedBytes::FromString(out.ToString());
  }
}

}  // namespace

void ClassicMember::Poll() {
  if (must_join_ && !is_revoking()) return Join();
  kafka::HeartbeatRequest request;
  request.group_id = MixedGroupContext::kGroup;
  request.generation_id = epoch_;
  request.member_id = member_id_;
  request.group_instance_id = instance_id_;
  Call(4, request, [this](const kafka::HeartbeatResponse& response) {
    if (kafka::ErrorFromCode(response.error_code) == kafka::KafkaError::kRebalanceInProgress) {
      if (!must_join_ && !is_cooperative_) Adopt({});
      must_join_ = true;
    } else if (Failed("Heartbeat", response.error_code)) {
      return;
    } else {
      // A coordinator that is loading accepts any heartbeat, but no commit.
      confirmed_by_commit_ = sent_;
    }
    // What a cooperative member revokes belongs to an earlier generation.
    Work(is_cooperative_ ? assigned_ : owned(), !must_join_);
  });
}

void ClassicMember::Join() {
  kafka::Writer out;
  out.Int16(kPayloadVersion);
  out.Array(group_.topics, false);
  out.Int32(kNoUserData);
  WritePartitionNames(owned(), out);
  kafka::JoinGroupRequest request;
  request.group_id = MixedGroupContext::kGroup;
  request.session_timeout_ms = static_cast<int32_t>(group_.timeout.count());
  request.rebalance_timeout_ms = request.session_timeout_ms;
  request.member_id = member_id_;
  request.group_instance_id = instance_id_;
  request.protocol_type = "consumer";
  auto& protocol = request.protocols.emplace_back();
  protocol.name = "sim";
  protocol.metadata = SharedBytes::FromString(out.ToString());
  Call(7, request, [this](const kafka::JoinGroupResponse& response) {
    const bool needs_id =
        kafka::ErrorFromCode(response.error_code) == kafka::KafkaError::kMemberIdRequired;
    if (!needs_id && Failed("JoinGroup", response.error_code)) return;
    member_id_ = response.member_id;
    needs_id ? Join() : Sync(response);
  });
}

void ClassicMember::Sync(const kafka::JoinGroupResponse& joined) {
  const bool has_leader = !joined.leader.empty();
  if (had_leader_.value_or(has_leader) != has_leader)
    ++group_.effects[has_leader ? "members in a downgrade" : "members in an upgrade"];
  had_leader_ = has_leader;
  epoch_ = joined.generation_id;
  kafka::SyncGroupRequest request;
  request.group_id = MixedGroupContext::kGroup;
  request.generation_id = epoch_;
  request.member_id = member_id_;
  request.group_instance_id = instance_id_;
  request.protocol_type = joined.protocol_type;
  request.protocol_name = joined.protocol_name;
  if (!joined.members.empty()) AssignAsLeader(joined, group_.partitions, &request);
  Call(5, request, [this](const kafka::SyncGroupResponse& response) {
    if (Failed("SyncGroup", response.error_code)) return;
    kafka::Reader in(response.assignment);
    in.Int16();
    Adopt(ReadPartitionNames(in));
    Confirm(sent_);
    must_join_ = is_revoking();
    Work(assigned_, /*is_at_target=*/false);
  });
}

void ClassicMember::Leave() {
  if (instance_id_ || member_id_.empty()) return End();
  kafka::LeaveGroupRequest request;
  request.group_id = MixedGroupContext::kGroup;
  request.members.emplace_back().member_id = member_id_;
  Call(4, request, [this](const kafka::LeaveGroupResponse&) { End(); });
}

void ClassicMember::Reset(kafka::KafkaError why) {
  if (why != kafka::KafkaError::kIllegalGeneration) member_id_.clear();
  must_join_ = true;
}

}  // namespace quorate::sim
