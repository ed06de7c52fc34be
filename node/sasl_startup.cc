#include "node/sasl_startup.h"

#include <string>

#include "base/status_macros.h"
#include "node/config/sasl_settings.h"
#include "security/oauth/issuer_endpoint.h"
#include "security/oauth/jwks.h"

namespace quorate {
namespace {

absl::Status LoadOAuth(FileSystem& files, const MechanismSettings& settings, bool allows_http,
                       KeySetSettings* keys) {
  Q_ASSIGN_OR_RETURN(const JaasModule module, settings.Module("OAuthBearerLoginModule"));
  const auto trusted = PrepareIssuerEndpoint(files, keys->url, module, allows_http);
  const absl::Status status = trusted.ok() ? LoadCjose() : trusted.status();
  if (!status.ok()) return settings.ErrorAt(kJwksUrlKey, std::string(status.message()));
  keys->trusted_pem = *trusted;
  return absl::OkStatus();
}

}  // namespace

absl::Status LoadSaslCredentials(FileSystem& files, ServerConfig* config) {
  for (ListenerConfig& listener : config->client_listeners) {
    if (listener.oauth)
      Q_RETURN_IF_ERROR(LoadOAuth(files, {*config, listener.name, "oauthbearer"},
                                  config->Bool(kAllowHttpIssuerKey), &listener.oauth->keys));
    if (!listener.kerberos) continue;
    // The listeners share the cache, so a ticket cannot be replayed on another one.
    const auto acceptor = NewKerberosAcceptor(listener.kerberos->identity,
                                              config->metadata_log_dir + "/.kerberos-replay-cache");
    if (!acceptor.ok()) {
      return MechanismSettings(*config, listener.name, "gssapi")
          .ErrorAt(kJaasKey, "cannot use the keytab: " + std::string(acceptor.status().message()));
    }
    listener.kerberos->acceptor = *acceptor;
  }
  return absl::OkStatus();
}

}  // namespace quorate
