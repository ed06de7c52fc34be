#include "broker/replica/partition/partition_reads.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/fetch/fetch_purgatory.h"
#include "broker/replica/fetch/session_partitions.h"
#include "broker/replica/follower/leader_fetchers.h"
#include "broker/replica/follower/throttles.h"
#include "broker/replica/partition/partition.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/log_producers.h"
#include "storage/time_lookup.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

// About 900 KB in a response.
constexpr size_t kMaxTrimmedProducers = 4000;

// What the replica that sent `fetch` cannot learn about producers from its log or from `log`.
SharedBytes TrimmedProducersFor(const Log& log, const FetchPartition& fetch) {
  const Offset start = std::max(log.log_start_offset(), fetch.log_start_offset);
  return SharedBytes::FromString(
      log.producers().table().TrimmedProducers(start, kMaxTrimmedProducers).Serialize());
}

}  // namespace

PartitionReads::PartitionReads(PartitionEnv* env, Partition& partition, LogHandle& handle,
                               TopicTraffic* traffic)
    : env_(env),
      partition_(partition),
      handle_(handle),
      leading_(partition.leader()),
      traffic_(traffic),
      watches_([purgatory = env->purgatory](WatchKey key) { purgatory->Wake(key); }),
      cold_reads_(env, handle, [this] { watches_.WakeAll(); }),
      verified_reads_(env, handle, partition.lifecycle().damage(), [this] { watches_.WakeAll(); }) {
  QCHECK(traffic != nullptr);
}

absl::Status PartitionReads::CheckFetch(const FetchSpec& spec, const FetchPartition& fetch) const {
  const absl::Status leads = partition_.CheckLeader(fetch.current_leader_epoch);
  // A broker that mends its log takes the batches from any replica (scrubber.h).
  const bool mends = spec.internal && !spec.is_follower() &&
                     fetch.current_leader_epoch == partition_.metadata().leader_epoch;
  if (partition_.Is<replica::Following>() && (mends || spec.any_replica)) return absl::OkStatus();
  if (ServesAsFollower(spec, fetch)) return absl::OkStatus();
  if (!leads.ok() || !spec.is_follower()) return leads;
  if (!partition_.leader_state()->ReplicaEnd(spec.replica).has_value()) {
    return KafkaStatus(KafkaError::kNotLeaderOrFollower,
                       absl::StrFormat("broker %d is no replica of %s", spec.replica.value(),
                                       partition_.log_name().DirectoryName()));
  }
  if (spec.replica_epoch < env_->brokers(spec.replica).epoch) {
    return KafkaStatus(KafkaError::kStaleBrokerEpoch);
  }
  return absl::OkStatus();
}

bool PartitionReads::IsInSyncFollower() const {
  if (!partition_.Is<replica::Following>()) return false;
  const PartitionState& state = partition_.metadata();
  return MUTANT("stale-follower-serves") ||
         (partition_.follower().progress().IsCurrent(state.leader_epoch) &&
          Contains(state.isr, env_->broker) && env_->fetchers->HasContact(state.leader) &&
          (!env_->is_confirmed || env_->is_confirmed()));
}

bool PartitionReads::ServesAsFollower(const FetchSpec& spec, const FetchPartition& fetch) const {
  return spec.may_use_follower && IsInSyncFollower() &&
         (fetch.current_leader_epoch == kNoLeaderEpoch ||
          fetch.current_leader_epoch == partition_.metadata().leader_epoch) &&
         fetch.fetch_offset >= log()->log_start_offset() &&
         fetch.fetch_offset <= log()->end_offset() && !Divergence(spec, fetch).has_value();
}

NodeId PartitionReads::RedirectFor(const FetchSpec& spec, const FetchPartition& fetch) {
  if (!leading_.leads()) return kNoNode;
  const LeaderState& leader = *partition_.leader_state();
  NodeId best = kNoNode;
  Offset best_end = fetch.fetch_offset - 1;
  for (const NodeId broker : spec.nearby) {
    const Offset end = leader.ReplicaEnd(broker).value_or(kNoOffset);
    if (end <= best_end || !leader.InIsr(broker)) continue;
    best = broker;
    best_end = end;
  }
  const bool redirects =
      best != kNoNode &&
      env_->redirects.Allow(spec.connection, fetch, partition_.high_watermark(), env_->loop->Now());
  return redirects ? best : kNoNode;
}

FetchPartitionResult PartitionReads::Reject(const FetchSpec& spec, const FetchPartition& fetch,
                                            absl::Status why, FetchPartitionResult result) const {
  const KafkaError error = kafka::ErrorFor(why);
  if (error == KafkaError::kNotLeaderOrFollower || error == KafkaError::kFencedLeaderEpoch) {
    result.current_leader = partition_.hint();
  }
  result.status = std::move(why);
  if (partition_.metadata().leader != env_->broker)
    RedirectToLeader(spec, fetch, partition_.hint(), &result);
  return result;
}

Offset PartitionReads::VisibleEnd(const FetchSpec& spec, const FetchPartitionResult& result) const {
  const bool follows = !leading_.leads();
  if (spec.is_follower() || MUTANT("read-above-high-watermark") ||
      (follows && MUTANT("follower-reads-above-high-watermark"))) {
    return log()->end_offset();
  }
  const bool is_committed_only = spec.isolation == Isolation::kReadCommitted &&
                                 !(follows && MUTANT("follower-reads-above-last-stable-offset"));
  return is_committed_only ? result.last_stable_offset : result.high_watermark;
}

void PartitionReads::RevokeRecords() {
  if (revoked_ == nullptr) return;
  std::exchange(revoked_, nullptr)->store(true);
  watches_.WakeAll();
}

std::optional<EpochEndOffset> PartitionReads::Divergence(const FetchSpec& spec,
                                                         const FetchPartition& fetch) const {
  const Offset start = log()->log_start_offset();
  const Offset end = log()->end_offset();
  if (fetch.last_fetched_epoch == kNoLeaderEpoch || MUTANT("leader-ignores-epochs")) {
    // A follower without epochs that is ahead of us can only be told our end.
    if (spec.is_follower() && fetch.fetch_offset > end) {
      return EpochEndOffset{log()->latest_epoch().value_or(partition_.metadata().leader_epoch),
                            end};
    }
    return std::nullopt;
  }
  if (fetch.fetch_offset < start) return std::nullopt;  // OFFSET_OUT_OF_RANGE
  const absl::StatusOr<EpochEndOffset> ours = log()->EndOffsetFor(fetch.last_fetched_epoch);
  if (!ours.ok()) {
    // All our epochs are later than the fetcher's: nothing above our start can be of its epoch.
    if (fetch.fetch_offset == start) return std::nullopt;
    return EpochEndOffset{fetch.last_fetched_epoch, start};
  }
  if (ours->epoch < fetch.last_fetched_epoch || ours->end_offset < fetch.fetch_offset) {
    return *ours;
  }
  return std::nullopt;
}

bool PartitionReads::StartsTooLate(const FetchSpec& spec, const FetchPartition& fetch) const {
  return spec.is_follower() && fetch.log_start_offset > log()->log_start_offset() &&
         !partition_.leader_state()->InMaximalIsr(spec.replica) &&
         !Contains(IntactCandidates(partition_.metadata()), spec.replica) &&
         !MUTANT("trust-offsets-by-name");
}

void PartitionReads::Admit(const FetchSpec& spec, const FetchPartition& fetch) {
  if (!spec.is_follower() || !CheckFetch(spec, fetch).ok()) return;
  // What diverges is not held, however far it reaches.
  if (fetch.fetch_offset > log()->end_offset() || Divergence(spec, fetch).has_value()) return;
  if (!StartsTooLate(spec, fetch)) leading_.OnFetch(spec, fetch);
}

FetchPartitionResult PartitionReads::ReadFor(const FetchSpec& spec, const FetchPartition& fetch,
                                             ReadLimit limit, bool* answer_now) {
  FetchPartitionResult result;
  result.partition = partition_.id();
  if (partition_.lifecycle().awaits_role() && !partition_.Is<replica::Leaving>()) {
    // Answered like this only if the wait ends before the log is open.
    return Reject(spec, fetch,
                  KafkaStatus(KafkaError::kNotLeaderOrFollower, "the log is being opened"),
                  std::move(result));
  }
  const auto fail = [&](absl::Status why) {
    *answer_now = true;
    return Reject(spec, fetch, std::move(why), result);
  };
  if (absl::Status status = CheckFetch(spec, fetch); !status.ok()) return fail(std::move(status));
  if (BUGGIFY("broker.fetch_refused", 0.002)) {
    return fail(KafkaStatus(KafkaError::kNotLeaderOrFollower));
  }
  result.high_watermark = partition_.high_watermark();
  result.last_stable_offset = log()->producers().LastStableOffset(partition_.high_watermark());
  result.log_start_offset = log()->log_start_offset();
  if ((result.diverging = Divergence(spec, fetch)).has_value()) {
    *answer_now = true;
    return result;
  }
  if (fetch.fetch_offset < log()->log_start_offset() || fetch.fetch_offset > log()->end_offset()) {
    return fail(KafkaStatus(
        KafkaError::kOffsetOutOfRange,
        absl::StrFormat("offset %d is outside of [%d, %d]", fetch.fetch_offset.value(),
                        log()->log_start_offset().value(), log()->end_offset().value())));
  }
  if (StartsTooLate(spec, fetch)) {
    // It may have been admitted while the metadata still counted on its log.
    leading_.ForgetFetch(spec.replica);
    return fail(
        KafkaStatus(KafkaError::kOffsetOutOfRange, "the follower lacks the oldest records"));
  }
  if (!spec.nearby.empty()) result.preferred_replica = RedirectFor(spec, fetch);
  if (result.preferred_replica != kNoNode) {
    *answer_now = true;
    return result;
  }
  const bool follower = spec.is_follower();
  const Offset upper = VisibleEnd(spec, result);
  // Only a follower's next request can tell a new leader its position.
  if (follower && leading_.leads() &&
      partition_.leader_state()->ReplicaEnd(spec.replica) == kNoOffset && spec.session != nullptr &&
      spec.session->waiter() != FetchId::kNone) {
    *answer_now = true;
  }
  if (follower && (LacksHighWatermark(fetch, partition_.high_watermark()) ||
                   fetch.log_start_offset < log()->log_start_offset())) {
    *answer_now = true;
  }
  if (spec.internal && fetch.wants_producers && limit.max_bytes > 0) {
    result.trimmed_producers = TrimmedProducersFor(*log(), fetch);
    *answer_now = true;
    if (!follower) return result;
  }
  if (fetch.fetch_offset >= upper || limit.max_bytes <= 0) {
    if (spec.internal && !follower && !leading_.leads()) ReadQuarantined(fetch, &result);
    return result;
  }
  if (absl::Status read = ReadRecords(spec, fetch.fetch_offset, upper, limit, &result);
      !read.ok()) {
    // Clients retry a storage error silently, which is right only while a repair can come.
    const bool is_final = IsDamage(read) && partition_.metadata().replicas.size() == 1 &&
                          !partition_.lifecycle().unreadable_why().ok();
    return fail(KafkaStatus(is_final ? KafkaError::kCorruptMessage : KafkaError::kKafkaStorageError,
                            std::string(read.message())));
  }
  return result;
}

absl::Status PartitionReads::ReadRecords(const FetchSpec& spec, Offset from, Offset upper,
                                         ReadLimit limit, FetchPartitionResult* result) {
  const bool follower = spec.is_follower();
  Throttle* const throttle = follower ? ThrottleFor(spec.replica) : nullptr;
  if (throttle != nullptr && !throttle->is_free()) {
    WaitFor(throttle);
    return absl::OkStatus();
  }
  if (throttle != nullptr)
    limit.max_bytes = std::min<int64_t>(limit.max_bytes, throttle->portion());
  const ColdReads::Found found = cold_reads_.Find(from, limit.max_bytes, limit.may_load);
  result->is_loading = found == ColdReads::Found::kLoading;
  if (found != ColdReads::Found::kInMemory) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(
      std::optional<LogReadResult> read,
      verified_reads_.Read({from, upper, limit.max_bytes, limit.at_least_one, limit.may_load,
                            /*is_for_repair=*/spec.internal && !follower}));
  result->is_loading = result->is_verifying = !read && verified_reads_.has_job();
  if (!read) return absl::OkStatus();
  const bool needs_aborted =
      !follower && read->bytes > 0 && spec.isolation == Isolation::kReadCommitted;
  if (needs_aborted) {
    const ColdReads::Found indexes =
        cold_reads_.FindAborted(from, read->next_offset, limit.may_load);
    result->is_loading = indexes == ColdReads::Found::kLoading;
    if (indexes != ColdReads::Found::kInMemory) return absl::OkStatus();
  }
  if (throttle != nullptr) throttle->Pay(read->bytes);
  if (follower || spec.for_backup || spec.for_share_group) {
    result->times_right_from = log()->times().right_from();
    result->gaps_to = log()->compaction().gaps_to;
    result->purged_to = log()->compaction().purged_to;
    result->compacted_to = log()->compaction().compacted_to();
  }
  if (needs_aborted) {
    auto aborted = log()->AbortedTransactions(from, read->next_offset);
    if (IsDamage(aborted.status()))
      partition_.lifecycle().damage().OnCorruptIndex(from, aborted.status());
    Q_ASSIGN_OR_RETURN(result->aborted, std::move(aborted));
  }
  result->records = std::move(read->slices);
  if (!spec.internal) {
    if (revoked_ == nullptr) revoked_ = std::make_shared<std::atomic<bool>>(false);
    for (FileSlice& slice : result->records) slice.revoked = revoked_;
  }
  result->record_bytes = read->bytes;
  result->offsets = read->next_offset.value() - from.value();
  return absl::OkStatus();
}

void PartitionReads::ReadQuarantined(const FetchPartition& fetch, FetchPartitionResult* result) {
  if (quarantined_ == nullptr) {
    quarantined_ = std::make_unique<QuarantinedReads>(env_->loop, env_->logs, partition_.log_name(),
                                                      [this] { watches_.WakeAll(); });
  }
  const FileSlice* const batches = quarantined_->Find(fetch.fetch_offset, fetch.max_bytes);
  result->is_loading = batches == nullptr;
  if (batches == nullptr || batches->length == 0) return;
  result->records = {*batches};
  result->record_bytes = static_cast<int64_t>(batches->length);
}

Throttle* PartitionReads::ThrottleFor(NodeId follower) const {
  const bool is_throttled =
      partition_.config().throttled_as_leader.Has(partition_.id().partition) &&
      env_->throttles->leader.limits() &&
      partition_.leader_state()->IsBehind(follower, log()->end_offset(), env_->loop->Now());
  return is_throttled ? &env_->throttles->leader : nullptr;
}

void PartitionReads::WaitFor(Throttle* throttle) {
  if (std::exchange(waits_for_throttle_, true)) return;
  throttle->WhenFree(partition_.guard().Wrap([this] {
    waits_for_throttle_ = false;
    watches_.WakeAll();
  }));
}

void PartitionReads::CountRead(const FetchSpec& spec, const FetchPartitionResult& result) {
  ++traffic_->reads;
  const KafkaError error = kafka::ErrorFor(result.status);
  if (error == KafkaError::kKafkaStorageError || error == KafkaError::kCorruptMessage)
    ++traffic_->failed_reads;
  if (spec.of_console || spec.for_share_group) return;
  (spec.internal ? traffic_->replication_bytes_out : traffic_->bytes_out) += result.record_bytes;
  if (!spec.internal) traffic_->records_out += result.offsets;
  if (spec.locality == Locality::kSameRack) traffic_->same_rack_bytes_out += result.record_bytes;
  if (spec.locality == Locality::kOtherRack) traffic_->other_rack_bytes_out += result.record_bytes;
}

void PartitionReads::CountDelivered(int64_t bytes, int64_t records) {
  traffic_->bytes_out += bytes;
  traffic_->records_out += records;
}

void PartitionReads::LetRest(const FetchSpec& spec, const FetchPartition& fetch,
                             FetchPartitionResult* result) {
  result->is_quiet = result->status.ok() && !result->diverging.has_value() &&
                     result->preferred_replica == kNoNode && !fetch.wants_producers &&
                     (leading_.leads() || ServesAsFollower(spec, fetch)) &&
                     result->high_watermark == partition_.high_watermark() &&
                     fetch.fetch_offset >=
                         (spec.is_follower() ? log()->end_offset() : partition_.high_watermark());
  if (result->is_quiet && spec.is_follower()) {
    // Only a fetch that is admitted tells the leader a follower's position, and lets it join. While
    // an ISR change is on its way, a further fetch could not add to that.
    const LeaderState& leader = *partition_.leader_state();
    result->is_quiet = (leader.InIsr(spec.replica) || leading_.is_proposing()) &&
                       leader.ReplicaEnd(spec.replica) == log()->end_offset();
  }
  // A follower need not ask again for a log that is being opened: its role stirs the session.
  if (spec.is_follower() && partition_.lifecycle().awaits_role() &&
      !partition_.Is<replica::Leaving>())
    result->is_quiet = true;
  if (result->is_quiet && spec.session->Arm(partition_.id()))
    watches_.AddSession(spec.session, partition_.id());
}

void PartitionReads::FindOffset(const ListOffsetsQuery& query, OffsetDone done) {
  const bool waits = query.timestamp == kLatestTimestamp && !query.for_replica &&
                     leading_.end_is_ahead() &&
                     partition_.CheckLeader(query.current_leader_epoch).ok();
  if (waits) return leading_.WaitForEnd(query, std::move(done));
  const bool is_by_time = query.timestamp >= 0 || query.timestamp == kMaxTimestamp;
  if (!is_by_time || !CheckLookup(query).ok()) return done(OffsetFor(query));
  const auto lookup = std::make_shared<TimeLookup>(
      log()->state(), query.timestamp >= 0 ? std::optional(query.timestamp) : std::nullopt,
      log()->end_offset());
  if (lookup->empty()) return done(OffsetFor(query));
  handle_.directory()->Submit(
      DiskJob::kRead, [lookup] { return lookup->Run(); },
      [this, ref = partition_.ref(), lookup, query,
       done = std::move(done)](const Found& found) mutable {
        if (ref.get() == nullptr || IsHang(found.status())) {
          ListOffsetsOutcome outcome;
          outcome.status = KafkaStatus(found.ok() ? KafkaError::kNotLeaderOrFollower
                                                  : KafkaError::kKafkaStorageError);
          return done(std::move(outcome));
        }
        if (CheckLookup(query).ok() && !lookup->Complete(log()->state()))
          return FindOffset(query, std::move(done));
        const std::optional<Offset> suspect = lookup->suspect();
        if (suspect && CheckLookup(query).ok()) {  // A read starts the repair.
          log()->Distrust(*suspect);
          ReadVerified({*suspect, log()->end_offset()}, [](const auto&) {});
        }
        done(OffsetFor(query, found));
      });
}

absl::Status PartitionReads::CheckLookup(const ListOffsetsQuery& query) const {
  if (partition_.Is<replica::Following>() && query.any_replica) return absl::OkStatus();
  return partition_.CheckLeader(query.current_leader_epoch);
}

ListOffsetsOutcome PartitionReads::OffsetFor(const ListOffsetsQuery& query,
                                             const Found& found) const {
  ListOffsetsOutcome outcome;
  outcome.status = CheckLookup(query);
  if (!outcome.status.ok()) return outcome;
  // Right after an election the high watermark may be one this leader's predecessor has passed.
  const bool behind = !query.for_replica &&
                      (partition_.high_watermark() < partition_.leader_state()->epoch_start() ||
                       BUGGIFY("broker.offset_not_available", 0.1));
  const Offset upper = query.for_replica ? log()->end_offset()
                       : query.isolation == Isolation::kReadCommitted
                           ? log()->producers().LastStableOffset(partition_.high_watermark())
                           : partition_.high_watermark();
  switch (query.timestamp) {
    case kLatestTimestamp:
      if (behind) {
        outcome.status = KafkaStatus(KafkaError::kOffsetNotAvailable);
        return outcome;
      }
      outcome.offset = upper;
      outcome.log_start_offset = log()->log_start_offset();
      outcome.leader_epoch = partition_.metadata().leader_epoch;
      return outcome;
    case kEarliestTimestamp:
    case kEarliestLocalTimestamp:
      outcome.offset = log()->log_start_offset();
      outcome.leader_epoch = log()->EpochAt(outcome.offset).value_or(kNoLeaderEpoch);
      return outcome;
    case kLatestTieredTimestamp:
    case kEarliestPendingUploadTimestamp:
      return outcome;  // nothing is tiered
    case kMaxTimestamp:
      break;
    default:
      if (query.timestamp < 0) {
        outcome.status = KafkaStatus(KafkaError::kUnsupportedVersion, "unknown timestamp");
        return outcome;
      }
  }
  if (!found.ok()) {
    outcome.status =
        KafkaStatus(KafkaError::kKafkaStorageError, std::string(found.status().message()));
  } else if (found->has_value() && (*found)->offset < upper) {
    outcome.offset = (*found)->offset;
    outcome.timestamp = (*found)->timestamp;
    outcome.leader_epoch = (*found)->epoch;
  } else if (behind) {
    outcome.status = KafkaStatus(KafkaError::kOffsetNotAvailable);
  }
  return outcome;
}

EpochEndOutcome PartitionReads::EndOffsetFor(const EpochEndQuery& query) const {
  EpochEndOutcome outcome;
  outcome.status = partition_.CheckLeader(query.current_leader_epoch);
  if (!outcome.status.ok()) return outcome;
  const std::optional<LeaderEpoch> latest = log()->latest_epoch();
  if (query.epoch < LeaderEpoch(0) || !latest.has_value() || query.epoch > *latest) return outcome;
  const auto end = log()->EndOffsetFor(query.epoch);
  // Older than all known: its records are gone, and none lies below where the known ones begin.
  outcome.end =
      end.ok() ? *end : EpochEndOffset{query.epoch, log()->epochs().entries().front().start_offset};
  return outcome;
}

void PartitionReads::ReadVerified(const VerifiedReads::Request& request, ReadDone done) {
  if (log() == nullptr) return done(absl::NotFoundError("the partition's log is not open"));
  if (handle_.directory()->hangs()) return done(Hangs());
  absl::StatusOr<std::optional<LogReadResult>> read = verified_reads_.Read(request);
  if (!read.ok()) return done(read.status());
  if (std::optional<LogReadResult>& batches = *read) return done(*std::move(batches));
  verified_reads_.AfterJob([this, request, done = std::move(done)]() mutable {
    ReadVerified(request, std::move(done));
  });
}

}  // namespace quorate
