// Whether what protects a node is enough for where it listens. Part of ConfigBuilder
// (config_builder.h).
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "metadata/config/config_text.h"
#include "node/config/config_builder.h"
#include "node/config/sasl_settings.h"
#include "security/keys/principal_rules.h"
#include "security/login/jaas.h"

namespace quorate {
namespace {

constexpr std::string_view kNodeKeys = "quorate.node.keystore.location";
constexpr std::string_view kNodeAuthority = "quorate.node.truststore.location";
constexpr std::string_view kInsecureKey = "quorate.allow.insecure.listeners";
constexpr char kHowToTrust[] =
    "or set quorate.allow.insecure.listeners=true if the network is trusted";
// The name is not repeated: in a malformed line it can be a password.
constexpr char kNoCustomModules[] =
    "a custom login module cannot run here, so its checks would be skipped; use "
    "org.apache.kafka.common.security.plain.PlainLoginModule or SCRAM users";

bool IsCustomModule(const JaasModule& module) {
  constexpr std::string_view kStandard[] = {
      "org.apache.kafka.common.security.plain.PlainLoginModule",
      "org.apache.kafka.common.security.scram.ScramLoginModule",
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
      "com.sun.security.auth.module.Krb5LoginModule"};
  return std::ranges::none_of(kStandard, [&module](std::string_view name) {
    return name == module.name || name.ends_with("." + module.name);
  });
}

}  // namespace

// What a SASL listener asks of clients.
absl::Status ConfigBuilder::FillLogins(ListenerConfig* listener) const {
  constexpr std::string_view kServed[] = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER",
                                          "GSSAPI"};
  constexpr std::string_view kMechanisms = "sasl.enabled.mechanisms";
  const auto bad = [&](std::string_view key, const std::string& what) {
    return config_.ErrorAt(config_.KeyFor(listener->name, key), what);
  };
  for (const std::string& mechanism : SplitList(config_.TextFor(listener->name, kMechanisms))) {
    if (std::find(std::begin(kServed), std::end(kServed), mechanism) == std::end(kServed)) {
      return bad(kMechanisms,
                 absl::StrFormat("listener %s does not support the SASL mechanism %s; "
                                 "use SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER or GSSAPI",
                                 listener->name, mechanism));
    }
    listener->mechanisms.push_back(mechanism);
    const std::string jaas = absl::AsciiStrToLower(mechanism) + ".sasl.jaas.config";
    const auto own = ParseJaas(config_.TextFor(listener->name, jaas));
    if (own.ok() && std::ranges::any_of(*own, IsCustomModule)) return bad(jaas, kNoCustomModules);
    if (mechanism == "OAUTHBEARER") {
      Q_ASSIGN_OR_RETURN(listener->oauth, ReadOAuthSettings(config_, listener->name));
    } else if (mechanism == "GSSAPI") {
      Q_ASSIGN_OR_RETURN(listener->kerberos, ReadKerberosSettings(config_, listener->name));
    }
  }
  if (listener->mechanisms.empty()) return bad(kMechanisms, "at least one is needed");
  constexpr std::string_view kOfPlain = "plain.sasl.jaas.config";
  const std::string& own = config_.TextFor(listener->name, kOfPlain);
  const std::string_view key = own.empty() ? "sasl.jaas.config" : kOfPlain;
  const std::string& text = config_.TextFor(listener->name, key);
  if (text.empty()) return absl::OkStatus();
  if (own.empty() && config_.KeyFor(listener->name, kOfPlain) != kOfPlain)
    return bad(kOfPlain, "the value is empty; remove the line to use the general JAAS users");
  const auto modules = ParseJaas(text);
  if (!modules.ok()) return bad(key, std::string(modules.status().message()));
  for (const JaasModule& module : *modules) {
    if (IsCustomModule(module)) return bad(key, kNoCustomModules);
    if (module.short_name() != "PlainLoginModule") continue;
    for (const auto& [option, value] : module.options) {
      if (option.starts_with("user_")) listener->plain_users.emplace(option.substr(5), value);
    }
  }
  return absl::OkStatus();
}

// Settings for a listener that does not exist: its name may be mistyped.
absl::Status ConfigBuilder::CheckNamesOfListeners() {
  constexpr std::string_view kMap = "listener.security.protocol.map";
  for (const std::string& item : SplitList(absl::AsciiStrToUpper(config_.Text(kMap)))) {
    const std::string name(TrimBlanks(item.substr(0, item.find(':'))));
    if (ProtocolOf(name) != TrimBlanks(item.substr(item.find(':') + 1)))
      return Bad(kMap, name + " has two different protocols");
  }
  const bool lets_strangers_in = std::any_of(
      config_.client_listeners.begin(), config_.client_listeners.end(), [this](const auto& one) {
        return one.security_protocol == "SSL" && !config_.AsksWhoItIs(one);
      });
  for (const auto& [name, own] : config_.of_listeners) {
    if (IsForControllers(name)) {
      const std::string key = config_.KeyFor(name, own.begin()->first);
      Warn(absl::StrFormat(
          "%s: %s has no effect, like all settings of this listener: nodes use %s and %s",
          config_.Where(key), key, kNodeKeys, kNodeAuthority));
      continue;
    }
    const std::string protocol =
        name != kHttpListener || ProtocolOf(name) ? ProtocolOf(name).value_or("SASL_SSL")
        : config_.http_tls || config_.metrics_tls || config_.registry_tls() ? "SSL"
                                                                            : "plain HTTP";
    for (const auto& [key, value] : own) {
      const bool is_unused = key.starts_with("ssl.")
                                 ? !protocol.ends_with("SSL")
                                 : key != "max.connections" && !protocol.starts_with("SASL_");
      if (!is_unused ||
          (name == kHttpListener && key == "ssl.client.auth" && config_.ClientAuth(name) == "none"))
        continue;
      const std::string whole = config_.KeyFor(name, key);
      Warn(absl::StrFormat("%s: %s has no effect: the listener's protocol is %s",
                           config_.Where(whole), whole, protocol));
    }
    if (name == kHttpListener && own.contains("ssl.client.auth") &&
        config_.ClientAuth(name) == "required" && config_.http_listener &&
        !protocol.ends_with("SSL"))
      return Bad("quorate.http.listener", "client certificates need https://");
    // One file for all nodes has the settings of listeners that this node's roles lack.
    if (!config_.is_broker || name == kHttpListener ||
        std::ranges::count(config_.client_listeners, name, &ListenerConfig::name) > 0)
      continue;
    const bool was_to_close = lets_strangers_in && config_.ClientAuth(name) == "required" &&
                              own.contains("ssl.client.auth");
    const std::string key =
        config_.KeyFor(name, was_to_close ? "ssl.client.auth" : own.begin()->first);
    const std::string said = absl::StrFormat("%s: %s has no effect: there is no listener %s",
                                             config_.Where(key), key, name);
    if (was_to_close) return absl::InvalidArgumentError(said + "; correct it, or leave it out");
    Warn(said);
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::CheckAuthorizer() const {
  constexpr std::string_view kKey = "authorizer.class.name";
  const std::string& name = config_.Text(kKey);
  constexpr std::string_view kKnown[] = {
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "kafka.security.authorizer.AclAuthorizer",
      "kafka.security.auth.SimpleAclAuthorizer",
  };
  if (!name.empty() && std::find(std::begin(kKnown), std::end(kKnown), name) == std::end(kKnown)) {
    return Bad(kKey, absl::StrFormat("only %s is served", kKnown[0]));
  }
  for (const absl::string_view user :
       absl::StrSplit(config_.Text("super.users"), ';', absl::SkipWhitespace())) {
    if (absl::StrContains(user, ":")) continue;
    return Bad("super.users", "User:NAME expected, several with a semicolon between them");
  }
  return absl::OkStatus();
}

// Whether the node is a cluster of its own.
bool ConfigBuilder::IsAlone() const {
  if (!config_.is_broker || !config_.is_controller) return false;
  if (!config_.voters.empty()) return config_.voters.size() == 1;
  if (config_.bootstrap_servers.size() != 1) return false;
  // A quorum that can grow stays open to other nodes wherever its settings allow that.
  const ListenerConfig& own = *config_.controller_listener;
  const bool needs_tls =
      config_.client_listeners[config_.inter_broker_listener].security_protocol != "PLAINTEXT" ||
      config_.Text("security.inter.broker.protocol") != "PLAINTEXT" || !CheckInsecure().ok() ||
      !CheckNodePortsByDefault().ok() ||
      (own.security_protocol != "PLAINTEXT" && IsOpenHost(own.bind.host));
  const Endpoint& first = config_.bootstrap_servers.front();
  return needs_tls && (first == own.advertised || first == own.bind ||
                       (first.port == own.bind.port && !IsOpenHost(first.host)));
}

absl::Status ConfigBuilder::CheckCertificates() {
  for (ListenerConfig& listener : config_.client_listeners) {
    if (listener.security_protocol.starts_with("SASL_")) Q_RETURN_IF_ERROR(FillLogins(&listener));
  }
  Q_RETURN_IF_ERROR(CheckSaslSettings(config_, warnings_));
  Q_RETURN_IF_ERROR(CheckNamesOfListeners());
  Q_RETURN_IF_ERROR(CheckAuthorizer());
  if (IsFilled(kNodeKeys) != IsFilled(kNodeAuthority)) {
    return Bad(
        IsFilled(kNodeKeys) ? kNodeKeys : kNodeAuthority,
        absl::StrFormat("%s belongs to it", IsFilled(kNodeKeys) ? kNodeAuthority : kNodeKeys));
  }
  if (config_.nodes_change_over() && !IsFilled(kNodeKeys)) {
    return Bad("quorate.node.tls", absl::StrFormat("both needs a certificate: %s", kNodeKeys));
  }
  const std::vector<std::string> encrypted = config_.EncryptedListeners();
  for (const std::string_view key : {"ssl.keystore.location", "ssl.keystore.key"}) {
    if (encrypted.empty() && IsFilled(key)) {
      Warn(absl::StrFormat("%s: %s has no effect: no listener encrypts", config_.Where(key), key));
    }
  }
  const bool is_protected =
      IsFilled("authorizer.class.name") ||
      std::any_of(config_.client_listeners.begin(), config_.client_listeners.end(),
                  [](const ListenerConfig& one) { return one.security_protocol != "PLAINTEXT"; });
  config_.makes_own_certificate = is_protected && !IsFilled(kNodeKeys) && IsAlone();
  for (const std::string& name : encrypted) {
    if (!config_.TextFor(name, "ssl.keystore.location").empty() ||
        !config_.TextFor(name, "ssl.keystore.key").empty()) {
      continue;
    }
    return Bad("ssl.keystore.location",
               absl::StrFormat("listener %s encrypts, and needs a key and a certificate", name));
  }
  std::vector<std::string> listeners = {kHttpListener};
  for (const ListenerConfig& listener : config_.client_listeners)
    listeners.push_back(listener.name);
  for (const std::string& listener : listeners) {
    constexpr std::string_view kRules = "ssl.principal.mapping.rules";
    const auto rules = PrincipalRules::Parse(config_.TextFor(listener, kRules));
    if (rules.ok()) continue;
    return config_.ErrorAt(config_.KeyFor(listener, kRules), std::string(rules.status().message()));
  }
  return CheckNodes();
}

// Apache Kafka's files say of listeners how nodes talk. Here certificates of their own decide it,
// and a node without them must not be more open than its file says.
absl::Status ConfigBuilder::CheckNodes() {
  if (config_.node_has_certificate()) return absl::OkStatus();
  Q_RETURN_IF_ERROR(CheckNodePortsByDefault());
  const std::string what = absl::StrFormat(
      "nodes encrypt what they say to each other once each has a certificate (%s); `quorate "
      "security init` makes them",
      kNodeKeys);
  const auto& controller = config_.controller_listener;
  if (controller && controller->security_protocol != "PLAINTEXT") {
    if (IsOpenHost(controller->bind.host)) {
      return Bad("listeners",
                 absl::StrFormat("%s asks for encryption: %s", controller->name, what));
    }
    Warn(absl::StrFormat("%s: listener %s asks for encryption, and is open on this machine: %s",
                         config_.Where("listeners"), controller->name, what));
  }
  if (!config_.is_broker) return absl::OkStatus();
  const ListenerConfig& between = config_.client_listeners[config_.inter_broker_listener];
  if (config_.Text("security.inter.broker.protocol") != "PLAINTEXT") {
    return Bad("security.inter.broker.protocol", what);
  }
  if (between.security_protocol == "PLAINTEXT") return absl::OkStatus();
  return Bad(IsFilled("inter.broker.listener.name") ? "inter.broker.listener.name" : "listeners",
             absl::StrFormat("%s is the listener of other brokers: %s", between.name, what));
}

// Whether a client without credentials can already act as a node, as it could on Apache Kafka.
bool ConfigBuilder::TrustsAnonymous() const {
  if (!IsFilled("authorizer.class.name") || config_.Bool("quorate.authorizer.report.only")) {
    return !config_.is_broker ||
           std::ranges::any_of(config_.client_listeners, [this](const ListenerConfig& listener) {
             return !config_.AsksWhoItIs(listener);
           });
  }
  for (const absl::string_view user : absl::StrSplit(config_.Text("super.users"), ';')) {
    if (absl::StripAsciiWhitespace(user) == "User:ANONYMOUS") return true;
  }
  return absl::EqualsIgnoreCase(config_.Text("allow.everyone.if.no.acl.found"), "true");
}

// The image allows insecure listeners by --default. That must not undo the protection that a user
// has configured, because the ports between nodes check neither passwords nor ACLs.
absl::Status ConfigBuilder::CheckNodePortsByDefault() const {
  if (config_.Where(kInsecureKey) != "--default" || TrustsAnonymous()) return absl::OkStatus();
  const bool serves_records = config_.is_broker && IsOpenHost(FollowersPlace(config_).host);
  const auto& controller = config_.controller_listener;
  if (!serves_records && !(controller && IsOpenHost(controller->bind.host)))
    return absl::OkStatus();
  return Bad(kNodeKeys,
             absl::StrFormat("it is not set, so the %s port would let other machines bypass "
                             "authentication and ACLs. Give each node a certificate (`quorate "
                             "security init` makes them), %s",
                             serves_records ? "replication" : "controller", kHowToTrust));
}

absl::Status ConfigBuilder::CheckInsecure() const {
  if (config_.Bool(kInsecureKey)) return absl::OkStatus();
  if (config_.http_listener && IsOpenHost(config_.http_listener->host) &&
      !(config_.http_tls && config_.ConsoleAsksForLogin())) {
    return Bad(
        "quorate.http.listener",
        absl::StrFormat("the console is open to other machines, and %s bind "
                        "it to 127.0.0.1 (for metrics and health alone there is "
                        "quorate.metrics.listener), %s",
                        config_.ConsoleAsksForLogin()
                            ? "passwords could be read on the way; write https:// before it, or"
                            : "requires no authentication;",
                        kHowToTrust));
  }
  if (config_.registry_listener() && IsOpenHost(config_.registry_listener()->host) &&
      !(config_.registry_tls() && config_.ConsoleAsksForLogin())) {
    return Bad(kRegistryListenerKey,
               absl::StrFormat("the schema registry is open to other machines, and %s bind it to "
                               "127.0.0.1, %s",
                               config_.ConsoleAsksForLogin()
                                   ? "passwords would travel in plaintext; use https://, or"
                                   : "requires no authentication;",
                               kHowToTrust));
  }
  for (const ListenerConfig& listener : config_.client_listeners) {
    if (!IsOpenHost(listener.bind.host)) continue;
    if (!listener.security_protocol.ends_with("SSL")) return BadOpen(listener);
    if (config_.AsksWhoItIs(listener)) continue;
    return Bad("listeners",
               absl::StrFormat("listener %s does not authenticate clients, and is open to other "
                               "machines: set ssl.client.auth=required, %s",
                               listener.name, kHowToTrust));
  }
  if (config_.nodes_are_protected()) return absl::OkStatus();
  if (config_.nodes_change_over()) {
    if ((config_.controller_listener && IsOpenHost(config_.controller_listener->bind.host)) ||
        (config_.is_broker && IsOpenHost(FollowersPlace(config_).host))) {
      return Bad("quorate.node.tls",
                 absl::StrFormat("both accepts unauthenticated nodes, and other machines can reach "
                                 "the inter-node ports: set required, %s",
                                 kHowToTrust));
    }
    return absl::OkStatus();
  }
  if (config_.controller_listener && IsOpenHost(config_.controller_listener->bind.host)) {
    return BadOpen(*config_.controller_listener);
  }
  if (config_.internal_listener && IsOpenHost(config_.internal_listener->host)) {
    return Bad(
        "quorate.internal.listener",
        absl::StrFormat(
            "nodes communicate in plaintext there, and it is open to other machines: set %s, %s",
            kNodeKeys, kHowToTrust));
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::BadOpen(const ListenerConfig& listener) const {
  return Bad("listeners",
             absl::StrFormat("listener %s is %s and open to other machines; bind it to "
                             "127.0.0.1, %s",
                             listener.name, listener.security_protocol, kHowToTrust));
}

}  // namespace quorate
