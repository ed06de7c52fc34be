// broker/replica/partition/partition_appends.h
//
// PartitionAppends queues the produce requests of one replica, and writes them to its log.
//
//   Append --> AppendQueue --> Drain checks them --> one write --> LeaderRole acknowledges them
//
// The queue outlasts the replica's states: appends wait while the replica is between roles, and are
// then written if it leads, or rejected if it does not.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "broker/replica/leader/append_queue.h"
#include "broker/replica/leader/leader_role.h"
#include "broker/replica/timer.h"

namespace quorate {

class Partition;

// The write path of a Partition.
class PartitionAppends {
 public:
  // `partition` owns this object, and keeps the other arguments alive.
  PartitionAppends(PartitionEnv* env, Partition& partition, LogHandle& handle,
                   TopicTraffic* traffic);

  // See ReplicaApi::Append.
  void Append(AppendRequest request, AppendDone done);
  // Handles the queued appends, after the replica has taken a role.
  void Resume() {
    if (!queue_.empty()) ScheduleDrain();
  }
  // Rejects the appends of the write in progress when the leadership ends. The write continues.
  void RejectWrite();
  void RejectQueued(const absl::Status& why);
  bool is_writing() const { return !write_.expired(); }

 private:
  // The appends of one write.
  struct LeaderWrite;

  const Log* log() const { return handle_.log(); }
  void ScheduleDrain();
  void Drain();
  // Returns true, and has Drain called again, if the log or its directory is busy.
  bool AwaitWriter();
  absl::Status CheckAppend(const AppendQueue::Entry& append, WallMillis now);
  absl::Status CheckBatch(const AppendQueue::Entry& append, WallMillis now);
  // A client may send `append` again after the error `why`, and has later batches in flight.
  void NoteRejected(const AppendQueue::Entry& append, const absl::Status& why);
  void Reject(AppendQueue::Entry& append, absl::Status why);
  void StartWrite(const std::shared_ptr<LeaderWrite>& write, const AgeNow& now);
  void OnWritten(LeaderWrite& write, std::span<const absl::StatusOr<AppendResult>> results);
  void OnAppended(AppendQueue::Entry&& append, const absl::StatusOr<AppendResult>& result);

  PartitionEnv* const env_;
  Partition& partition_;
  LogHandle& handle_;
  TopicTraffic* const traffic_;
  AppendQueue queue_;
  Timer stall_timer_;
  std::weak_ptr<LeaderWrite> write_;  // The write in progress, which may outlast the leadership.
  // Each flag is set while one call of Drain is pending for that reason, in whatever state.
  bool is_posted_ = false;
  bool awaits_writer_ = false;
};

}  // namespace quorate
