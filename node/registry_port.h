// node/registry_port.h
//
// RegistryPort connects the schema registry's listener on the HTTP loop with the broker on the data
// loop. ExternalConsoleRegistry is what the console asks in its place.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <memory>

#include "absl/status/status.h"
#include "broker/schemas/registry_listener.h"
#include "console/web/schema_reader.h"
#include "node/config/server_config.h"

namespace quorate {

class Node;

// The external registry that the console uses, with the thread that waits for it.
class ExternalConsoleRegistry {
 public:
  // REQUIRES: `config` is valid.
  explicit ExternalConsoleRegistry(const ServerConfig& config);

  // Null if the settings name none.
  const ConsoleRegistry* get() const { return pool_ ? &registry_ : nullptr; }

 private:
  std::unique_ptr<BlockingPool> pool_;
  ConsoleRegistry registry_;
};

// See the top of this file.
class RegistryPort {
 public:
  // The pointers outlive both loops. The node has started its broker.
  struct Env {
    EventLoop* http = nullptr;
    Network* network = nullptr;
    ConsoleDoor* door = nullptr;
    EventLoop* data = nullptr;
    Node* node = nullptr;
  };
  // REQUIRES: `config` has a registry listener.
  RegistryPort(const Env& env, const ServerConfig& config);

  // ERRORS: as Network::Listen.
  absl::Status Start();

 private:
  const Endpoint address_;
  RegistryListener listener_;
};

}  // namespace quorate
