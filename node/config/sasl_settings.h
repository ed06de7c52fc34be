// node/config/sasl_settings.h
//
// Reads and checks a node's settings for OAUTHBEARER and GSSAPI.
//
// Pure. All errors are kInvalidArgument, and name the key but not its value.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/config/server_config.h"
#include "security/login/jaas.h"

namespace quorate {

inline constexpr std::string_view kJwksUrlKey = "sasl.oauthbearer.jwks.endpoint.url";
inline constexpr std::string_view kJaasKey = "sasl.jaas.config";

// The settings as one mechanism of one listener sees them. The first of these that is set applies:
// listener.name.LISTENER.MECHANISM.KEY, listener.name.LISTENER.KEY, KEY.
class MechanismSettings {
 public:
  // `config` outlives this object. `mechanism` is in lower case.
  MechanismSettings(const ServerConfig& config, std::string listener, std::string mechanism)
      : config_(config), listener_(std::move(listener)), mechanism_(std::move(mechanism)) {}

  const std::string& Text(std::string_view key) const {
    return config_.TextFor(listener_, Resolve(key));
  }
  // An empty module if the JAAS configuration has none of that name.
  absl::StatusOr<JaasModule> Module(std::string_view short_name) const;
  absl::Status ErrorAt(std::string_view key, const std::string& what) const {
    return config_.ErrorAt(config_.KeyFor(listener_, Resolve(key)), what);
  }

 private:
  std::string Resolve(std::string_view key) const;

  const ServerConfig& config_;
  const std::string listener_;
  const std::string mechanism_;
};

absl::StatusOr<OAuthSettings> ReadOAuthSettings(const ServerConfig& config,
                                                const std::string& listener);
absl::StatusOr<KerberosListenerConfig> ReadKerberosSettings(const ServerConfig& config,
                                                            const std::string& listener);

// Rejects every SASL class but Kafka's stock ones, and warns of a JWKS URL that no listener uses.
// REQUIRES: the listeners of `config` are filled.
absl::Status CheckSaslSettings(const ServerConfig& config, std::vector<std::string>* warnings);

}  // namespace quorate
