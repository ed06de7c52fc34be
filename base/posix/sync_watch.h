// base/posix/sync_watch.h
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/mutex.h"

namespace quorate {

// SyncWatch knows which syncs are under way and since when. A disk that stands still fails nothing:
// its syncs just do not return (scenario H5). Thread-safe.
class SyncWatch {
 public:
  // `clock` outlives it.
  explicit SyncWatch(const Clock* clock) : clock_(clock) {}
  SyncWatch(const SyncWatch&) = delete;
  SyncWatch& operator=(const SyncWatch&) = delete;

  // Only syncs are timed and observed. The others are checked likewise: a read that the pool makes
  // for a loop, and any change of a file or a name.
  enum class Call : uint8_t { kSync, kRead, kWrite };

  // One call, under way while it lives. `watch` may be null; else it outlives this.
  class Scope {
   public:
    Scope(SyncWatch* watch, const std::string& path, Call call = Call::kSync);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;
    // The call has returned an error.
    void NoteError() const;

   private:
    SyncWatch* const watch_;
    uint64_t number_ = 0;
  };

  // OK as long as no call has been under way for `limit` or longer; else kUnavailable, naming the
  // file of the one that began first.
  absl::Status Check(Micros limit) const;

  // The file of the call that began first, and for how long it has been under way; zero: none is.
  std::pair<std::string, Micros> Oldest() const;

  // From now on Check and Oldest pass over the calls in `directory`, which nobody waits for.
  void Ignore(const std::string& directory);
  void StopIgnoring(const std::string& directory);
  // The paths and ages of all calls that are under way, ignored or not.
  std::vector<std::pair<std::string, Micros>> Pending() const;
  // Whether a sync in `directory` has failed while that was ignored.
  bool HasFailed(const std::string& directory) const;

  // `observer` hears of each sync that returned and took `limit` or longer, on the thread that made
  // it; it must not call this. It takes the place of the one before, which is not called any more
  // once this has returned. May be empty.
  using Observer = std::function<void(const std::string& path, Micros took)>;
  void Observe(Micros limit, Observer observer);

  // How long those took that returned.
  TimeHistogram times() const;

 private:
  struct Running {
    std::string path;
    MonoTime since;
    Call call = Call::kSync;
  };

  const Running* OldestLocked() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const Clock* const clock_;
  mutable Mutex mu_;
  uint64_t last_ ABSL_GUARDED_BY(mu_) = 0;
  std::map<uint64_t, Running> running_ ABSL_GUARDED_BY(mu_);  // in the order they began
  std::vector<std::string> ignored_ ABSL_GUARDED_BY(mu_);
  std::set<std::string> failed_ ABSL_GUARDED_BY(mu_);
  TimeHistogram times_ ABSL_GUARDED_BY(mu_);
  Micros slow_ ABSL_GUARDED_BY(mu_){0};
  Observer observer_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
