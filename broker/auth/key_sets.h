// broker/auth/key_sets.h
//
// Keeps the key sets of OAuth issuers up to date. The last good set stays in use while a fetch
// fails.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/event_loop.h"
#include "base/guard.h"
#include "security/oauth/jwt.h"

namespace quorate {

// Fetches the key set of one issuer. Tests and the simulator replace it.
class KeySetSource {
 public:
  using Result = absl::StatusOr<std::shared_ptr<const KeySet>>;
  using Done = absl::AnyInvocable<void(Result)>;

  virtual ~KeySetSource() = default;
  // Calls `done` on the broker's loop in bounded time, never within the call.
  // REQUIRES: the previous fetch has ended.
  virtual void Fetch(Done done) = 0;
};

using KeySetSourceFactory = std::function<std::unique_ptr<KeySetSource>(const KeySetSettings&)>;

// The current keys of one issuer.
class KeySetCache {
 public:
  // The least time between two fetches that clients cause.
  static constexpr Millis kDemandInterval{10'000};
  static constexpr size_t kWaitersMax = 1024;

  // Starts the first fetch. `loop` outlives this object.
  KeySetCache(EventLoop* loop, KeySetSettings settings, std::unique_ptr<KeySetSource> source);

  // Null until a fetch has succeeded.
  const std::shared_ptr<const KeySet>& keys() const { return keys_; }
  // The result of the last fetch; OK before the first one ends.
  const absl::Status& status() const { return status_; }

  // For a token with an unknown key: runs `then` after the running fetch, or after a new one. Runs
  // it within the call if no fetch is allowed yet, or if too many wait.
  void Refresh(Task then);

 private:
  void Fetch();
  void HandleFetched(KeySetSource::Result result);

  EventLoop* const loop_;
  const KeySetSettings settings_;
  const std::unique_ptr<KeySetSource> source_;
  std::shared_ptr<const KeySet> keys_;
  absl::Status status_;
  bool is_fetching_ = false;
  std::vector<Task> waiters_;
  MonoTime next_demand_;
  int64_t failures_ = 0;  // before the first key set
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

// The caches of a node. Listeners with equal settings share one.
class KeySets {
 public:
  KeySets(EventLoop* loop, KeySetSourceFactory factory)
      : loop_(loop), factory_(std::move(factory)) {}

  // Creates the cache at the first call. It lives as long as this object.
  KeySetCache& For(const KeySetSettings& settings);

 private:
  EventLoop* const loop_;
  const KeySetSourceFactory factory_;
  std::map<KeySetSettings, std::unique_ptr<KeySetCache>> caches_;
};

}  // namespace quorate
