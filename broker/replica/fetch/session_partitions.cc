#include "broker/replica/fetch/session_partitions.h"

#include <algorithm>
#include <iterator>

namespace quorate {

void SessionPartitions::Move(Place place, bool rests) {
  std::list<Cached>& to = rests ? resting_ : awake_;
  to.splice(to.end(), place->rests ? resting_ : awake_, place);
  place->rests = rests;
}

void SessionPartitions::Set(const FetchPartition& request) {
  const auto known = index_.find(request.partition);
  if (known == index_.end()) {
    awake_.push_back(Cached{request});
    index_.emplace(request.partition, std::prev(awake_.end()));
    return;
  }
  // Only a response tells a follower that its log agrees with the leader's in the new epoch.
  if (request.current_leader_epoch != known->second->request.current_leader_epoch)
    known->second->high_watermark = kNoOffset;
  known->second->request = request;
  if (known->second->rests) Move(known->second, /*rests=*/false);
}

void SessionPartitions::Forget(const TopicPartition& partition) {
  const auto known = index_.find(partition);
  if (known == index_.end()) return;
  (known->second->rests ? resting_ : awake_).erase(known->second);
  index_.erase(known);
}

void SessionPartitions::WakeAll() {
  for (Cached& cached : resting_) cached.rests = false;
  awake_.splice(awake_.begin(), resting_);
}

std::vector<FetchPartition> SessionPartitions::BeginRequest() {
  stirred_.clear();
  waiter_ = FetchId::kNone;
  std::vector<FetchPartition> requests;
  requests.reserve(awake_.size());
  for (const Cached& cached : awake_) requests.push_back(cached.request);
  return requests;
}

bool SessionPartitions::Note(const FetchPartitionResult& answer, bool is_latest) {
  const auto known = index_.find(answer.partition);
  if (known == index_.end()) return false;  // forgotten by a later request
  Cached& cached = *known->second;
  if (!answer.status.ok() && answer.is_quiet && cached.is_armed) {  // its log is being opened
    if (is_latest && !cached.rests) Move(known->second, /*rests=*/true);
    return false;
  }
  const bool records = answer.record_bytes > 0;
  // What was answered may have been dropped there: a follower says what it knows.
  const bool unknown = std::min(answer.high_watermark, cached.request.fetch_offset) >
                           cached.request.high_watermark ||
                       (cached.request.log_start_offset != kNoOffset &&
                        answer.log_start_offset > cached.request.log_start_offset);
  const bool news = records || unknown || !answer.status.ok() || answer.diverging.has_value() ||
                    answer.preferred_replica != kNoNode || !answer.trimmed_producers.empty() ||
                    answer.high_watermark != cached.high_watermark ||
                    answer.log_start_offset != cached.log_start_offset;
  const bool good = answer.status.ok() && !answer.diverging.has_value();
  cached.high_watermark = good ? answer.high_watermark : kNoOffset;
  cached.log_start_offset = good ? answer.log_start_offset : kNoOffset;
  const bool rests = is_latest ? !news && answer.is_quiet && cached.is_armed : cached.rests;
  if (records || rests != cached.rests) Move(known->second, rests);
  return news;
}

bool SessionPartitions::Arm(const TopicPartition& partition) {
  const auto known = index_.find(partition);
  return known != index_.end() && !std::exchange(known->second->is_armed, true);
}

FetchId SessionPartitions::Stir(const TopicPartition& partition) {
  const auto known = index_.find(partition);
  if (known == index_.end()) return FetchId::kNone;
  known->second->is_armed = false;
  if (!known->second->rests) return FetchId::kNone;
  Move(known->second, /*rests=*/false);
  stirred_.push_back(known->second->request);
  return waiter_;
}

}  // namespace quorate
