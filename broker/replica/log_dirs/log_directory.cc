#include "broker/replica/log_dirs/log_directory.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/shutdown_mark.h"

namespace quorate {
namespace {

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
                                             bool* failed) {
  auto offsets =
      OffsetCheckpointFile(file_system, path).Read(/*verifies=*/!MUTANT("trust-text-checkpoints"));
  if (offsets.ok()) return *std::move(offsets);
  LOG(WARNING) << path << ": ignored: " << offsets.status();
  *failed = true;
  return {};
}

DiskWriter* WriterOf(const LogDirsEnv& env, const std::string& path) {
  const auto writer = env.writers.find(path);
  return writer == env.writers.end() ? nullptr : writer->second;
}

DiskWriter::WalPools WalPoolsOf(const DiskWriter* writer) {
  return writer == nullptr ? DiskWriter::WalPools() : writer->wal_pools();
}

// With one directory, no other could use the memory. Each takes about twice its limit at most, and
// a request also holds the records that it has for other directories.
int64_t MaxHeldBytes(const LogDirsEnv& env, int count) {
  if (count == 1 || env.request_memory_bytes == INT64_MAX) return 0;
  return std::max<int64_t>(env.request_memory_bytes / 4 / count, 1);
}

}  // namespace

LogDirectory::LogDirectory(const LogDirsEnv& env, Owner* owner, std::string path, const Uuid& id,
                           int count)
    : env_(env),
      owner_(owner),
      path_(std::move(path)),
      id_(id),
      writes_(env.loop, WriterOf(env, path_), MaxHeldBytes(env, count), env.pool,
              static_cast<int64_t>(count)),
      wal_(env.loop, this,
           std::make_shared<WalWriter>(env.file_system, path_,
                                       env.random != nullptr ? env.random->Next() : 0)),
      jobs_(
          env, count, [this](const absl::Status& why) { Fail(why); },
          WalPoolsOf(WriterOf(env, path_))) {}

void LogDirectory::Hang(const absl::Status& why) {
  StopUsing(why);  // first, so that the replicas are offline before their jobs complete
  health_ = Health::kHanging;
  jobs_.Hang();
}

LogDirectory::Loaded LogDirectory::Load(const std::vector<std::string>& names) {
  if (env_.notes != nullptr) noted_by_ = env_.notes->Of(path_).served_by;
  bool failed = false;
  const auto read = [&](const char* name) {
    return ReadCheckpoint(env_.file_system, path_ + "/" + name, &failed);
  };
  const auto with_ids = [](const OffsetCheckpointFile::Offsets& entries) {
    CheckpointedOffsets::Offsets offsets = CheckpointedOffsets::FromFile(entries);
    if (!MUTANT("trust-offsets-by-name")) return offsets;
    for (auto& [key, stored] : offsets) stored.topic_id = Uuid();
    return offsets;
  };
  const OffsetCheckpointFile::Offsets recovery_points = read(kRecoveryPointCheckpointName);
  offsets_.recovery_points = with_ids(recovery_points);
  const bool has_recovery_points =
      !failed && std::ranges::count(names, kRecoveryPointCheckpointName) > 0;
  offsets_.high_watermarks = with_ids(read(kHighWatermarkCheckpointName));
  const OffsetCheckpointFile::Offsets log_starts = read(kLogStartCheckpointName);
  offsets_.log_starts = with_ids(log_starts);
  Loaded loaded{ClaimCleanMark(recovery_points, log_starts), !failed};
  if (is_clean_ && !has_recovery_points) {
    // A clean shutdown writes them, and only they show that a log is missing.
    LOG(WARNING) << path_ << "/" << kRecoveryPointCheckpointName
                 << " is missing or unreadable, so the last shutdown counts as unclean";
    is_clean_ = false;
    loaded.epoch = kNoBrokerEpoch;
  }
  return loaded;
}

BrokerEpoch LogDirectory::ClaimCleanMark(const OffsetCheckpointFile::Offsets& recovery_points,
                                         const OffsetCheckpointFile::Offsets& log_starts) {
  const std::string path = path_ + "/" + kCleanMarkName;
  if (hangs() || !env_.file_system->Exists(path)) return kNoBrokerEpoch;
  const auto text = env_.file_system->ReadFile(path, 4096);
  const bool matches = text.ok() && (MUTANT("trust-text-checkpoints") ||
                                     ShutdownMarkMatches(*text, recovery_points));
  LOG_IF(WARNING, text.ok() && !matches)
      << path << " does not match " << kRecoveryPointCheckpointName
      << ", so the last shutdown counts as unclean";
  // A mark that stays would vouch for what this run leaves behind.
  const absl::Status removed = MUTANT("keep-clean-mark")
                                   ? absl::OkStatus()
                                   : env_.file_system->Remove(path);  // scenario G11
  is_clean_ = matches && removed.ok();
  names_starts_ = matches && text->find(ShutdownMarkStarts(log_starts)) != std::string::npos;
  if (!removed.ok()) Fail(removed);
  return matches ? ParseCleanMark(*text) : kNoBrokerEpoch;
}

void LogDirectory::Return() {
  QCHECK(may_return());
  QCHECK(!has_jobs());
  health_ = Health::kWell;
  jobs_.Resume();
  is_unrecovered_ = false;
  is_clean_ = false;
  const bool was_replayed = !std::exchange(replay_failure_, absl::OkStatus()).ok();
  LOG(WARNING) << "log directory " << path_
               << (was_replayed ? " has replayed its write-ahead log" : " responds again")
               << ", and is back in use";
}

void LogDirectory::FailReplay(const absl::Status& why) {
  QCHECK(!why.ok());
  replay_failure_ = why;
  if (!absl::IsResourceExhausted(why)) return Fail(why);
  HangFromStart();
  jobs_.Resume();  // Removals may free the space.
  LOG(ERROR) << why.message() << ". The partitions in " << path_
             << " are offline until another attempt succeeds, which needs no restart";
}

void LogDirectory::Fail(const absl::Status& why) {
  LOG_IF(ERROR, may_return()) << "log directory " << path_ << " stays offline: " << why;
  has_error_ = true;
  StopUsing(why);
}

void LogDirectory::StopUsing(const absl::Status& why) {
  QCHECK(!why.ok());
  if (has_failed()) return;
  health_ = Health::kFailed;
  LOG(ERROR) << "log directory " << path_ << " failed: " << why;
  env_.loop->Post(guard_.Wrap([this, why] {
    if (env_.on_failed) env_.on_failed(path_, why);
  }));
}

std::function<absl::Status()> LogDirectory::NoteWriter() const {
  if (env_.notes == nullptr) return [] { return absl::OkStatus(); };
  return [notes = env_.notes, directory = path_, at = env_.metadata()] {
    const absl::Status noted = notes->Raise(directory, at);
    // Without space the older note stays; what it does not know is asked of others.
    return absl::IsResourceExhausted(noted) ? absl::OkStatus() : noted;
  };
}

void LogDirectory::WriteCheckpoints(Done done) {
  after_next_write_.push_back(std::move(done));
  if (!is_writing_) StartWrite();
}

void LogDirectory::ForgetRecoveryPoint(const LogName& name, Done done) {
  offsets_.recovery_points.erase(name.Key());
  must_forget_ = true;
  WriteCheckpoints(std::move(done));
}

void LogDirectory::StartWrite() {
  QCHECK(!is_writing_);
  is_writing_ = true;
  struct Written {
    absl::Status status;
    bool nearly_full = false;
  };
  auto write = [files = env_.file_system, path = path_, skip = has_failed(), offsets = offsets_,
                note = NoteWriter(), must_forget = std::exchange(must_forget_, false),
                nearly_full = owner_->WatchesSpace() ? env_.nearly_full : nullptr]() -> Written {
    if (skip) return {absl::UnavailableError("the log directory failed")};
    IgnoreError(note(), "written again with the next checkpoint");
    const absl::Status written = offsets.Write(files, path);
    if (!written.ok() && must_forget) {
      IgnoreError(files->Remove(path + "/" + kRecoveryPointCheckpointName), "it may not be there");
    }
    return {written, nearly_full && nearly_full(path)};
  };
  Submit(DiskJob::kFiles, std::move(write),
         [this, waiters = std::exchange(after_next_write_, {})](
             const absl::StatusOr<Written>& written) mutable {
           const absl::Status& status = written.ok() ? written->status : written.status();
           if (written.ok() && written->nearly_full) owner_->OnNearlyFull();
           is_writing_ = false;
           is_stale_ = !status.ok();
           LOG_IF(WARNING, is_stale_) << path_ << ": checkpoints not written: " << status;
           for (Done& waiter : waiters) waiter(status);
           if (!after_next_write_.empty() && !is_writing_) StartWrite();
           owner_->OnCheckpointsWritten();
         });
}

void LogDirectory::RemoveTree(const std::string& name) {
  Submit(
      DiskJob::kFiles,
      [files = env_.file_system, path = path_ + "/" + name] { return files->RemoveTree(path); },
      [this, name](const absl::Status& removed) {
        // After any other error the next start tries again.
        if (!absl::IsResourceExhausted(removed) || is_closing_) return;
        env_.loop->RunAfter(kRemoveAgain, guard_.Wrap([this, name] { RemoveTree(name); }));
      });
}

}  // namespace quorate
