// base/posix/descriptor_share.h
//
// DescriptorShare bounds the sockets that one listener has accepted and that are still open. It
// works below TLS and all protocols, and does not own the sockets: gRPC, for example, closes its
// own without telling anyone. So at the limit it asks the kernel which of them are left.
//
//   below the limit                      the new connection is admitted
//   at the limit, and a peer is silent   the most silent one is shut down for the new one
//   otherwise                            the new connection is rejected
//
// Thread-compatible: owned by the listener's loop. Any thread may close the sockets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace quorate {

// The open sockets of one listener.
class DescriptorShare {
 public:
  // Sockets beyond the limit that are shut down, and that their owners have yet to close.
  static constexpr size_t kMaxClosing = 8;

  // The default has no limit.
  struct Policy {
    std::function<size_t()> max_sockets = nullptr;  // called for each connection
    Micros min_silence = Micros::max();             // of a peer that has to make room
  };

  explicit DescriptorShare(Policy policy) : policy_(std::move(policy)) {}

  // Counts a socket that was just accepted. False: the caller must close it.
  bool Admit(int socket, MonoTime now);

 private:
  struct Socket {
    uint64_t inode = 0;  // tells it from a later use of its descriptor
    MonoTime accepted;
    bool is_shut_down = false;
  };

  // Forgets the closed sockets, and finds the silent ones.
  void Sweep(MonoTime now);
  bool ShutDownMostSilent(MonoTime now);

  const Policy policy_;
  std::map<int, Socket> sockets_;               // by descriptor; some may be closed
  std::vector<std::pair<Micros, int>> silent_;  // at the last sweep, the most silent one last
  MonoTime next_sweep_;
};

}  // namespace quorate
