// node/url_key_set_source.h
#pragma once

#include <atomic>
#include <thread>
#include <utility>

#include "broker/auth/key_sets.h"

namespace quorate {

// Fetches a key set from its URL, on a thread that runs only during a fetch.
// Thread-compatible: owned by `loop`.
class UrlKeySetSource final : public KeySetSource {
 public:
  // `loop` outlives this object.
  UrlKeySetSource(EventLoop* loop, KeySetSettings settings)
      : loop_(loop), settings_(std::move(settings)) {}
  // Cancels the fetch, and waits for its thread.
  ~UrlKeySetSource() override { cancelled_ = true; }

  void Fetch(Done done) override;

 private:
  EventLoop* const loop_;
  const KeySetSettings settings_;
  std::atomic<bool> cancelled_ = false;
  std::jthread thread_;
};

}  // namespace quorate
