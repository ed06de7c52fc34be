#include "chaos/group_witness.h"

#include <algorithm>

#include "chaos/group_heartbeat.h"
#include "chaos/message_reading.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/join_group.h"
#include "proto/kafka/messages/leave_group.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/txn_offset_commit.h"

namespace quorate::chaos {

using kafka::ApiKey;

GroupWitness::Asked GroupWitness::OnRequest(uint64_t connection, int32_t client,
                                            const kafka::RequestHeader& header,
                                            const SharedBytes& body) {
  Asked asked;
  const int16_t version = header.api_version;
  if (header.key() == ApiKey::kJoinGroup) {
    const auto request = ReadBody<kafka::JoinGroupRequest>(body, version);
    if (!request) return asked;
    asked.group = request->group_id;
    OnJoin(connection, client, asked.group);
  } else if (const auto heartbeat = GroupHeartbeatIn(header, body)) {
    if (heartbeat->epoch < 0) {
      // A share group moves no records when a member leaves.
      if (header.key() != ApiKey::kShareGroupHeartbeat) left_[connection].insert(heartbeat->group);
    } else if (heartbeat->epoch == 0 || heartbeat->owned) {
      // An acknowledged assignment is what a join is in a classic group.
      asked.group = heartbeat->group;
      OnJoin(connection, client, asked.group);
    }
  } else if (const auto traffic = ShareTrafficIn(header, body, names_)) {
    asked.group = traffic->group;
    OnShareRequest(client, *traffic);
  } else if (header.key() == ApiKey::kLeaveGroup) {
    const auto request = ReadBody<kafka::LeaveGroupRequest>(body, version);
    if (request) left_[connection].insert(request->group_id);
  } else if (header.key() == ApiKey::kOffsetCommit) {
    const auto request = ReadBody<kafka::OffsetCommitRequest>(body, version);
    if (!request) return asked;
    asked.group = request->group_id;
    groups_[asked.group].clients.insert(client);
    for (const auto& topic : request->topics) {
      const std::string name = NameOfTopic(names_, topic.name, topic.topic_id);
      for (const auto& partition : topic.partitions) {
        asked.offsets[{name, partition.partition_index}] = partition.committed_offset;
      }
    }
  } else {
    TakeTransactional(header, body, client, &asked);
  }
  return asked;
}

void GroupWitness::OnJoin(uint64_t connection, int32_t client, const std::string& group_id) {
  GroupEvidence& group = groups_[group_id];
  group.clients.insert(client);
  group.joins[client].push_back(clock_.Now());
  const auto left = left_.find(connection);
  if (left != left_.end() && left->second.erase(group_id) > 0) {
    group.dropouts[client].push_back(clock_.Now());
  }
}

// An acknowledgement counts from its request on: a ShareFetch applies it at once, and may wait for
// records until the application is dead. If it has failed, the next delivery undoes it.
void GroupWitness::OnShareRequest(int32_t client, const ShareTraffic& traffic) {
  GroupEvidence& group = groups_[traffic.group];
  group.is_share = true;
  group.clients.insert(client);
  for (const auto& [partition, ranges] : traffic.finished) {
    group.begun.try_emplace(partition, 0);  // only the broker knows the start offset
    auto& records = group.deliveries[partition];
    for (const auto& [first, last] : ranges) {
      for (auto it = records.lower_bound(first); it != records.end() && it->first <= last; ++it)
        it->second = Commit{it->first + 1, client, clock_.Now()};
    }
  }
}

void GroupWitness::OnDelivery(const std::string& group, const PartitionKey& partition,
                              int64_t offset) {
  auto& records = groups_[group].deliveries[partition];
  if (commits_ >= kMaxCommits && !records.contains(offset)) return;
  if (records.insert_or_assign(offset, std::nullopt).second) ++commits_;
}

void GroupWitness::TakeTransactional(const kafka::RequestHeader& header, const SharedBytes& body,
                                     int32_t client, Asked* asked) {
  if (header.key() == ApiKey::kTxnOffsetCommit) {
    const auto request = ReadBody<kafka::TxnOffsetCommitRequest>(body, header.api_version);
    if (!request) return;
    GroupEvidence& group = groups_[request->group_id];
    group.clients.insert(client);
    group.in_transactions = true;
    group.without_member = group.without_member || request->member_id.empty();
    Asked& open = open_[request->transactional_id].emplace_back();
    open.group = request->group_id;
    for (const auto& topic : request->topics) {
      const std::string name = NameOfTopic(names_, topic.name, topic.topic_id);
      for (const auto& partition : topic.partitions) {
        open.offsets[{name, partition.partition_index}] = partition.committed_offset;
      }
    }
  } else if (header.key() == ApiKey::kInitProducerId) {  // it aborts what is open
    const auto request = ReadBody<kafka::InitProducerIdRequest>(body, header.api_version);
    if (request && request->transactional_id) open_.erase(*request->transactional_id);
  } else if (header.key() == ApiKey::kEndTxn) {
    const auto request = ReadBody<kafka::EndTxnRequest>(body, header.api_version);
    if (!request) return;
    if (request->committed) {
      asked->transactional_id = request->transactional_id;
    } else {
      open_.erase(request->transactional_id);
    }
  }
}

void GroupWitness::OnAnswer(int32_t client, const Asked& asked, ApiKey api, int16_t version,
                            const SharedBytes& frame) {
  if (api == ApiKey::kEndTxn) {
    const auto answer = ReadAnswer<kafka::EndTxnResponse>(frame, version);
    if (!answer || answer->error_code != 0) return;
    const auto node = open_.extract(asked.transactional_id);
    if (node.empty()) return;
    for (const Asked& open : node.mapped()) {
      for (const auto& [partition, next] : open.offsets) {
        OnCommit(client, open.group, partition, next);
      }
    }
    return;
  }
  const auto answer = ReadAnswer<kafka::OffsetCommitResponse>(frame, version);
  if (!answer) return;
  for (const auto& topic : answer->topics) {
    const std::string name = NameOfTopic(names_, topic.name, topic.topic_id);
    for (const auto& partition : topic.partitions) {
      const auto next = asked.offsets.find({name, partition.partition_index});
      if (partition.error_code != 0 || next == asked.offsets.end()) continue;
      OnCommit(client, asked.group, next->first, next->second);
    }
  }
}

void GroupWitness::OnCommit(int32_t client, const std::string& group, const PartitionKey& partition,
                            int64_t next) {
  if (commits_ >= kMaxCommits) return;
  std::vector<Commit>& commits = groups_[group].commits[partition];
  if (!commits.empty() && commits.back().next >= next) return;
  commits.push_back({next, client, clock_.Now()});
  ++commits_;
}

void GroupWitness::ForgetTopic(const std::string& name) {
  const auto forget = [&name](auto* partitions) {
    std::erase_if(*partitions, [&name](const auto& one) { return one.first.first == name; });
  };
  for (auto& [id, group] : groups_) {
    forget(&group.begun);
    forget(&group.commits);
    forget(&group.deliveries);
    forget(&group.owners);
    forget(&group.rewound);
  }
}

void GroupWitness::OnRead(const std::string& group, int32_t client, const PartitionKey& partition,
                          int64_t offset, int64_t known) {
  const auto found = groups_.find(group);
  if (found == groups_.end()) return;
  GroupEvidence& evidence = found->second;
  evidence.begun.try_emplace(partition, offset);
  std::vector<Owner>& owners = evidence.owners[partition];
  if (owners.empty() || owners.back().client != client) owners.push_back({client, clock_.Now()});
  if (known <= offset) return;
  auto& [from, to] = evidence.rewound.try_emplace(partition, offset, known).first->second;
  from = std::min(from, offset);
  to = std::max(to, known);
}

}  // namespace quorate::chaos
