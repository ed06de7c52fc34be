// security/kerberos/gss_context.h
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace quorate {

// One side of a Kerberos security context (RFC 2743). Thread-compatible; every call may block.
// ERRORS of all methods: kUnauthenticated with the library's reason.
class GssContext {
 public:
  virtual ~GssContext() = default;

  // Takes the peer's token, which is empty at the initiator's first call. Returns the token to
  // send, which may be empty. REQUIRES: !established().
  virtual absl::StatusOr<std::string> Establish(std::string token) = 0;
  virtual bool established() const = 0;

  // The client's and the server's principal. These four require established().
  virtual std::string initiator() const = 0;
  virtual std::string acceptor() const = 0;
  // Protects the integrity of `message`, without encrypting it.
  virtual absl::StatusOr<std::string> Wrap(std::string message) = 0;
  virtual absl::StatusOr<std::string> Unwrap(std::string token) = 0;
};

// The Kerberos credential of a listener. Thread-safe.
class GssAcceptor {
 public:
  virtual ~GssAcceptor() = default;
  // Does not block. The context may outlive this object.
  virtual std::unique_ptr<GssContext> NewContext() const = 0;
  virtual std::string default_realm() const = 0;
};

}  // namespace quorate
