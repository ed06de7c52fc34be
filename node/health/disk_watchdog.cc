#include "node/health/disk_watchdog.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/paths.h"

namespace quorate {
namespace {

constexpr int kMaxUnansweredLooks = 10;

}  // namespace

std::pair<std::string, Micros> DiskWatchdog::OldestWrite() const {
  std::pair<std::string, Micros> oldest("", Micros(0));
  const MutexLock lock(&mu_);
  for (const auto& [directory, writer] : writers_) {
    const Micros age = writer->Age();
    if (age > oldest.second && !given_up_.contains(directory)) oldest = {directory, age};
  }
  return oldest;
}

std::pair<std::string, Micros> DiskWatchdog::Oldest() const {
  const std::pair<std::string, Micros> sync = syncs_->Oldest();
  const std::pair<std::string, Micros> write = OldestWrite();
  return write.second > sync.second ? write : sync;
}

std::map<std::string, Micros> DiskWatchdog::Ages() const {
  std::map<std::string, Micros> ages = {{"", Micros(0)}};
  for (const auto& [directory, writer] : writers_) ages[directory] = writer->Age();
  for (const auto& [path, age] : syncs_->Pending()) {
    std::string owner;
    for (const auto& [directory, writer] : writers_) {
      if (LiesIn(path, directory)) owner = directory;
    }
    ages[owner] = std::max(ages[owner], age);
  }
  return ages;
}

PendingIo DiskWatchdog::Measure(const std::map<std::string, Uuid>& ids) const {
  auto [path, oldest] = Oldest();
  PendingIo io{oldest, std::move(path)};
  if (writers_.size() < 2) return io;
  const std::map<std::string, Micros> ages = Ages();
  Micros essential = ages.at("");
  std::optional<Micros> best;  // The broker needs one log directory.
  const MutexLock lock(&mu_);
  for (const auto& [directory, writer] : writers_) {
    if (given_up_.contains(directory)) continue;
    const Micros age = ages.at(directory);
    best = std::min(best.value_or(age), age);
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
  syncs_->Ignore(directory);
  const MutexLock lock(&mu_);
  given_up_.insert(directory);
}

void DiskWatchdog::TakeBackResponding(Micros limit) {
  for (const auto& [directory, age] : Ages()) {
    if (age >= limit / 10 || syncs_->HasFailed(directory)) continue;
    if (const MutexLock lock(&mu_); given_up_.erase(directory) == 0) continue;
    syncs_->StopIgnoring(directory);
    take_back_(directory);
  }
}

std::string DiskWatchdog::DispensableDirectoryOf(const std::string& path, Micros limit) const {
  for (const auto& [directory, writer] : writers_) {
    if (!LiesIn(path, directory)) continue;
    const bool blocks_loop = writer->thread() == nullptr && writer->Age() >= limit / 2;
    const bool is_needed = writers_.size() == 1 || LiesIn(metadata_directory_, directory);
    return blocks_loop || is_needed ? "" : directory;
  }
  return "";
}

absl::Status DiskWatchdog::Look(Micros limit) {
  QCHECK(limit > Micros(0));
  int looks = *unanswered_;
  if (looks >= 0 && unanswered_->compare_exchange_strong(looks, looks + 1) &&
      looks >= kMaxUnansweredLooks)
    return last_;
  TakeBackResponding(limit);
  absl::Status why = syncs_->Check(limit);
  std::string path = syncs_->Oldest().first;
  if (const auto [directory, age] = OldestWrite(); why.ok() && age >= limit) {
    path = directory;
    why = absl::UnavailableError(absl::StrFormat(
        "%s: a write has not returned for %d ms; the disk stands still", path, age / Millis(1)));
  }
  // Twice: a process that stood still itself looks before its operations can end.
  if (!std::exchange(is_suspicious_, !why.ok()) || why.ok()) return absl::OkStatus();
  const std::string directory = DispensableDirectoryOf(path, limit);
  if (directory.empty()) return why;
  MarkGivenUp(directory);
  is_suspicious_ = false;
  last_ = why;
  *unanswered_ = 0;
  give_up_(directory, why, [unanswered = unanswered_] { *unanswered = -1; });
  return absl::OkStatus();
}

}  // namespace quorate
