// broker/share/share_shard.h
//
// ShareShard has the states of one partition of __share_group_state, and decides which record a
// call adds. A key's state is its last snapshot (type 0) with the updates (type 1) after it.
//
// Pure, except that Stop runs the callbacks of waiting calls. From Serve on it is committed state.
// Source: KIP-932; ShareCoordinatorShard.java.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/coordinator/coordinator_fold.h"
#include "broker/share/share_store.h"

namespace quorate {

// The fold of a share coordinator.
class ShareShard final : public CoordinatorFold {
 public:
  // One key.
  struct Entry {
    ShareState state;
    int32_t snapshot_epoch = 0;
    int32_t updates = 0;  // since the snapshot
    Offset snapshot_offset{0};
    WallMillis created = 0;
    WallMillis snapshot_time = 0;
  };
  // The response to a call, which is valid once the record, if any, is committed.
  struct Decision {
    StateResult result;
    std::optional<LogRecord> record = std::nullopt;
  };
  // A call behind another one for the same key.
  struct Waiting {
    StateCall call;
    ShareStore::Done done;
  };

  ShareShard(PartitionIndex partition, int32_t updates_per_snapshot)
      : partition_(partition), updates_per_snapshot_(updates_per_snapshot) {}

  // CoordinatorFold. A record that cannot be read is logged and skipped.
  void Apply(const CoordinatorBatch& batch) override;
  void Serve(LeaderEpoch epoch) override;
  void Stop(kafka::KafkaError why) override;

  // REQUIRES: no record of the key is being written, or the call is a kSummary.
  Decision Decide(const StateCall& call, WallMillis now) const;
  // No state needs the records below this offset.
  Offset FirstNeeded() const;
  // The offset after the last snapshot that is `age` old, or that far in the future. The snapshots
  // before it count as cold too, whatever the clocks of their coordinators said.
  Offset ColdEnd(WallMillis now, Micros age) const;

  PartitionIndex partition() const { return partition_; }
  const std::map<ShareKey, Entry>& entries() const { return entries_; }
  Offset end() const { return end_; }
  Guard::Watch watch() const { return guard_.watch(); }

  // The keys whose record is being written.
  std::map<ShareKey, std::list<Waiting>> busy;
  bool is_pruning = false;
  Offset pruned_at{0};  // end(), when the last pruning began

 private:
  absl::Status Replay(const LogRecord& record, Offset offset);
  static Decision Snapshot(const ShareKey& key, const Entry* before, ShareState state,
                           WallMillis now);
  static Decision Initialize(const StateCall& call, const Entry* entry, WallMillis now);
  Decision Read(const StateCall& call, const Entry& entry, WallMillis now) const;
  Decision Write(const StateCall& call, const Entry& entry, WallMillis now) const;

  const PartitionIndex partition_;
  const int32_t updates_per_snapshot_;
  std::map<ShareKey, Entry> entries_;
  Offset end_{0};
  Guard guard_;
};

}  // namespace quorate
