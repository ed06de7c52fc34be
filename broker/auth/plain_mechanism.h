// broker/auth/plain_mechanism.h
#pragma once

#include <string>

#include "broker/auth/sasl_mechanism.h"

namespace quorate {

// PLAIN (RFC 4616). It compares the password on the pool.
class PlainMechanism final : public SaslMechanism {
 public:
  // Both arguments outlive this object.
  PlainMechanism(const SaslEnv& env, const LoginSettings& settings)
      : env_(env), settings_(settings) {}

  void Evaluate(std::string message, Done done) override;

 private:
  const SaslEnv& env_;
  const LoginSettings& settings_;
};

}  // namespace quorate
