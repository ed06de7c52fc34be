// broker/replica/partition/log_maintenance.h
//
// LogMaintenance applies compaction, retention and timestamp checks to the log of one replica.
// The Compactor, the retention timer and the TimeChecker decide when. It removes only records below
// the high watermark, and does nothing once the log has failed or left. It also deletes records on
// request, writes repairs, and checks whether a full disk has space again.
//
// Thread-compatible: owned by a Partition, in every role.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/replica/maintenance/space_shortage.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

class Partition;

// The background work on the log of a Partition.
class LogMaintenance final : private SpaceShortage::Owner {
 public:
  // `partition` owns this object, and keeps the other arguments alive.
  LogMaintenance(PartitionEnv* env, Partition& partition, LogHandle& handle);

  // nullopt: the topic is not compacted, or the log cannot be compacted now.
  std::optional<CompactionNeed> NeedsCompaction() const;
  // As Log::PrepareCompaction. REQUIRES: NeedsCompaction() has returned a value in this task.
  absl::StatusOr<std::shared_ptr<CompactionJob>> PrepareCompaction(const KeyTableOptions& keys);
  // Replaces segments of the log by the one that `job` has rewritten, between two flushes. `done`
  // may run at once.
  // ERRORS: kAborted (the log was cut or replaced, or has left); else as SwapJob::Run.
  void SwapIn(std::shared_ptr<CompactionJob> job, LogHandle::SwapDone done);
  void EndCompaction(std::shared_ptr<const CompactionJob> job);

  void RunRetention();
  // Deletes segments that are too old or too much, or below the log start.
  void DeleteOldSegments();
  // Deletes the oldest records of a leader, up to the high watermark at most. `done` runs once the
  // in-sync replicas have deleted them too.
  void Trim(const TrimQuery& query, TrimDone done);
  // Replaces corrupt batches by those of another replica. See Log::Mend. A failed sync of them
  // fails the directory.
  void Repair(const ScrubPlace& place, std::string batches, LogHandle::JobDone done);
  SpaceShortage& shortage() { return shortage_; }
  // False if the check had no effect.
  bool TakeTimeCheck(const TimeCheck& check);
  // Resumes a deletion that waited for a flush.
  void OnFlushed() {
    if (std::exchange(delete_after_flush_, false)) DeleteOldSegments();
  }

  Log* log() const { return handle_.log(); }  // null unless it is open

  // Learns of producers whose batches are deleted from another replica, to recognize their
  // retries. `trimmed`: see FetchPartitionResult. `done` runs once appends are judged with them.
  void AdoptProducers(const SharedBytes& trimmed, Task done);

 private:
  // SpaceShortage::Owner
  const PartitionState& metadata() const override;
  bool MayLeaveIsr() const override;
  bool FindsSpace() override;
  void OnSpaceChecked() override;

  // `to_sync`: as the result of Log::Mend.
  void OnRepaired(const std::shared_ptr<File>& to_sync, LogHandle::JobDone done);
  bool CanCompact() const;
  // True if retention may check the log now.
  bool CanDelete() const;
  void BeginDeletion();
  void OnDeleted(Offset start_before, absl::StatusOr<RemovalJob> job);

  PartitionEnv* const env_;
  Partition& partition_;
  LogHandle& handle_;
  SpaceShortage shortage_;
  bool is_deletion_queued_ = false;
  bool is_space_check_queued_ = false;
  bool delete_after_flush_ = false;  // an old segment can be deleted after a flush
};

}  // namespace quorate
