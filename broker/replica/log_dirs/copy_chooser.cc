#include "broker/replica/log_dirs/copy_chooser.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "storage/log.h"

namespace quorate {
namespace {

// One of the logs with a name.
struct CopyCandidate {
  LogDirectory* directory;
  std::string path;
  LogOpenOptions options;
};

// BLOCKS.
LogDirectory* MostAdvanced(FileSystem* files, const std::vector<CopyCandidate>& candidates) {
  LogDirectory* best = candidates.front().directory;
  if (candidates.size() == 1) return best;
  std::pair<LeaderEpoch, Offset> furthest(kNoLeaderEpoch, Offset(-1));
  for (const CopyCandidate& candidate : candidates) {
    auto log = Log::Open(files, candidate.path, candidate.options);
    if (!log.ok()) continue;
    const std::pair at((*log)->latest_epoch().value_or(kNoLeaderEpoch), (*log)->end_offset());
    if (at > furthest) {
      furthest = at;
      best = candidate.directory;
    }
  }
  return best;
}

void OnCopySetAside(LogPlaces& places, const LogName& name, LogDirectory* copy,
                    const std::string& stray, const absl::Status& moved) {
  const std::string path = copy->path() + "/" + name.DirectoryName();
  if (moved.ok()) {
    ++places.strays;
    LOG(WARNING) << path << " is an old copy: this broker uses the one in "
                 << places.catalogue.DirectoryOf(name.DirectoryName())->path()
                 << "; quarantined as " << stray;
    return;
  }
  LOG(ERROR) << path << " is an old copy, and could not be quarantined: " << moved;
  places.catalogue.AddSpare(name.DirectoryName(), copy);
  copy->offsets().high_watermarks[name.Key()] = {};  // or it would count as moved in
}

// How a copy leaves its place.
struct CopyDeparture {
  // BLOCKS.
  void Run(FileSystem* files) {
    if (!status.ok()) return;
    const std::string from = name.DirectoryName();
    // Its topic was deleted, and the name used again, while this directory had failed.
    is_purged = DeletedTopicIn(files, parent + "/" + from, *purged).has_value();
    if (is_purged) stray += kDeleteSuffix;
    // This process may have written to it before its directory hung.
    status = wal->Void(from, /*needs_sync=*/!is_purged);
    if (!status.ok()) return;
    kept = DeletedTopicIn(files, parent + "/" + from, *deleted);
    const LogPositions own = stored.For(kept.value_or(name.topic_id));
    const KeptPositions positions{own.high_watermark, own.log_start, /*was_deleted=*/true, disk};
    status = kept ? KeepLog(files, parent, from, {*kept, name.partition}, positions)
                  : RenameIn(files, parent, from, stray);
  }

  LogName name;
  std::string parent;
  std::string stray;
  StoredPositions stored;
  Uuid disk;
  std::shared_ptr<const std::set<Uuid>> deleted;
  std::shared_ptr<const std::set<Uuid>> purged;
  std::shared_ptr<WalWriter> wal;
  absl::Status status;
  std::optional<Uuid> kept = std::nullopt;
  bool is_purged = false;
};

void SetCopiesAside(LogPlaces& places, RestorableLogs& restorable, const LogName& name,
                    std::vector<LogDirectory*> copies, Task then) {
  if (copies.empty()) return then();
  LogDirectory* const copy = copies.back();
  copies.pop_back();
  const StoredPositions stored = copy->offsets().Find(name.Key());
  // First its positions: a log that begins in its place one day must not be measured by them.
  copy->offsets().Forget(name);
  copy->WriteCheckpoints([&places, &restorable, name, copy, stored, copies = std::move(copies),
                          then = std::move(then)](const absl::Status& written) mutable {
    CopyDeparture departure{
        name,          copy->path(),         places.StrayName(name.DirectoryName()),
        stored,        copy->id(),           restorable.deleted_topics(),
        places.purged, copy->wal().writer(), written};
    copy->Submit(
        DiskJob::kFiles,
        [files = places.env.file_system, departure = std::move(departure)]() mutable {
          departure.Run(files);
          return std::move(departure);
        },
        [&places, &restorable, name, copy, copies = std::move(copies),
         then = std::move(then)](const absl::StatusOr<CopyDeparture>& left) mutable {
          if (!left.ok()) {
            OnCopySetAside(places, name, copy, "", left.status());
          } else if (left->status.ok() && left->kept) {
            restorable.Add({*left->kept, name.partition}, copy);
          } else if (left->status.ok() && left->is_purged) {
            copy->RemoveTree(left->stray);
          } else {
            OnCopySetAside(places, name, copy, left->stray, left->status);
          }
          SetCopiesAside(places, restorable, name, std::move(copies), std::move(then));
        });
  });
}

}  // namespace

void ChooseCopy(LogPlaces& places, RestorableLogs& restorable, const LogName& name,
                const Uuid& wanted, Task then) {
  const std::string directory_name = name.DirectoryName();
  LogCatalogue& catalogue = places.catalogue;
  QCHECK(catalogue.HasSpares(directory_name));
  if (catalogue.Placed(directory_name) == nullptr) catalogue.PromoteSpare(directory_name);
  std::vector<LogDirectory*> all = catalogue.SparesOf(directory_name);
  all.insert(all.begin(), catalogue.DirectoryOf(directory_name));
  LogDirectory* const stated = places.directories.ById(wanted);
  if (MUTANT("trust-stale-copy")) all.resize(1);
  if (std::ranges::count(all, stated) > 0) all = {stated};
  std::vector<CopyCandidate> candidates;
  for (LogDirectory* const directory : all) {
    LogOpenOptions options;
    options.config.flush_mark = true;
    options.topic_id = name.topic_id;
    directory->offsets().Describe(name, /*are_exact=*/false, &options);
    candidates.push_back({directory, directory->path() + "/" + directory_name, options});
  }
  all.front()->Submit(
      DiskJob::kFiles,
      [files = places.env.file_system, candidates] { return MostAdvanced(files, candidates); },
      [&places, &restorable, name, all,
       then = std::move(then)](const absl::StatusOr<LogDirectory*>& best) mutable {
        // The log stays in the directory that hangs, where it is not opened.
        if (!best.ok() && all.size() > 1) return then();
        const LogDirectory* const chosen = best.value_or(all.front());
        SetCopiesAside(places, restorable, name,
                       places.catalogue.KeepOnly(name.DirectoryName(), chosen), std::move(then));
      });
}

}  // namespace quorate
