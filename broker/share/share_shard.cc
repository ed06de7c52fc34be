#include "broker/share/share_shard.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/status/statusor.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/share/share_wire.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/messages/share_snapshot_record.h"
#include "proto/kafka/messages/share_update_record.h"

namespace quorate {

using kafka::KafkaError;

namespace {

template <typename Key>
std::string KeyBytes(const ShareKey& key) {
  return Key{key.group, key.partition.topic_id, key.partition.partition.value()}.ToBytes();
}

template <typename Key>
absl::StatusOr<ShareKey> KeyFromBytes(const std::string& bytes) {
  Q_ASSIGN_OR_RETURN(Key key, Key::FromBytes(SharedBytes::Copy(bytes)));
  return ShareKey{std::move(key.group_id), {key.topic_id, PartitionIndex(key.partition)}};
}

int32_t StoredCompleteCount(const ShareState& state) {
  return state.start < 0 ? -1 : state.CompleteCount();
}

}  // namespace

void ShareShard::Apply(const CoordinatorBatch& batch) {
  end_ = batch.end;
  for (const LogRecord& record : batch.records) {
    if (const absl::Status replayed = Replay(record, batch.base); !replayed.ok()) {
      LOG_EVERY_T(WARNING, 10) << kShareStateTopic << "-" << partition_
                               << ": a record is skipped: " << replayed.message();
    }
  }
}

absl::Status ShareShard::Replay(const LogRecord& record, Offset offset) {
  const bool is_update =
      record.key.size() > 1 && record.key[1] == kafka::ShareUpdateKey::kRecordType;
  Q_ASSIGN_OR_RETURN(const ShareKey key, is_update
                                             ? KeyFromBytes<kafka::ShareUpdateKey>(record.key)
                                             : KeyFromBytes<kafka::ShareSnapshotKey>(record.key));
  if (!record.value) {
    if (!is_update) entries_.erase(key);
    return absl::OkStatus();
  }
  const SharedBytes bytes = SharedBytes::Copy(*record.value);
  if (!is_update) {
    Q_ASSIGN_OR_RETURN(const auto value, kafka::ShareSnapshotValue::FromBytes(bytes));
    Entry& entry = entries_[key];
    entry = {StateFromWire(value),   value.snapshot_epoch, 0, offset,
             value.create_timestamp, value.write_timestamp};
    entry.state.Merge(-1, {});
    return absl::OkStatus();
  }
  Q_ASSIGN_OR_RETURN(const auto value, kafka::ShareUpdateValue::FromBytes(bytes));
  const auto found = entries_.find(key);
  // Its snapshot was trimmed, so a later one follows.
  if (found == entries_.end()) return absl::OkStatus();
  ShareState& state = found->second.state;
  state.leader_epoch = std::max(state.leader_epoch, LeaderEpoch(value.leader_epoch));
  state.Merge(value.start_offset, FromWireBatches(value.state_batches));
  ++found->second.updates;
  return absl::OkStatus();
}

void ShareShard::Serve(LeaderEpoch epoch) {
  if (entries_.empty()) return;
  LOG(INFO) << kShareStateTopic << "-" << partition_ << ": " << entries_.size()
            << " share partitions loaded, leader epoch " << epoch;
}

void ShareShard::Stop(KafkaError why) {
  for (auto& [key, calls] : std::exchange(busy, {})) {
    for (Waiting& waiting : calls) waiting.done({why});
  }
}

ShareShard::Decision ShareShard::Decide(const StateCall& call, WallMillis now) const {
  using enum StateCall::Kind;
  const auto found = entries_.find(call.key);
  const Entry* const entry = found == entries_.end() ? nullptr : &found->second;
  if (call.kind == kInitialize) return Initialize(call, entry, now);
  if (entry == nullptr)
    return {{call.kind == kRead || call.kind == kWrite ? KafkaError::kInvalidRequest
                                                       : KafkaError::kNone}};
  const ShareState& state = entry->state;
  if (call.kind == kSummary) {
    return {{KafkaError::kNone,
             {state.state_epoch, state.leader_epoch, state.start, {}, state.history},
             StoredCompleteCount(state)}};
  }
  if (call.kind == kDelete) return {{}, LogRecord{KeyBytes<kafka::ShareSnapshotKey>(call.key), {}}};
  if (call.kind == kSnapshot) return Snapshot(call.key, entry, state, now);
  if (call.state.leader_epoch < state.leader_epoch && !MUTANT("accept-deposed-leader"))
    return {{KafkaError::kFencedLeaderEpoch}};
  return call.kind == kRead ? Read(call, *entry, now) : Write(call, *entry, now);
}

ShareShard::Decision ShareShard::Snapshot(const ShareKey& key, const Entry* before,
                                          ShareState state, WallMillis now) {
  kafka::ShareSnapshotValue value;
  StateToWire(state, &value);
  value.snapshot_epoch = before == nullptr ? 0 : (before->snapshot_epoch % INT32_MAX) + 1;
  value.delivery_complete_count = StoredCompleteCount(state);
  value.create_timestamp = before == nullptr ? now : before->created;
  value.write_timestamp = now;
  return {{.state = std::move(state), .was_missing = before == nullptr},
          LogRecord{KeyBytes<kafka::ShareSnapshotKey>(key), value.ToBytes(0)}};
}

ShareShard::Decision ShareShard::Initialize(const StateCall& call, const Entry* entry,
                                            WallMillis now) {
  ShareState fresh{call.state.state_epoch, kNoLeaderEpoch, std::max<int64_t>(call.state.start, -1)};
  if (fresh.start >= 0) fresh.history = call.state.history;
  if (entry == nullptr) return Snapshot(call.key, entry, fresh, now);
  const int32_t stored = entry->state.state_epoch;
  if (fresh.start < 0 || fresh.state_epoch == stored) return {{KafkaError::kNone, {stored}}};
  if (fresh.state_epoch < stored) return {{KafkaError::kFencedStateEpoch, {stored}}};
  // The present leader has told more about its log than the metadata does.
  const LogHistory& known = entry->state.history;
  if (!known.empty() && !fresh.history.empty() && known[0].epoch >= fresh.history[0].epoch)
    fresh.history = known;
  return Snapshot(call.key, entry, fresh, now);
}

ShareShard::Decision ShareShard::Read(const StateCall& call, const Entry& entry,
                                      WallMillis now) const {
  ShareState state = entry.state;
  // Even an unchanged state is written, because a deposed coordinator cannot commit that.
  if (call.state.leader_epoch <= state.leader_epoch)
    return Snapshot(call.key, &entry, std::move(state), now);
  if (call.valid_end >= 0) {
    // Another leader has read it since the summary that the caller went by.
    if (call.checked_epoch != state.leader_epoch) return {{KafkaError::kFencedStateEpoch}};
    if (!MUTANT("keep-state-beyond-log")) state.CutAt(call.valid_end);
    LOG_IF(WARNING, state != entry.state)
        << "share partition " << call.key.ToString() << ": the state from offset " << call.valid_end
        << " on is discarded, because the new leader's log does not have these records";
  }
  state.leader_epoch = call.state.leader_epoch;
  state.history = call.state.history;
  return Snapshot(call.key, &entry, std::move(state), now);
}

ShareShard::Decision ShareShard::Write(const StateCall& call, const Entry& entry,
                                       WallMillis now) const {
  ShareState state = entry.state;
  // A writer that has not read this state knows another one, from before a reset or a deletion.
  if (call.state.state_epoch != state.state_epoch || call.state.leader_epoch > state.leader_epoch)
    return {{KafkaError::kFencedStateEpoch}};
  state.Merge(call.state.start, call.state.batches);
  QCHECK_GE(state.start, entry.state.start);
  if (entry.updates >= updates_per_snapshot_)
    return {{}, Snapshot(call.key, &entry, std::move(state), now).record};
  kafka::ShareUpdateValue value;
  StateToWire({state.state_epoch, state.leader_epoch, state.start, call.state.batches}, &value);
  value.snapshot_epoch = entry.snapshot_epoch;
  value.delivery_complete_count = StoredCompleteCount(state);
  return {{}, LogRecord{KeyBytes<kafka::ShareUpdateKey>(call.key), value.ToBytes(0)}};
}

Offset ShareShard::ColdEnd(WallMillis now, Micros age) const {
  const int64_t ms = age / Millis(1);
  Offset end(0);
  for (const auto& [key, entry] : entries_) {
    if (entry.snapshot_time <= now - ms || entry.snapshot_time >= now + ms)
      end = std::max(end, entry.snapshot_offset + 1);
  }
  return end;
}

Offset ShareShard::FirstNeeded() const {
  Offset first = end_;
  for (const auto& [key, entry] : entries_)
    first = std::min(first, entry.snapshot_offset + (MUTANT("trim-needed-snapshot") ? 1 : 0));
  return first;
}

}  // namespace quorate
