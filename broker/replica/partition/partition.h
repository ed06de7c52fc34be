// broker/replica/partition/partition.h
//
// Partition is one replica on this broker. It takes its role from the metadata image, and has the
// state that all roles share. Each other part of the state has an owner:
//
//   LogSeat         the log, and who has it now
//   Leading         the other replicas, and who waits for them
//   Following       how this log stands to its leader's
//   PartitionReads  fetches and offset lookups
//   LogMaintenance  compaction and retention
//
//               image: leader = me            image: leader = other
//   opening ----------------------> leader <-----------------------> follower
//      |  image                       |  failed sync, unusable log      |
//      +--> follower                  +-----------> offline <-----------+
//
// While a follower's log is cut, because it diverges from its leader's, and while a log changes its
// disk, the replica is in role "opening" again.
//
// A replica begins to lead, and takes a response of its leader, only between two writes to its log.
//
// A replica whose log is damaged is offline; once it is in neither ISR nor ELR, and another broker
// leads, its log is set aside and it opens an empty one.
//
// A newer leader epoch is a new role even if the leader stays the same (scenario A5).
//
// Thread-compatible: owned by the data loop. Code: partition.cc (roles), partition_append.cc
// (writes), partition_follower.cc, partition_damage.cc, partition_space.cc, partition_disk.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/task.h"
#include "broker/readings/traffic.h"
#include "broker/replica/follower/following.h"
#include "broker/replica/leader/append_queue.h"
#include "broker/replica/leader/leading.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/maintenance/replica_damage.h"
#include "broker/replica/maintenance/space_shortage.h"
#include "broker/replica/partition/log_maintenance.h"
#include "broker/replica/partition/log_seat.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/partition/partition_reads.h"
#include "broker/replica/partition/replica_place.h"
#include "broker/replica/replica_config.h"
#include "broker/replica/replica_requests.h"
#include "storage/log.h"

namespace quorate {

class Partition;
class Throttle;
struct DiskMove;

// Gets the events of partitions; implemented by ReplicaManager. The calls come in the middle of a
// partition's work, so an implementation may only take notes or post tasks.
class PartitionEvents {
 public:
  virtual ~PartitionEvents() = default;
  virtual void OnBecomeLeader(Partition* partition) = 0;
  virtual void OnStopLeading(Partition* partition) = 0;
  // The partition follows a leader in a new epoch, or no longer follows, and the fetchers have to
  // know.
  virtual void OnFollowingChanged(Partition* partition) = 0;
  virtual void OnHighWatermarkMoved(Partition* partition) = 0;
  // The log failed, and so its whole directory may be bad.
  virtual void OnLogFailed(Partition* partition, const absl::Status& why) = 0;
};

class Partition final : public CheckpointSource,
                        public std::enable_shared_from_this<Partition>,
                        private LogSeat::Owner,
                        private Leading::Owner,
                        private ReplicaDamage::Owner,
                        private SpaceShortage::Owner {
 public:
  enum class Role { kOpening, kNone, kLeader, kFollower, kOffline };

  // `found_at_start`: the broker had it before.
  Partition(std::shared_ptr<PartitionEnv> env, LogName name, ReplicaConfig config,
            bool found_at_start = false);
  ~Partition() override;

  // --- Life and roles (partition.cc) ---

  // Opens the log, unless it is open or being opened; the partition takes a role once the log is
  // open. The call may come twice: when there is space again, and when a log directory is back.
  void StartOpen();
  // Applies the image's state. A state with an older leader epoch than the known one is ignored.
  void Apply(const PartitionState& state);
  void UpdateConfig(const ReplicaConfig& config);
  // Ends the role, and fails all waiting requests. Passes the log (null if none is open) to `done`
  // once no job runs on it. Only destruction may follow.
  void Retire(LogSeat::GiveDone done);
  // Call it before PartitionEnv::alive turns false: tasks may keep this object alive for longer.
  void CancelTimers();
  // The log cannot be used (its directory failed): every request gets KAFKA_STORAGE_ERROR. A
  // retired partition stops waiting for a directory that hangs.
  void GoOffline(const absl::Status& why);
  // Reports a failed log, once.
  void CheckLog();

  // --- Parts with their own callers ---

  PartitionReads& reads() { return reads_; }
  LogMaintenance& maintenance() { return maintenance_; }
  Leading& leading() { return leading_; }

  // --- Leading (partition_append.cc) ---

  // OK if this replica leads in `current_leader_epoch` (kNoLeaderEpoch: any), else a Kafka error.
  absl::Status CheckLeader(LeaderEpoch current_leader_epoch) const;
  void Append(AppendRequest request, AppendDone done);

  // Deletes the oldest records, up to the high watermark at most; answered once the in-sync
  // replicas have done it too.
  void Trim(const TrimQuery& query, TrimDone done);

  // --- Following (partition_follower.cc) ---

  // The next fetch; nullopt if not following. All records below its offset are stored by the
  // durability level: see FlushForFetch.
  std::optional<FetchPartition> NextFetch() const;
  // The throttle that the next fetch has to pass; null: none.
  Throttle* FetchThrottle() const;
  // True if a write or a flush has to end before NextFetch may be asked; `done` runs then.
  bool FlushForFetch(Task done);
  // The leader's answer to `fetch`.
  struct Answer {
    absl::Status status;  // the answer's error code
    Offset high_watermark = kNoOffset;
    Offset log_start_offset = kNoOffset;
    std::optional<EpochEndOffset> diverging;
    SharedBytes records;
    Offset times_right_from{INT64_MAX};  // LogTimes::right_from() of the leader
    Offset gaps_to{0};                   // and from its Log::compaction()
    Offset purged_to{0};
    Offset compacted_to{0};
    SharedBytes trimmed_producers;  // see FetchPartitionResult
  };
  enum class AnswerResult {
    kApplied,  // or rightly ignored: continue
    kRetry,    // pause before the next fetch of this partition
  };
  // `done` runs once the answer's records are written, perhaps within the call.
  using AnswerDone = absl::AnyInvocable<void(AnswerResult)>;
  void OnAnswer(const FetchPartition& fetch, const Answer& answer, AnswerDone done);

  // --- Moves between disks (partition_disk.cc) ---

  // True if the log may be copied now: it is in use, and is where the metadata says.
  bool CanBeCopied() const;
  // The log is being copied, and is not compacted meanwhile; null: no longer. Call it again when
  // the phase has changed. Once a level copy's directory is in the metadata, the partition changes
  // to it. REQUIRES: no earlier move is in phase kChanging.
  void SetDiskMove(std::shared_ptr<DiskMove> move);
  bool is_being_copied() const { return disk_move_ != nullptr; }

  // --- Looking in ---

  const TopicPartition& id() const { return id_; }
  Role role() const { return role_; }
  // True until the log is open and the replica has taken its role. Requests wait meanwhile.
  bool awaits_role() const { return role_ == Role::kOpening || taken_epoch_ == kNoLeaderEpoch; }
  // True if the partition is offline because its log directory is absent.
  bool is_away() const { return role_ == Role::kOffline && absl::IsNotFound(offline_why_); }
  // Whether the log is offline, or the last try to open it lacked space or file descriptors.
  bool is_unreadable() const {
    return role_ == Role::kOffline || absl::IsResourceExhausted(offline_why_);
  }
  // Why it is; OK if it is not, or if its whole log directory is absent or has failed. For a
  // leader, the corruption that its readers have met.
  absl::Status unreadable_why() const;
  // Whether a damaged log was set aside since the start.
  bool fetched_anew() const { return damage_.was_replaced(); }
  LeaderHint hint() const { return {state_.leader, state_.leader_epoch}; }
  Offset high_watermark() const override { return high_watermark_; }
  const Log* log() const { return seat_.log(); }
  const LeaderState* leader_state() const { return leading_.state(); }
  const ReplicaConfig& config() const { return config_; }
  const PartitionState& state() const override { return state_; }
  // The path of its log directory; empty if unknown.
  const std::string& directory() const;
  const LogSeat& seat() const { return seat_; }
  std::optional<PartitionPositions> Positions() const;
  // Replaces damaged batches that a scrub found by those of another replica. See Log::Mend.
  void Mend(const ScrubPlace& place, std::string batches, LogSeat::CutDone done);

  const LogName& log_name() const override { return name_; }

 private:
  // CheckpointSource
  std::optional<LogPositions> CheckpointPositions() const override;
  void OnCheckpointed(uint64_t truncation_count) override;
  // LogSeat::Owner, Leading::Owner
  std::shared_ptr<void> Hold() override { return shared_from_this(); }
  void OnFlushed(const absl::Status& status) override;
  void OnLogged() override;
  bool is_offline() const override { return role_ == Role::kOffline; }
  void SetHighWatermark(Offset high_watermark) override;
  AppendOutcome Refusal(absl::Status why) const override;
  ListOffsetsOutcome OffsetFor(const ListOffsetsQuery& query) const override {
    return reads_.OffsetFor(query);
  }
  void OnProposalsEnded() override { reads_.watches().StirSessions(); }
  // ReplicaDamage::Owner, SpaceShortage::Owner
  bool leads() const override { return role_ == Role::kLeader; }
  void OnStateWhileDamaged() override;
  bool MayLeaveIsr() const override { return drain_.write.expired() && leading_.OthersHoldAll(); }
  bool FindsSpace() override;
  void OnLook() override;

  void OnOpened(const absl::StatusOr<Offset>& high_watermark);
  // Wraps `task`, so that it runs only while this partition exists.
  Task WhileAlive(Task task);
  // Log start <= high watermark <= end. REQUIRES: an open log.
  void CheckHighWatermark() const;
  // Handles a new state of the image while the log directory is absent.
  void OnStateWhileGone();
  void TakeRole();
  // `high_watermark`: the one at the beginning of the role.
  void LogRole(Offset high_watermark) const;
  void BecomeLeader();
  void BecomeFollower();
  void StopLeading();
  // Ends the role for `role`, and fails the queued appends with `why`.
  void StopServing(Role role, const absl::Status& why);
  // Wraps `task`, so that it runs only if this partition still exists and is in role kOpening.
  Task WhileOpening(Task task);

  // --- partition_damage.cc (scenario G21) --- If the partition is offline because of damage, and
  // is in neither ISR nor ELR, sets its log aside and copies it anew from the leader.
  void MaybeFetchAnew();
  // `to_sync`: as the result of Log::Mend.
  void OnMended(const std::shared_ptr<File>& to_sync);
  // Treats the log as corrupt, which preserves it and needs no space. REQUIRES: not leading.
  void QuarantineWholeLog(const absl::Status& why);
  // Before this replica leads after an unclean election, saves the records of open transactions:
  // their commit markers may be lost, and then they are aborted. True if the role has to wait.
  bool MaybeSaveOpenTransactions();
  // True if this replica is in the ISR or the ELR.
  bool IsCountedOn() const;

  // --- partition_space.cc (scenario H7) --- Handles the answer to a fetch without records to
  // append: see Following.
  AnswerResult OnAnswerFromAfar(const Answer& answer);

  // Bytes of the log from `offset` on are no longer what they were.
  void NoteRewritten(Offset offset);
  // Ends the role and begins the change of the disk, if the time for that has come.
  bool MaybeChangeDisk();
  void ChangeDisk();
  // Opens the log again after a move whose target hangs, once the metadata names the old disk.
  void MaybeReopenOnOldDisk();
  void OnDiskChanged(const absl::Status& status);

  // The appends of one write.
  struct LeaderWrite;
  void ScheduleDrain();
  void Drain();
  // True if Drain has to come again, because the log or its directory is busy.
  bool AwaitWriter();
  void RefuseAppend(AppendQueue::Entry& append, absl::Status why);
  void StartWrite(const std::shared_ptr<LeaderWrite>& write, const AgeNow& now);
  void OnWritten(LeaderWrite& write, const std::vector<absl::StatusOr<AppendResult>>& results);
  // The role has ended: whatever becomes of the write in progress, its clients are told now.
  void RefuseWrite();
  absl::Status CheckAppend(const AppendQueue::Entry& append, WallMillis now);
  absl::Status CheckBatch(const AppendQueue::Entry& append, WallMillis now);
  // A client may send `append` again after the error `why`, and has later batches in flight.
  void NoteRejected(const AppendQueue::Entry& append, const absl::Status& why);
  void OnAppended(AppendQueue::Entry&& append, const absl::StatusOr<AppendResult>& result);

  // Deletes the records that the leader has deleted, whose log begins at `leaders`.
  void FollowLogStart(Offset leaders);
  // Returns nullopt if the answer fits the log's end, and its records and offsets are to be taken.
  std::optional<AnswerResult> CheckAnswer(const FetchPartition& fetch, const Answer& answer);
  void AppendAnswer(const Answer& answer, AnswerDone done);
  // `appended` nullopt: the leader has purged deletions that this log lacks.
  AnswerResult OnAnswerWritten(const Answer& answer, LeaderEpoch epoch,
                               const std::optional<absl::StatusOr<AppendResult>>& appended);
  void FollowOffsets(const Answer& answer);
  // Quarantines the log, and returns true, if it may have lost records below the leader's log
  // start, where the two can no longer be compared.
  bool QuarantineIfIncomparable(Offset leaders_start);
  AnswerResult OnDiverging(const EpochEndOffset& answer);
  AnswerResult OnOutOfRange(const Answer& answer);
  // The leader has removed deletion markers whose records this replica may still have (scenario
  // I6).
  AnswerResult OnPurged(const Answer& answer);
  // Ends the role, and lets the pool cut the log, which needs several syncs; `fully`: the log then
  // starts and ends at `end`. After the cut, or later if it lacked space, the partition takes the
  // role of the newest state. REQUIRES: not leading.
  void StartCut(Offset end, bool fully);
  void OnCut(const absl::Status& status);

  const std::shared_ptr<PartitionEnv> env_;
  const LogName name_;
  bool found_at_start_;  // until it knows its first leader
  const TopicPartition id_;
  const std::shared_ptr<TopicTraffic> traffic_;  // shared with the topic's other partitions
  ReplicaConfig config_;
  Role role_ = Role::kOpening;
  PartitionState state_;                      // of the image
  LeaderEpoch taken_epoch_ = kNoLeaderEpoch;  // leader epoch of the role taken
  absl::Status offline_why_;                  // or why the last try to open the log failed
  ReplicaDamage damage_;
  SpaceShortage shortage_;
  ReplicaPlace place_;
  std::shared_ptr<DiskMove> disk_move_;
  LeaderEpoch saved_in_epoch_ = kNoLeaderEpoch;  // by MaybeSaveOpenTransactions
  Offset high_watermark_{0};

  LogSeat seat_;
  Leading leading_;
  Following following_;

  AppendQueue appends_;  // not yet in the log
  // How Drain runs.
  struct Draining {
    std::weak_ptr<LeaderWrite> write;  // in progress
    bool is_posted = false;
    bool awaits_writer = false;
    bool awaits_timer = false;
  };
  Draining drain_;
  PartitionReads reads_;
  LogMaintenance maintenance_;
};

}  // namespace quorate
