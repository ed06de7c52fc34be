// broker/replica/log_dirs/log_remover.h
//
// LogRemover takes logs out of their place. They are removed, kept for a topic that may come back,
// or quarantined for an operator.
//
//   forget the recovery point --> close and rename --> forget the other positions
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "broker/replica/log_dirs/log_places.h"
#include "broker/replica/log_dirs/restorable_logs.h"
#include "broker/replica/log_dirs/seen_deletions.h"
#include "storage/log.h"

namespace quorate {

// The departures of logs. A `log` that is null is not open.
class LogRemover {
 public:
  // Both outlive this.
  LogRemover(LogPlaces& places, RestorableLogs& restorable)
      : places_(places), restorable_(restorable) {}

  // The partition left this broker: closes the log (may be null), forgets its checkpoints, removes
  // its files.
  void Remove(const LogName& name, std::unique_ptr<Log> log);

  // As Remove, but for a topic that can be restored, or already is: the log is flushed, and its
  // files stay under another name until the next Open for this topic id. `high_watermark`: the last
  // known one.
  void Keep(const LogName& name, std::unique_ptr<Log> log, Offset high_watermark);

  // Keeps the logs that were found at the start under another name than their topic has in `image`,
  // so that Open finds them. A restore renames the topic in its way, and a rescue can undo that.
  // REQUIRES: no log has been opened yet.
  void KeepRenamed(const MetadataImage& image);

  // The directory that a log of this name is leaving now; null if there is none.
  LogDirectory* DirectoryLeft(const std::string& name) const {
    const auto found = leaving_.find(name);
    return found == leaving_.end() ? nullptr : found->second;
  }

  SeenDeletions& deletions() { return deletions_; }
  // From now on, logs of those that are permanent in `image` are removed instead of set aside.
  void PurgeDeletedTopics(const MetadataImage& image) {
    places_.purged = std::make_shared<const std::set<Uuid>>(deletions_.Permanent(image));
  }

  // Returns the id of the topic if its replicas have all committed records of a log whose last
  // leader epoch is `log_epoch`, else zero.
  using WholeElsewhere = std::function<Uuid(const std::string& topic, PartitionIndex partition,
                                            LeaderEpoch log_epoch)>;
  // Sets aside (renames to *.stray, as Kafka does) the logs that were found at the start and are
  // not `is_assigned` (by "<topic>-<n>"): their topics were deleted, or their replicas moved
  // away, while this broker was down. So a topic that the metadata has lost still has its records.
  // Only a log that is `whole_elsewhere`, which may be empty, is removed (scenario F6). Logs of
  // deleted topics that can be restored are kept, as by Keep.
  void SetAsideUnassigned(const std::function<bool(const std::string&)>& is_assigned,
                          const WholeElsewhere& whole_elsewhere = {});

  // The same for one log, which may be open.
  void SetAside(const LogName& name, std::unique_ptr<Log> log);

  // The partition's log is damaged, cannot be opened and is not needed: sets it aside as above, and
  // forgets its checkpoints. The next Open begins anew. REQUIRES: it is not open.
  void SetAsideDamaged(const LogName& name);

  // --- For operations that have the name's queue ---

  enum class Fate : uint8_t { kRemove, kKeep, kSetAside, kSetAsideDamaged };
  // A log that leaves its directory.
  struct Leaving {
    Fate fate;
    std::unique_ptr<Log> log = nullptr;
    Offset high_watermark{0};  // if newer than the checkpoint's
  };
  // `then` gets OK when the log has left, or the reason why it could not.
  void Start(const LogName& name, Leaving leaving, LogDirectory::Done then);
  // If the partition's log is on its way to being kept under another name, runs `task` afterwards,
  // and returns true.
  bool AwaitKeeping(const TopicPartition& partition, Task* task);

 private:
  struct Result {
    absl::Status status;
    bool moved = false;             // there was something to move
    bool is_closed = true;          // false: its last flush lacked space or met corruption
    std::optional<Uuid> kept = {};  // it is kept for this topic
    bool is_purged = false;         // it was to be set aside, but is removed
  };
  struct Job;

  // Start, again and again while resources are short; finishes the name's operation.
  void LeaveForGood(const LogName& name, Leaving leaving);
  std::string NameAfterLeaving(const LogName& name, Fate fate) const;
  // The log stays in a directory that has failed, until that returns or the next start finds it.
  // The next log of its name begins where the metadata says.
  void LeaveBehind(const LogName& name, Fate fate, LogDirectory::Done then);
  void OnLeft(const LogName& name, LogDirectory* directory, Fate fate, const std::string& moved_to,
              const Result& result);

  LogPlaces& places_;
  RestorableLogs& restorable_;
  SeenDeletions deletions_;
  std::map<std::string, LogDirectory*> leaving_;  // by name, while the pool works on the log
  std::map<TopicPartition, std::vector<Task>> awaiting_keep_;
};

}  // namespace quorate
