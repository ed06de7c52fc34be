#include "broker/replica/log_dirs/log_manager.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/shutdown_mark.h"
#include "broker/replica/partition/partition_directory.h"

namespace quorate {
namespace {

// What was asked for takes a moment to be there.
constexpr Micros kSpaceRequestPause = std::chrono::seconds(2);

// The mark is {"version":0,"brokerEpoch":7,...}, see shutdown_mark.h.
BrokerEpoch ParseCleanMark(std::string_view text) {
  constexpr std::string_view kField = "\"brokerEpoch\":";
  const size_t at = text.find(kField);
  int64_t value = -1;
  if (at == std::string_view::npos) return kNoBrokerEpoch;
  const std::string_view number = text.substr(at + kField.size());
  if (std::from_chars(number.data(), number.data() + number.size(), value).ec != std::errc()) {
    return kNoBrokerEpoch;
  }
  return BrokerEpoch(value);
}

// Sets `failed` if the file cannot be read.
OffsetCheckpointFile::Offsets ReadCheckpoint(FileSystem* file_system, const std::string& path,
                                             bool verifies, bool* failed) {
  auto offsets = OffsetCheckpointFile(file_system, path).Read(verifies);
  if (offsets.ok()) return *std::move(offsets);
  LOG(WARNING) << path << ": ignored: " << offsets.status();
  *failed = true;
  return {};
}

}  // namespace

Offset LogManager::PositionIn(const OffsetCheckpointFile::Offsets& offsets, const LogName& name) {
  const auto it = offsets.find(name.Key());
  return it == offsets.end() ? Offset(0) : it->second;
}

std::string LogName::DirectoryName() const {
  return topic + '-' + std::to_string(partition.value());
}

LogManager::LogManager(Env env, std::vector<std::string> directories, Micros checkpoint_interval,
                       const ReplicaBugSwitches& bugs)
    : env_(std::move(env)), checkpoint_interval_(checkpoint_interval), bugs_(bugs) {
  for (std::string& path : directories) {
    directories_.push_back(std::make_unique<Directory>());
    directories_.back()->path = std::move(path);
    const size_t index = directories_.size() - 1;
    if (index < env_.directory_ids.size()) directories_.back()->id = env_.directory_ids[index];
  }
}

LogManager::~LogManager() {
  guard_.Close();
  if (timer_ != TimerId::kNone) env_.loop->Cancel(timer_);
}

absl::StatusOr<BrokerEpoch> LogManager::Start() {
  std::vector<BrokerEpoch> epochs;
  for (const auto& directory : directories_) {
    Q_RETURN_IF_ERROR(LoadDirectory(directory.get(), &epochs));
  }
  for (const BrokerEpoch epoch : epochs) {
    if (epoch != epochs.front()) return kNoBrokerEpoch;
  }
  return epochs.empty() ? kNoBrokerEpoch : epochs.front();
}

absl::Status LogManager::LoadDirectory(Directory* directory, std::vector<BrokerEpoch>* epochs) {
  FileSystem* const fs = env_.file_system;
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, fs->List(directory->path));
  if (env_.notes != nullptr) directory->noted_by = env_.notes->Of(directory->path).served_by;
  LoadNames(directory, names);
  const std::string base = directory->path + "/";
  bool failed = false;
  const auto read = [&](const char* name) {
    return ReadCheckpoint(fs, base + name, !bugs_.storage.trust_text_checkpoints, &failed);
  };
  directory->recovery_points = read(kRecoveryPointCheckpointName);
  const bool has_recovery_points =
      !failed && std::ranges::count(names, kRecoveryPointCheckpointName) > 0;
  directory->high_watermarks = read(kHighWatermarkCheckpointName);
  directory->log_starts = read(kLogStartCheckpointName);
  ClaimCleanMark(directory, epochs);
  if (directory->clean && !has_recovery_points) {
    // A clean shutdown writes them, and only they show that a log is missing.
    LOG(WARNING) << base << kRecoveryPointCheckpointName
                 << " is missing or unreadable, so the last shutdown counts as unclean";
    directory->clean = false;
    epochs->back() = kNoBrokerEpoch;
  }
  if (!failed) FindMovedLogs(directory, names);
  Q_RETURN_IF_ERROR(fs->SyncDirectory(directory->path));
  return absl::OkStatus();
}

void LogManager::LoadNames(Directory* directory, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    const std::string path = directory->path + "/" + name;
    if (name == kMetadataLogName || !env_.file_system->IsDirectory(path)) continue;
    if (name.ends_with(kDeleteSuffix)) {
      RemoveTree(path);
    } else if (const auto kept = ParseKeptDirectory(name)) {
      kept_.emplace(*kept, directory);
      if (const auto positions = ReadKeptPositions(env_.file_system, path)) {
        directory->kept_in[*kept] = positions->directory;
      }
    } else if (const auto moving = ParseMovingDirectory(name)) {
      const bool is_wanted = env_.file_system->Exists(path + "/" + kPartitionMetadataName);
      directory->arriving.insert({moving->first, {moving->second, is_wanted}});
    } else if (name.ends_with(kStraySuffix)) {
      ++strays_;
      NoteStray(directory, name);
    } else if (ParsePartitionDirectory(name).has_value()) {
      if (!places_.emplace(name, directory).second) {
        copies_.emplace(name, directory);
        continue;
      }
      unopened_.insert(name);
      ++directory->partitions;
    }
  }
}

void LogManager::ClaimCleanMark(Directory* directory, std::vector<BrokerEpoch>* epochs) {
  const std::string path = directory->path + "/" + kCleanMarkName;
  if (!env_.file_system->Exists(path)) {
    epochs->push_back(kNoBrokerEpoch);
    return;
  }
  const auto text = env_.file_system->ReadFile(path, 4096);
  const bool matches = text.ok() && (bugs_.storage.trust_text_checkpoints ||
                                     ShutdownMarkMatches(*text, directory->recovery_points));
  LOG_IF(WARNING, text.ok() && !matches)
      << path << " does not match " << kRecoveryPointCheckpointName
      << ", so the last shutdown counts as unclean";
  epochs->push_back(matches ? ParseCleanMark(*text) : kNoBrokerEpoch);
  // A mark that stays would vouch for what this run leaves behind.
  const absl::Status removed =
      bugs_.keep_clean_mark ? absl::OkStatus() : env_.file_system->Remove(path);  // scenario G11
  directory->clean = matches && removed.ok();
  if (!removed.ok()) FailDirectory(directory->path, removed);
}

std::function<absl::Status()> LogManager::NoteFor(const std::string& directory) {
  if (env_.notes == nullptr) return [] { return absl::OkStatus(); };
  return [notes = env_.notes, directory, at = env_.metadata()] {
    const absl::Status noted = notes->Raise(directory, at);
    // Without space the older note stays; what it does not know is asked of others.
    return absl::IsResourceExhausted(noted) ? absl::OkStatus() : noted;
  };
}

void LogManager::RunSerial(const std::string& name, Task start) {
  const auto [queue, was_idle] = queues_.try_emplace(name);
  if (!was_idle) return queue->second.push_back(std::move(start));
  start();
}

void LogManager::FinishSerial(const std::string& name) {
  const auto it = queues_.find(name);
  QCHECK(it != queues_.end());
  if (it->second.empty()) {
    queues_.erase(it);
    CheckIdle();
    return;
  }
  Task next = std::move(it->second.front());
  it->second.pop_front();
  next();
}

void LogManager::Open(const LogName& name, const LogConfig& config, const Uuid& wanted,
                      OpenDone done) {
  env_.loop->AssertOnLoop();
  QCHECK(!closed_);
  for (const auto& directory : directories_) {
    const auto displaced = directory->displaced.extract({name.topic_id, name.partition});
    if (displaced && displaced.mapped().topic != name.topic &&
        unopened_.contains(displaced.mapped().DirectoryName())) {
      Keep(displaced.mapped(), nullptr, Offset(0));  // from where it comes back under its name
    }
  }
  const std::string directory_name = name.DirectoryName();
  RunSerial(directory_name, [this, name, config, wanted, directory_name,
                             done = std::move(done)]() mutable {
    if (!IsThere(wanted) && !bugs_.begin_anew_at_once) {
      misreports_next_log_ = bugs_.absent_disk_corrupts_log;
      return Refuse(
          name,
          absl::NotFoundError(absl::StrFormat("%s: its log directory, %s, is not in log.dirs now",
                                              directory_name, wanted.ToString())),
          std::move(done));
    }
    if (misreports_next_log_ && unopened_.contains(directory_name)) {
      misreports_next_log_ = false;
      return Refuse(name, absl::DataLossError(directory_name), std::move(done));
    }
    Task open = [this, name, config, wanted, done = std::move(done)]() mutable {
      StartOpen(name, config, wanted, std::move(done));
    };
    // From another name the log may be on its way to where it is kept.
    const auto leaving = leaving_.find({name.topic_id, name.partition});
    if (leaving != leaving_.end()) return leaving->second.push_back(std::move(open));
    if (!copies_.contains(directory_name)) return open();
    ChooseCopy(name, wanted, std::move(open));
  });
}

LogOpenOptions LogManager::OptionsToOpen(const LogName& name, const LogConfig& config,
                                         Directory& directory) {
  LogOpenOptions options;
  options.config = config;
  options.topic_id = name.topic_id;
  const bool found_at_start = unopened_.erase(name.DirectoryName()) != 0;
  const bool has_moved = directory.closed_cleanly.erase(name.DirectoryName()) != 0;
  options.clean_shutdown = ((directory.clean && found_at_start) || has_moved) &&
                           !BUGGIFY("broker.distrust_clean_mark", 0.3);
  options.recovery_point = PositionIn(directory.recovery_points, name);
  options.log_start_offset = PositionIn(directory.log_starts, name);
  return options;
}

void LogManager::StartOpen(const LogName& name, const LogConfig& config, const Uuid& wanted,
                           OpenDone done) {
  const std::string directory_name = name.DirectoryName();
  const bool was_kept = KeptFor(name, ById(wanted)) != nullptr;
  const auto place = places_.find(directory_name);
  const bool is_known = place != places_.end();
  if (was_kept && is_known && !place->second->failed) {
    // Another topic's log is where it has to go.
    return SetAsideAndOpen(name, config, wanted, std::move(done));
  }
  if (!was_kept && IsStuckOnItsWay(name, ById(wanted))) {
    const char* const why = ": it was moving between two disks, and the one that has it is absent";
    return Refuse(name, absl::DataLossError(directory_name + why), std::move(done));
  }
  Directory* const directory = PlaceToOpen(name, ById(wanted));
  if (directory == nullptr || directory->failed) {
    const std::string why = directory_name == kMetadataLogName
                                ? "the directory is the metadata log's"
                                : "its log directory failed";
    return Refuse(name, absl::UnavailableError(directory_name + ": " + why), std::move(done));
  }
  if (const Directory* const stated = ById(wanted)) AdoptPositions(name, *stated, directory);
  LogOpenOptions options = OptionsToOpen(name, config, *directory);
  Opening opening{name, directory->path, options, was_kept, NoteFor(directory->path)};
  if (!is_known) opening.listing = ListingOf(directory);
  auto open = [fs = env_.file_system, opening = std::move(opening)]() mutable {
    return OpenOnPool(fs, std::move(opening));
  };
  auto opened = [this, name, config, wanted, directory, is_clean = options.clean_shutdown,
                 done = std::move(done)](OpenResult result) mutable {
    // The next try must not take it for one that the clean mark covers.
    if (!is_clean && !result.log.ok() && !result.in_the_way) directory->clean = false;
    OnOpened(name, config, wanted, directory, std::move(result), std::move(done));
  };
  open_queue_.Add(std::move(open), guard_.Wrap(std::move(opened)));
}

void LogManager::SetAsideAndOpen(const LogName& name, const LogConfig& config, const Uuid& wanted,
                                 OpenDone done) {
  StartRemove(
      name, {.fate = Fate::kSetAside},
      [this, name, config, wanted, done = std::move(done)](const absl::Status& left) mutable {
        if (left.ok()) return StartOpen(name, config, wanted, std::move(done));
        done(left);
        FinishSerial(name.DirectoryName());
      });
}

LogManager::OpenResult LogManager::OpenOnPool(FileSystem* fs, Opening opening) {
  const std::string directory_name = opening.name.DirectoryName();
  const std::string path = opening.parent + "/" + directory_name;
  const bool is_unlisted = opening.listing != nullptr && opening.listing->Lacks(directory_name);
  const bool is_new = !opening.was_kept && (is_unlisted || !fs->Exists(path));
  if (is_new) {
    if (const absl::Status noted = opening.note(); !noted.ok()) {
      return {.log = noted, .not_noted = true};
    }
  }
  if (opening.was_kept) {
    const std::string kept = KeptDirectoryName({opening.name.topic_id, opening.name.partition});
    const absl::Status back = RenameIn(fs, opening.parent, kept, directory_name);
    if (!back.ok()) return {.log = back};
  }
  OpenResult result{.log = absl::UnknownError("not opened yet"),
                    .positions = is_new ? std::nullopt : ReadKeptPositions(fs, path),
                    .came_back = opening.was_kept};
  if (result.positions) {
    opening.options.log_start_offset =
        std::max(opening.options.log_start_offset, result.positions->log_start);
  }
  opening.options.is_absent = is_new;
  result.log = Log::Open(fs, path, opening.options);
  if (result.log.ok() &&
      (opening.was_kept || (result.positions && result.positions->was_deleted))) {
    IgnoreError((*result.log)->NoteAbsence(), "known until the next start");
  }
  if (result.log.ok() || !absl::IsFailedPrecondition(result.log.status())) return result;
  // Another topic had this name: its bytes are not this topic's (scenario F5).
  result.in_the_way = true;
  return result;
}

void LogManager::Refuse(const LogName& name, const absl::Status& why, OpenDone done) {
  env_.loop->Post(guard_.Wrap([this, name, why, done = std::move(done)]() mutable {
    done(why);
    FinishSerial(name.DirectoryName());
  }));
}

void LogManager::OnOpened(const LogName& name, const LogConfig& config, const Uuid& wanted,
                          Directory* directory, OpenResult result, OpenDone done) {
  const auto kept = FindKept(name, directory);
  if (result.came_back && kept != kept_.end()) kept_.erase(kept);
  if (result.in_the_way) {
    LOG(WARNING) << name.DirectoryName()
                 << ": the directory is of another topic id: " << result.log.status().message();
    return SetAsideAndOpen(name, config, wanted, std::move(done));
  }
  if (!result.log.ok()) {
    // The partition reports a shortage, because it retries.
    LOG_IF(ERROR, !absl::IsResourceExhausted(result.log.status()))
        << name.DirectoryName() << ": cannot be opened: " << result.log.status();
    if (result.came_back || kept == kept_.end()) {
      unopened_.insert(name.DirectoryName());
    } else if (places_.erase(name.DirectoryName()) > 0) {
      --directory->partitions;  // it still lies where it was kept
    }
    if (result.not_noted || absl::IsPermissionDenied(result.log.status())) {
      FailDirectory(directory->path, result.log.status());
    }
    done(result.log.status());
  } else {
    if (result.positions) TakeBackPositions(name, directory, *result.positions);
    QuarantineKept(name);
    for (const auto& other : directories_) {  // from where an operator has moved the log
      if (other.get() != directory && !copies_.contains(name.DirectoryName()) &&
          other->high_watermarks.contains(name.Key())) {
        ForgetPositions(name, other.get());
        WriteDirectory(other.get(), [](const absl::Status&) {});
      }
    }
    Offset high_watermark = PositionIn(directory->high_watermarks, name);
    std::unique_ptr<Log> log = *std::move(result.log);
    high_watermark = std::clamp(high_watermark, log->log_start_offset(), log->end_offset());
    done(Opened{std::move(log), directory->path, high_watermark});
  }
  FinishSerial(name.DirectoryName());
}

void LogManager::TakeBackPositions(const LogName& name, Directory* directory,
                                   const KeptPositions& positions) {
  Offset& high_watermark = directory->high_watermarks[name.Key()];
  high_watermark = std::max(high_watermark, positions.high_watermark);
  if (positions.log_start > Offset(0)) {
    Offset& log_start = directory->log_starts[name.Key()];
    log_start = std::max(log_start, positions.log_start);
  }
  const std::string directory_name = name.DirectoryName();
  WriteDirectory(directory, [this, directory_name, path = directory->path + "/" + directory_name](
                                const absl::Status& written) {
    if (!written.ok()) return;
    // Not while the log leaves again, with newer positions.
    RunSerial(directory_name, [this, directory_name, path] {
      env_.pool->RunThen(
          env_.loop,
          [fs = env_.file_system, path] {
            RemoveKeptPositions(fs, path);
            return true;
          },
          guard_.Wrap([this, directory_name](bool) { FinishSerial(directory_name); }));
    });
  });
}

void LogManager::ForgetPositions(const LogName& name, Directory* directory) {
  directory->recovery_points.erase(name.Key());
  directory->high_watermarks.erase(name.Key());
  directory->log_starts.erase(name.Key());
}

void LogManager::AskForSpace() {
  const MonoTime now = env_.loop->Now();
  if (kept_.empty() || removals_ > 0 || now < no_request_before_ || !env_.on_space_needed) return;
  no_request_before_ = now + kSpaceRequestPause;
  env_.on_space_needed();
}

void LogManager::FailDirectory(const std::string& path, const absl::Status& why) {
  Directory* const directory = ByPath(path);
  if (directory == nullptr || std::exchange(directory->failed, true)) return;
  LOG(ERROR) << "log directory " << path << " failed: " << why;
  env_.loop->Post(guard_.Wrap([this, path, why] {
    if (env_.on_failed) env_.on_failed(path, why);
  }));
}

bool LogManager::IsFailed(const std::string& path) const {
  const Directory* const directory = ByPath(path);
  return directory != nullptr && directory->failed;
}

}  // namespace quorate
