#include "broker/auth/key_sets.h"

#include <glog/logging.h>

#include <algorithm>

#include "base/backoff.h"

namespace quorate {

KeySetCache::KeySetCache(EventLoop* loop, KeySetSettings settings,
                         std::unique_ptr<KeySetSource> source)
    : loop_(loop),
      settings_(std::move(settings)),
      source_(std::move(source)),
      next_demand_(loop->Now()) {
  Fetch();
}

void KeySetCache::Refresh(Task then) {
  loop_->AssertOnLoop();
  if (!is_fetching_ && loop_->Now() >= next_demand_) Fetch();
  if (!is_fetching_ || waiters_.size() >= kWaitersMax) return then();
  waiters_.push_back(std::move(then));
}

void KeySetCache::Fetch() {
  loop_->Cancel(std::exchange(timer_, TimerId::kNone));
  is_fetching_ = true;
  source_->Fetch(
      guard_.Wrap([this](KeySetSource::Result result) { HandleFetched(std::move(result)); }));
}

void KeySetCache::HandleFetched(KeySetSource::Result result) {
  is_fetching_ = false;
  // Waiting for the very first set does not use up the fetch for a key rotation.
  const bool is_first_set = keys_ == nullptr && result.ok();
  if (!waiters_.empty() && !is_first_set) next_demand_ = loop_->Now() + kDemandInterval;
  if (result.status() != status_) {
    status_ = result.status();
    LOG_IF(INFO, status_.ok()) << "the OAuth key set (JWKS) is available";
    LOG_IF(WARNING, !status_.ok())
        << "cannot fetch the key set of sasl.oauthbearer.jwks.endpoint.url: " << status_.message()
        << (keys_ == nullptr ? "; OAUTHBEARER clients are rejected"
                             : "; the last one stays in use");
  }
  Micros delay = settings_.refresh;
  if (result.ok()) {
    keys_ = *std::move(result);
  } else if (keys_ == nullptr) {
    delay = Backoff{settings_.retry_backoff, settings_.retry_backoff_max}.After(++failures_);
  } else {
    delay = std::min<Micros>(delay, std::max(settings_.retry_backoff_max, kDemandInterval));
  }
  timer_ = loop_->RunAfter(delay, guard_.Wrap([this] { Fetch(); }));
  for (Task& waiter : std::exchange(waiters_, {})) waiter();
}

KeySetCache& KeySets::For(const KeySetSettings& settings) {
  loop_->AssertOnLoop();
  std::unique_ptr<KeySetCache>& cache = caches_[settings];
  if (cache == nullptr) cache = std::make_unique<KeySetCache>(loop_, settings, factory_(settings));
  return *cache;
}

}  // namespace quorate
