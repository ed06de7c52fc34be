// broker/schemas/schema_coordinator.h
//
// SchemaCoordinator keeps a SchemaShard while the registry owns _schemas and this broker leads it.
// Otherwise it reads nothing of that topic.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <optional>

#include "base/guard.h"
#include "broker/schemas/schema_shard.h"

namespace quorate {

// See the top of this file.
class SchemaCoordinator {
 public:
  // `log` is that of _schemas, and outlives it.
  SchemaCoordinator(SchemaShardEnv env, TopicLog* log) : env_(std::move(env)), topic_(log) {}

  // The ImageView has a new image.
  void OnImage();
  // Ends all requests. Only destruction may follow, or Handle.
  void Stop();

  // `done` may run within the call. It is dropped if the topic is given back during its append.
  void Handle(RegistryRequest request, const RegistryCaller& caller, RegistryAttemptDone done);

 private:
  void Close();

  const SchemaShardEnv env_;
  TopicLog* const topic_;
  std::optional<CoordinatorLog> log_;
  Guard guard_;
};

}  // namespace quorate
