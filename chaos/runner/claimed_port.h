// chaos/runner/claimed_port.h
//
// A free TCP port for a service that will listen on it, again after each restart.
//
// Composition root code.
#pragma once

#include <memory>

#include "absl/status/statusor.h"

namespace quorate {

// No other claim on this machine gets the port while this one lives. It lies below the range from
// which the kernel serves outgoing connections, so none of those takes it either.
class ClaimedPort {
 public:
  // ERRORS: kResourceExhausted.
  static absl::StatusOr<std::unique_ptr<ClaimedPort>> Claim();
  ~ClaimedPort();
  ClaimedPort(const ClaimedPort&) = delete;
  ClaimedPort& operator=(const ClaimedPort&) = delete;

  int port() const { return port_; }

 private:
  ClaimedPort(int port, int claim) : port_(port), claim_(claim) {}

  const int port_;
  const int claim_;  // a socket with an abstract name, which ends with this process
};

}  // namespace quorate
