#include "broker/replica/log_dirs/log_closer.h"

#include <glog/logging.h>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/shutdown_mark.h"
#include "storage/log/flush_planner.h"

namespace quorate {
namespace {

// So many logs sync their own files. One sync of the whole disk also waits for other processes'.
constexpr size_t kMaxLogsSyncedAlone = 32;

// Closes the logs of one directory on its pool. Each phase runs as several jobs:
//
//   few logs    close each --> write the checkpoints and the mark
//   many logs   write aside --> sync the disk --> sync the files, and rename
//               --> sync the disk --> sync the directories --> the same
//
// A sync of the disk may hide errors, so it only makes the syncs after it cheap. The loop only
// starts the phases.
class DirectoryCloser : public std::enable_shared_from_this<DirectoryCloser> {
 public:
  DirectoryCloser(LogPlaces& places, LogDirectory* directory, BrokerEpoch epoch,
                  std::vector<LogToClose> logs)
      : files_(places.env.file_system),
        directory_(directory),
        path_(directory->path()),
        epoch_(epoch),
        // Until it has registered, no controller knows that whole logs may be missing here.
        may_mark_(directory->is_clean() ||
                  (epoch != kNoBrokerEpoch && !places.catalogue.HasFound(directory))),
        offsets_(directory->offsets()),
        note_(directory->NoteWriter()),
        wal_(directory->wal().writer()) {
    if (directory->has_failed()) status_ = absl::UnavailableError("failed");
    for (LogToClose& log : logs) {
      // A log without files has nothing to close, and no position but 0.
      if (log.log->segment_count() > 0 || log.log->end_offset() > Offset(0)) {
        logs_.push_back({std::move(log)});
      } else {
        offsets_.Forget(log.name);
      }
    }
  }

  void Start(Task done) {
    done_ = std::move(done);
    const bool is_together =
        logs_.size() > kMaxLogsSyncedAlone || BUGGIFY("broker.close_logs_together", 0.5);
    if (is_together) return ForEachLog(&DirectoryCloser::WriteAside, &DirectoryCloser::SyncFiles);
    ForEachLog(&DirectoryCloser::CloseAlone, &DirectoryCloser::Finish);
  }

 private:
  struct Closing {
    LogToClose item;
    absl::Status status = {};
    std::optional<FlushJob> job = std::nullopt;
  };
  using Step = void (*)(Closing&);
  using Phase = void (DirectoryCloser::*)();

  static void CloseAlone(Closing& one) { one.status = one.item.log->Close(/*clean=*/true); }

  static void WriteAside(Closing& one) {
    if (one.item.log->segment_count() == 0) return;
    absl::StatusOr<FlushJob> job = FlushPlanner::PrepareClose(one.item.log->state());
    one.status = job.status();
    if (!job.ok()) return;
    one.job = *std::move(job);
    one.status = one.job->WriteAside();
  }

  static void Install(Closing& one) {
    if (one.status.ok() && one.job) one.status = one.job->Install();
  }

  static void Complete(Closing& one) {
    if (!one.status.ok() || !one.job) return;
    Log& log = *one.item.log;
    if (!one.job->empty()) one.status = log.state().file_system->SyncDirectory(log.directory());
    if (one.status.ok()) log.CompleteFlush(*one.job, one.status);
  }

  void SyncFiles() {
    OnPool([this] { SyncDisk(); },
           [this] { ForEachLog(&DirectoryCloser::Install, &DirectoryCloser::SyncNames); });
  }

  void SyncNames() {
    const auto sync = [this] {
      SyncDisk();
      if (status_.ok()) status_ = files_->SyncDirectory(path_);
    };
    OnPool(sync, [this] { ForEachLog(&DirectoryCloser::Complete, &DirectoryCloser::Finish); });
  }

  void SyncDisk() {
    std::vector<std::string> changed;
    for (const Closing& one : logs_) {
      if (one.job && !one.job->empty()) changed.push_back(one.item.name.DirectoryName());
    }
    const absl::Status synced =
        changed.empty() ? absl::OkStatus() : files_->SyncAll(path_, changed);
    for (Closing& one : logs_) one.status.Update(synced);
  }

  void Finish() {
    const auto mark = [this] {
      const absl::Status marked = WriteMark();
      LOG_IF(WARNING, !marked.ok()) << path_ << ": no clean end: " << marked;
      logs_.clear();
    };
    OnPool(mark, [this] { End(); });
  }

  absl::Status WriteMark() {
    Q_RETURN_IF_ERROR(status_);
    std::set<std::string> closed;
    for (const Closing& one : logs_) {
      Q_RETURN_IF_ERROR(one.status);
      closed.insert(one.item.name.DirectoryName());
      const Log& log = *one.item.log;
      QCHECK_EQ(log.flushed_end_offset(), log.end_offset());
      offsets_.Set(one.item.name, {log.flushed_end_offset(), one.item.high_watermark,
                                   log.checkpointable_log_start()});
    }
    Q_RETURN_IF_ERROR(wal_->Remove(closed));
    Q_RETURN_IF_ERROR(note_());
    Q_RETURN_IF_ERROR(offsets_.Write(files_, path_));
    if (!may_mark_) return absl::FailedPreconditionError("a log in it was not recovered");
    return files_->WriteFileAtomically(
        path_ + "/" + kCleanMarkName,
        ShutdownMarkText(epoch_, CheckpointedOffsets::ToFile(offsets_.recovery_points),
                         CheckpointedOffsets::ToFile(offsets_.log_starts)));
  }

  void OnPool(Task work, Task then) {
    directory_->Submit(
        DiskJob::kFiles,
        [self = shared_from_this(), work = std::move(work)]() mutable {
          work();
          return absl::OkStatus();
        },
        [this, self = shared_from_this(), then = std::move(then)](const absl::Status& ran) mutable {
          ran.ok() ? then() : End();
        });
  }

  // Each job of a phase calls it if the directory hangs.
  void End() {
    if (done_) std::exchange(done_, nullptr)();
  }

  // Closing a log mostly waits for the disk, which serves several at once.
  void ForEachLog(Step step, Phase next) {
    QCHECK_EQ(running_, size_t{0});
    const auto jobs = running_ = static_cast<size_t>(directory_->jobs().width());
    for (size_t job = 0; job < jobs; ++job) {
      const auto share = [this, step, job, jobs] {
        for (size_t i = job; i < logs_.size(); i += jobs) step(logs_[i]);
      };
      OnPool(share, [this, next] {
        if (--running_ == 0) (this->*next)();
      });
    }
  }

  FileSystem* const files_;
  LogDirectory* const directory_;
  const std::string path_;
  const BrokerEpoch epoch_;
  const bool may_mark_;
  CheckpointedOffsets offsets_;
  const std::function<absl::Status()> note_;
  const std::shared_ptr<WalWriter> wal_;
  absl::Status status_;
  std::vector<Closing> logs_;
  size_t running_ = 0;
  Task done_;
};

}  // namespace

void CloseLogs(LogPlaces& places, std::vector<LogToClose> logs, bool clean, BrokerEpoch epoch,
               Task done) {
  std::map<const LogDirectory*, std::vector<LogToClose>> by_directory;
  for (LogToClose& log : logs) {
    by_directory[places.catalogue.DirectoryOf(log.name.DirectoryName())].push_back(std::move(log));
  }
  const auto waiting = std::make_shared<std::pair<int, Task>>(1, std::move(done));
  const auto count_down = [waiting] {
    if (--waiting->first == 0) waiting->second();
  };
  for (const auto& directory : places.directories) {
    if (!clean || directory->hangs()) continue;
    ++waiting->first;
    std::make_shared<DirectoryCloser>(places, directory.get(), epoch,
                                      std::move(by_directory[directory.get()]))
        ->Start(count_down);
  }
  places.env.loop->Post(places.guard.Wrap(count_down));
}

}  // namespace quorate
