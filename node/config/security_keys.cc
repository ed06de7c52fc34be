// The settings that protect a node: certificates, and who is asked for one. Those of Apache Kafka
// can be set for one listener alone: listener.name.<listener>.<key>.
#include "node/config/config_keys.h"
#include "node/config/key_rows.h"

namespace quorate {
namespace {

using namespace key_rows;  // NOLINT: the words of the rows

constexpr ConfigKey kServed[] = {
    With("Whether every user may do everything with a resource that has no ACL at all.",
         Foreign(Bool("allow.everyone.if.no.acl.found", "false"))),
    With("Set to org.apache.kafka.metadata.authorizer.StandardAuthorizer to enforce ACLs. Without "
         "an authorizer, every user has full access.",
         Text("authorizer.class.name")),
    With("Delay before a failed authentication is reported, which slows down password guessing.",
         Int("connection.failed.authentication.delay.ms", "100", 0)),
    With("Time after which a client must re-authenticate; 0: never.",
         Long("connections.max.reauth.ms", "0", 0)),
    With("Authentication mechanisms of SASL listeners: SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, "
         "OAUTHBEARER, GSSAPI (Kerberos).",
         List("sasl.enabled.mechanisms", "GSSAPI")),
    With("Users for PLAIN authentication, as user_NAME=\"PASSWORD\" of a PlainLoginModule. SCRAM "
         "users can use PLAIN too. Also the keytab of a Krb5LoginModule, and the truststore of an "
         "OAuthBearerLoginModule.",
         Password("sasl.jaas.config")),
    With("Who may do everything, whatever the ACLs say: User:admin;User:bob.", Text("super.users")),
    With("Whether the authorizer allows every request and only records what it would have denied, "
         "for `quorate acl suggest`.",
         Bool("quorate.authorizer.report.only", "false")),
    With("Keystore (PEM, PKCS12 or JKS) with this node's private key and certificate for mTLS "
         "between nodes; `quorate security init` creates it. Without it, nodes communicate in "
         "plaintext.",
         Text("quorate.node.keystore.location")),
    With("Password of that file, and of its key.", Password("quorate.node.keystore.password")),
    With("Whether nodes with certificates require TLS from each other. Use both only during a "
         "migration, because it accepts unauthenticated nodes.",
         Choice("quorate.node.tls", "required", "required,both")),
    With("Truststore (PEM, PKCS12 or JKS) with the CA that signed the certificates of the nodes.",
         Text("quorate.node.truststore.location")),
    With("Password of that file.", Password("quorate.node.truststore.password")),
    With("Whether a new certificate may have another subject than the one that it replaces.",
         Bool("ssl.allow.dn.changes", "false")),
    With("Whether a new certificate may lack alternative names of the one that it replaces.",
         Bool("ssl.allow.san.changes", "false")),
    With("Ciphers, by Java's names; without a value those that OpenSSL thinks safe.",
         List("ssl.cipher.suites")),
    With("Whether a client has to show a certificate.",
         Choice("ssl.client.auth", "none", "required,requested,none", true)),
    With("Versions of TLS. Those below 1.2 are accepted beside others, and stay off.",
         Choices("ssl.enabled.protocols", "TLSv1.2,TLSv1.3",
                 "TLSv1.2,TLSv1.3,TLSv1.1,TLSv1,SSLv3,SSLv2Hello")),
    With("Password of the private key, if it is not that of the file.",
         Password("ssl.key.password")),
    With("Certificates of ssl.keystore.key, as PEM text.",
         Password("ssl.keystore.certificate.chain")),
    With("The server's private key, as PEM text, in place of a file.",
         Password("ssl.keystore.key")),
    With("File with the server's private key and certificates: PEM, PKCS12 or JKS.",
         Text("ssl.keystore.location")),
    With("Password of that file.", Password("ssl.keystore.password")),
    With("What a client is called that shows a certificate: DEFAULT is the whole subject, "
         "RULE:pattern/replacement/ takes a part of it.",
         Text("ssl.principal.mapping.rules", "DEFAULT")),
    With("CAs that sign client certificates, as PEM text.",
         Password("ssl.truststore.certificates")),
    With("Truststore (PEM, PKCS12 or JKS) with the CAs that sign client certificates.",
         Text("ssl.truststore.location")),
    With("Password of that file.", Password("ssl.truststore.password")),
};

constexpr ConfigKey kIdle[] = {
    With("clients choose by their own settings; sasl.enabled.mechanisms says from what",
         Foreign(Text("sasl.mechanism"))),
    With("nodes know each other by certificates of their own",
         Text("sasl.mechanism.controller.protocol", "GSSAPI")),
    With("nodes know each other by certificates of their own",
         Text("sasl.mechanism.inter.broker.protocol", "GSSAPI")),
    With("nodes know each other by certificates of their own, and clients have no host name to "
         "check",
         Text("ssl.endpoint.identification.algorithm", "https")),
    With("OpenSSL does all of this", Text("ssl.keymanager.algorithm", "SunX509")),
    With("OpenSSL does all of this", Text("ssl.provider")),
    With("OpenSSL does all of this", Text("ssl.secure.random.implementation")),
    With("OpenSSL does all of this", Text("ssl.trustmanager.algorithm", "PKIX")),
    With("the first bytes of the file tell what it is", Text("ssl.keystore.type", "JKS")),
    With("the first bytes of the file tell what it is", Text("ssl.truststore.type", "JKS")),
    With("ssl.enabled.protocols says which versions are served", Text("ssl.protocol", "TLSv1.3")),
};

}  // namespace

std::vector<ConfigKey> KeysOfSecurity() {
  std::vector<ConfigKey> keys(std::begin(kServed), std::end(kServed));
  for (ConfigKey key : kIdle) {
    key.use = ConfigUse::kWithoutEffect;
    keys.push_back(key);
  }
  for (const ConfigKey& key : KeysOfSaslMechanisms()) keys.push_back(key);
  return keys;
}

bool IsOfListeners(std::string_view key) {
  return key.starts_with("ssl.") ||
         (WithoutMechanism(key).starts_with("sasl.") && !key.starts_with("sasl.mechanism.")) ||
         key == "max.connections" || key == "max.connection.creation.rate" ||
         key.ends_with("connections.max.reauth.ms") || key.ends_with("sasl.jaas.config");
}

}  // namespace quorate
