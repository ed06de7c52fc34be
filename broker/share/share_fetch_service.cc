#include "broker/share/share_fetch_service.h"

#include <algorithm>
#include <vector>

#include "base/event_loop.h"

namespace quorate {

using kafka::KafkaError;

KafkaError ShareFetchService::Advance(const SessionKey& key, const ShareRequest& request) {
  if (request.session_epoch == kOpenShareSession) {
    if (!request.is_fetch) return KafkaError::kInvalidShareSessionEpoch;
    for (const auto& [partition, asked] : request.partitions) {
      if (!asked.acknowledgements.empty() || asked.error != KafkaError::kNone)
        return KafkaError::kInvalidRequest;
    }
    Remove(key);
    if (sessions_.size() >= leaders_.env().options.max_sessions)
      return KafkaError::kShareSessionLimitReached;
    sessions_[key] = {std::make_shared<const ShareHolder>(request.member), request.connection};
    by_connection_.emplace(request.connection, key);
  }
  const auto found = sessions_.find(key);
  if (found == sessions_.end()) return KafkaError::kShareSessionNotFound;
  Session& session = found->second;
  if (request.session_epoch != kOpenShareSession && request.session_epoch != kCloseShareSession) {
    if (request.session_epoch != session.next_epoch) return KafkaError::kInvalidShareSessionEpoch;
    session.next_epoch = (session.next_epoch % INT32_MAX) + 1;
  }
  if (request.is_fetch) {
    for (const auto& [partition, asked] : request.partitions) session.partitions.insert(partition);
    for (const TopicPartition& partition : request.forgotten) session.partitions.erase(partition);
  }
  if (session.partitions.size() <= kMaxSessionPartitions) return KafkaError::kNone;
  Remove(key);
  return KafkaError::kInvalidRequest;
}

void ShareFetchService::Serve(ShareRequest request, std::unique_ptr<ShareClient> client) {
  leaders_.env().loop->AssertOnLoop();
  const SessionKey key(request.group, request.member.member_id);
  if (const KafkaError error = Advance(key, request); error != KafkaError::kNone)
    return client->Respond({error, Micros(0), {}});
  Session& session = sessions_.at(key);
  StopFetching(session);
  const bool closes = request.session_epoch == kCloseShareSession;
  const uint64_t id = session.call = ++last_call_;
  std::vector<TopicPartition> fetched;
  if (request.is_fetch && !closes && request.max_records > 0 && request.max_bytes > 0 &&
      !session.partitions.empty()) {
    fetched.assign(session.partitions.begin(), session.partitions.end());
    // Scattered, because acknowledgements between the fetches also advance the epoch.
    const uint64_t turn = ((id * 0x9e3779b97f4a7c15) >> 32) % fetched.size();
    std::ranges::rotate(fetched, fetched.begin() + static_cast<ptrdiff_t>(turn));
  }
  const HolderPtr holder = session.holder;
  if (closes) Remove(key);
  const auto on_end = [this, id, closes, key] {
    if (closes && !sessions_.contains(key)) leaders_.Release(key.first, key.second);
    leaders_.env().loop->Post(guard_.Wrap([this, id] { calls_.erase(id); }));
  };
  calls_
      .try_emplace(id, &leaders_, std::move(request), holder, std::move(fetched), std::move(client),
                   on_end)
      .first->second.Start();
}

void ShareFetchService::StopFetching(const Session& session) {
  if (const auto call = calls_.find(session.call); call != calls_.end())
    call->second.StopFetching();
}

void ShareFetchService::Remove(const SessionKey& key) {
  const auto removed = sessions_.extract(key);
  if (removed.empty()) return;
  StopFetching(removed.mapped());
  by_connection_.erase({removed.mapped().connection, key});
}

void ShareFetchService::OnConnectionClosed(uint64_t connection) {
  while (true) {
    const auto found = by_connection_.lower_bound({connection, {}});
    if (found == by_connection_.end() || found->first != connection) return;
    const SessionKey key = found->second;
    Remove(key);
    leaders_.Release(key.first, key.second);
  }
}

}  // namespace quorate
