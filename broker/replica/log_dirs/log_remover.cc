#include "broker/replica/log_dirs/log_remover.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/copy_chooser.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/partition/partition_directory.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {
namespace {

// ERRORS: kFailedPrecondition for what somebody else has put beside the logs, whatever its name
// looks like; as FileSystem.
absl::Status CheckHoldsLog(FileSystem* file_system, const std::string& path) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, file_system->List(path));
  const bool holds = std::any_of(names.begin(), names.end(), [](const std::string& name) {
    // The marks stay of a log whose records were never flushed.
    return name == kPartitionMetadataName || name.ends_with(".log") || name == kFlushMarkName ||
           name == kTruncationMarkName || name == kEpochCheckpointName;
  });
  return holds ? absl::OkStatus() : absl::FailedPreconditionError("it holds no log");
}

// Of the closed log at `path`; kNoLeaderEpoch if unknown. BLOCKS.
LeaderEpoch LastEpochIn(FileSystem* files, const std::string& path) {
  const auto epochs =
      LeaderEpochCache::Parse(files->ReadFile(path + "/" + kEpochCheckpointName).value_or(""));
  return !epochs.ok() || epochs->entries().empty() ? kNoLeaderEpoch
                                                   : epochs->entries().back().epoch;
}

}  // namespace

// The part of a departure that runs on the pool.
struct LogRemover::Job {
  // ERRORS: the last flush has failed, so records may be lost.
  absl::StatusOr<Result> Run() {
    Result result;
    const std::string directory_name = name.DirectoryName();
    const std::string path = parent + "/" + directory_name;
    const bool was_open = log != nullptr;
    if (was_open) {
      const absl::Status closed = log->Close(fate != Fate::kRemove);
      result.is_closed = closed.ok();
      positions.log_start = std::max(positions.log_start, log->checkpointable_log_start());
      log.reset();
      if (IsDiskError(closed)) return closed;
    }
    // A replay would create the log again.
    const bool needs_sync = fate != Fate::kRemove && !(was_open && result.is_closed);
    result.status = wal->Void(directory_name, needs_sync);
    if (!result.status.ok() || !files->Exists(path)) return result;
    if (fate == Fate::kKeep)
      result.kept = was_open ? name.topic_id : TopicIdIn(files, path).value_or(name.topic_id);
    if (fate == Fate::kSetAside) {
      result.status = CheckHoldsLog(files, path);
      if (!result.status.ok()) return result;
      result.kept = DeletedTopicIn(files, path, *deleted);
      result.is_purged = !result.kept && DeletedTopicIn(files, path, *purged).has_value();
      if (result.is_purged) moved_to += kDeleteSuffix;
    }
    // The log may be that of an earlier topic with this name.
    const LogPositions own = stored.For(result.kept.value_or(name.topic_id));
    positions.high_watermark = std::max(positions.high_watermark, own.high_watermark);
    positions.log_start = std::max(positions.log_start, own.log_start);
    result.status = result.kept ? KeepLog(files, parent, directory_name,
                                          {*result.kept, name.partition}, positions)
                                : RenameIn(files, parent, directory_name, moved_to);
    result.moved = result.status.ok();
    FAILPOINT("broker.log_has_left");
    return result;
  }

  FileSystem* files;
  LogName name;
  std::string parent;
  std::string moved_to;
  Fate fate;
  KeptPositions positions;
  std::shared_ptr<const std::set<Uuid>> deleted;
  std::shared_ptr<const std::set<Uuid>> purged;
  std::unique_ptr<Log> log;
  StoredPositions stored = {};
  std::shared_ptr<WalWriter> wal = nullptr;
};

void LogRemover::Remove(const LogName& name, std::unique_ptr<Log> log) {
  places_.names.Run(name.DirectoryName(), [this, name, log = std::move(log)]() mutable {
    LeaveForGood(name, {Fate::kRemove, std::move(log)});
  });
}

void LogRemover::SetAside(const LogName& name, std::unique_ptr<Log> log) {
  places_.names.Run(name.DirectoryName(), [this, name, log = std::move(log)]() mutable {
    LeaveForGood(name, {Fate::kSetAside, std::move(log)});
  });
}

void LogRemover::SetAsideDamaged(const LogName& name) {
  places_.catalogue.Unpark(CatalogueRecord::State::kMoving, name.id());
  places_.names.Run(name.DirectoryName(), [this, name] {
    Start(name, {.fate = Fate::kSetAsideDamaged},
          [this, name](const absl::Status&) { places_.names.Finish(name.DirectoryName()); });
  });
}

void LogRemover::Keep(const LogName& name, std::unique_ptr<Log> log, Offset high_watermark) {
  awaiting_keep_.try_emplace(name.id());
  places_.names.Run(name.DirectoryName(),
                    [this, name, high_watermark, log = std::move(log)]() mutable {
                      LeaveForGood(name, {Fate::kKeep, std::move(log), high_watermark});
                    });
}

void LogRemover::KeepRenamed(const MetadataImage& image) {
  for (const std::string& directory_name : places_.catalogue.FoundNames()) {
    const TopicImage* const topic =
        image.FindTopic(places_.catalogue.Placed(directory_name)->found_as);
    const auto key = ParsePartitionDirectory(directory_name);
    QCHECK(key.has_value());
    if (topic == nullptr || topic->name == key->first) continue;
    const LogName former{key->first, key->second, topic->id};
    // Beside the replica's own log, it is only a copy that somebody has made.
    const CatalogueRecord* const own =
        places_.catalogue.Placed(LogName{topic->name, key->second, topic->id}.DirectoryName());
    if ((own != nullptr && own->found_as == topic->id) || restorable_.Has(former.id())) continue;
    if (places_.env.is_assigned(former.id())) Keep(former, nullptr, Offset(0));
  }
}

bool LogRemover::AwaitKeeping(const TopicPartition& partition, Task* task) {
  const auto waiting = awaiting_keep_.find(partition);
  if (waiting == awaiting_keep_.end()) return false;
  waiting->second.push_back(std::move(*task));
  return true;
}

void LogRemover::SetAsideUnassigned(const std::function<bool(const std::string&)>& is_assigned,
                                    const WholeElsewhere& whole_elsewhere) {
  for (const std::string& directory_name : places_.catalogue.FoundNames()) {
    if (is_assigned(directory_name)) continue;
    const auto key = ParsePartitionDirectory(directory_name);
    QCHECK(key.has_value());
    const LogName name{key->first, key->second,
                       whole_elsewhere
                           ? whole_elsewhere(key->first, key->second, LeaderEpoch(INT32_MAX))
                           : Uuid()};
    Task leave = [this, name, directory_name, whole_elsewhere] {
      LogDirectory* const directory = places_.catalogue.DirectoryOf(directory_name);
      if (name.topic_id.is_zero() || directory == nullptr)
        return LeaveForGood(name, {Fate::kSetAside});
      directory->Submit(
          DiskJob::kFiles,
          [files = places_.env.file_system, path = directory->path() + "/" + directory_name] {
            return std::pair(TopicIdIn(files, path), LastEpochIn(files, path));
          },
          [this, name, whole_elsewhere](const auto& found) {
            const bool is_spare =
                found.ok() && found->first == name.topic_id &&
                whole_elsewhere(name.topic, name.partition, found->second) == name.topic_id;
            LeaveForGood(name, {is_spare ? Fate::kRemove : Fate::kSetAside});
          });
    };
    places_.names.Run(
        directory_name, [this, name, directory_name, leave = std::move(leave)]() mutable {
          const LogDirectory* const directory = places_.catalogue.DirectoryOf(directory_name);
          if (directory == nullptr || directory->id().is_zero() ||
              !places_.catalogue.HasSpares(directory_name)) {
            return std::move(leave)();
          }
          // Copies in other directories are set aside first.
          ChooseCopy(places_, restorable_, name, directory->id(), std::move(leave));
        });
  }
}

void LogRemover::LeaveForGood(const LogName& name, Leaving leaving) {
  const Fate fate = leaving.fate;
  const Offset high_watermark = leaving.high_watermark;
  Start(name, std::move(leaving), [this, name, fate, high_watermark](const absl::Status& left) {
    const std::string directory_name = name.DirectoryName();
    if (absl::IsResourceExhausted(left) && !places_.closed) {
      places_.env.loop->RunAfter(kRemoveAgain,
                                 places_.guard.Wrap([this, name, fate, high_watermark] {
                                   LeaveForGood(name, {fate, nullptr, high_watermark});
                                 }));
    } else if (fate == Fate::kKeep) {
      const auto waiting = awaiting_keep_.extract(name.id());
      places_.names.Finish(directory_name);
      if (waiting.empty()) return;
      for (Task& task : waiting.mapped()) std::move(task)();
    } else if (left.ok() && !places_.closed && places_.catalogue.HasSpares(directory_name)) {
      places_.catalogue.PromoteSpare(directory_name);
      LeaveForGood(name, {Fate::kSetAside});
    } else {
      places_.names.Finish(directory_name);
    }
  });
}

std::string LogRemover::NameAfterLeaving(const LogName& name, Fate fate) const {
  if (fate == Fate::kSetAsideDamaged) return places_.ReplacedName(name);
  if (fate != Fate::kRemove) return places_.StrayName(name.DirectoryName());
  return absl::StrFormat("%s-%d.%08x%s", name.topic_id.ToString(), name.partition.value(),
                         static_cast<uint32_t>(places_.env.random->Next()),
                         std::string(kDeleteSuffix));
}

void LogRemover::Start(const LogName& name, Leaving leaving, LogDirectory::Done then) {
  places_.env.loop->AssertOnLoop();
  LogDirectory* const directory = places_.catalogue.DirectoryOf(name.DirectoryName());
  places_.catalogue.Unplace(name.DirectoryName());
  if (directory == nullptr) return then(absl::OkStatus());
  if (directory->has_failed()) return LeaveBehind(name, leaving.fate, std::move(then));
  leaving_[name.DirectoryName()] = directory;
  then = [this, name, then = std::move(then)](const absl::Status& left) mutable {
    leaving_.erase(name.DirectoryName());
    then(left);
  };
  const KeptPositions positions{leaving.high_watermark, Offset(0), /*was_deleted=*/true,
                                directory->id()};
  const Fate fate = leaving.fate;
  const std::string moved_to = NameAfterLeaving(name, fate);
  Job job{places_.env.file_system,
          name,
          directory->path(),
          moved_to,
          fate,
          positions,
          restorable_.deleted_topics(),
          places_.purged,
          std::move(leaving.log)};
  job.stored = directory->offsets().Find(name.Key());
  job.wal = directory->wal().writer();
  auto on_moved = [this, name, directory, moved_to, fate,
                   then = std::move(then)](const absl::StatusOr<Result>& result) mutable {
    if (IsDiskError(result.status())) directory->Fail(result.status());
    if (!result.ok()) return LeaveBehind(name, fate, std::move(then));
    OnLeft(name, directory, fate, moved_to, *result);
    directory->offsets().Forget(name);
    // A log that stays must not count as moved in.
    if (places_.catalogue.Placed(name.DirectoryName()) != nullptr) {
      directory->offsets().high_watermarks[name.Key()] = {};
    }
    directory->WriteCheckpoints([then = std::move(then), status = result->status](
                                    const absl::Status&) mutable { then(status); });
  };
  directory->ForgetRecoveryPoint(
      name, [directory, job = std::move(job),
             on_moved = std::move(on_moved)](const absl::Status&) mutable {
        directory->Submit(
            DiskJob::kFiles, [job = std::move(job)]() mutable { return job.Run(); },
            std::move(on_moved));
      });
}

void LogRemover::LeaveBehind(const LogName& name, Fate fate, LogDirectory::Done then) {
  if (fate == Fate::kRemove) deletions_.NoteUnremoved(name.topic_id);
  then(absl::OkStatus());
}

void LogRemover::OnLeft(const LogName& name, LogDirectory* directory, Fate fate,
                        const std::string& moved_to, const Result& result) {
  const std::string directory_name = name.DirectoryName();
  if (result.status.ok() && result.kept) restorable_.Add({*result.kept, name.partition}, directory);
  if (!result.status.ok()) {
    LOG(ERROR) << directory_name << ": not moved away: " << result.status;
    if (absl::IsFailedPrecondition(result.status)) return;
    // It still is there, whole, and the next of its name has to find it.
    if (places_.catalogue.Placed(directory_name) == nullptr) {
      places_.catalogue.Place(directory_name, directory, CatalogueRecord::State::kFound);
    }
    if (fate == Fate::kRemove || !result.is_closed) directory->MarkUnclean();
    // As for a log that cannot be opened: nothing can be changed there until the next start.
    if (absl::IsPermissionDenied(result.status) || absl::IsDataLoss(result.status))
      directory->Fail(result.status);
    return;
  }
  if (!result.moved) return;
  if (result.kept) return restorable_.MaybeRemove({*result.kept, name.partition});
  if (result.is_purged) return directory->RemoveTree(moved_to + std::string(kDeleteSuffix));
  if (fate != Fate::kSetAside && fate != Fate::kSetAsideDamaged)
    return directory->RemoveTree(moved_to);
  ++places_.strays;
  if (fate == Fate::kSetAside) places_.quarantined_names.insert(directory_name);
  LOG(WARNING) << directory_name << ": "
               << (fate == Fate::kSetAside ? "this broker has no such replica any more"
                                           : "corrupt, and replicated again from its leader")
               << "; quarantined as " << directory->path() << "/" << moved_to
               << (fate == Fate::kSetAside
                       ? ". Keep it until you know that its topic is not missed"
                       : ". Keep it until you know that the leader has all its records");
}

}  // namespace quorate
