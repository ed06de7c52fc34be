#include "broker/replica/follower/replica_fetcher.h"

#include <glog/logging.h>

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/backoff.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/follower/fetch_wire.h"
#include "broker/replica/follower/throttle.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::FetchRequest;
using kafka::FetchResponse;
using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr Backoff kFetchBackoff{Millis(10), Millis(100)};
constexpr Micros kRetryStepPerPartition{4};
// Beyond the wait of a fetch: a slow fsync and a slow round trip.
constexpr Micros kContactSlack = Millis(1500);
// A flush that ends within this time is not worth a fetch that acknowledges nothing.
constexpr Micros kQuickFlush = Millis(2);
// The least that a fetch waits at the leader during a flush.
constexpr Micros kWaitWhileFlushing = Millis(10);
// Beyond this, a follower that is faster than its disk would only fill the page cache.
constexpr int64_t kMaxUnflushedBytes = 32 << 20;

}  // namespace

ReplicaFetcher::ReplicaFetcher(const FetcherEnv* env, NodeId leader)
    : env_(env),
      leader_(leader),
      contact_(env->shared->loop, env->wait_max + kContactSlack, [this] {
        for (const auto& [id, entry] : entries_) entry.partition->reads().watches().WakeAll();
      }) {}

void ReplicaFetcher::SetEndpoint(const std::optional<Endpoint>& endpoint) {
  if (endpoint == endpoint_) return;
  endpoint_ = endpoint;
  connect_failures_ = 0;
  connect_timer_.Cancel();
  Disconnect();
  ScheduleSend();
}

void ReplicaFetcher::Add(Partition* partition) {
  env_->shared->loop->AssertOnLoop();
  Entry& entry = entries_[partition->id()];
  entry.partition = partition;
  entry.failures = 0;
  entry.retry_at = MonoTime();
  touched_.insert(partition->id());
  ScheduleSend();
}

void ReplicaFetcher::Remove(const TopicPartition& partition) {
  const auto entry = entries_.find(partition);
  if (entry == entries_.end()) return;
  if (MUTANT("accept-answer-after-leaving")) left_[partition] = entry->second.partition->ref();
  EndFlush(partition, &entry->second);
  entries_.erase(entry);
  touched_.insert(partition);
  disk_.blocked.erase(partition);
  ScheduleSend();
}

void ReplicaFetcher::ScheduleSend() {
  if (send_posted_) return;
  send_posted_ = true;
  env_->shared->loop->Post(guard_.Wrap([this] {
    send_posted_ = false;
    MaybeSend();
  }));
}

void ReplicaFetcher::MaybeSend() {
  if (connection_ == nullptr) {
    Connect();
    return;
  }
  if (in_flight_.empty() && BUGGIFY("fetcher.forget_session", 0.01)) ResetSession();
  if (in_flight_.size() > 1 || WaitForDisk()) return;
  // A second request is possible only within a session.
  if (!in_flight_.empty() && session_id_ == 0) return;
  TopicPartitionSet touched = in_flight_.empty() ? TopicPartitionSet() : touched_;
  InFlight request = Collect();
  if (!in_flight_.empty() && !request.is_urgent) {
    if (!request.acknowledges) {
      touched_ = std::move(touched);
      return;
    }
    // The same records may be on their way already.
    request.wants_records = !in_flight_.front().wants_records;
  }
  for (const TopicPartition& id : request.forgotten) sent_.erase(id);
  for (const auto& [id, fetch] : request.changed) sent_[id] = fetch;
  if (sent_.empty()) {  // nothing to fetch now; a later request starts a new session
    ResetSession();
    return;
  }
  Send(std::move(request));
}

bool ReplicaFetcher::WaitForDisk() {
  for (const TopicPartition& id : touched_) {
    const auto entry = entries_.find(id);
    if (entry != entries_.end() && !entry->second.is_blocked) CheckDisk(id, &entry->second);
  }
  if (!disk_.blocked.empty()) {
    if (!flush_timer_.is_set() && env_->flush_patience > Micros(0)) {
      flush_timer_.RunAfter(env_->flush_patience, [this] {
        disk_.blocked.clear();  // they leave the session until they are done
        MaybeSend();
      });
    }
    return true;
  }
  flush_timer_.Cancel();
  const MonoTime due = disk_.flush_began + kQuickFlush;
  if (disk_.flushing.empty() || env_->shared->loop->Now() >= due) return false;
  flush_timer_.RunAt(due, [this] { MaybeSend(); });
  return true;
}

void ReplicaFetcher::CheckDisk(const TopicPartition& id, Entry* entry) {
  FollowerRole& follower = entry->partition->follower();
  if (follower.MustAwaitWrite()) {
    entry->is_blocked = true;
    follower.AfterWrite(guard_.Wrap([this, id] { OnDiskProgress(id, /*has_flushed=*/false); }));
  } else if (follower.MustFlush()) {
    disk_.flushing.insert(id);
    const Offset end = entry->partition->handle().log()->end_offset();
    if (std::exchange(entry->flushing_end, end) != end)
      disk_.flush_began = env_->shared->loop->Now();
    // Without a session, no second fetch could acknowledge the flush.
    entry->is_blocked = !disk_.leader_takes_durable_offset || sessionless_ ||
                        disk_.unflushed_bytes > kMaxUnflushedBytes ||
                        BUGGIFY("fetcher.await_flush", 0.1);
    follower.AfterFlush(guard_.Wrap([this, id] { OnDiskProgress(id, /*has_flushed=*/true); }));
  } else {
    EndFlush(id, entry);
  }
  if (entry->is_blocked && sent_.contains(id)) disk_.blocked.insert(id);
}

void ReplicaFetcher::OnDiskProgress(const TopicPartition& id, bool has_flushed) {
  const auto entry = entries_.find(id);
  if (entry == entries_.end()) return;
  if (has_flushed) EndFlush(id, &entry->second);
  disk_.blocked.erase(id);
  touched_.insert(id);
  entry->second.is_blocked = false;
  ScheduleSend();
}

void ReplicaFetcher::EndFlush(const TopicPartition& id, Entry* entry) {
  disk_.flushing.erase(id);
  disk_.unflushed_bytes -= std::exchange(entry->unflushed_bytes, 0);
  QCHECK_GE(disk_.unflushed_bytes, 0);
}

int32_t ReplicaFetcher::BytesFor(const TopicPartition& id, Entry* entry) {
  Throttle* const throttle = entry->partition->follower().FetchThrottle();
  if (throttle == nullptr) return env_->partition_max_bytes;
  if (entry->paid_to != nullptr) return entry->paid_bytes;
  if (std::exchange(entry->waits_for_turn, true)) return 0;
  throttle->WhenFree(guard_.Wrap([this, id, throttle] {
    const auto found = entries_.find(id);
    if (found == entries_.end() || !std::exchange(found->second.waits_for_turn, false)) return;
    found->second.paid_to = throttle;
    found->second.paid_bytes = std::min(throttle->portion(), env_->partition_max_bytes);
    throttle->Pay(found->second.paid_bytes);
    touched_.insert(id);
    ScheduleSend();
  }));
  return 0;
}

ReplicaFetcher::InFlight ReplicaFetcher::Collect() {
  InFlight request;
  const MonoTime now = env_->shared->loop->Now();
  std::optional<MonoTime> retry;
  for (const TopicPartition& id : std::exchange(touched_, {})) {
    const auto entry = entries_.find(id);
    const auto sent = sent_.find(id);
    std::optional<FetchPartition> fetch;
    if (entry != entries_.end() && !entry->second.is_blocked) {
      if (entry->second.retry_at > now) {
        touched_.insert(id);
        retry = std::min(retry.value_or(entry->second.retry_at), entry->second.retry_at);
      } else {
        fetch = entry->second.partition->follower().NextFetch();
      }
    }
    if (fetch.has_value()) fetch->max_bytes = BytesFor(id, &entry->second);
    if (!fetch.has_value() || fetch->max_bytes == 0) {
      if (sent != sent_.end()) request.forgotten.push_back(id);
      continue;
    }
    if (BUGGIFY("fetcher.ask_for_one_byte", 0.05)) fetch->max_bytes = 1;
    if (sent != sent_.end() && sent->second == *fetch) continue;
    if (sent == sent_.end() || sent->second.current_leader_epoch != fetch->current_leader_epoch) {
      request.is_urgent = true;
    } else if (sent->second.durable_offset != kNoOffset &&
               sent->second.durable_offset != fetch->durable_offset) {
      request.acknowledges = true;
    }
    request.changed.insert(request.changed.end(), {id, *fetch});
  }
  if (retry.has_value()) ArmRetryTimer(*retry);
  return request;
}

void ReplicaFetcher::Send(InFlight request) {
  QCHECK_LT(in_flight_.size(), 2u);  // one that waits at the leader, and one that tells of changes
  request.full = session_epoch_ == 0;
  FetchRequest message;
  message.replica_state.replica_id = env_->shared->broker.value();
  message.replica_state.replica_epoch = env_->epoch.value();
  // The answer to the first request of a session comes at once: it brings the session's id.
  const bool wait = !request.full || sessionless_;
  Micros max_wait = wait ? env_->wait_max : Micros(0);
  if (!disk_.flushing.empty()) {  // The leader may not read a second fetch before this one ends.
    const Micros flushing_for = env_->shared->loop->Now() - disk_.flush_began;
    max_wait = std::min(max_wait, std::max(flushing_for, kWaitWhileFlushing));
  }
  message.max_wait_ms = static_cast<int32_t>(std::chrono::duration_cast<Millis>(max_wait).count());
  if (BUGGIFY("fetcher.wait_1ms", 0.05)) message.max_wait_ms = std::min(message.max_wait_ms, 1);
  message.min_bytes = request.wants_records ? 1 : 0;
  message.max_bytes = request.wants_records ? env_->response_max_bytes : 0;
  message.session_id = session_id_;
  message.session_epoch = session_epoch_;
  const Requests& named = request.full ? sent_ : request.changed;
  for (const auto& [id, fetch] : named) {
    if (message.topics.empty() || message.topics.back().topic_id != id.topic_id) {
      message.topics.emplace_back().topic_id = id.topic_id;
    }
    message.topics.back().partitions.push_back(ToWire(fetch));
  }
  for (const TopicPartition& id : request.forgotten) {
    if (request.full) break;
    auto& topics = message.forgotten_topics_data;
    if (topics.empty() || topics.back().topic_id != id.topic_id) {
      topics.emplace_back().topic_id = id.topic_id;
    }
    topics.back().partitions.push_back(id.partition.value());
  }
  if (request.full) request.changed = sent_;
  if (!request.full) {
    session_epoch_ = session_epoch_ == std::numeric_limits<int32_t>::max() ? 1 : session_epoch_ + 1;
  }
  in_flight_.push_back(std::move(request));
  FAILPOINT("fetcher.before_send");
  connection_->Call(
      message, kBrokerFetchVersion,
      [this](const absl::StatusOr<FetchResponse>& response) { OnResponse(response); });
}

void ReplicaFetcher::Connect() {
  if (connecting_ || connect_timer_.is_set() || !endpoint_.has_value() || entries_.empty()) {
    return;
  }
  connecting_ = true;
  const uint64_t generation = ++connect_generation_;
  env_->shared->network->Connect(
      *endpoint_, kBrokerConnectTimeout,
      guard_.Wrap([this, generation](absl::StatusOr<std::unique_ptr<Connection>> stream) {
        if (generation != connect_generation_) return;
        connecting_ = false;
        if (!stream.ok()) {
          VLOG(1) << "fetcher of leader " << leader_ << ": " << stream.status();
          env_->lost_leaders->OnBroken(leader_);
          RetryConnectLater();
          return;
        }
        KafkaClientConnection::Options options;
        options.client_id = absl::StrFormat("broker-%d-fetcher", env_->shared->broker.value());
        options.max_frame_bytes = kBrokerFetchFrameMax;
        options.patience = env_->patience;
        connection_ = std::make_unique<KafkaClientConnection>(
            env_->shared->loop, std::move(options),
            [this](const absl::Status& why) { OnDisconnected(why); });
        ResetSession();
        connection_->Start(*std::move(stream));
        MaybeSend();
      }));
}

void ReplicaFetcher::Disconnect() {
  ++connect_generation_;
  connecting_ = false;
  connection_.reset();
  in_flight_.clear();
  disk_.leader_takes_durable_offset = false;
  contact_.Lose();
  ResetSession();
}

void ReplicaFetcher::OnDisconnected(const absl::Status& why) {
  if (connection_ == nullptr) return;  // each call that waited says so
  LOG(INFO) << "fetcher of leader " << leader_ << ": " << why;
  env_->lost_leaders->OnBroken(leader_);
  connection_->Close();
  // The connection is calling: it goes once the stack is unwound.
  env_->shared->loop->Post(
      [old = std::shared_ptr<KafkaClientConnection>(std::move(connection_))] {});
  Disconnect();
  RetryConnectLater();
}

void ReplicaFetcher::RetryConnectLater() {
  if (connect_timer_.is_set()) return;
  connect_timer_.RunAfter(PauseAfter(++connect_failures_), [this] { MaybeSend(); });
}

void ReplicaFetcher::ResetSession() {
  session_id_ = 0;
  session_epoch_ = 0;
  sent_.clear();
  answered_.clear();
  disk_.blocked.clear();
  for (const auto& [id, entry] : entries_) touched_.insert(id);
  for (InFlight& request : in_flight_) request.void_session = true;
}

void ReplicaFetcher::OnResponse(const absl::StatusOr<FetchResponse>& response) {
  if (!response.ok()) return OnDisconnected(response.status());
  QCHECK(!in_flight_.empty());
  InFlight request = std::move(in_flight_.front());
  in_flight_.pop_front();
  HandleAnswers(request, *response);
  if (connection_ != nullptr) MaybeSend();
}

void ReplicaFetcher::HandleAnswers(const InFlight& request, const FetchResponse& response) {
  if (BUGGIFY("fetcher.disconnect", 0.001)) {
    OnDisconnected(absl::UnavailableError("connection reset by peer"));
    return;
  }
  env_->lost_leaders->OnAnswer(leader_);
  contact_.OnResponse();
  if (request.void_session) return;
  connect_failures_ = 0;
  if (response.error_code != 0) {
    const auto error = static_cast<KafkaError>(response.error_code);
    VLOG(1) << "fetcher of leader " << leader_ << ": " << KafkaStatus(error);
    const bool session = error == KafkaError::kFetchSessionIdNotFound ||
                         error == KafkaError::kInvalidFetchSessionEpoch;
    ResetSession();
    if (!session || request.full) {
      for (auto& [id, entry] : entries_) Delay(id, &entry);
    }
    return;
  }
  disk_.leader_takes_durable_offset = response.takes_durable_offset;
  if (request.full) {
    answered_.clear();
    session_id_ = response.session_id;
    session_epoch_ = session_id_ == 0 ? 0 : 1;
    sessionless_ = session_id_ == 0;
  }
  for (const TopicPartition& id : request.forgotten) answered_.erase(id);
  for (const auto& [id, fetch] : request.changed) answered_[id] = fetch;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      HandleAnswer({topic.topic_id, PartitionIndex(partition.partition_index)},
                   FromWire(partition));
    }
  }
  if (session_id_ == 0) {  // without a session every request is a full one
    sent_.clear();
    for (const auto& [id, entry] : entries_) touched_.insert(id);
  }
}

void ReplicaFetcher::HandleAnswer(const TopicPartition& id, const LeaderResponse& answer) {
  const auto asked = answered_.find(id);
  auto entry = entries_.find(id);
  if (entry == entries_.end() && left_.contains(id)) {  // scenario A11
    Partition* const partition = left_.at(id).get();
    const auto now = partition == nullptr ? std::nullopt : partition->follower().NextFetch();
    if (now.has_value())
      partition->follower().HandleResponse(*now, answer, [](FollowerRole::Result) {});
  }
  if (asked == answered_.end() || entry == entries_.end()) return;  // it left this fetcher
  // An answer without records may be of a leader whose own throttle is busy: the turn is kept.
  if (entry->second.paid_to != nullptr && (!answer.records.empty() || !answer.status.ok() ||
                                           answer.high_watermark <= asked->second.fetch_offset)) {
    const auto bytes = static_cast<int64_t>(answer.records.size());
    std::exchange(entry->second.paid_to, nullptr)->Pay(bytes - entry->second.paid_bytes);
  }
  Partition* const partition = entry->second.partition;
  touched_.insert(id);
  if (BUGGIFY("fetcher.drop_answer", 0.005)) return Delay(id, &entry->second);
  entry->second.unflushed_bytes += std::ssize(answer.records);
  disk_.unflushed_bytes += std::ssize(answer.records);
  partition->follower().HandleResponse(
      asked->second, answer,
      guard_.Wrap([this, id, was_ok = answer.status.ok()](FollowerRole::Result result) {
        OnAnswerTaken(id, result, was_ok);
      }));
}

void ReplicaFetcher::OnAnswerTaken(const TopicPartition& id, FollowerRole::Result result,
                                   bool was_ok) {
  const auto entry = entries_.find(id);  // the partition may have gone offline and left
  if (entry == entries_.end()) return;
  if (result == FollowerRole::Result::kRetry) {
    Delay(id, &entry->second);
  } else if (was_ok) {
    entry->second.failures = 0;
  }
}

void ReplicaFetcher::Delay(const TopicPartition& id, Entry* entry) {
  // Each request looks at all partitions that wait, so their retries are due together.
  const Micros step = kRetryStepPerPartition * static_cast<int64_t>(std::bit_ceil(entries_.size()));
  const MonoTime due = env_->shared->loop->Now() + PauseAfter(++entry->failures);
  entry->retry_at = due + (step - (due - MonoTime()) % step) % step;
  touched_.insert(id);
  ArmRetryTimer(entry->retry_at);
}

Micros ReplicaFetcher::PauseAfter(int64_t failures) {
  if (BUGGIFY("fetcher.retry_at_once", 0.3)) return Micros(1);
  return kFetchBackoff.JitteredAfter(failures, *env_->shared->random);
}

void ReplicaFetcher::ArmRetryTimer(MonoTime at) {
  if (retry_timer_.is_set() && retry_due_ <= at) return;
  retry_due_ = at;
  retry_timer_.RunAt(at, [this] { MaybeSend(); });
}

}  // namespace quorate
