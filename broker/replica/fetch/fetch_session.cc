#include "broker/replica/fetch/fetch_session.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"
#include "broker/replica/fetch/session_partitions.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

using kafka::KafkaError;
using kafka::KafkaStatus;

struct FetchSessionCache::Session {
  int32_t id = 0;
  uint64_t connection = 0;
  bool follower = false;
  int32_t next_epoch = 1;  // that of the next request; runs from 1 to 2^31 - 1 and round
  MonoTime last_used;
  MonoTime all_woken;
  LogIndex metadata{0};  // at that time
  std::shared_ptr<SessionPartitions> partitions;
};

FetchSessionCache::FetchSessionCache(const Clock* clock, Random* random, size_t slots)
    : clock_(clock), random_(random), slots_(slots) {}
FetchSessionCache::~FetchSessionCache() = default;

size_t FetchSessionCache::size() const { return sessions_.size(); }

FetchSessionContext FetchSessionCache::BeginSessionless(uint64_t connection,
                                                        FetchSessionRequest request) {
  const auto it = sessions_.find(request.session_id);
  if (it != sessions_.end() && it->second->connection == connection) Remove(it->first);
  FetchSessionContext context;
  context.partitions = std::move(request.partitions);
  return context;
}

FetchSessionContext FetchSessionCache::Begin(uint64_t connection, FetchSessionRequest request) {
  if (request.session_epoch == -1) return BeginSessionless(connection, std::move(request));
  FetchSessionContext context;
  if (BUGGIFY("broker.evict_session", 0.005) && sessions_.count(request.session_id) != 0) {
    Remove(request.session_id);
  }
  const auto it = sessions_.find(request.session_id);
  Session* session =
      it != sessions_.end() && it->second->connection == connection ? it->second.get() : nullptr;
  if (request.session_epoch == 0) {
    if (session != nullptr) Remove(session->id);
    session = request.partitions.empty() ? nullptr : Create(connection, request.follower);
    if (session != nullptr) {
      for (const FetchPartition& partition : request.partitions)
        session->partitions->Set(partition);
      context.session_id = session->id;
    }
    context.partitions = std::move(request.partitions);
    return context;
  }
  if (session == nullptr) {
    context.error = KafkaStatus(KafkaError::kFetchSessionIdNotFound);
    return context;
  }
  if (request.session_epoch != session->next_epoch) {
    context.error = KafkaStatus(KafkaError::kInvalidFetchSessionEpoch);
    return context;
  }
  session->next_epoch =
      session->next_epoch == std::numeric_limits<int32_t>::max() ? 1 : session->next_epoch + 1;
  session->last_used = clock_->Now();
  for (const TopicPartition& forgotten : request.forgotten) session->partitions->Forget(forgotten);
  for (const FetchPartition& partition : request.partitions) session->partitions->Set(partition);
  if (session->partitions->empty()) {
    Remove(session->id);  // nothing left to remember
    return context;
  }
  context.session_id = session->id;
  context.incremental = true;
  context.next_epoch = session->next_epoch;
  if (!session->follower && (request.metadata != session->metadata ||
                             session->last_used - session->all_woken >= kLookAtAll)) {
    session->partitions->WakeAll();
    session->all_woken = session->last_used;
    session->metadata = request.metadata;
  }
  context.partitions = session->partitions->BeginRequest();
  context.others = session->partitions;
  return context;
}

void FetchSessionCache::Finish(const FetchSessionContext& context, FetchResult* result) {
  if (context.session_id == 0) return;
  const auto it = sessions_.find(context.session_id);
  if (it == sessions_.end()) return;  // gone meanwhile; the answer is full of what was asked
  SessionPartitions& partitions = *it->second->partitions;
  const bool is_latest = context.next_epoch == it->second->next_epoch;
  std::vector<FetchPartitionResult>& answers = result->partitions;
  if (!context.incremental) {
    for (const FetchPartitionResult& answer : answers) partitions.Note(answer, is_latest);
    return;
  }
  size_t kept = 0;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!partitions.Note(answers[i], is_latest)) continue;
    if (kept != i) answers[kept] = std::move(answers[i]);
    ++kept;
  }
  answers.resize(kept);
}

void FetchSessionCache::OnConnectionClosed(uint64_t connection) {
  const auto it = by_connection_.find(connection);
  if (it == by_connection_.end()) return;
  const std::vector<int32_t> ids = it->second;
  for (const int32_t id : ids) Remove(id);
}

FetchSessionCache::Session* FetchSessionCache::Create(uint64_t connection, bool follower) {
  const auto mine = by_connection_.find(connection);
  if (mine != by_connection_.end() && mine->second.size() >= kPerConnection) {
    Remove(mine->second.front());
  }
  if (BUGGIFY("broker.no_room_for_session", 0.3)) return nullptr;
  if (sessions_.size() >= slots_ && !MakeRoom(follower)) return nullptr;
  int32_t id = 0;
  do {
    id = static_cast<int32_t>(random_->Next() >> 33);
  } while (id == 0 || sessions_.count(id) != 0);
  auto session = std::make_unique<Session>();
  session->id = id;
  session->partitions = std::make_shared<SessionPartitions>(id);
  session->connection = connection;
  session->follower = follower;
  session->last_used = clock_->Now();
  by_connection_[connection].push_back(id);
  return (sessions_[id] = std::move(session)).get();
}

bool FetchSessionCache::MakeRoom(bool follower) {
  Session* oldest = nullptr;
  for (const auto& [id, session] : sessions_) {  // only when full, and then for a full request
    if (session->follower) continue;
    if (oldest == nullptr || session->last_used < oldest->last_used) oldest = session.get();
  }
  if (oldest == nullptr) return false;
  if (!follower && clock_->Now() - oldest->last_used < kEvictionAge) return false;
  Remove(oldest->id);
  return true;
}

void FetchSessionCache::Remove(int32_t id) {
  const auto it = sessions_.find(id);
  if (it == sessions_.end()) return;
  const auto mine = by_connection_.find(it->second->connection);
  QCHECK(mine != by_connection_.end());
  std::erase(mine->second, id);
  if (mine->second.empty()) by_connection_.erase(mine);
  sessions_.erase(it);
}

}  // namespace quorate
