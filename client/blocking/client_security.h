// client/blocking/client_security.h
//
// ClientSecurity: how a tool proves to a cluster who it is, and whom it trusts there.
//
// A value, with secrets: nothing prints it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/blocking/client_settings.h"
#include "client/sasl_credentials.h"
#include "security/keys/tls_keys.h"
#include "security/tls/tls_context.h"

namespace quorate {

struct ClientSecurity {
  std::string protocol = "PLAINTEXT";  // or SSL, SASL_PLAINTEXT, SASL_SSL
  TlsKeys keys = {};                   // with TLS; `trusted` is empty only if the file wants that
  bool check_host = true;              // the server's certificate has to name its host
  std::string mechanism = {};          // with SASL: "PLAIN", "SCRAM-SHA-256", ...
  std::string user = {};               // empty: the file names none
  std::string password = {};
  std::string file = {};  // of client settings, as it was named; empty: there is none
  // It comes as a node of the cluster, by that node's `keys`, and may do everything. See AsNode.
  bool is_node = false;
  std::vector<std::string> protocols = {}, ciphers = {};  // as in TlsSettings
  SaslOptions sasl = {};

  SaslCredentials credentials() const { return {mechanism, user, password, sasl}; }
  TlsSettings tls() const;
  bool is_plaintext() const { return protocol == "PLAINTEXT"; }
  bool uses_tls() const { return protocol.ends_with("SSL"); }
  bool uses_sasl() const { return protocol.starts_with("SASL_"); }
  bool is_by_password() const { return mechanism == "PLAIN" || mechanism.starts_with("SCRAM-"); }
  // With SASL: AdminClient can log in by it, and not librdkafka alone.
  bool is_built_in() const {
    return is_by_password() || mechanism == "GSSAPI" || sasl.bearer_tokens != nullptr;
  }
};

// What `settings` ask for, in the names of Java's clients, or of librdkafka. Files that they name
// are looked for as they are given, then beside the file of the settings. Without a trust store the
// authorities count that this machine trusts, as with Java.
// BLOCKS. ERRORS: kInvalidArgument, naming the file and the setting, and no secret.
absl::StatusOr<ClientSecurity> SecurityIn(const ClientSettings& settings);

// `identity`, overridden by librdkafka's sasl.kerberos.keytab and .principal if a keytab is set.
KerberosIdentity WithKerberosKeys(const ClientSettings& settings, KerberosIdentity identity);

// A sentence for each setting that SecurityIn ignores because of another one.
std::vector<std::string> OverriddenIn(const ClientSettings& settings);

// The JAAS file that $KAFKA_OPTS names, or "". SecurityIn reads its section KafkaClient if the
// settings have no credentials.
std::string ClientJaasFile();

// Whether SecurityIn heeds a setting of this name.
bool IsOfSecurity(std::string_view key);

}  // namespace quorate
