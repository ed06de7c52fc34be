// broker/broker_security.h
#pragma once

#include <memory>

#include "broker/auth/audit.h"
#include "broker/auth/authorizer.h"
#include "broker/auth/delegation_tokens.h"
#include "broker/auth/logins.h"

namespace quorate {

class ImageView;
struct BrokerConfig;
struct BrokerEnv;

// Composes a broker's SASL authentication, its authorizer, and the audit log that both write to.
// Thread-compatible: owned by the broker's loop.
class BrokerSecurity {
 public:
  // `config` and `images` outlive this object.
  BrokerSecurity(const BrokerEnv& env, const BrokerConfig& config, const ImageView* images);

  Audit& audit() { return audit_; }
  Authorizer& authorizer() { return *authorizer_; }
  DelegationTokens& tokens() { return tokens_; }
  Logins& logins() { return logins_; }

 private:
  Audit audit_;
  const std::unique_ptr<Authorizer> authorizer_;
  DelegationTokens tokens_;
  Logins logins_;
};

}  // namespace quorate
