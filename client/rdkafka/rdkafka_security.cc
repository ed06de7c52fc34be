#include "client/rdkafka/rdkafka_security.h"

#include "absl/strings/ascii.h"
#include "security/keys/key_store.h"

namespace quorate {

std::map<std::string, std::string> PropertiesOf(const ClusterAccess& access) {
  const ClientSecurity& security = access.security();
  std::map<std::string, std::string> properties = {{"bootstrap.servers", access.servers()}};
  if (security.is_plaintext()) return properties;
  properties["security.protocol"] = absl::AsciiStrToLower(security.protocol);
  if (security.uses_tls()) {
    const TlsKeys& keys = security.keys;
    if (keys.trusted.empty()) {
      properties["enable.ssl.certificate.verification"] = "false";
    } else {
      properties["ssl.ca.pem"] = ToPem(keys.trusted);
    }
    properties["ssl.endpoint.identification.algorithm"] = security.check_host ? "https" : "none";
    if (keys.key != nullptr) {
      properties["ssl.certificate.pem"] = ToPem(keys.chain);
      properties["ssl.key.pem"] = ToPem(keys.key);
    }
  }
  if (security.uses_sasl()) {
    properties["sasl.mechanism"] = security.mechanism;
    if (!security.user.empty()) properties["sasl.username"] = security.user;
    if (!security.password.empty()) properties["sasl.password"] = security.password;
  }
  return properties;
}

}  // namespace quorate
