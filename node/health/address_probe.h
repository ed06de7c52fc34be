// node/health/address_probe.h
//
// AddressProbe logs a warning if a controller cannot be found at its advertised address. The node's
// own broker does not use that address, so only other nodes and commands would fail.
//
// Thread-compatible: owned by one loop.
#pragma once

#include "base/guard.h"
#include "base/rpc.h"
#include "node/config/server_config.h"

namespace quorate {

// Calls the node's own controller at its advertised address, until it responds there.
class AddressProbe {
 public:
  // All arguments outlive this.
  AddressProbe(EventLoop* loop, RpcClient* rpc, const ServerConfig& config)
      : loop_(loop), rpc_(rpc), config_(config) {}

  // Does nothing on a node without a controller.
  void Start();

 private:
  void HandleResult(const absl::Status& reached);

  EventLoop* const loop_;
  RpcClient* const rpc_;
  const ServerConfig& config_;
  int attempts_left_ = 15;  // a new DNS name or Kubernetes Service takes some seconds
  Guard guard_;
};

}  // namespace quorate
