// security/testing/fake_kerberos.h
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "security/kerberos/gss_context.h"

namespace quorate {

// An acceptor's context. A ticket is "ticket:PRINCIPAL", or "mutual:PRINCIPAL" to request the
// server's proof. A wrapped message begins with "w:".
class FakeGssContext final : public GssContext {
 public:
  absl::StatusOr<std::string> Establish(std::string token) override {
    const bool is_mutual = token.starts_with("mutual:");
    if (!is_mutual && !token.starts_with("ticket:"))
      return absl::UnauthenticatedError("bad ticket");
    initiator_ = token.substr(token.find(':') + 1);
    return is_mutual ? "proof" : "";
  }
  bool established() const override { return !initiator_.empty(); }
  std::string initiator() const override { return initiator_; }
  std::string acceptor() const override { return "kafka/host@HOME"; }
  absl::StatusOr<std::string> Wrap(std::string message) override { return "w:" + message; }
  absl::StatusOr<std::string> Unwrap(std::string token) override {
    if (!token.starts_with("w:")) return absl::UnauthenticatedError("bad checksum");
    return token.substr(2);
  }

 private:
  std::string initiator_;
};

// Makes FakeGssContexts in the realm HOME.
class FakeGssAcceptor final : public GssAcceptor {
 public:
  std::unique_ptr<GssContext> NewContext() const override {
    return std::make_unique<FakeGssContext>();
  }
  std::string default_realm() const override { return "HOME"; }
};

}  // namespace quorate
