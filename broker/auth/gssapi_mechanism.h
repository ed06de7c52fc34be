// broker/auth/gssapi_mechanism.h
#pragma once

#include <memory>
#include <string>

#include "broker/auth/sasl_mechanism.h"
#include "security/kerberos/gssapi_exchange.h"

namespace quorate {

// GSSAPI (RFC 4752). The Kerberos calls and the mapping of the principal run on the pool.
class GssapiMechanism final : public SaslMechanism {
 public:
  // Both arguments outlive this object. REQUIRES: settings.kerberos is set.
  GssapiMechanism(const SaslEnv& env, const LoginSettings& settings)
      : env_(env),
        settings_(settings),
        server_(std::make_shared<GssapiServer>(settings.kerberos->NewContext())) {}

  void Evaluate(std::string message, Done done) override;

 private:
  const SaslEnv& env_;
  const LoginSettings& settings_;
  const std::shared_ptr<GssapiServer> server_;  // used only on the pool
};

}  // namespace quorate
