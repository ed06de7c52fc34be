#include "base/posix/sync_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/paths.h"

namespace quorate {

SyncWatch::Scope::Scope(SyncWatch* watch, const std::string& path, Call call) : watch_(watch) {
  if (watch_ == nullptr) return;
  const MonoTime now = watch_->clock_->Now();
  const MutexLock lock(&watch_->mu_);
  number_ = ++watch_->last_;
  watch_->running_[number_] = {path, now, call};
}

SyncWatch::Scope::~Scope() {
  if (watch_ == nullptr) return;
  const MonoTime now = watch_->clock_->Now();
  const MutexLock lock(&watch_->mu_);
  const auto ended = watch_->running_.find(number_);
  const Micros took = now - ended->second.since;
  if (ended->second.call == Call::kSync) {
    watch_->times_.Add(took);
    if (watch_->observer_ && took >= watch_->slow_) watch_->observer_(ended->second.path, took);
  }
  watch_->running_.erase(ended);
}

void SyncWatch::Observe(Micros limit, Observer observer) {
  const MutexLock lock(&mu_);
  slow_ = limit;
  observer_ = std::move(observer);
}

void SyncWatch::Ignore(const std::string& directory) {
  const MutexLock lock(&mu_);
  ignored_.push_back(directory);
}

void SyncWatch::StopIgnoring(const std::string& directory) {
  const MutexLock lock(&mu_);
  std::erase(ignored_, directory);
}

void SyncWatch::Scope::NoteError() const {
  if (watch_ == nullptr) return;
  const MutexLock lock(&watch_->mu_);
  for (const std::string& directory : watch_->ignored_) {
    if (LiesIn(watch_->running_.at(number_).path, directory)) watch_->failed_.insert(directory);
  }
}

bool SyncWatch::HasFailed(const std::string& directory) const {
  const MutexLock lock(&mu_);
  return failed_.contains(directory);
}

std::vector<std::pair<std::string, Micros>> SyncWatch::Pending() const {
  const MutexLock lock(&mu_);
  std::vector<std::pair<std::string, Micros>> pending;
  pending.reserve(running_.size());
  for (const auto& [number, call] : running_)
    pending.emplace_back(call.path, clock_->Now() - call.since);
  return pending;
}

const SyncWatch::Running* SyncWatch::OldestLocked() const {
  for (const auto& [number, call] : running_) {
    const auto has = [&path = call.path](const std::string& one) { return LiesIn(path, one); };
    if (std::ranges::none_of(ignored_, has)) return &call;
  }
  return nullptr;
}

absl::Status SyncWatch::Check(Micros limit) const {
  const MonoTime now = clock_->Now();
  const MutexLock lock(&mu_);
  if (OldestLocked() == nullptr) return absl::OkStatus();
  const Running& oldest = *OldestLocked();
  if (now - oldest.since < limit) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrFormat("%s: its %s has not returned for %d ms; the disk stands still", oldest.path,
                      oldest.call == Call::kSync   ? "sync"
                      : oldest.call == Call::kRead ? "read"
                                                   : "write",
                      std::chrono::duration_cast<Millis>(now - oldest.since).count()));
}

std::pair<std::string, Micros> SyncWatch::Oldest() const {
  const MutexLock lock(&mu_);
  if (OldestLocked() == nullptr) return {"", Micros(0)};
  const Running& oldest = *OldestLocked();
  return {oldest.path, clock_->Now() - oldest.since};
}

TimeHistogram SyncWatch::times() const {
  const MutexLock lock(&mu_);
  return times_;
}

}  // namespace quorate
