// client/blocking/testing/strange_servers.h
//
// Servers on free ports of 127.0.0.1 that are not what a client hopes for.
#pragma once

#include <string>

#include "base/network.h"
#include "base/posix/posix_blocking_pool.h"

namespace quorate {

// A port that is taken, and behind which there is nobody.
class Door {
 public:
  enum class Kind {
    kShut,    // refuses connections
    kSilent,  // takes them, and says nothing
  };
  // Port 0: any.
  explicit Door(Kind kind, int port = 0);
  ~Door();
  Door(const Door&) = delete;
  Door& operator=(const Door&) = delete;

  int descriptor() const { return descriptor_; }
  const Endpoint& endpoint() const { return endpoint_; }
  std::string address() const { return endpoint_.ToString(); }

 private:
  const int descriptor_;
  Endpoint endpoint_;
};

// Hears something, says `words`, whatever it heard, and ends the connection; one after the other.
// Its clients go before it does.
class SayingServer {
 public:
  explicit SayingServer(std::string words);
  ~SayingServer();

  const Endpoint& endpoint() const { return door_.endpoint(); }
  std::string address() const { return door_.address(); }

 private:
  void Serve();

  const std::string words_;
  const Door door_{Door::Kind::kSilent};
  PosixBlockingPool thread_{1, "test-saying"};
};

}  // namespace quorate
