#include "client/blocking/client_security.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "client/blocking/aws/msk_tokens.h"
#include "client/blocking/oauth_tokens.h"
#include "security/keys/key_store.h"
#include "security/login/jaas.h"
#include "security/login/java_options.h"

namespace quorate {
namespace {

constexpr size_t kMostBytes = 16 << 20;
constexpr std::array kProtocols = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};
// What a client of Java asks for that names no mechanism.
constexpr char kDefaultMechanism[] = "GSSAPI";
constexpr char kPemCertificate[] = "-----BEGIN CERTIFICATE-----";

constexpr std::array<std::string_view, 27> kKeys = {
    "security.protocol",
    "sasl.client.callback.handler.class",
    "sasl.jaas.config",
    "sasl.kerberos.service.name",
    "sasl.mechanism",
    "sasl.mechanisms",
    "sasl.username",
    "sasl.password",
    "ssl.truststore.location",
    "ssl.truststore.password",
    "ssl.truststore.certificates",
    "ssl.truststore.type",
    "ssl.enabled.protocols",
    "ssl.ca.location",
    "ssl.ca.pem",
    "ssl.keystore.location",
    "ssl.keystore.password",
    "ssl.keystore.type",
    "ssl.keystore.key",
    "ssl.keystore.certificate.chain",
    "ssl.key.password",
    "ssl.certificate.location",
    "ssl.certificate.pem",
    "ssl.key.location",
    "ssl.key.pem",
    "ssl.endpoint.identification.algorithm",
    "enable.ssl.certificate.verification",
};

// Fills a ClientSecurity from settings.
class Reading {
 public:
  explicit Reading(const ClientSettings& settings) : settings_(settings) {}

  absl::Status ReadTls(ClientSecurity* security) const;
  absl::Status ReadLogin(ClientSecurity* security) const;
  // "client.properties: sasl.jaas.config: a quote does not end".
  absl::Status Wrong(std::string_view what, const absl::Status& why) const {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %s: %s", settings_.file, what, std::string(why.message())));
  }

 private:
  std::string Value(std::initializer_list<const char*> keys) const { return settings_.Value(keys); }
  absl::StatusOr<std::string> FileNamed(const std::string& path) const;
  // What stands in the settings, or in the file that `location` names; else "".
  absl::StatusOr<std::string> Text(std::initializer_list<const char*> keys,
                                   const char* location) const;
  absl::StatusOr<std::vector<JaasModule>> Modules() const;
  absl::Status ReadTrusted(TlsKeys* keys) const;
  absl::Status ReadKey(TlsKeys* keys) const;
  // Replaces the truststore of `module` with librdkafka's https.ca.*, if one of them is set.
  absl::Status ReadIssuerTrust(JaasModule* module) const;

  const ClientSettings& settings_;
};

// All certificates in a directory, as OpenSSL takes one.
absl::StatusOr<std::string> CertificatesIn(const std::string& directory) {
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  std::string all;
  for (const std::string& name : names) {
    const absl::StatusOr<std::string> one = ReadWhole(directory + "/" + name, kMostBytes);
    if (one.ok() && one->find(kPemCertificate) != std::string::npos) all += *one + "\n";
  }
  return all;
}

absl::StatusOr<std::string> Reading::FileNamed(const std::string& path) const {
  PosixFileSystem files;
  std::string at = path;
  const size_t folder = settings_.file.rfind('/') + 1;  // npos + 1 is 0
  if (!path.starts_with('/') && !files.Exists(path)) {
    const std::string beside = settings_.file.substr(0, folder) + path;
    if (files.Exists(beside)) at = beside;
  }
  return files.IsDirectory(at) ? CertificatesIn(at) : ReadWhole(at, kMostBytes);
}

absl::StatusOr<std::string> AuthoritiesOfMachine() {
  PosixFileSystem files;
  return ReadDefaultTrust(files);
}

absl::Status Reading::ReadTrusted(TlsKeys* keys) const {
  std::string what = "ssl.truststore.certificates";
  absl::StatusOr<std::string> bytes = Value({"ssl.truststore.certificates", "ssl.ca.pem"});
  if (bytes->empty()) {
    const std::string path = Value({"ssl.truststore.location", "ssl.ca.location"});
    const bool is_machines = path.empty() || path == "probe";  // librdkafka's word for it
    what = is_machines ? "ssl.truststore.location" : "trust store " + path;
    bytes = is_machines ? AuthoritiesOfMachine() : FileNamed(path);
  }
  if (!bytes.ok()) return Wrong(what, bytes.status());
  const absl::StatusOr<KeyStore> store =
      ReadKeyStore(*bytes, {.store = Value({"ssl.truststore.password"}), .key = ""});
  if (!store.ok()) return Wrong(what, store.status());
  absl::StatusOr<std::vector<Certificate>> trusted = TrustedIn(*store);
  if (!trusted.ok()) return Wrong(what, trusted.status());
  keys->trusted = *std::move(trusted);
  return absl::OkStatus();
}

absl::StatusOr<std::string> Reading::Text(std::initializer_list<const char*> keys,
                                          const char* location) const {
  std::string text = Value(keys);
  const std::string path = Value({location});
  return text.empty() && !path.empty() ? FileNamed(path) : text;
}

absl::Status Reading::ReadKey(TlsKeys* keys) const {
  std::string what = "ssl.keystore.key";
  absl::StatusOr<std::string> bytes = Text({"ssl.keystore.key", "ssl.key.pem"}, "ssl.key.location");
  if (bytes.ok() && !bytes->empty()) {
    const absl::StatusOr<std::string> chain =
        Text({"ssl.keystore.certificate.chain", "ssl.certificate.pem"}, "ssl.certificate.location");
    if (!chain.ok()) return Wrong("ssl.certificate.location", chain.status());
    *bytes += "\n" + *chain;
  } else if (const std::string path = Value({"ssl.keystore.location"}); !path.empty()) {
    what = "key store " + path;
    bytes = FileNamed(path);
  }
  if (!bytes.ok()) return Wrong(what, bytes.status());
  if (bytes->empty() && Value({"ssl.keystore.location", "ssl.key.location"}).empty())
    return absl::OkStatus();
  const KeyStorePasswords passwords = {.store = Value({"ssl.keystore.password"}),
                                       .key = Value({"ssl.key.password"})};
  const absl::StatusOr<KeyStore> store = ReadKeyStore(*bytes, passwords);
  if (!store.ok()) return Wrong(what, store.status());
  absl::StatusOr<KeyEntry> entry = KeyOf(*store);
  if (!entry.ok()) return Wrong(what, entry.status());
  keys->key = std::move(entry->key);
  keys->chain = std::move(entry->chain);
  return absl::OkStatus();
}

absl::Status Reading::ReadTls(ClientSecurity* security) const {
  const auto split = [](const std::string& list) -> std::vector<std::string> {
    return absl::StrSplit(list, absl::ByAnyChar(", "), absl::SkipEmpty());
  };
  security->protocols = split(Value({"ssl.enabled.protocols"}));
  // A list in OpenSSL's names is for librdkafka.
  const std::string ciphers = Value({"ssl.cipher.suites"});
  if ((ciphers.starts_with("TLS_") || ciphers.starts_with("SSL_")) &&
      ciphers.find(':') == std::string::npos)
    security->ciphers = split(ciphers);
  // Java checks the name unless the setting is there, and empty.
  const auto algorithm = settings_.values.find("ssl.endpoint.identification.algorithm");
  if (algorithm != settings_.values.end()) {
    const std::string word = absl::AsciiStrToLower(algorithm->second);
    security->check_host = !word.empty() && word != "none";
    if (security->check_host && word != "https") {
      return Wrong(algorithm->first, absl::InvalidArgumentError("https, or nothing, is expected"));
    }
  }
  const std::string verifies =
      absl::AsciiStrToLower(Value({"enable.ssl.certificate.verification"}));
  if (verifies != "false") Q_RETURN_IF_ERROR(ReadTrusted(&security->keys));
  return ReadKey(&security->keys);
}

// None if the file has no such section, as on a broker's machine.
absl::StatusOr<std::vector<JaasModule>> ClientModulesIn(const std::string& file) {
  Q_ASSIGN_OR_RETURN(const std::string text, ReadWhole(file, kMostBytes));
  Q_ASSIGN_OR_RETURN(auto sections, ParseJaasFile(text));
  return sections["KafkaClient"];
}

absl::StatusOr<std::vector<JaasModule>> Reading::Modules() const {
  const std::string text = Value({"sasl.jaas.config"});
  const std::string file = ClientJaasFile();
  if (text.empty() && (file.empty() || !Value({"sasl.username", "sasl.kerberos.keytab"}).empty()))
    return std::vector<JaasModule>();
  auto modules = text.empty() ? ClientModulesIn(file) : ParseJaas(text);
  if (modules.ok()) return modules;
  return Wrong(text.empty() ? "the JAAS file of KAFKA_OPTS" : "sasl.jaas.config", modules.status());
}

absl::Status Reading::ReadIssuerTrust(JaasModule* module) const {
  const char* const key = Value({"https.ca.pem"}).empty() ? "https.ca.location" : "https.ca.pem";
  if (Value({key}).empty()) return absl::OkStatus();
  const auto bytes = Value({key}) == "probe" ? AuthoritiesOfMachine()
                                             : Text({"https.ca.pem"}, "https.ca.location");
  if (!bytes.ok()) return Wrong(key, bytes.status());
  const absl::StatusOr<KeyStore> store = ReadKeyStore(*bytes, {.store = "", .key = ""});
  if (!store.ok()) return Wrong(key, store.status());
  const auto trusted = TrustedIn(*store);
  if (!trusted.ok()) return Wrong(key, trusted.status());
  module->options["ssl.truststore.certificates"] = ToPem(*trusted);
  return absl::OkStatus();
}

// As in Java, useTicketCache prefers a valid ticket in the cache to the keytab.
KerberosIdentity ClientIdentityOf(const JaasModule& module) {
  const KerberosIdentity identity = KerberosIdentityOf(module);
  if (identity.keytab.empty() || !absl::EqualsIgnoreCase(module.Option("useTicketCache"), "true"))
    return identity;
  KerberosIdentity cached = identity;
  cached.keytab.clear();
  // A new context only reads the cache, so its target does not matter.
  return NewKerberosInitiator(cached, "kafka", "localhost").ok() ? cached : identity;
}

absl::Status Reading::ReadLogin(ClientSecurity* security) const {
  security->mechanism = Value({"sasl.mechanism", "sasl.mechanisms"});
  if (security->mechanism.empty()) security->mechanism = kDefaultMechanism;
  security->user = Value({"sasl.username"});
  security->password = Value({"sasl.password"});
  Q_ASSIGN_OR_RETURN(const std::vector<JaasModule> modules, Modules());
  SaslOptions& sasl = security->sasl;
  if (UsesMskIam(settings_)) {
    const auto tokens =
        MskTokensOf(modules.empty() ? JaasModule() : modules.front(), AwsOfProcess());
    if (!tokens.ok()) return Wrong("sasl.jaas.config", tokens.status());
    security->mechanism = kOAuthBearer;
    sasl.bearer_tokens = *tokens;
  } else if (security->mechanism == kOAuthBearer) {
    static const auto* const kClock = new PosixClock();
    JaasModule module = FindJaasModule(modules, "OAuthBearerLoginModule");
    Q_RETURN_IF_ERROR(ReadIssuerTrust(&module));
    const auto tokens = BearerTokensOf(settings_, module, kClock);
    if (!tokens.ok()) return Wrong(kOAuthBearer, tokens.status());
    sasl.bearer_tokens = *tokens;
  }
  const JaasModule kerberos = FindJaasModule(modules, "Krb5LoginModule");
  sasl.kerberos = WithKerberosKeys(settings_, ClientIdentityOf(kerberos));
  for (const std::string& name :
       {kerberos.Option("serviceName"), Value({"sasl.kerberos.service.name"})}) {
    if (!name.empty()) sasl.kerberos_service = name;
  }
  if (modules.empty()) return absl::OkStatus();
  const JaasModule& first = modules.front();
  if (first.options.contains("username")) security->user = first.Option("username");
  if (first.options.contains("password")) security->password = first.Option("password");
  sasl.is_delegation_token = absl::EqualsIgnoreCase(first.Option("tokenauth"), "true");
  if (sasl.is_delegation_token && !security->mechanism.starts_with("SCRAM-")) {
    return Wrong("sasl.mechanism", absl::InvalidArgumentError(
                                       "a delegation token needs SCRAM-SHA-256 or SCRAM-SHA-512"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ClientSecurity> SecurityIn(const ClientSettings& settings) {
  const Reading reading(settings);
  ClientSecurity security;
  security.file = settings.file;
  const std::string protocol = absl::AsciiStrToUpper(settings.Value({"security.protocol"}));
  if (protocol.empty()) return security;
  if (std::find(kProtocols.begin(), kProtocols.end(), protocol) == kProtocols.end()) {
    return reading.Wrong("security.protocol=" + settings.Value({"security.protocol"}),
                         absl::InvalidArgumentError("PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL is "
                                                    "expected"));
  }
  security.protocol = protocol;
  if (security.uses_tls()) Q_RETURN_IF_ERROR(reading.ReadTls(&security));
  if (security.uses_sasl()) Q_RETURN_IF_ERROR(reading.ReadLogin(&security));
  if (protocol == "SSL" && settings.Value({"quorate.client.is.node"}) == "true") {
    security.is_node = true;
    security.check_host = false;  // A node's certificate has its id, and no host name.
  }
  return security;
}

TlsSettings ClientSecurity::tls() const {
  return {.side = TlsSide::kClient,
          .keys = keys,
          .between_nodes = is_node,
          .check_host = check_host,
          .protocols = protocols,
          .ciphers = ciphers};
}

KerberosIdentity WithKerberosKeys(const ClientSettings& settings, KerberosIdentity identity) {
  const std::string keytab = settings.Value({"sasl.kerberos.keytab"});
  if (keytab.empty()) return identity;
  return {.principal = settings.Value({"sasl.kerberos.principal"}), .keytab = keytab};
}

std::vector<std::string> OverriddenIn(const ClientSettings& settings) {
  // Each by precedence.
  const std::vector<std::vector<const char*>> alternatives = {
      {"ssl.truststore.certificates", "ssl.ca.pem", "ssl.truststore.location", "ssl.ca.location"},
      {"ssl.keystore.key", "ssl.key.pem", "ssl.key.location", "ssl.keystore.location"},
      {"https.ca.pem", "https.ca.location"},
      {"sasl.mechanism", "sasl.mechanisms"},
      {"sasl.jaas.config", "sasl.username"}};
  std::vector<std::string> sentences;
  if (settings.values.contains("{"))
    sentences.emplace_back(
        "the client settings are JSON and have no effect: use client.properties");
  if (settings.values.contains("security.protocol") &&
      settings.Value({"security.protocol"}).empty())
    sentences.emplace_back("security.protocol is empty, so TLS and SASL settings are ignored");
  if (settings.Value({"sasl.mechanism", "sasl.mechanisms"}) != kOAuthBearer &&
      !UsesMskIam(settings)) {
    for (const auto& [key, value] : settings.values) {
      if (!value.empty() && IsOAuthClientKey(key))
        sentences.push_back(key + " has no effect without sasl.mechanism=OAUTHBEARER");
    }
  }
  for (std::vector<const char*> keys : alternatives) {
    std::erase_if(keys, [&settings](const char* key) { return settings.Value({key}).empty(); });
    for (const char* key : keys) {
      if (settings.Value({key}) != settings.Value({keys.front()}))
        sentences.push_back(absl::StrFormat("%s is overridden by %s", key, keys.front()));
    }
  }
  return sentences;
}

std::string ClientJaasFile() { return FileInKafkaOpts("java.security.auth.login.config"); }

bool IsOfSecurity(std::string_view key) {
  return std::find(kKeys.begin(), kKeys.end(), key) != kKeys.end() || IsOAuthClientKey(key);
}

}  // namespace quorate
