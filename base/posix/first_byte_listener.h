// base/posix/first_byte_listener.h
//
// FirstByteListener accepts TCP connections on one port for peers that speak different protocols:
// each is handed over as a bare socket once its first byte is there to be seen.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/network.h"
#include "base/posix/descriptor_share.h"
#include "base/posix/posix_event_loop.h"

namespace quorate {

// Accepts until destroyed. Whoever sends nothing for ten seconds is sent away. Loop-owned.
class FirstByteListener final {
 public:
  // Takes over a connected socket, which does not block, and from which nothing was read.
  using Take = absl::AnyInvocable<void(int socket, char first_byte)>;
  // `loop` and `share`, which may be null, outlive it. BLOCKS to look up names.
  // ERRORS: as Network::Listen.
  static absl::StatusOr<std::unique_ptr<FirstByteListener>> Make(PosixEventLoop* loop,
                                                                 const Endpoint& at, Take take,
                                                                 DescriptorShare* share = nullptr);
  ~FirstByteListener();
  FirstByteListener(const FirstByteListener&) = delete;
  FirstByteListener& operator=(const FirstByteListener&) = delete;

  const Endpoint& local() const { return listener_->local(); }

 private:
  class Guest;

  FirstByteListener(PosixEventLoop* loop, Take take);
  void Welcome(int socket);

  PosixEventLoop* const loop_;
  Take take_;
  uint64_t last_guest_ = 0;
  std::map<uint64_t, std::unique_ptr<Guest>> guests_;  // who has sent nothing yet
  std::unique_ptr<Listener> listener_;
};

// A socket that a FirstByteListener has handed over, as a connection without addresses. Call it on
// `loop`.
std::unique_ptr<Connection> AdoptSocket(PosixEventLoop* loop, int socket);

}  // namespace quorate
