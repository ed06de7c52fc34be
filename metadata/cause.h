// metadata/cause.h
//
// Cause: who asked for a change of the metadata, and why. Every batch of the metadata log carries
// one, so that the log explains the present state of the cluster.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/ids.h"

namespace quorate {

struct Cause {
  std::string trigger = {};      // an API ("CreateTopics") or an event ("broker-session-broken")
  std::string principal = {};    // "User:alice", "broker:2", "controller:1"
  NodeId broker = kNoNode;       // the one that forwarded the request
  std::string client_id = {};    // of the client's request, if any
  int64_t request_id = 0;        // correlation id of the client's request, if any
  std::string reason = {};       // a sentence for a person
  std::string client_host = {};  // where the client's request came from, if any

  bool operator==(const Cause&) const = default;
};

// Whether `name` is this principal, with or without "User:".
bool NamesPrincipal(std::string_view name, std::string_view principal);
// Whether `client` is the cause's client id, address or user.
bool IsCausedBy(const Cause& cause, std::string_view client);

// As stored in the log: a serialised pb::Cause.
std::string EncodeCause(const Cause& cause);

// Empty bytes are the empty cause. ERRORS: kDataLoss if the bytes are not a pb::Cause.
absl::StatusOr<Cause> DecodeCause(std::string_view bytes);

// "CreateTopics by User:alice: two topics", for logs and tools.
std::string ToString(const Cause& cause);

}  // namespace quorate
