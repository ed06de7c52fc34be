// LogManager: logs that leave their place. They are removed, kept for a topic that may come back,
// or set aside for a person.
#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/partition/partition_directory.h"
#include "storage/damage.h"

namespace quorate {
namespace {

// After it failed for want of space or of file descriptors.
constexpr Micros kRemoveAgain = std::chrono::seconds(1);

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

}  // namespace

void LogManager::Remove(const LogName& name, std::unique_ptr<Log> log) {
  env_.loop->AssertOnLoop();
  const std::string directory_name = name.DirectoryName();
  RunSerial(directory_name, [this, name, log = std::move(log)]() mutable {
    LeaveForGood(name, Fate::kRemove, std::move(log));
  });
}

void LogManager::LeaveForGood(const LogName& name, Fate fate, std::unique_ptr<Log> log) {
  StartRemove(name, {fate, std::move(log)}, [this, name, fate](const absl::Status& left) {
    if (left.ok() && !closed_ && copies_.contains(name.DirectoryName())) {
      PromoteCopy(name.DirectoryName());
      return LeaveForGood(name, Fate::kSetAside);
    }
    if (!absl::IsResourceExhausted(left) || closed_) return FinishSerial(name.DirectoryName());
    env_.loop->RunAfter(kRemoveAgain,
                        guard_.Wrap([this, name, fate] { LeaveForGood(name, fate); }));
  });
}

void LogManager::RemoveTree(const std::string& path) {
  env_.pool->RunThen(
      env_.loop, [fs = env_.file_system, path] { return fs->RemoveTree(path); },
      guard_.Wrap([this, path](const absl::Status& removed) {
        // After any other error the next start tries again.
        if (!absl::IsResourceExhausted(removed) || closed_) return;
        env_.loop->RunAfter(kRemoveAgain, guard_.Wrap([this, path] { RemoveTree(path); }));
      }));
}

void LogManager::Keep(const LogName& name, std::unique_ptr<Log> log, Offset high_watermark) {
  env_.loop->AssertOnLoop();
  const std::string directory_name = name.DirectoryName();
  const TopicPartition id{name.topic_id, name.partition};
  leaving_.try_emplace(id);
  RunSerial(directory_name,
            [this, name, id, directory_name, high_watermark, log = std::move(log)]() mutable {
              StartRemove(name, {Fate::kKeep, std::move(log), high_watermark},
                          [this, id, directory_name](const absl::Status&) {
                            const auto left = leaving_.extract(id);
                            FinishSerial(directory_name);
                            if (left.empty()) return;
                            for (Task& open : left.mapped()) std::move(open)();
                          });
            });
}

void LogManager::SetAsideUnassigned(const std::set<std::string>& assigned,
                                    const WholeElsewhere& whole_elsewhere) {
  for (const std::string& directory_name : std::set<std::string>(unopened_)) {
    if (assigned.count(directory_name) != 0) continue;
    const auto key = ParsePartitionDirectory(directory_name);
    QCHECK(key.has_value());
    const LogName name{key->first, key->second,
                       whole_elsewhere ? whole_elsewhere(key->first, key->second) : Uuid()};
    Task leave = [this, name, directory_name] {
      if (name.topic_id.is_zero()) return LeaveForGood(name, Fate::kSetAside);
      env_.pool->RunThen(
          env_.loop,
          [fs = env_.file_system, path = DirectoryOf(name) + "/" + directory_name] {
            return TopicIdIn(fs, path);
          },
          guard_.Wrap([this, name](const std::optional<Uuid>& topic) {
            LeaveForGood(name, topic == name.topic_id ? Fate::kRemove : Fate::kSetAside);
          }));
    };
    RunSerial(directory_name, [this, name, directory_name, leave = std::move(leave)]() mutable {
      const auto place = places_.find(directory_name);
      const bool has_copies = place != places_.end() && !place->second->id.is_zero() &&
                              copies_.contains(directory_name);
      if (!has_copies) return std::move(leave)();
      // Copies in other directories are set aside first.
      ChooseCopy(name, place->second->id, std::move(leave));
    });
  }
}

void LogManager::SetAside(const LogName& name, std::unique_ptr<Log> log) {
  RunSerial(name.DirectoryName(), [this, name, log = std::move(log)]() mutable {
    LeaveForGood(name, Fate::kSetAside, std::move(log));
  });
}

void LogManager::SetAsideDamaged(const LogName& name) {
  const std::string directory_name = name.DirectoryName();
  for (const auto& directory : directories_) {
    directory->arriving.erase({name.topic_id, name.partition});
  }
  RunSerial(directory_name, [this, name, directory_name] {
    StartRemove(name, {.fate = Fate::kSetAsideDamaged}, Finish(directory_name));
  });
}

std::string LogManager::StrayName(const std::string& name) const {
  return absl::StrFormat("%s.%08x%s", name.substr(0, 200),
                         static_cast<uint32_t>(env_.random->Next()), std::string(kStraySuffix));
}

std::string LogManager::NameAfterLeaving(const LogName& name, Fate fate) const {
  if (fate == Fate::kRemove) {
    return absl::StrFormat("%s-%d.%08x%s", name.topic_id.ToString(), name.partition.value(),
                           static_cast<uint32_t>(env_.random->Next()), std::string(kDeleteSuffix));
  }
  // BringBack passes over a name with this mark.
  return StrayName(fate == Fate::kSetAsideDamaged
                       ? name.DirectoryName().substr(0, 190) + ".replaced"
                       : name.DirectoryName());
}

void LogManager::StartRemove(const LogName& name, Leaving leaving, LeaveDone then) {
  const std::string directory_name = name.DirectoryName();
  const auto place = places_.find(directory_name);
  if (place == places_.end()) return then(absl::OkStatus());
  place->second->closed_cleanly.erase(directory_name);
  if (place->second->failed) {
    // The next start finds it; the next log of this name begins where the metadata says.
    places_.erase(place);
    unopened_.erase(directory_name);
    return then(absl::OkStatus());
  }
  Directory* const directory = place->second;
  KeptPositions positions{
      std::max(leaving.high_watermark, PositionIn(directory->high_watermarks, name)),
      PositionIn(directory->log_starts, name), /*was_deleted=*/true, directory->id};
  --directory->partitions;
  places_.erase(place);
  unopened_.erase(directory_name);
  const Fate fate = leaving.fate;
  const std::string moved_to = NameAfterLeaving(name, fate);
  auto move = [fs = env_.file_system, name, moved_to, parent = directory->path, fate, positions,
               deleted = deleted_, log = std::move(leaving.log)]() mutable -> LeaveResult {
    LeaveResult result;
    const std::string directory_name = name.DirectoryName();
    const std::string path = parent + "/" + directory_name;
    if (log != nullptr) {
      result.closed = log->Close(fate != Fate::kRemove);
      positions.log_start = std::max(positions.log_start, log->checkpointable_log_start());
      log.reset();
    }
    if (!fs->Exists(path)) return result;
    if (fate == Fate::kKeep) result.kept = name.topic_id;
    if (fate == Fate::kSetAside) {
      result.status = CheckHoldsLog(fs, path);
      if (!result.status.ok()) return result;
      result.kept = DeletedTopicIn(fs, path, *deleted);
    }
    result.status =
        result.kept ? KeepLog(fs, parent, directory_name, {*result.kept, name.partition}, positions)
                    : RenameIn(fs, parent, directory_name, moved_to);
    result.moved = result.status.ok();
    return result;
  };
  auto on_moved = [this, name, directory, moved_to, fate,
                   then = std::move(then)](const LeaveResult& result) mutable {
    if (result.status.ok() && result.kept) {
      const TopicPartition id{*result.kept, name.partition};
      kept_.emplace_hint(kept_.lower_bound(id), id, directory);  // before older copies
      ArmTimer();                                                // for WatchSpace
    }
    OnLeft(name.DirectoryName(), directory, fate, moved_to, result);
    ForgetPositions(name, directory);
    // A log that stays must not count as moved in.
    if (places_.contains(name.DirectoryName())) directory->high_watermarks[name.Key()] = Offset(0);
    WriteDirectory(directory, guard_.Wrap([then = std::move(then), status = result.status](
                                              const absl::Status&) mutable { then(status); }));
  };
  // Before it leaves: the next log of this name would seem to have lost what was flushed of this
  // one, if the process ended in between.
  directory->recovery_points.erase(name.Key());
  directory->must_forget = true;
  WriteDirectory(directory,
                 guard_.Wrap([this, move = std::move(move),
                              on_moved = std::move(on_moved)](const absl::Status&) mutable {
                   env_.pool->RunThen(env_.loop, std::move(move), guard_.Wrap(std::move(on_moved)));
                 }));
}

void LogManager::OnLeft(const std::string& directory_name, Directory* directory, Fate fate,
                        const std::string& moved_to, const LeaveResult& result) {
  if (!result.closed.ok() && !absl::IsResourceExhausted(result.closed) &&
      !IsDamage(result.closed)) {
    FailDirectory(directory->path, result.closed);  // what was not flushed may be lost
  }
  if (!result.status.ok()) {
    LOG(ERROR) << directory_name << ": not moved away: " << result.status;
    if (absl::IsFailedPrecondition(result.status)) return;
    // It still is there, whole, and the next of its name has to find it.
    if (places_.emplace(directory_name, directory).second) ++directory->partitions;
    unopened_.insert(directory_name);
    if (fate == Fate::kRemove || !result.closed.ok()) directory->clean = false;
    // As for a log that cannot be opened: nothing can be changed there until the next start.
    if (absl::IsPermissionDenied(result.status) || absl::IsDataLoss(result.status))
      FailDirectory(directory->path, result.status);
    return;
  }
  if (!result.moved) return;
  if (result.kept) return RemoveUnneeded();
  if (fate == Fate::kSetAside || fate == Fate::kSetAsideDamaged) {
    ++strays_;
    LOG(WARNING) << directory_name << ": "
                 << (fate == Fate::kSetAside ? "this broker has no such replica any more"
                                             : "corrupt, and replicated again from its leader")
                 << "; quarantined as " << directory->path << "/" << moved_to
                 << (fate == Fate::kSetAside
                         ? ". Keep it until you know that its topic is not missed"
                         : ". Keep it until you know that the leader has all its records");
    return;
  }
  RemoveTree(directory->path + "/" + moved_to);
}

void LogManager::SetDeletedTopics(std::set<Uuid> topics, MustQuarantine must_quarantine) {
  must_quarantine_ = std::move(must_quarantine);
  deleted_ = std::make_shared<const std::set<Uuid>>(std::move(topics));
  RemoveUnneeded();
  WatchSpace();
}

std::vector<TopicPartition> LogManager::Kept() const {
  std::vector<TopicPartition> kept;
  for (const auto& [partition, directory] : kept_) {
    if (!directory->failed) kept.push_back(partition);
  }
  return kept;
}

void LogManager::RemoveUnneeded() {
  for (auto it = kept_.begin(); it != kept_.end();) {
    const auto& [partition, directory] = *it;
    if (MayComeBack(partition.topic_id) || (env_.is_assigned && env_.is_assigned(partition))) {
      ++it;
      continue;
    }
    const std::string name = KeptDirectoryName(partition);
    const bool quarantines = must_quarantine_ && must_quarantine_(partition);
    DisposeOfKept(partition, *directory,
                  quarantines ? StrayName(name.substr(0, name.rfind('.'))) : "");
    it = kept_.erase(it);
  }
}

void LogManager::QuarantineKept(const LogName& name) {
  const auto [begin, end] = kept_.equal_range({name.topic_id, name.partition});
  for (auto it = begin; it != end; ++it) {
    DisposeOfKept(it->first, *it->second, NameAfterLeaving(name, Fate::kSetAsideDamaged));
  }
  kept_.erase(begin, end);
}

void LogManager::DisposeOfKept(const TopicPartition& partition, const Directory& directory,
                               const std::string& stray) {
  ++removals_;
  const std::string name = KeptDirectoryName(partition);
  if (!stray.empty()) {
    ++strays_;
    LOG(WARNING) << name << " may have records that the cluster has lost; quarantined as "
                 << directory.path << "/" << stray;
  }
  env_.pool->RunThen(
      env_.loop,
      [fs = env_.file_system, parent = directory.path, name, stray] {
        IgnoreError(
            stray.empty() ? fs->RemoveTree(parent + "/" + name) : RenameIn(fs, parent, name, stray),
            "tried again at the next start");
        return true;
      },
      guard_.Wrap([this](bool) { --removals_; }));
}

}  // namespace quorate
