// broker/replica/log_dirs/log_manager.h
//
// LogManager manages the log directories of a broker: it knows which partition is where, opens and
// removes logs, and writes the checkpoint files and the clean-shutdown mark. Files:
// broker/replica/FORMAT.md.
//
// Operations on the same partition directory run one after the other, so that a topic that is
// created again under an old name never meets the old topic's files or checkpoints.
//
// Thread-compatible: owned by the data loop. Files are touched on the BlockingPool, except in
// Start.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/guard.h"
#include "base/random.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "broker/replica/bug_switches.h"
#include "broker/replica/log_dirs/directory_listing.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/log_dirs/open_queue.h"
#include "metadata/directory_note.h"
#include "metadata/metadata_image.h"
#include "storage/log.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate {

class EventLoop;
class LogCopy;

// The file that marks a data directory as cleanly shut down.
inline constexpr char kCleanMarkName[] = ".kafka_cleanshutdown";

// The positions of one partition in the checkpoint files.
struct LogPositions {
  Offset recovery_point{0};  // recovery may begin here: everything below was flushed
  Offset high_watermark{0};
  Offset log_start{0};
  uint64_t truncation_count = 0;  // of the log when these were taken
};

// The names of a partition.
struct LogName {
  std::string topic;
  PartitionIndex partition;
  Uuid topic_id;
  // "<topic>-<n>", the directory's name.
  std::string DirectoryName() const;
  OffsetCheckpointFile::Key Key() const { return {topic, partition}; }
};

class LogManager {
 public:
  // A partition whose positions go into the checkpoints.
  class Source {
   public:
    virtual ~Source() = default;
    virtual const LogName& log_name() const = 0;
    // nullopt: not open.
    virtual std::optional<LogPositions> CheckpointPositions() const = 0;
    // Positions with this truncation count are on disk.
    virtual void OnCheckpointed(uint64_t truncation_count) = 0;
    // Set by MarkDirty, cleared by LogManager.
    bool checkpoint_dirty = false;
  };

  struct Env {
    EventLoop* loop = nullptr;
    BlockingPool* pool = nullptr;
    FileSystem* file_system = nullptr;
    Random* random = nullptr;
    // Called once for each directory that failed, as a task of its own.
    std::function<void(const std::string& directory, const absl::Status& why)> on_failed;
    // Whether the metadata gives this broker a replica of the partition.
    std::function<bool(const TopicPartition& partition)> is_assigned;
    // Whether the disk under a log directory has little space left; BLOCKS. May be empty.
    std::function<bool(const std::string& directory)> nearly_full;
    // Called when there is little space, and logs of deleted topics use some. May be empty.
    std::function<void()> on_space_needed;
    // Notes of the log directories; null: there are none.
    DirectoryNotes* notes = nullptr;
    // Returns the index of the metadata that the open logs follow. Not empty if there are notes.
    std::function<LogIndex()> metadata;
    // The ids of the directories, in their order; empty: they have none.
    std::vector<Uuid> directory_ids;
  };

  // `bugs`: simulated mistakes.
  LogManager(Env env, std::vector<std::string> directories, Micros checkpoint_interval,
             const ReplicaBugSwitches& bugs = {});
  ~LogManager();

  // See ReplicaManager::Start.
  absl::StatusOr<BrokerEpoch> Start();

  // The id of a log directory; zero if it has none, or if there is no directory with that path.
  Uuid IdOf(const std::string& directory) const;
  // True if there is a directory with this id, or if the id is zero, which stands for any
  // directory.
  bool IsThere(const Uuid& directory) const {
    return directory.is_zero() || ById(directory) != nullptr;
  }
  // The directory for one more replica, which counts as placed there from now on; zero if no
  // directory is left.
  Uuid DirectoryForNew();
  bool WasLeftCleanly(const std::string& directory) const;
  // The process that the note of a directory named at the start; zero: none.
  Uuid NotedAtStart(const std::string& directory) const;
  // cordoned.log.dirs: these directories get a new replica only if no other one is left.
  void SetCordoned(const std::vector<std::string>& directories);
  bool IsCordoned(const std::string& directory) const;

  struct Opened {
    std::unique_ptr<Log> log;
    std::string directory;  // the log directory, parent of the log's own
    Offset high_watermark{0};
  };
  using OpenDone = absl::AnyInvocable<void(absl::StatusOr<Opened>)>;
  // Opens the partition's log in the directory with the id `wanted`, which comes from the metadata.
  // If the log is in another directory, because somebody has moved it, it is opened there. If
  // `wanted` is zero, the log is opened in its present directory, or begins in the one with the
  // fewest partitions. If there are several copies, the most advanced one counts (by last leader
  // epoch, then end), as it has every record that any of them has acknowledged. The other copies
  // are set aside (renamed to *.stray), as is a log that belongs to another topic id (scenario F5).
  // ERRORS to `done`: kNotFound: there is no directory `wanted`, and nothing was touched;
  // kUnavailable (the directory failed); kDataLoss: the log was moving there from a directory that
  // is absent now; else as Log::Open.
  void Open(const LogName& name, const LogConfig& config, const Uuid& wanted, OpenDone done);
  // The directory to pass to Open: `stated`, unless that is absent and an operator has moved the
  // log from there. A kept log names the directory that it came from. Of other logs a crash can
  // leave an outdated copy that looks the same, so after one only that of an `only_replica` counts.
  Uuid DirectoryToOpen(const LogName& name, const Uuid& stated, bool only_replica);
  // Call it before Open for a replica that, by the metadata, may have every acknowledged record. If
  // its log is missing, but a log with this topic id was set aside, that log is restored: a rescue
  // that had forgotten it was corrected, and earlier versions set logs aside by mistake when they
  // had begun a metadata log of their own. REQUIRES: the replica's directory is not absent.
  void BringBack(const LogName& name);

  // --- Between directories (log_moving.cc) ---

  // The last step of a move: `copy` has most of the log, in MovingDirectoryName of `directory`.
  struct LastStep {
    std::string directory;
    std::shared_ptr<LogCopy> copy;
    Offset changed_from{INT64_MAX};  // for LogCopy::Forget
    Offset high_watermark{0};
  };
  // Closes the log, completes the copy, gives it the log's name, and removes the log. After an
  // error the log is where it was. In any case the next Open finds it. REQUIRES: the metadata names
  // the new directory, which decides after a crash between two steps.
  void Move(const LogName& name, std::unique_ptr<Log> log, LastStep step,
            absl::AnyInvocable<void(const absl::Status&)> done);

  // A copy that Start found.
  struct Unfinished {
    TopicPartition partition;
    std::string directory;
    std::string path;
    bool is_wanted = false;  // it was not cancelled
  };
  std::vector<Unfinished> UnfinishedMoves() const;
  // True if a kept log of this partition lies beside the one in use.
  bool HasKept(const TopicPartition& partition) const { return kept_.contains(partition); }

  // --- Leaving ---

  // The partition left this broker: closes the log (may be null), forgets its checkpoints, removes
  // its files.
  void Remove(const LogName& name, std::unique_ptr<Log> log);

  // As Remove, but for a topic that can be restored, or already is: the log is flushed, and its
  // files stay under another name until the next Open for this topic id. `high_watermark`: the last
  // known one.
  void Keep(const LogName& name, std::unique_ptr<Log> log, Offset high_watermark);

  // Sets the deleted topics that can be restored. Other kept logs are removed, unless their
  // partitions are assigned to this broker; those that `must_quarantine` names are set aside.
  using MustQuarantine = std::function<bool(const TopicPartition&)>;
  void SetDeletedTopics(std::set<Uuid> topics, MustQuarantine must_quarantine = {});
  bool MayComeBack(const Uuid& topic) const { return deleted_->contains(topic); }

  // A write failed for lack of space: asks for the removal of deleted topics' logs.
  void AskForSpace();

  // Returns the id of the topic if the partition has all its replicas in sync, else zero.
  using WholeElsewhere = std::function<Uuid(const std::string& topic, PartitionIndex partition)>;
  // Sets aside (renames to *.stray, as Kafka does) the logs that were found at the start and are
  // not in `assigned` (names "<topic>-<n>"): their topics were deleted, or their replicas moved
  // away, while this broker was down. So a topic that the metadata has lost still has its records.
  // Only a log that is `whole_elsewhere`, which may be empty, is removed (scenario F6). Logs of
  // deleted topics that can be restored are kept, as by Keep.
  void SetAsideUnassigned(const std::set<std::string>& assigned,
                          const WholeElsewhere& whole_elsewhere = {});
  // False if SetAsideUnassigned has nothing to look at.
  bool has_unopened_logs() const { return !unopened_.empty(); }

  // The same for one log, which may be open.
  void SetAside(const LogName& name, std::unique_ptr<Log> log);

  // The partition's log is damaged, cannot be opened and is not needed: sets it aside as above, and
  // forgets its checkpoints. The next Open begins anew. REQUIRES: it is not open.
  void SetAsideDamaged(const LogName& name);

  // The source's positions moved; they are written within the checkpoint interval.
  void MarkDirty(const std::shared_ptr<Source>& source);

  // From now on the directory is not used: Open fails there, and checkpoints are not written.
  void FailDirectory(const std::string& directory, const absl::Status& why);
  bool IsFailed(const std::string& directory) const;

  struct ToClose {
    LogName name;
    std::unique_ptr<Log> log;
    Offset high_watermark{0};
  };
  // Closes everything, writes the checkpoints and, where `clean` and without any error, the
  // clean-shutdown marks with `epoch`. If a directory was not left cleanly before, and a log in it
  // has not been recovered yet, the directory gets no mark, as the mark would be wrong for that
  // log.
  void CloseAll(std::vector<ToClose> logs, bool clean, BrokerEpoch epoch, Task done);

  // Writes the dirty positions now.
  void WriteCheckpoints();
  // Calls `done` once the checkpoints requested so far are written or have failed; maybe at once.
  void AfterCheckpoints(Task done);
  // Logs of deleted topics that can be restored.
  std::vector<TopicPartition> Kept() const;
  size_t kept_count() const { return kept_.size(); }

  // True if no removal, opening or checkpoint write is in progress.
  bool idle() const { return queues_.empty() && writes_under_way_ == 0; }

  FileSystem* file_system() const { return env_.file_system; }
  int64_t stray_count() const { return strays_; }
  // The log directory of a partition; empty if unknown.
  std::string DirectoryOf(const LogName& name) const;

 private:
  // One of log.dirs.
  struct Directory {
    std::string path;
    Uuid id;
    Uuid noted_by;  // at the start
    bool failed = false;
    bool cordoned = false;
    bool clean = false;      // the last stop was orderly
    int64_t partitions = 0;  // assigned here or found here
    int64_t expected = 0;    // by DirectoryForNew
    OffsetCheckpointFile::Offsets recovery_points;
    OffsetCheckpointFile::Offsets high_watermarks;
    OffsetCheckpointFile::Offsets log_starts;
    std::shared_ptr<DirectoryListing> listing;  // shared by the openings of this turn only
    struct Arriving {
      Uuid from;
      bool is_wanted;
    };
    std::multimap<TopicPartition, Arriving> arriving;  // copies that Start found
    std::set<std::string> closed_cleanly;              // by Move, and not opened since
    std::set<TopicPartition> moved_in;  // found at the start, and in none of its checkpoints
    // Of the kept logs that were found at the start: the directory in which each was kept.
    std::map<TopicPartition, Uuid> kept_in;
    // Logs of topics that a restore has renamed, found at the start. A rescue can undo that.
    std::map<TopicPartition, LogName> displaced;
    // A log is leaving: if the new recovery points cannot be written, the file with the old ones
    // must be deleted.
    bool must_forget = false;
    bool writing = false;
    bool is_stale = false;  // the last write of the checkpoints failed
    std::vector<absl::AnyInvocable<void(absl::Status)>> after_next;  // run after the next write
  };

  absl::Status LoadDirectory(Directory* directory, std::vector<BrokerEpoch>* epochs);
  void LoadNames(Directory* directory, const std::vector<std::string>& names);
  void FindMovedLogs(Directory* directory, const std::vector<std::string>& names);
  // A log that an operator has moved is checked against the positions that it had in `from`.
  static void AdoptPositions(const LogName& name, const Directory& from, Directory* to);
  void ClaimCleanMark(Directory* directory, std::vector<BrokerEpoch>* epochs);
  // Returns a function for the pool that updates the note of `directory`, which has to name the
  // metadata before a new log begins there.
  std::function<absl::Status()> NoteFor(const std::string& directory);
  // 0 if the checkpoint does not name the partition.
  static Offset PositionIn(const OffsetCheckpointFile::Offsets& offsets, const LogName& name);
  Directory* ById(const Uuid& id) const;
  Directory* ByPath(const std::string& path) const;
  Directory* Emptiest() const;
  Directory* PlaceFor(const std::string& name, Directory* wanted);
  void StartOpen(const LogName& name, const LogConfig& config, const Uuid& wanted, OpenDone done);
  // Several directories have a log with this name: sets all but one aside, then runs `then`.
  void ChooseCopy(const LogName& name, const Uuid& wanted, Task then);
  // The log that was found first has left: one of its copies takes its place.
  void PromoteCopy(const std::string& directory_name);
  void OnCopyChosen(const LogName& name, Directory* chosen, Task then);
  void SetCopiesAside(const LogName& name, std::vector<Directory*> copies, Task then);
  std::multimap<TopicPartition, Directory*>::iterator FindKept(const LogName& name,
                                                               const Directory* directory);
  // The directory with the log that was kept when its topic was deleted; nullptr: there is none.
  Directory* KeptFor(const LogName& name, Directory* wanted) const;
  // The directory in which the log is, may begin or was kept; nullptr: there is none.
  Directory* PlaceToOpen(const LogName& name, Directory* wanted);
  // Options for Log::Open. A log counts as found at the start only the first time.
  LogOpenOptions OptionsToOpen(const LogName& name, const LogConfig& config, Directory& directory);
  // True if the log is nowhere, and was moving to `wanted` from a directory that is absent.
  bool IsStuckOnItsWay(const LogName& name, const Directory* wanted) const;
  struct Moving;
  // Runs the next part of a move on the pool.
  void RunMove(std::shared_ptr<Moving> move);
  void OnMoved(const std::shared_ptr<Moving>& move);
  // The result of an opening on the pool.
  struct OpenResult {
    absl::StatusOr<std::unique_ptr<Log>> log;
    std::optional<KeptPositions> positions = {};  // of a log that was kept
    bool came_back = false;                       // from where it was kept
    bool in_the_way = false;                      // another topic's log is there
    bool not_noted = false;                       // the directory's note could not be written
  };
  // The arguments of an opening on the pool.
  struct Opening {
    LogName name;
    std::string parent;  // the log directory
    LogOpenOptions options;
    bool was_kept;                       // and comes back to its place
    std::function<absl::Status()> note;  // writes the directory's note: before a first log
    std::shared_ptr<DirectoryListing> listing = nullptr;  // of `parent`; may be null
  };
  // Null unless so many logs wait to be opened that a listing is cheaper than a lookup for each.
  std::shared_ptr<DirectoryListing> ListingOf(Directory* directory);
  // Sets aside another topic's log in the same place, and opens the log.
  void SetAsideAndOpen(const LogName& name, const LogConfig& config, const Uuid& wanted,
                       OpenDone done);
  // BLOCKS.
  static OpenResult OpenOnPool(FileSystem* fs, Opening opening);
  // Remembers a log that was set aside under `name`, if its topic id is known.
  void NoteStray(Directory* directory, const std::string& name);
  // Answers an opening that did not begin, and ends its task of RunSerial.
  void Refuse(const LogName& name, const absl::Status& why, OpenDone done);
  void OnOpened(const LogName& name, const LogConfig& config, const Uuid& wanted,
                Directory* directory, OpenResult result, OpenDone done);
  // Puts the positions of a kept log into the checkpoints again.
  void TakeBackPositions(const LogName& name, Directory* directory, const KeptPositions& positions);
  void ForgetPositions(const LogName& name, Directory* directory);
  enum class Fate { kRemove, kKeep, kSetAside, kSetAsideDamaged };
  // A log that leaves its directory.
  struct Leaving {
    Fate fate;
    std::unique_ptr<Log> log = nullptr;  // null: it is not open
    Offset high_watermark{0};            // if newer than the checkpoint's
  };
  // Gets OK when the log has left, or the reason why it could not.
  using LeaveDone = absl::AnyInvocable<void(const absl::Status&)>;
  void StartRemove(const LogName& name, Leaving leaving, LeaveDone then);
  // StartRemove, again and again while resources are short; ends the task of RunSerial.
  void LeaveForGood(const LogName& name, Fate fate, std::unique_ptr<Log> log = nullptr);
  // Of a log that has left its place; tries again in the same way.
  void RemoveTree(const std::string& path);
  // A LeaveDone that ends the task of RunSerial.
  LeaveDone Finish(const std::string& directory_name) {
    return [this, directory_name](const absl::Status&) { FinishSerial(directory_name); };
  }
  struct LeaveResult {
    absl::Status status;
    bool moved = false;             // there was something to move
    absl::Status closed = {};       // its last flush
    std::optional<Uuid> kept = {};  // it is kept for this topic
  };
  void OnLeft(const std::string& directory_name, Directory* directory, Fate fate,
              const std::string& moved_to, const LeaveResult& result);
  // Removes the logs that were kept for topics that cannot come back.
  void RemoveUnneeded();
  // Renames a kept log to `stray`, or removes it if that is empty. The caller updates kept_.
  void DisposeOfKept(const TopicPartition& partition, const Directory& directory,
                     const std::string& stray);
  // The replica uses another log, so kept ones are outdated.
  void QuarantineKept(const LogName& name);
  std::string StrayName(const std::string& name) const;
  // The name under which a log leaves its place, unless it is kept.
  std::string NameAfterLeaving(const LogName& name, Fate fate) const;
  // Starts a write of the directory's checkpoint files; `done` runs once the present positions are
  // durable.
  void WriteDirectory(Directory* directory, absl::AnyInvocable<void(absl::Status)> done);
  void StartWrite(Directory* directory);
  void ArmTimer();
  // While logs of deleted topics are kept: asks for their space if a disk is nearly full.
  void WatchSpace();
  void CloseAllNow(std::vector<ToClose> logs, bool clean, BrokerEpoch epoch, Task done);
  // Runs when_idle_ if idle.
  void CheckIdle();
  // Runs `start` once no other task for `name` runs; `start` has to end with FinishSerial.
  void RunSerial(const std::string& name, Task start);
  void FinishSerial(const std::string& name);

  const Env env_;
  const Micros checkpoint_interval_;
  const ReplicaBugSwitches bugs_;
  std::vector<std::unique_ptr<Directory>> directories_;
  absl::flat_hash_map<std::string, Directory*> places_;       // by directory name
  std::multimap<std::string, Directory*> copies_;             // found at the start, besides places_
  std::set<std::string> unopened_;                            // on disk, but not open
  absl::flat_hash_map<std::string, std::list<Task>> queues_;  // behind the one that is under way
  // Kept logs of deleted topics. A replica has several if a disk was absent when its topic was
  // restored: then the log in the directory that the metadata names is the newest.
  std::multimap<TopicPartition, Directory*> kept_;
  struct Stray {
    Directory* directory;
    std::string name;
    std::string last_segment;  // the most advanced log counts
  };
  std::map<TopicPartition, Stray> set_aside_;  // found at the start
  // Logs that are being moved to kept_, with the openings under other names that wait for them.
  std::map<TopicPartition, std::vector<Task>> leaving_;
  std::shared_ptr<const std::set<Uuid>> deleted_ = std::make_shared<const std::set<Uuid>>();
  MustQuarantine must_quarantine_;
  int removals_ = 0;            // of kept ones, under way
  MonoTime no_request_before_;  // for space
  std::vector<std::weak_ptr<Source>> dirty_;
  OpenQueue open_queue_{env_.loop, env_.pool, bugs_.open_all_at_once};
  int64_t writes_under_way_ = 0;
  int64_t strays_ = 0;
  TimerId timer_ = TimerId::kNone;
  bool misreports_next_log_ = false;  // ReplicaBugSwitches::absent_disk_corrupts_log
  bool closed_ = false;
  Task when_idle_;  // CloseAll, which waits for running tasks
  Guard guard_;
};

}  // namespace quorate
