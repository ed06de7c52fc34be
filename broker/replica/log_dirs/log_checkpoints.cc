// The part of LogManager that writes checkpoint files and the clean-shutdown marks.
#include <glog/logging.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/log_dirs/shutdown_mark.h"

namespace quorate {
namespace {

absl::Status WriteFiles(FileSystem* fs, const std::string& path,
                        const OffsetCheckpointFile::Offsets& recovery_points,
                        const OffsetCheckpointFile::Offsets& high_watermarks,
                        const OffsetCheckpointFile::Offsets& log_starts) {
  const std::string base = path + "/";
  FAILPOINT("broker.before_checkpoints");
  Q_RETURN_IF_ERROR(
      OffsetCheckpointFile(fs, base + kRecoveryPointCheckpointName).Write(recovery_points));
  FAILPOINT("broker.between_checkpoints");
  Q_RETURN_IF_ERROR(
      OffsetCheckpointFile(fs, base + kHighWatermarkCheckpointName).Write(high_watermarks));
  return OffsetCheckpointFile(fs, base + kLogStartCheckpointName).Write(log_starts);
}

struct ClosingDirectory {
  std::string path;
  bool failed = false;
  bool may_mark = true;
  std::vector<LogManager::ToClose> logs;
  OffsetCheckpointFile::Offsets recovery_points, high_watermarks, log_starts;
  std::function<absl::Status()> note;
  std::vector<absl::Status> closed;  // each job writes its own
};

// Runs `share(0)` to `share(jobs - 1)` on the pool, then `last` there, and then `done`.
void RunClosingJobs(EventLoop* loop, BlockingPool* pool, size_t jobs,
                    const std::function<void(size_t)>& share, const std::function<void()>& last,
                    Task done) {
  const auto state = std::make_shared<std::pair<size_t, Task>>(jobs, std::move(done));
  const auto run_last = [last] {
    last();
    return true;
  };
  for (size_t job = 0; job < jobs; ++job) {
    const auto run_share = [share, job] {
      share(job);
      return true;
    };
    pool->RunThen(loop, run_share, [loop, pool, run_last, state](bool) {
      if (--state->first == 0) pool->RunThen(loop, run_last, [state](bool) { state->second(); });
    });
  }
}

}  // namespace

void LogManager::MarkDirty(const std::shared_ptr<Source>& source) {
  if (source->checkpoint_dirty) return;
  source->checkpoint_dirty = true;
  dirty_.push_back(source);
  ArmTimer();
}

void LogManager::ArmTimer() {
  if (timer_ != TimerId::kNone || closed_) return;
  const Micros interval =
      BUGGIFY("broker.checkpoint_soon", 0.5) ? Micros(Millis(20)) : checkpoint_interval_;
  timer_ = env_.loop->RunAfter(interval, [this] {
    timer_ = TimerId::kNone;
    WriteCheckpoints();
    WatchSpace();
  });
}

void LogManager::WatchSpace() {
  if (kept_.empty() || !env_.nearly_full) return;
  ArmTimer();
  for (const auto& directory : directories_) {
    if (directory->failed || directory->writing) continue;  // A write looks at the space, too.
    env_.pool->RunThen(
        env_.loop,
        [nearly_full = env_.nearly_full, path = directory->path] { return nearly_full(path); },
        guard_.Wrap([this](bool is_nearly_full) {
          if (is_nearly_full) AskForSpace();
        }));
  }
}

void LogManager::WriteCheckpoints() {
  std::vector<std::weak_ptr<Source>> dirty = std::move(dirty_);
  dirty_.clear();
  struct Written {
    std::weak_ptr<Source> source;
    uint64_t truncation_count;
  };
  std::map<Directory*, std::vector<Written>> written;
  for (const std::weak_ptr<Source>& weak : dirty) {
    const std::shared_ptr<Source> source = weak.lock();
    if (source == nullptr) continue;
    source->checkpoint_dirty = false;
    const auto place = places_.find(source->log_name().DirectoryName());
    const std::optional<LogPositions> positions = source->CheckpointPositions();
    if (place == places_.end() || !positions.has_value()) continue;
    Directory* const directory = place->second;
    const OffsetCheckpointFile::Key key = source->log_name().Key();
    directory->recovery_points[key] = positions->recovery_point;
    directory->high_watermarks[key] = positions->high_watermark;
    if (positions->log_start > Offset(0)) {
      directory->log_starts[key] = positions->log_start;
    } else {
      directory->log_starts.erase(key);
    }
    written[directory].push_back({weak, positions->truncation_count});
  }
  for (const auto& directory : directories_) {
    const auto sources = written.find(directory.get());
    if (sources == written.end()) continue;
    WriteDirectory(directory.get(), [list = std::move(sources->second)](absl::Status status) {
      if (!status.ok()) return;
      for (const Written& one : list) {
        if (const auto source = one.source.lock()) source->OnCheckpointed(one.truncation_count);
      }
    });
  }
}

void LogManager::AfterCheckpoints(Task done) {
  const auto waiting = std::make_shared<std::pair<int, Task>>(1, std::move(done));
  const auto count_down = [waiting](const absl::Status&) {
    if (--waiting->first == 0) waiting->second();
  };
  for (const auto& directory : directories_) {
    if (!directory->writing) continue;
    ++waiting->first;
    WriteDirectory(directory.get(), count_down);
  }
  count_down(absl::OkStatus());
}

void LogManager::WriteDirectory(Directory* directory, absl::AnyInvocable<void(absl::Status)> done) {
  directory->after_next.push_back(std::move(done));
  if (!directory->writing) StartWrite(directory);
}

void LogManager::StartWrite(Directory* directory) {
  QCHECK(!directory->writing);
  directory->writing = true;
  ++writes_under_way_;
  struct Written {
    absl::Status status;
    bool nearly_full = false;
  };
  env_.pool->RunThen(
      env_.loop,
      [fs = env_.file_system, path = directory->path, skip = directory->failed,
       recovery_points = directory->recovery_points, high_watermarks = directory->high_watermarks,
       log_starts = directory->log_starts, note = NoteFor(directory->path),
       must_forget = std::exchange(directory->must_forget, false),
       nearly_full = kept_.empty() ? nullptr : env_.nearly_full]() -> Written {
        if (skip) return {absl::UnavailableError("the log directory failed")};
        IgnoreError(note(), "written again with the next checkpoint");
        const absl::Status written =
            WriteFiles(fs, path, recovery_points, high_watermarks, log_starts);
        if (!written.ok() && must_forget) {
          IgnoreError(fs->Remove(path + "/" + kRecoveryPointCheckpointName), "it may not be there");
        }
        return {written, nearly_full && nearly_full(path)};
      },
      [watch = guard_.watch(), this, directory,
       waiters = std::exchange(directory->after_next, {})](const Written& written) mutable {
        if (watch.gone()) return;
        const absl::Status& status = written.status;
        if (written.nearly_full) AskForSpace();
        --writes_under_way_;
        directory->writing = false;
        directory->is_stale = !status.ok();
        if (!status.ok()) {
          LOG(WARNING) << directory->path << ": checkpoints not written: " << status;
        }
        for (auto& waiter : waiters) {
          waiter(status);
          if (watch.gone()) return;
        }
        if (!directory->after_next.empty() && !directory->writing) StartWrite(directory);
        CheckIdle();
      });
}

void LogManager::CloseAll(std::vector<ToClose> logs, bool clean, BrokerEpoch epoch, Task done) {
  env_.loop->AssertOnLoop();
  QCHECK(!closed_);
  closed_ = true;
  if (timer_ != TimerId::kNone) env_.loop->Cancel(timer_);
  timer_ = TimerId::kNone;
  when_idle_ = [this, logs = std::move(logs), clean, epoch, done = std::move(done)]() mutable {
    CloseAllNow(std::move(logs), clean, epoch, std::move(done));
  };
  CheckIdle();
}

void LogManager::CheckIdle() {
  if (!when_idle_ || !idle()) return;
  Task task = std::exchange(when_idle_, nullptr);
  task();
}

void LogManager::CloseAllNow(std::vector<ToClose> logs, bool clean, BrokerEpoch epoch, Task done) {
  QCHECK(idle());
  // Closing a log mostly waits for syncs, which a disk serves faster side by side.
  const auto jobs = static_cast<size_t>(env_.pool->width());
  auto all = std::make_shared<std::vector<ClosingDirectory>>();
  std::map<std::string, size_t> index;
  for (const auto& directory : directories_) {
    index[directory->path] = all->size();
    // Until it has registered, no controller knows that whole logs may be missing here.
    const bool may_mark = directory->clean || epoch != kNoBrokerEpoch;
    all->push_back(ClosingDirectory{directory->path,
                                    directory->failed,
                                    may_mark,
                                    {},
                                    directory->recovery_points,
                                    directory->high_watermarks,
                                    directory->log_starts,
                                    NoteFor(directory->path),
                                    std::vector<absl::Status>(jobs)});
  }
  for (const std::string& name : unopened_) {
    const auto place = places_.find(name);
    if (place == places_.end() || place->second->clean) continue;
    (*all)[index[place->second->path]].may_mark = false;
  }
  for (const auto& [name, directory] : copies_) {
    if (!directory->clean) (*all)[index[directory->path]].may_mark = false;
  }
  for (ToClose& log : logs) {
    const auto place = places_.find(log.name.DirectoryName());
    if (place != places_.end()) (*all)[index[place->second->path]].logs.push_back(std::move(log));
  }
  const auto close_one = [clean, epoch, fs = env_.file_system](ClosingDirectory* work) {
    absl::Status status = work->failed ? absl::UnavailableError("failed") : absl::OkStatus();
    for (const absl::Status& closed : work->closed) status.Update(closed);
    for (ToClose& item : work->logs) {
      if (!clean) continue;
      const auto key = item.name.Key();
      work->recovery_points[key] = item.log->flushed_end_offset();
      work->high_watermarks[key] = item.high_watermark;
      const Offset start = item.log->checkpointable_log_start();
      work->log_starts.erase(key);
      if (start > Offset(0)) work->log_starts[key] = start;
    }
    work->logs.clear();
    if (!clean || !status.ok()) return status;
    Q_RETURN_IF_ERROR(work->note());
    Q_RETURN_IF_ERROR(
        WriteFiles(fs, work->path, work->recovery_points, work->high_watermarks, work->log_starts));
    if (!work->may_mark) return absl::FailedPreconditionError("a log in it was not recovered");
    return fs->WriteFileAtomically(work->path + "/" + kCleanMarkName,
                                   ShutdownMarkText(epoch, work->recovery_points));
  };
  const auto close_share = [all, clean, jobs](size_t job) {
    for (ClosingDirectory& work : *all) {
      for (size_t i = job; i < work.logs.size(); i += jobs)
        work.closed[job].Update(work.logs[i].log->Close(clean));
    }
  };
  const auto write_marks = [all, close_one] {
    for (ClosingDirectory& work : *all) {
      const absl::Status status = close_one(&work);
      if (!status.ok()) LOG(WARNING) << work.path << ": no clean end: " << status;
    }
  };
  RunClosingJobs(env_.loop, env_.pool, jobs, close_share, write_marks, std::move(done));
}

}  // namespace quorate
