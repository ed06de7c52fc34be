// broker/net/upload.h
//
// Upload is the memory of one large frame while it arrives. It takes that memory in steps, just
// ahead of the bytes, so a client that announces a size and then stalls holds little more than it
// has sent.
//
//   [ received ... )[ taken, and may be read )[ announced only )
//
// Thread-compatible: owned by a connection's loop.
#pragma once

#include <cstddef>

#include "base/clock.h"
#include "broker/net/request_memory.h"

namespace quorate {

// Sizes are in bytes. Its owner calls Release: after a broker's end, nobody waits for the memory.
class Upload {
 public:
  // While the memory is crowded, an upload must bring this much in each period.
  static constexpr Micros kPeriod = Millis(1000);
  static constexpr size_t kMinBytesPerPeriod = 32 << 10;

  // Takes the `received` bytes of a frame of `size`. REQUIRES: received < size.
  Upload(RequestMemory* memory, size_t size, size_t received, MonoTime now);

  RequestMemory* memory() const { return memory_; }
  // How much of the frame may be read.
  size_t taken() const { return taken_; }
  // Takes the next step if there is memory for it. REQUIRES: taken() < size.
  void MaybeExtend();
  // All bytes are there: they count as a request from now on. Idempotent.
  void Complete();
  void Release();

  // The connection reads again after a pause, which was not the client's doing.
  void RestartPeriod(size_t received, MonoTime now);
  MonoTime period_end() const { return period_start_ + kPeriod; }
  // Ends the period. True if others wait for the memory, and the client is too slow or has had
  // `longest` already. REQUIRES: now >= period_end().
  bool HoldsUpOthers(size_t received, MonoTime now, Micros longest);

 private:
  RequestMemory* const memory_;
  const size_t size_;
  size_t taken_;
  bool has_overdraft_ = false;
  bool is_complete_ = false;
  MonoTime period_start_;
  size_t received_before_period_;
  Micros time_read_{0};  // in whole periods
};

}  // namespace quorate
