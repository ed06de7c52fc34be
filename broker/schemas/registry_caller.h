// broker/schemas/registry_caller.h
//
// Who sent a request to the schema registry, and how its parts report the end of one.
#pragma once

#include <chrono>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "registry/rest_api.h"

namespace quorate {

// Every request gets a response within this time.
inline constexpr Micros kRegistryTimeout = std::chrono::seconds(10);

// An authenticated client. A value.
struct RegistryCaller {
  std::string principal;  // empty: a node, which may do everything
  std::string host = {};
  std::string client_id = {};
};

// The end of a request at the leader. An error is a KafkaStatus, and calls for another attempt.
// After REQUEST_TIMED_OUT the request may have taken effect; after any other one it has not.
using RegistryAttemptDone = absl::AnyInvocable<void(absl::StatusOr<RegistryResponse>)>;
// The end of a request for its client.
using RegistryDone = absl::AnyInvocable<void(RegistryResponse)>;

}  // namespace quorate
