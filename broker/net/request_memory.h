// broker/net/request_memory.h
//
// RequestMemory bounds the bytes of requests that were received and not yet answered, over all
// connections of one loop. Over the bound connections stop reading until others are done.
//
// Uploads (upload.h) free nothing until they are complete, so they cannot keep others out: an
// eighth of the limit is added for requests beside them, and overdrafts let some uploads finish.
// The use is at most 1.25 times the limit, one largest request, and one read of each connection.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/guard.h"
#include "base/task.h"

namespace quorate {

class EventLoop;

class RequestMemory {
 public:
  RequestMemory(EventLoop* loop, size_t limit_bytes) : loop_(loop), limit_(limit_bytes) {}
  RequestMemory(const RequestMemory&) = delete;
  RequestMemory& operator=(const RequestMemory&) = delete;

  // Always granted: a request of any size makes progress when it is alone, so the use may pass the
  // limit by one read of each connection.
  void Take(size_t bytes) { used_ += bytes; }

  // Gives back. Waiters run later, in a task of their own.
  void Release(size_t bytes) {
    QCHECK_LE(bytes, used_);
    used_ -= bytes;
    MaybeWake();
  }

  // The same for an upload. Once it is complete or given up, EndUpload turns its bytes into those
  // of a request.
  void TakeForUpload(size_t bytes) {
    Take(bytes);
    uploading_ += bytes;
  }
  void EndUpload(size_t bytes);

  // Lets the upload of a frame of `size` bytes pass the limit; false if it has to wait. Small
  // frames have overdrafts of their own, so that they do not wait for a long upload.
  bool BeginOverdraft(size_t size);
  void EndOverdraft(size_t size);

  // No further request may begin.
  bool full() const { return used_ >= limit_ && used_ - uploading_ > reserve(); }
  // Connections wait, and uploads are the main reason.
  bool is_crowded() const { return has_waiters() && uploading_ >= limit_ / 2; }
  bool has_waiters() const { return !waiters_.empty(); }
  size_t used() const { return used_; }
  size_t limit() const { return limit_; }

  // Runs `task` once there may be room, in the order of the calls. At most one per connection.
  void Wait(Task task) { waiters_.push_back(std::move(task)); }

 private:
  size_t reserve() const { return limit_ / 8; }
  void MaybeWake();

  EventLoop* const loop_;
  const size_t limit_;
  size_t used_ = 0;
  size_t uploading_ = 0;         // part of used_
  size_t small_overdrafts_ = 0;  // the sizes of their frames; at most reserve()
  bool has_large_overdraft_ = false;
  std::deque<Task> waiters_;
  bool wake_posted_ = false;
  Guard guard_;
};

// Produce requests keep their memory until replicas have the records, which may need fetches:
// those, and all other requests, have memory of their own.
struct RequestMemories {
  static constexpr int16_t kProduceKey = 0;

  RequestMemories(RequestMemory* all) : produce(all), others(all) {}  // NOLINT: one for both
  RequestMemories(RequestMemory* for_produce, RequestMemory* for_others)
      : produce(for_produce), others(for_others) {}

  // `api_key` nullopt: not known yet.
  RequestMemory* For(std::optional<int16_t> api_key) const {
    return api_key == kProduceKey ? produce : others;
  }

  bool any_full() const { return produce->full() || others->full(); }

  RequestMemory* produce;
  RequestMemory* others;
};

}  // namespace quorate
