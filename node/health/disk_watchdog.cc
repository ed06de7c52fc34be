#include "node/health/disk_watchdog.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/paths.h"
#include "base/status_macros.h"

namespace quorate {

const std::string& DiskWatchdog::DirectoryOf(const std::string& path) const {
  const std::string* nearest = &metadata_directory_;
  for (const auto& [directory, writer] : writers_) {
    if (LiesIn(path, directory)) nearest = &directory;
  }
  return *nearest;
}

std::map<std::string, DiskWatchdog::Operation> DiskWatchdog::OldestByDirectory() const {
  std::map<std::string, Operation> oldest = {{metadata_directory_, {}}};
  for (const auto& [directory, writer] : writers_) oldest[directory] = {directory, writer->Age()};
  for (const Operation& call : syncs_->Pending()) {
    Operation& known = oldest[DirectoryOf(call.first)];
    if (call.second >= known.second) known = call;
  }
  return oldest;
}

bool DiskWatchdog::IsNeeded(const std::string& directory) const {
  if (LiesIn(metadata_directory_, directory)) return true;
  for (const auto& [other, writer] : writers_) {
    if (other != directory && !given_up_.contains(other)) return false;
  }
  return true;
}

DiskWatchdog::Operation DiskWatchdog::Oldest() const {
  const std::map<std::string, Operation> all = OldestByDirectory();
  Operation oldest;
  const MutexLock lock(&mu_);
  for (const auto& [directory, call] : all) {
    if (call.second > oldest.second && (!given_up_.contains(directory) || IsNeeded(directory)))
      oldest = call;
  }
  return oldest;
}

Micros DiskWatchdog::LongestWait() const {
  Micros longest(0);
  for (const auto& [directory, call] : OldestByDirectory())
    longest = std::max(longest, call.second);
  return longest;
}

PendingIo DiskWatchdog::Measure(const std::map<std::string, Uuid>& ids) const {
  auto [path, oldest] = Oldest();
  PendingIo io{oldest, std::move(path)};
  if (writers_.size() < 2) return io;
  const std::map<std::string, Operation> all = OldestByDirectory();
  Micros essential(0);
  std::optional<Micros> best;  // The broker needs one log directory.
  const MutexLock lock(&mu_);
  for (const auto& [directory, call] : all) {
    if (given_up_.contains(directory) && !IsNeeded(directory)) continue;
    const Micros age = call.second;
    if (writers_.contains(directory)) best = std::min(best.value_or(age), age);
    if (LiesIn(metadata_directory_, directory)) {
      essential = std::max(essential, age);
    } else {
      io.directories[ids.at(directory)] = age;
    }
  }
  io.essential_age = std::max(essential, best.value_or(Micros(0)));
  return io;
}

void DiskWatchdog::MarkGivenUp(const std::string& directory) {
  has_given_up_ = true;
  const MutexLock lock(&mu_);
  QCHECK(!given_up_.contains(directory));
  given_up_.insert(directory);
  syncs_->Ignore(directory);
}

bool DiskWatchdog::is_waiting() const {
  const MutexLock lock(&mu_);
  return !given_up_.empty();
}

absl::Status DiskWatchdog::TakeBackResponding(Micros limit) {
  const auto has_failed = [this](const auto& one) { return syncs_->HasFailed(one.first); };
  for (const auto& [directory, call] : OldestByDirectory()) {
    if (syncs_->HasFailed(directory)) {
      if (LiesIn(metadata_directory_, directory) || std::ranges::all_of(writers_, has_failed))
        return absl::DataLossError(directory + ": a sync that hung has failed");
      continue;
    }
    if (call.second >= limit / 10) continue;
    if (const MutexLock lock(&mu_); given_up_.erase(directory) == 0) continue;
    syncs_->StopIgnoring(directory);
    LOG(WARNING) << "the disk of " << directory << " responds again";
    if (writers_.contains(directory)) take_back_(directory);
  }
  return absl::OkStatus();
}

std::pair<std::string, absl::Status> DiskWatchdog::FindHanging(Micros limit) const {
  const std::string path = syncs_->Oldest().first;
  const absl::Status why = syncs_->Check(limit);
  const MutexLock lock(&mu_);
  if (!why.ok() && !given_up_.contains(DirectoryOf(path))) return {DirectoryOf(path), why};
  for (const auto& [directory, writer] : writers_) {
    const Micros age = writer->Age();
    if (age < limit || given_up_.contains(directory)) continue;
    return {directory, absl::UnavailableError(absl::StrFormat(
                           "%s: a write has not returned for %d ms; the disk stands still",
                           directory, age / Millis(1)))};
  }
  return {};
}

absl::Status DiskWatchdog::Look(const ProcessLimits& limits) {
  const Micros limit = limits.disk_stall;
  QCHECK(limit > Micros(0));
  if (limits.exits_on_stall && !*has_acted_ && LongestWait() >= 2 * limit) return last_;
  Q_RETURN_IF_ERROR(TakeBackResponding(limit));
  const auto [directory, why] = FindHanging(limit);
  // Twice: a process that stood still itself looks before its operations can end.
  if (!std::exchange(is_suspicious_, !why.ok()) || why.ok()) return absl::OkStatus();
  const auto writer = writers_.find(directory);
  if (const MutexLock lock(&mu_); IsNeeded(directory)) {
    if (limits.exits_on_stall) return why;
    LOG(ERROR) << why.message() << ". The node waits for it";
  } else if (limits.exits_on_stall && writer->second->thread() == nullptr &&
             writer->second->Age() >= limit / 2) {
    return why;  // The data loop itself hangs.
  }
  MarkGivenUp(directory);
  is_suspicious_ = false;
  if (writer == writers_.end()) return absl::OkStatus();
  last_ = why;
  *has_acted_ = false;
  give_up_(directory, why, [has_acted = has_acted_] { *has_acted = true; });
  return absl::OkStatus();
}

}  // namespace quorate
