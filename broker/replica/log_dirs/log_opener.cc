#include "broker/replica/log_dirs/log_opener.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/copy_chooser.h"

namespace quorate {

// The part of an opening that runs on the pool.
struct LogOpener::Job {
  Result Run();

  FileSystem* fs;
  LogName name;
  std::string parent;  // the log directory
  LogOpenOptions options;
  bool was_kept;                       // and comes back to its place
  std::function<absl::Status()> note;  // writes the directory's note: before a first log
  std::shared_ptr<DirectoryListing> listing = nullptr;  // of `parent`; may be null
  bool needs_files = false;                             // even while it is empty
  std::shared_ptr<WalWriter> wal = nullptr;
};

LogOpener::Result LogOpener::Job::Run() {
  const std::string directory_name = name.DirectoryName();
  const std::string path = parent + "/" + directory_name;
  // This process may have had the log open before, and recovery may truncate it.
  if (const absl::Status voided = wal->Void(directory_name, /*needs_sync=*/true); !voided.ok())
    return {.log = voided, .not_noted = !absl::IsResourceExhausted(voided)};
  const bool is_unlisted = listing != nullptr && listing->Lacks(directory_name);
  const bool is_new = !was_kept && (is_unlisted || !fs->Exists(path));
  if (is_new) {
    if (const absl::Status noted = note(); !noted.ok()) {
      return {.log = noted, .not_noted = true};
    }
  }
  if (was_kept) {
    const std::string kept = KeptDirectoryName(name.id());
    const absl::Status back = RenameIn(fs, parent, kept, directory_name);
    if (!back.ok()) return {.log = back};
  }
  Result result{.log = absl::UnknownError("not opened yet"),
                .positions = is_new ? std::nullopt : ReadKeptPositions(fs, path),
                .came_back = was_kept};
  if (result.positions) {  // They were in the log's own directory.
    const Offset proven =
        options.start_proof != StartProof::kNone ? options.log_start_offset : Offset(0);
    options.log_start_offset = std::max(proven, result.positions->log_start);
    options.start_proof = StartProof::kLowerBound;
  }
  // A log's recovery point is removed before the log is, so this start offset was left behind.
  if (is_new && options.log_start_offset > options.recovery_point &&
      !MUTANT("trust-offsets-by-name"))
    options.log_start_offset = Offset(0);
  options.is_absent = is_new;
  result.log = Log::Open(fs, path, options);
  result.not_noted = absl::IsUnavailable(result.log.status());  // A failed sync fails the disk.
  if (result.log.ok() && is_new && needs_files) {
    absl::Status made = (*result.log)->ReserveSpace(1);
    if (made.ok()) made = fs->SyncDirectory(path);
    if (made.ok()) made = fs->SyncDirectory(parent);
    if (!made.ok()) return {.log = made};
  }
  // Producers continue after batches that this log does not know.
  if (result.log.ok() && (was_kept || (result.positions && result.positions->was_deleted) ||
                          !(*result.log)->recovery().corrupt.empty())) {
    IgnoreError((*result.log)->NoteAbsence(), "known until the next start");
  }
  if (result.log.ok() || !absl::IsFailedPrecondition(result.log.status())) return result;
  // Another topic had this name: its bytes are not this topic's (scenario F5).
  result.in_the_way = true;
  return result;
}

void LogOpener::Open(const LogName& name, const LogConfig& config, const Uuid& wanted,
                     OpenDone done, bool is_only_replica) {
  places_.env.loop->AssertOnLoop();
  QCHECK(!places_.closed);
  places_.names.Run(
      name.DirectoryName(),
      [this, request = Request{name, config, wanted, std::move(done), is_only_replica}]() mutable {
        const LogName log = request.name;
        const Uuid stated = request.wanted;
        const std::string directory_name = log.DirectoryName();
        if (!places_.directories.IsThere(stated) && !MUTANT("begin-anew-at-once")) {
          misreports_next_log_ = MUTANT("absent-disk-corrupts-log");
          return Refuse(std::move(request), absl::NotFoundError(absl::StrFormat(
                                                "%s: its log directory, %s, is not in log.dirs now",
                                                directory_name, stated.ToString())));
        }
        if (misreports_next_log_ && places_.catalogue.IsFound(directory_name)) {
          misreports_next_log_ = false;
          return Refuse(std::move(request), absl::DataLossError(directory_name));
        }
        Task open = [this, request = std::move(request)]() mutable { Start(std::move(request)); };
        if (remover_.AwaitKeeping(log.id(), &open)) return;
        if (!places_.catalogue.HasSpares(directory_name)) return open();
        ChooseCopy(places_, restorable_, log, stated, std::move(open));
      });
}

void LogOpener::Start(Request request) {
  const LogName& name = request.name;
  const std::string directory_name = name.DirectoryName();
  LogDirectory* const stated = places_.directories.ById(request.wanted);
  LogDirectory* const kept = KeptFor(name, stated);
  const LogDirectory* const known = places_.catalogue.DirectoryOf(directory_name);
  // Another topic's log is where it has to go.
  if (kept != nullptr && known != nullptr && !known->has_failed())
    return SetAsideAndOpen(std::move(request));
  if (kept == nullptr && known == nullptr && IsStuckOnItsWay(name, stated)) {
    const char* const why = ": it was moving between two disks, and the one that has it is absent";
    return Refuse(std::move(request), absl::DataLossError(directory_name + why));
  }
  CatalogueRecord* const record = PlaceToOpen(directory_name, stated, kept);
  if (record == nullptr || record->directory->has_failed()) {
    const std::string why = directory_name == kMetadataLogName
                                ? "the directory is the metadata log's"
                                : "its log directory failed";
    return Refuse(std::move(request), absl::UnavailableError(directory_name + ": " + why));
  }
  LogDirectory* const directory = record->directory;
  // A log that an operator has moved is checked against the positions that it had before.
  if (stated != nullptr && stated != directory && record->moved_in_as == name.topic_id) {
    // The write-ahead log that it left behind may have its newest records.
    if (!stated->replay_failure().ok()) {
      return Refuse(std::move(request),
                    absl::UnavailableError(directory_name + ": " +
                                           std::string(stated->replay_failure().message())));
    }
    directory->offsets().Adopt(name, stated->offsets());
  }
  // A log counts as found at the start only the first time.
  const bool was_found =
      std::exchange(record->state, CatalogueRecord::State::kOpen) == CatalogueRecord::State::kFound;
  const bool has_moved = std::exchange(record->was_closed_cleanly, false);
  const bool is_clean = ((directory->is_clean() && was_found) || has_moved) &&
                        !BUGGIFY("broker.distrust_clean_mark", 0.3);
  LogOpenOptions options{
      .config = request.config, .clean_shutdown = is_clean, .topic_id = name.topic_id};
  options.is_only_replica = request.is_only_replica;
  const bool is_as_closed =
      directory->has_exact_starts() && was_found && !has_moved && record->moved_in_as.is_zero();
  directory->offsets().Describe(name, is_as_closed, &options);
  if (MUTANT("trust-offsets-by-name") || MUTANT("trust-text-checkpoints"))
    options.start_proof = StartProof::kLowerBound;
  Job job{places_.env.file_system, name, directory->path(), options, kept != nullptr,
          directory->NoteWriter()};
  job.wal = directory->wal().writer();
  job.needs_files = superseding_.contains(directory_name);
  if (known == nullptr) job.listing = ListingOf(directory);
  const auto slot = std::make_shared<std::optional<Result>>();
  QueueOf(directory).Add([job = std::move(job), slot]() mutable { *slot = job.Run(); },
                         [this, directory, is_clean, slot,
                          request = std::move(request)](const absl::Status& ran) mutable {
                           Result result = ran.ok() ? std::move(**slot) : Result{.log = ran};
                           // A listing serves all slices of a large delta. Afterwards an operator
                           // may copy logs in.
                           if (QueueOf(directory).waiting() == 0) listings_.erase(directory);
                           // The next try must not take it for one that the clean mark covers.
                           if (!is_clean && !result.log.ok() && !result.in_the_way)
                             directory->MarkUnclean();
                           OnOpened(std::move(request), directory, std::move(result));
                         });
}

OpenQueue& LogOpener::QueueOf(LogDirectory* directory) {
  return queues_.try_emplace(directory, &directory->jobs()).first->second;
}

void LogOpener::SetAsideAndOpen(Request request) {
  const LogName name = request.name;
  remover_.Start(name, {.fate = LogRemover::Fate::kSetAside},
                 [this, request = std::move(request)](const absl::Status& left) mutable {
                   if (left.ok()) return Start(std::move(request));
                   request.done(left);
                   places_.names.Finish(request.name.DirectoryName());
                 });
}

void LogOpener::Refuse(Request request, const absl::Status& why) {
  places_.env.loop->Post(places_.guard.Wrap([this, why, request = std::move(request)]() mutable {
    request.done(why);
    places_.names.Finish(request.name.DirectoryName());
  }));
}

LogDirectory* LogOpener::KeptFor(const LogName& name, LogDirectory* wanted) const {
  const std::vector<CatalogueRecord> kept =
      places_.catalogue.Parked(CatalogueRecord::State::kRestorable, name.id());
  if (kept.empty()) return nullptr;
  if (std::ranges::count(kept, wanted, &CatalogueRecord::directory) > 0) return wanted;
  // Its disk was away when the topic came back, and the replica began anew.
  const bool began_anew =
      wanted != nullptr && places_.catalogue.DirectoryOf(name.DirectoryName()) == wanted;
  return began_anew ? nullptr : kept.front().directory;
}

bool LogOpener::IsStuckOnItsWay(const LogName& name, const LogDirectory* wanted) const {
  const std::vector<CatalogueRecord> copies =
      places_.catalogue.Parked(CatalogueRecord::State::kMoving, name.id());
  return std::ranges::any_of(copies, [&](const CatalogueRecord& copy) {
    return copy.directory == wanted && !places_.directories.IsThere(copy.origin);
  });
}

CatalogueRecord* LogOpener::PlaceToOpen(const std::string& name, LogDirectory* wanted,
                                        LogDirectory* kept) {
  // A topic of that name cannot be made any more, but one may be there. Without a place it is not
  // removed either.
  if (name == kMetadataLogName && !MUTANT("open-any-directory")) return nullptr;
  if (kept != nullptr) places_.catalogue.Unplace(name);  // in a failed directory
  if (CatalogueRecord* const record = places_.catalogue.Placed(name)) return record;
  LogDirectory* const directory = kept != nullptr ? kept : places_.directories.TakeForNew(wanted);
  return directory == nullptr
             ? nullptr
             : &places_.catalogue.Place(name, directory, CatalogueRecord::State::kOpen);
}

std::shared_ptr<DirectoryListing> LogOpener::ListingOf(LogDirectory* directory) {
  std::shared_ptr<DirectoryListing>& listing = listings_[directory];
  const auto waiting = static_cast<int64_t>(QueueOf(directory).waiting());
  if (listing == nullptr && (waiting > 64 + places_.catalogue.CountIn(directory) / 4 ||
                             BUGGIFY("broker.list_log_directory", 0.3))) {
    listing = std::make_shared<DirectoryListing>(places_.env.file_system, directory->path());
  }
  return listing;
}

void LogOpener::OnOpened(Request request, LogDirectory* directory, Result result) {
  const LogName& name = request.name;
  const std::string directory_name = name.DirectoryName();
  if (result.came_back)
    places_.catalogue.Unpark(CatalogueRecord::State::kRestorable, name.id(), directory);
  if (result.in_the_way) {
    LOG(WARNING) << directory_name
                 << ": the directory is of another topic id: " << result.log.status().message();
    return SetAsideAndOpen(std::move(request));
  }
  if (!result.log.ok()) {
    OnFailed(name, directory, result);
    request.done(result.log.status());
    return places_.names.Finish(directory_name);
  }
  if (result.positions) TakeBackPositions(name, directory, *result.positions);
  restorable_.Quarantine(name);
  superseding_.erase(directory_name);
  for (const auto& other : places_.directories) {  // from where an operator has moved the log
    if (other.get() != directory && !places_.catalogue.HasSpares(directory_name) &&
        other->offsets().high_watermarks.contains(name.Key())) {
      other->offsets().Forget(name);
      other->WriteCheckpoints([](const absl::Status&) {});
    }
  }
  std::unique_ptr<Log> log = *std::move(result.log);
  // Entries of an earlier log must not be there when this one has records.
  if (log->end_offset() == Offset(0) && directory->offsets().Of(name).log_start > Offset(0)) {
    directory->offsets().Forget(name);
    directory->WriteCheckpoints([](const absl::Status&) {});
  }
  const Offset high_watermark = std::clamp(directory->offsets().Of(name).high_watermark,
                                           log->log_start_offset(), log->end_offset());
  request.done(Opened{std::move(log), directory, high_watermark});
  places_.names.Finish(directory_name);
}

void LogOpener::OnFailed(const LogName& name, LogDirectory* directory, const Result& result) {
  const absl::Status& why = result.log.status();
  // The partition reports a shortage, because it retries.
  LOG_IF(ERROR, !absl::IsResourceExhausted(why))
      << name.DirectoryName() << ": cannot be opened: " << why;
  const std::vector<CatalogueRecord> kept =
      places_.catalogue.Parked(CatalogueRecord::State::kRestorable, name.id());
  if (!result.came_back && std::ranges::count(kept, directory, &CatalogueRecord::directory) > 0) {
    places_.catalogue.Unplace(name.DirectoryName());  // it still lies where it was kept
  } else {
    CatalogueRecord* const record = places_.catalogue.Placed(name.DirectoryName());
    QCHECK(record != nullptr);
    record->state = CatalogueRecord::State::kFound;
  }
  if (result.not_noted || absl::IsPermissionDenied(why)) directory->Fail(why);
}

void LogOpener::TakeBackPositions(const LogName& name, LogDirectory* directory,
                                  const KeptPositions& positions) {
  directory->offsets().Raise(name, positions.high_watermark, positions.log_start);
  directory->WriteCheckpoints([this, directory,
                               directory_name = name.DirectoryName()](const absl::Status& written) {
    if (!written.ok()) return;
    // Not while the log leaves again, with newer positions.
    places_.names.Run(directory_name, [this, directory, directory_name] {
      directory->Submit(
          DiskJob::kFiles,
          [files = places_.env.file_system, path = directory->path() + "/" + directory_name] {
            RemoveKeptPositions(files, path);
            return absl::OkStatus();
          },
          [this, directory_name](const absl::Status&) { places_.names.Finish(directory_name); });
    });
  });
}

Uuid LogOpener::DirectoryToOpen(const LogName& name, const Uuid& stated, MovedLogRule rule) {
  if (places_.directories.IsThere(stated)) return stated;
  for (const CatalogueRecord& kept :
       places_.catalogue.Parked(CatalogueRecord::State::kRestorable, name.id())) {
    if (kept.origin == stated) return kept.directory->id();
  }
  const CatalogueRecord* const record = places_.catalogue.Placed(name.DirectoryName());
  if (record == nullptr || places_.catalogue.HasSpares(name.DirectoryName())) return stated;
  const LogDirectory& directory = *record->directory;
  const auto is_new = [this](const LogDirectory& one) {
    return places_.env.notes != nullptr && one.noted_by().is_zero() &&
           one.offsets().high_watermarks.empty();
  };
  bool has_crashed = false;
  bool was_shut_down = false;
  for (const auto& other : places_.directories) {
    has_crashed = has_crashed || (!other->is_clean() && !is_new(*other));
    was_shut_down = was_shut_down || other->is_clean();
  }
  if (rule == MovedLogRule::kNeedsCleanMark && !was_shut_down) has_crashed = true;
  const bool is_certain =
      directory.is_clean() || (is_new(directory) && !has_crashed) || rule == MovedLogRule::kTrusted;
  if (!is_certain || record->moved_in_as != name.topic_id) return stated;
  LOG(WARNING) << name.DirectoryName() << " was moved to " << directory.path()
               << " from a log directory that is absent, and is used there";
  return directory.id();
}

void LogOpener::LeaveInQuarantine(const LogName& name) {
  if (places_.quarantined_names.empty()) return;
  if (places_.quarantined_names.contains(name.DirectoryName()))
    superseding_.insert(name.DirectoryName());
}

void LogOpener::BringBack(const LogName& name) {
  const std::vector<CatalogueRecord> found =
      places_.catalogue.Parked(CatalogueRecord::State::kQuarantined, name.id());
  if (found.empty()) return;
  const std::string directory_name = name.DirectoryName();
  const CatalogueRecord& stray = found.front();
  if (places_.catalogue.Placed(directory_name) != nullptr || restorable_.Has(name.id()) ||
      stray.directory->has_failed())
    return;
  places_.catalogue.Unpark(stray.state, name.id());
  // In another directory than the replica's, it has to reach the positions that it had there.
  places_.catalogue.Place(directory_name, stray.directory, CatalogueRecord::State::kOpen)
      .moved_in_as = name.topic_id;
  places_.names.Run(directory_name, [this, directory_name, stray, id = name.id()] {
    stray.directory->Submit(
        DiskJob::kFiles,
        [files = places_.env.file_system, parent = stray.directory->path(), from = stray.name,
         directory_name] { return RenameIn(files, parent, from, directory_name); },
        [this, directory_name, stray, id](const absl::Status& back) {
          LOG(WARNING) << directory_name << ": " << stray.name
                       << " is its log, and comes back: " << back;
          if (back.ok()) --places_.strays;
          // A directory that returns from a hang does not look for quarantined logs.
          if (IsHang(back)) places_.catalogue.Park(id, stray);
          places_.names.Finish(directory_name);
        });
  });
}

}  // namespace quorate
