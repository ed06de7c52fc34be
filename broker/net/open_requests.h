// broker/net/open_requests.h
//
// OpenRequests has the requests of one connection from their start until their responses are sent.
// It decides which request may begin beside them, and in which order the responses leave.
//
// Thread-compatible: owned by a KafkaConnection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "base/network.h"
#include "broker/net/request_memory.h"

namespace quorate {

// Each request holds its bytes of a RequestMemory until its response is sent, or until Shrink.
class OpenRequests {
 public:
  bool empty() const { return slots_.empty(); }
  size_t count() const { return slots_.size() - overtaken_; }
  size_t bytes() const { return bytes_; }
  // True if a client's request with this API key has to wait for them, so that it sees their
  // effects. Consecutive Produce requests do not, because a partition keeps their order.
  bool MustEndBefore(int16_t api_key) const;

  // Returns the request's sequence number. REQUIRES: bytes > 0.
  uint64_t Add(std::optional<int16_t> api_key, size_t bytes, RequestMemory* memory);
  // Sends what may leave now; an empty `response` is none. False if that is nothing.
  // REQUIRES: the request is open.
  bool Complete(uint64_t sequence, std::vector<OutPiece> response, Connection& stream);
  // The request's buffer is gone: it keeps a sixteenth of its memory, for its response. Does
  // nothing if the request is no longer open.
  void Shrink(uint64_t sequence);
  // From now on no response waits for an earlier one.
  void AllowAnyOrder() { any_order_ = true; }
  // Drops all requests.
  void Clear(bool releases_memory);

 private:
  struct Slot {
    size_t bytes = 0;  // 0 once its response is sent
    size_t held = 0;   // of `memory`
    RequestMemory* memory = nullptr;
    bool done = false;
    std::vector<OutPiece> response;
  };
  void Send(Slot& slot, Connection& stream);

  std::deque<Slot> slots_;       // oldest first
  uint64_t first_sequence_ = 0;  // of slots_.front()
  size_t bytes_ = 0;
  size_t overtaken_ = 0;  // slots whose responses are sent
  std::optional<int16_t> last_key_;
  bool any_order_ = false;
};

}  // namespace quorate
