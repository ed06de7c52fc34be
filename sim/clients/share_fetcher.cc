#include "sim/clients/share_fetcher.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/event_loop.h"

namespace quorate::sim {
namespace {

constexpr Micros kShareRequestTimeout = std::chrono::seconds(4);
// From this delivery on a consumer behaves, which leaves room for lost deliveries below the limit.
constexpr int kCarefulDelivery = 4;

// Returns the entry of `partition` in `topics`, which is filled in the order of partitions.
template <typename Topics>
auto& EntryOf(Topics& topics, const ConsumedPartition& partition) {
  if (topics.empty() || topics.back().topic_id != partition.topic_id)
    topics.emplace_back().topic_id = partition.topic_id;
  return topics.back().partitions.emplace_back();
}

// Calls `take` for each partition of `response` that is a key of `known`.
template <typename Response, typename Known, typename Take>
void ForEachKnownPartition(const Response& response, const Known& known, const Take& take) {
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) {
      for (const auto& [partition, unused] : known) {
        if (partition.topic_id == topic.topic_id && partition.name.index == one.partition_index)
          take(partition, one);
      }
    }
  }
}

}  // namespace

void ShareFetcher::Assign(std::set<ConsumedPartition> partitions) {
  wanted_ = std::move(partitions);
  if (!wanted_.empty() && !std::exchange(is_running_, true)) Continue(Micros(0));
}

void ShareFetcher::Continue(Micros delay) {
  client_.loop().RunAfter(delay, [this] { Step(); });
}

void ShareFetcher::Reset() {
  epoch_ = 0;
  partitions_.clear();
  held_.clear();
  Continue(Millis(client_.random().Between(50, 300)));
}

// The leader's clock may run 5 % fast.
MonoTime ShareFetcher::LockEnd() const { return sent_ + group_.lock_duration * 100 / 106; }

void ShareFetcher::Step() {
  sent_ = client_.loop().Now();
  if (sent_ < member_.paused_until) return Continue(member_.paused_until - sent_);
  is_running_ = epoch_ > 0 || !wanted_.empty();
  if (!is_running_) return;
  KafkaPeer* const peer = client_.PeerOf(broker_);
  if (peer == nullptr) {
    client_.RefreshMetadata();
    return Reset();
  }
  if (epoch_ == 0) member_id_ = member_.id;
  const bool closes =
      epoch_ > 0 && (wanted_.empty() || member_id_ != member_.id || Misbehaves(0.01));
  const bool renews = !closes && version_ >= 2 && !held_.empty() && Misbehaves(0.1);
  const bool forgets = std::ranges::any_of(
      partitions_, [this](const auto& one) { return !wanted_.contains(one.first); });
  if (closes && Misbehaves(0.5)) held_.clear();
  Decide(renews);
  has_failed_ = false;
  if (closes || (!acknowledged_.empty() && (forgets || client_.random().Chance(0.4))))
    return Acknowledge(peer, renews, closes);
  Fetch(peer, renews);
}

ShareFetcher::AckType ShareFetcher::TypeFor(const Lock& lock) {
  if (!lock.record) return AckType::kGap;
  const bool is_poison = lock.record->offset % 101 == 17;
  if (is_poison || (lock.delivery.count < kCarefulDelivery && Misbehaves(0.1)))
    return AckType::kRelease;
  return client_.random().Chance(0.05) ? AckType::kReject : AckType::kAccept;
}

void ShareFetcher::Decide(bool renews) {
  acknowledged_.clear();
  for (auto& [partition, locks] : std::exchange(held_, {})) {
    for (auto& [offset, lock] : locks) {
      if (lock.delivery.count < kCarefulDelivery && Misbehaves(0.01)) {
        ++group_.effects["share locks left to expire"];
        continue;
      }
      lock.type = renews && lock.record ? AckType::kRenew : TypeFor(lock);
      if (lock.record && (lock.type == AckType::kAccept || lock.type == AckType::kReject))
        group_.checker.OnDecided(*lock.record);
      acknowledged_[partition][offset] = std::move(lock);
    }
  }
}

template <typename Request>
Request ShareFetcher::RequestFor(const std::set<ConsumedPartition>& partitions, bool renews) {
  Request request;
  request.group_id = group_.id;
  request.member_id = member_id_;
  request.share_session_epoch = epoch_;
  request.is_renew_ack = renews;
  std::set<ConsumedPartition> listed = partitions;
  for (const auto& [partition, locks] : acknowledged_) listed.insert(partition);
  for (const ConsumedPartition& partition : listed) {
    auto& entry = EntryOf(request.topics, partition);
    entry.partition_index = partition.name.index;
    const auto locks = acknowledged_.find(partition);
    if (locks == acknowledged_.end()) continue;
    auto& batches = entry.acknowledgement_batches;
    for (const auto& [offset, lock] : locks->second) {
      if (batches.empty() || batches.back().last_offset + 1 != offset)
        batches.emplace_back().first_offset = offset;
      batches.back().last_offset = offset;
      batches.back().acknowledge_types.push_back(static_cast<int8_t>(lock.type));
    }
    for (auto& batch : batches) {
      auto& types = batch.acknowledge_types;
      if (std::ranges::count(types, types.front()) == std::ssize(types)) types.resize(1);
    }
  }
  return request;
}

template <typename Response>
bool ShareFetcher::Survived(const absl::StatusOr<Response>& response) {
  if (!response.ok() || group_.Failed(client_.name(), "its session", response->error_code)) {
    client_.RefreshMetadata();
    Reset();
    return false;
  }
  for (const auto& [partition, locks] : acknowledged_) {
    for (const auto& [offset, lock] : locks) {
      if (lock.record)
        group_.checker.OnHeld(*lock.record, lock.delivery, std::min(sent_, lock.until));
    }
  }
  return true;
}

void ShareFetcher::Acknowledge(KafkaPeer* peer, bool renews, bool closes) {
  auto request = RequestFor<kafka::ShareAcknowledgeRequest>({}, renews);
  if (closes) {
    request.share_session_epoch = -1;
    // A session of any epoch can be closed, so success says nothing about the locks.
    for (auto& [partition, locks] : acknowledged_) {
      for (auto& [offset, lock] : locks) lock.until = MonoTime();
    }
  }
  peer->Call(version_, request, kShareRequestTimeout,
             [this, closes](const absl::StatusOr<kafka::ShareAcknowledgeResponse>& response) {
               if (!Survived(response)) return;
               ForEachKnownPartition(*response, acknowledged_,
                                     [this](const ConsumedPartition& partition, const auto& one) {
                                       OnAcknowledged(partition, one.error_code);
                                     });
               closes ? Reset() : Proceed();
             });
}

void ShareFetcher::Fetch(KafkaPeer* peer, bool renews) {
  Random& random = client_.random();
  renews = renews && !acknowledged_.empty();
  auto request = RequestFor<kafka::ShareFetchRequest>(wanted_, renews);
  request.max_bytes = 0;  // A renewal fetches nothing.
  if (!renews) {
    request.max_wait_ms = 500;
    request.min_bytes = 1;
    request.max_bytes = Misbehaves(0.1) ? 500 : 64 << 10;
    request.max_records = static_cast<int32_t>(random.Between(1, Misbehaves(0.3) ? 5 : 150));
    request.batch_size = static_cast<int32_t>(random.Between(1, request.max_records));
    if (version_ >= 2) request.share_acquire_mode = static_cast<int8_t>(random.Below(2));
  }
  for (const auto& [partition, leader] : std::exchange(partitions_, {})) {
    if (!wanted_.contains(partition))
      EntryOf(request.forgotten_topics_data, partition) = partition.name.index;
  }
  for (const ConsumedPartition& partition : wanted_)
    partitions_[partition] = group_.tenure_of(broker_, partition);
  peer->Call(version_, request, kShareRequestTimeout,
             [this, peer](const absl::StatusOr<kafka::ShareFetchResponse>& response) {
               if (!response.ok() && peer->connected()) {
                 for (const auto& [partition, leader] : partitions_)
                   group_.checker.OnFetchLost(partition, client_.loop().Now());
               }
               if (!Survived(response)) return;
               OnFetched(*response);
               Proceed();
             });
}

void ShareFetcher::OnFetched(const kafka::ShareFetchResponse& response) {
  ForEachKnownPartition(
      response, partitions_, [this](const ConsumedPartition& partition, const auto& one) {
        OnAcknowledged(partition, one.acknowledge_error_code);
        has_failed_ |= group_.Failed(client_.name(), "ShareFetch", one.error_code);
        if (!one.acquired_records.empty()) OnAcquired(partition, one);
      });
}

void ShareFetcher::OnAcknowledged(const ConsumedPartition& partition, int16_t error_code) {
  const auto locks = acknowledged_.find(partition);
  if (locks == acknowledged_.end()) return;
  if (group_.Failed(client_.name(), "an acknowledgement", error_code)) {
    ++group_.effects["share acknowledgements that failed"];
    has_failed_ = true;
    return;
  }
  const MonoTime now = client_.loop().Now();
  const int32_t epoch = group_.tenure_of(broker_, partition).epoch;
  for (auto& [offset, lock] : locks->second) {
    if (!lock.record || lock.type == AckType::kRelease) continue;
    if (lock.type != AckType::kRenew) {
      ++group_.effects["share records accepted or rejected"];
      group_.checker.OnConfirmed(*lock.record, epoch, now);
      continue;
    }
    ++group_.effects["share locks renewed"];
    // A late renewal also succeeds if the start offset has passed the record.
    if (now < lock.until) lock.until = LockEnd();
    held_[partition][offset] = lock;
  }
}

void ShareFetcher::OnAcquired(const ConsumedPartition& partition,
                              const kafka::ShareFetchResponse::PartitionData& acquired) {
  std::map<int64_t, ConsumedRecord> records;
  ForEachWholeBatch(acquired.records.bytes().view(), [&](const RecordBatchView& batch) {
    auto iterator = RecordIterator::Open(batch);
    const auto add = [&](const Record& record) {
      if (!batch.is_control())
        records[record.offset.value()] = IdentityOf(partition, batch, record);
    };
    if (batch.VerifyCrc() && iterator.ok() && ForEachRecord(*iterator, add).ok()) return;
    group_.history.OnOutrage("integrity", client_.name() + " is delivered a corrupt batch",
                             {partition.name, batch.base_offset().value()});
  });
  const LeaderTenure& leader = partitions_.at(partition);
  Lock lock;
  lock.delivery = {.member = client_.name(),
                   .sent = sent_,
                   .received = client_.loop().Now(),
                   .leader = leader,
                   .is_leader_certain = leader == group_.tenure_of(broker_, partition)};
  // A late first request on an earlier connection can replace a new session unnoticed.
  lock.until = epoch_ == 0 ? MonoTime() : LockEnd();
  for (const auto& range : acquired.acquired_records) {
    lock.delivery.count = range.delivery_count;
    for (int64_t offset = range.first_offset; offset <= range.last_offset; ++offset) {
      const auto it = records.find(offset);
      lock.record = it == records.end() ? std::nullopt : std::optional(it->second);
      if (lock.record) group_.checker.OnDelivered(*lock.record, lock.delivery);
      ++group_.effects[lock.record ? "share deliveries" : "share gaps acquired"];
      held_[partition][offset] = lock;
    }
  }
}

void ShareFetcher::Proceed() {
  Random& random = client_.random();
  ++epoch_;
  // The broker cannot tell this from a lost response, but the checker has seen its records.
  if (Misbehaves(0.02)) {
    ++group_.effects["share responses lost"];
    if (random.Chance(0.5)) client_.loop().Post([this] { client_.PeerOf(broker_)->Close(); });
    return Reset();
  }
  if (has_failed_) client_.RefreshMetadata();
  Millis delay(has_failed_ ? random.Between(50, 300) : random.Between(1, 20));
  if (!held_.empty() && Misbehaves(0.3)) delay += Millis(random.Between(0, 400));
  if (!held_.empty() && Misbehaves(0.02)) delay += group_.lock_duration;
  Continue(delay);
}

}  // namespace quorate::sim
