// broker/schemas/registry_listener.h
//
// RegistryListener is the HTTP listener of the schema registry. It authenticates clients as the
// console does, and hands their requests on without reading the bodies.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstddef>
#include <functional>

#include "broker/http_auth/door.h"
#include "broker/schemas/registry_caller.h"
#include "proto/http/http_server.h"

namespace quorate {

// See the top of this file.
class RegistryListener {
 public:
  // Each producer and consumer keeps a connection for a while.
  static constexpr size_t kMaxConnections = 4096;

  // `done` has to run on the listener's loop.
  using Forward = std::function<void(RegistryRequest, RegistryCaller, RegistryDone done)>;
  // The pointers outlive it. `max_connections` can only lower the limit.
  RegistryListener(EventLoop* loop, Network* network, ConsoleDoor* door, size_t max_connections,
                   Forward forward);

  // ERRORS: as Network::Listen.
  absl::Status Start(const Endpoint& at, bool is_loopback);

 private:
  absl::Status CheckNotForged(const HttpMessage& request) const;
  void Handle(const HttpMessage& request, HttpServer::Reply reply);

  ConsoleDoor* const door_;
  const Forward forward_;
  bool is_loopback_ = false;
  HttpServer server_;
};

}  // namespace quorate
