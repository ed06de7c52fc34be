// chaos/runner/chaos_control.h
//
// ChaosControl: the control server of a chaos proxy (chaos/control.h), as whoever orders failures
// asks it.
//
// Thread-compatible; calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/network.h"
#include "client/blocking/cluster_access.h"

namespace quorate {

// Names the control server to programs and commands that are started beside it.
inline constexpr char kChaosVariable[] = "QUORATE_CHAOS";

struct ChaosControl {
  std::string url;  // "http://host:port"; empty: none is known
  // To the cluster behind the proxy, at any servers.
  ClusterAccess login = ClusterAccess::WithoutLogin("");

  // Returns the JSON object that it answers. ERRORS: with what it said, if it refused; kNotFound if
  // there is no such thing; IsUnreached if nobody was asked.
  absl::StatusOr<std::string> Ask(const std::string& method, const std::string& target,
                                  const std::string& body = "", int timeout_ms = 45'000) const;

  // The texts in `list` of the object that it answers to GET `target`; of objects their `field`.
  // ERRORS: as Ask; kDataLoss if others stand there.
  absl::StatusOr<std::vector<std::string>> Texts(const std::string& target, const char* list,
                                                 const char* field = nullptr) const;

  // Where the cluster itself is, past the proxy and its rules. ERRORS: as Ask.
  absl::StatusOr<std::vector<Endpoint>> Brokers() const;
};

// Whether `status` comes of a control server that is not known, or does not answer.
bool IsUnreached(const absl::Status& status);

}  // namespace quorate
