#include "broker/share/share_call.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

using kafka::KafkaError;

ShareCall::ShareCall(ShareLeaders* leaders, ShareRequest request, HolderPtr holder,
                     std::vector<TopicPartition> fetched, std::unique_ptr<ShareClient> client,
                     std::function<void()> on_end)
    : leaders_(*leaders),
      env_(leaders->env()),
      request_(std::move(request)),
      holder_(std::move(holder)),
      client_(std::move(client)),
      on_end_(std::move(on_end)),
      ticket_(++env_.last_ticket),
      deadline_(env_.loop->Now() + request_.max_wait),
      fetched_(std::move(fetched)) {}

ShareCall::~ShareCall() { StopWaiting(); }

ShareLeader* ShareCall::Open(const TopicPartition& partition, KafkaError* error) {
  const TopicImage* const topic = env_.images->image()->FindTopic(partition.topic_id);
  *error = topic != nullptr && !client_->MayRead(topic->name)
               ? KafkaError::kTopicAuthorizationFailed
               : leaders_.CheckLeads(partition);
  return *error == KafkaError::kNone ? &leaders_.Open({request_.group, partition}) : nullptr;
}

ShareLeader* ShareCall::OpenForFetch(const TopicPartition& partition) {
  KafkaError error = KafkaError::kNone;
  ShareLeader* const leader = Open(partition, &error);
  if (leader == nullptr) result_.partitions[partition].error = error;
  has_error_ |= leader == nullptr;
  return leader;
}

void ShareCall::Start() {
  for (const auto& [partition, asked] : request_.partitions) {
    if (asked.acknowledgements.empty() && asked.error == KafkaError::kNone &&
        request_.session_epoch != kOpenShareSession)
      continue;
    KafkaError* const error = &result_.partitions[partition].acknowledge_error;
    *error = asked.error;
    if (asked.acknowledgements.empty()) continue;
    ShareLeader* const leader = Open(partition, error);
    if (leader == nullptr) continue;
    ++unstored_;
    leader->Acknowledge(holder_->member_id, asked.acknowledgements,
                        guard_.Wrap([this, error](KafkaError outcome) {
                          *error = outcome;
                          has_error_ |= outcome != KafkaError::kNone;
                          OnAcknowledged();
                        }));
  }
  OnAcknowledged();
}

void ShareCall::OnAcknowledged() {
  if (--unstored_ == 0) Round();
}

void ShareCall::StopFetching() {
  StopWaiting();
  fetched_.clear();
  if (unstored_ == 0) PostRound();
}

void ShareCall::PostRound() {
  if (std::exchange(is_round_posted_, true)) return;
  env_.loop->Post(guard_.Wrap([this] {
    is_round_posted_ = false;
    Round();
  }));
}

void ShareCall::StopWaiting() {
  env_.replicas->CancelFetch(std::exchange(parked_, FetchId::kNone));
  env_.loop->Cancel(std::exchange(timer_, TimerId::kNone));
  for (const TopicPartition& partition : fetched_) {
    if (ShareLeader* leader = leaders_.Find({request_.group, partition})) leader->Forget(ticket_);
  }
}

bool ShareCall::Prepare(const TopicPartition& partition, const ShareConfigs& configs,
                        FetchSpec* spec) {
  // The loop verifies what it delivers, so the bytes of one round are bounded.
  constexpr int32_t kMaxPartitionBytes = 2 << 20;
  ShareLeader* const leader = OpenForFetch(partition);
  if (leader == nullptr) return false;
  leader->Await(ticket_, [this] { PostRound(); });
  const bool is_blocked = leader->window() == nullptr ||
                          (unconfirmed_.contains(partition) && !leader->IsConfirmed(ticket_));
  if (is_blocked) {
    leader->Confirm(ticket_);
    return leader->IsResponsive();
  }
  if (request_.partitions.contains(partition) || leader->IsCheckDue()) leader->Check(ticket_);
  if (const std::optional<int64_t> next = leader->window()->NextOffset(configs)) {
    spec->partitions.push_back({.partition = partition,
                                .current_leader_epoch = leader->epoch(),
                                .fetch_offset = Offset(*next),
                                .max_bytes = kMaxPartitionBytes});
  } else {
    leader->NoteFullWindow();
  }
  return false;
}

void ShareCall::Round() {
  constexpr int32_t kMaxRoundBytes = 8 << 20;
  // After this time, a fetch no longer waits for the coordinator beyond its own deadline.
  constexpr Micros kMaxOverrun = std::chrono::seconds(2);
  constexpr Micros kRecheck = Millis(250);
  StopWaiting();
  const ShareConfigs configs = env_.ConfigsOf(request_.group);
  FetchSpec spec;
  bool waits = false;
  for (const TopicPartition& partition : fetched_) waits |= Prepare(partition, configs, &spec);
  const MonoTime now = env_.loop->Now();
  waits &= now < deadline_ + kMaxOverrun;
  const Micros wait = has_error_ || fetched_.empty() ? Micros(0) : deadline_ - now;
  if (!waits && spec.partitions.empty() && wait <= Micros(0)) return Respond();
  if (waits || spec.partitions.empty()) {
    timer_ = env_.loop->RunAfter(waits ? kRecheck : wait, [this] { Round(); });
    return;
  }
  spec.for_share_group = true;
  spec.isolation = configs.isolation;
  spec.max_wait = std::max(wait, Micros(0));
  spec.max_bytes = std::min(request_.max_bytes, kMaxRoundBytes);
  spec.min_bytes = std::clamp(request_.min_bytes, 1, spec.max_bytes);
  auto on_read = guard_.Wrap([this, asked = spec.partitions](const FetchResult& read) {
    parked_ = FetchId::kNone;
    OnRead(asked, read);
  });
  parked_ = env_.replicas->Fetch(std::move(spec), std::move(on_read));
}

void ShareCall::OnRead(const std::vector<FetchPartition>& asked, const FetchResult& read) {
  bool is_confirmed = true;
  bool has_news = false;
  for (const FetchPartitionResult& one : read.partitions) {
    has_news |= !one.status.ok() || one.record_bytes > 0;
    const ShareLeader* const leader = leaders_.Find({request_.group, one.partition});
    if (one.record_bytes == 0 || leader == nullptr || leader->IsConfirmed(ticket_)) continue;
    unconfirmed_.insert(one.partition);
    is_confirmed = false;
  }
  // Otherwise the partitions that have just been written to would always get the turn.
  if (!is_confirmed) return PostRound();
  const ShareConfigs configs = env_.ConfigsOf(request_.group);
  int64_t records = 0;
  for (size_t i = 0; i < asked.size() && records < request_.max_records; ++i)
    records += Acquire(asked[i], read.partitions[i], configs, request_.max_records - records);
  if (records > 0) return Deliver();
  has_news && !has_error_ && env_.loop->Now() < deadline_ ? PostRound() : Respond();
}

int64_t ShareCall::Acquire(const FetchPartition& asked, const FetchPartitionResult& read,
                           const ShareConfigs& configs, int64_t records_left) {
  if (read.status.ok() && read.record_bytes == 0) return 0;
  ShareLeader* const leader = OpenForFetch(asked.partition);
  SharePartition* const window = leader == nullptr ? nullptr : leader->window();
  const int64_t from = asked.fetch_offset.value();
  if (window == nullptr || leader->epoch() != asked.current_leader_epoch || from > window->end())
    return 0;
  KafkaError error = kafka::ErrorFor(read.status);
  Acquisition acquisition{holder_, env_.loop->Now() + configs.lock_duration, records_left,
                          request_.is_exact};
  std::vector<FileSlice> picked;
  if (error == KafkaError::kOffsetOutOfRange && asked.fetch_offset < read.log_start_offset) {
    window->TrimTo(read.log_start_offset.value());
    error = KafkaError::kNone;
  } else if (error == KafkaError::kOffsetOutOfRange) {
    error = KafkaError::kOffsetNotAvailable;  // the start was set beyond the end of the log
  } else if (error == KafkaError::kNone) {
    const absl::Status status =
        leaders_.picker().Pick(read, from, configs, *window, &acquisition, &picked);
    // The next verification of these batches finds the corruption.
    if (!status.ok() && acquisition.records == 0) {
      LOG_EVERY_T(WARNING, 10) << "share group " << request_.group << ": offset " << from
                               << " cannot be read: " << status;
      error = KafkaError::kKafkaStorageError;
    }
  }
  const int64_t records = acquisition.records;
  has_error_ |= error != KafkaError::kNone;
  if (error != KafkaError::kNone) result_.partitions[asked.partition].error = error;
  if (records == 0) {
    leader->OnChanged();
    return 0;
  }
  result_.partitions[asked.partition].records = std::move(picked);
  acquisitions_.emplace(asked.partition, std::move(acquisition));
  return records;
}

// The quota decides in the same turn, so a throttled fetch locks nothing and uses up no delivery.
void ShareCall::Deliver() {
  const auto bytes_of = [this](const TopicPartition& partition) {
    int64_t bytes = 0;
    for (const FileSlice& slice : result_.partitions[partition].records)
      bytes += static_cast<int64_t>(slice.length);
    return bytes;
  };
  int64_t bytes = 0;
  for (const auto& [partition, acquisition] : acquisitions_) bytes += bytes_of(partition);
  const bool is_admitted = client_->Admit(bytes);
  for (auto& [partition, acquisition] : acquisitions_) {
    ShareLeader& leader = *leaders_.Find({request_.group, partition});
    if (is_admitted) {
      env_.replicas->CountDelivered(partition, bytes_of(partition), acquisition.records);
      result_.partitions[partition].acquired = std::move(acquisition.ranges);
    } else {
      leader.window()->PutBack(acquisition);
      result_.partitions[partition].records.clear();
    }
    leader.OnChanged();
  }
  Respond();
}

void ShareCall::Respond() {
  guard_.Close();
  StopWaiting();
  fetched_.clear();
  result_.lock_duration = env_.ConfigsOf(request_.group).lock_duration;
  on_end_();
  client_->Respond(std::move(result_));
}

}  // namespace quorate
