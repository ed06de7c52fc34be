// broker/schemas/schema_service.h
//
// SchemaService composes a broker's part of the schema registry. Every broker has one, because any
// of them may lead _schemas. One with a registry listener also claims that topic.
//
//   HTTP, CallRegistry --> RegistryRouter --> SchemaCoordinator, here or over BrokerLinks
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/network.h"
#include "broker/control/calling_broker.h"
#include "broker/schemas/registry_caller.h"

namespace quorate {

class Authorizer;
class ControllerChannel;
class ImageView;
class ReplicaManager;

// The pointers outlive the service.
struct SchemaServiceEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  Network* network = nullptr;
  ImageView* images = nullptr;
  ControllerChannel* controller = nullptr;
  ReplicaManager* replicas = nullptr;
  const Authorizer* authorizer = nullptr;
  CallingBroker caller;
  bool claims_topic = false;
  int32_t replication_factor = 3;  // of a new _schemas
  Micros append_timeout{0};
  std::function<bool()> holds_lease;  // see LeaderLease::IsHeld
};

// See the top of this file. Each `done` may run within its call.
class SchemaService {
 public:
  static std::unique_ptr<SchemaService> Create(SchemaServiceEnv env);
  virtual ~SchemaService() = default;

  // For a client of this broker.
  virtual void Call(RegistryRequest request, RegistryCaller caller, RegistryDone done) = 0;
  // For another broker, which takes this one for the leader.
  virtual void CallAsLeader(RegistryRequest request, const RegistryCaller& caller,
                            RegistryAttemptDone done) = 0;

  // The ImageView has a new image.
  virtual void OnImage() = 0;
  // The broker shuts down, and its listeners are closed.
  virtual void Stop() = 0;
};

}  // namespace quorate
