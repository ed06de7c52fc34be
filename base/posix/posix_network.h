// base/posix/posix_network.h
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/blocking_pool.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/posix/descriptor_share.h"
#include "base/posix/posix_event_loop.h"
#include "base/posix/socket_address.h"

namespace quorate {

// TCP over epoll: non-blocking, TCP_NODELAY, sendfile for file slices. Address literals and
// "localhost" are resolved in place, other names by getaddrinfo on the pool (in Listen: in place,
// which may block; listen to names only at start-up). Ignores SIGPIPE for the whole process.
//
// Loop-owned: made for one loop, used and destroyed on it or while it does not run. Connections
// and listeners may outlive it, the loop must not be gone before them. Connects under way are
// dropped with it, their `done` unrun.
class PosixNetwork final : public Network {
 public:
  using ShareLookup = std::function<DescriptorShare::Policy(const Endpoint& listener)>;

  // `loop` and `pool` outlive this. Concurrent connects to one endpoint share a lookup, so a name
  // that hangs takes one thread of `pool`. Without `share_of`, listeners have no limit.
  PosixNetwork(PosixEventLoop* loop, BlockingPool* pool, ShareLookup share_of = nullptr);
  ~PosixNetwork() override;

  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                   AcceptHandler on_accept) override;
  void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) override;

 private:
  class Attempt;

  using Addresses = absl::StatusOr<std::vector<SocketAddress>>;

  void LookUp(uint64_t id, const Endpoint& to);
  // Does nothing if attempt `id` has timed out. As after Finish, this may be gone afterwards.
  void Begin(uint64_t id, Addresses addresses);
  // Ends attempt `id` and calls its `done`; nothing may be touched afterwards.
  void Finish(uint64_t id, absl::StatusOr<std::unique_ptr<Connection>> result);

  PosixEventLoop* const loop_;
  BlockingPool* const pool_;
  const ShareLookup share_of_;
  std::map<Endpoint, std::set<uint64_t>> lookups_;  // under way, with the attempts that wait
  uint64_t next_attempt_ = 1;
  std::map<uint64_t, std::unique_ptr<Attempt>> attempts_;
  Guard guard_;
};

}  // namespace quorate
