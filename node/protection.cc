#include "node/protection.h"

#include <glog/logging.h>
#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "node/node_config.h"

namespace quorate {
namespace {

// The console inherits the TLS settings of all listeners. That must not make a user of a
// certificate of which the Kafka listeners make none, or another one.
bool ConsoleMayUseCertificates(const ServerConfig& config) {
  if (config.KeyFor(kHttpListener, "ssl.client.auth") != "ssl.client.auth") return true;
  if (config.EncryptedListeners().size() <= 1) return true;  // They are meant for the console.
  return std::ranges::any_of(config.client_listeners, [&config](const ListenerConfig& listener) {
    const auto is_shared = [&](std::string_view key) {
      return config.KeyFor(kHttpListener, key) != key ||
             config.TextFor(listener.name, key) == config.Text(key);
    };
    return listener.security_protocol == "SSL" && config.ClientAuth(listener.name) != "none" &&
           is_shared("ssl.principal.mapping.rules") && is_shared("ssl.truststore.location") &&
           is_shared("ssl.truststore.certificates");
  });
}

// The console cannot check a listener's second factor, so it takes none of those passwords.
bool SharesPasswordsWithConsole(const ServerConfig& config, const ListenerConfig& listener) {
  return config.KeyFor(kHttpListener, "ssl.client.auth") != "ssl.client.auth" ||
         listener.security_protocol != "SASL_SSL" || config.ClientAuth(listener.name) != "required";
}

}  // namespace

bool PlainAcceptsScramUsers(const ServerConfig& config, const ListenerConfig& listener) {
  const auto has_scram = [](const ListenerConfig& one) {
    return std::ranges::any_of(one.mechanisms,
                               [](const std::string& name) { return name.starts_with("SCRAM"); });
  };
  return listener.plain_users.empty() || has_scram(listener) ||
         std::ranges::none_of(config.client_listeners, has_scram);
}

bool ConsoleAcceptsScramUsers(const ServerConfig& config) {
  bool any = false;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (listener.mechanisms.empty() || !PlainAcceptsScramUsers(config, listener)) continue;
    if (SharesPasswordsWithConsole(config, listener)) return true;
    any = true;
  }
  return !any;
}

bool AdmitsControllerConsoles(const ServerConfig& config) {
  return std::ranges::all_of(config.client_listeners, [&config](const ListenerConfig& listener) {
    return SharesPasswordsWithConsole(config, listener) ||
           !PlainAcceptsScramUsers(config, listener);
  });
}

DoorSettings MakeDoorSettings(const ServerConfig& config, const std::string& cluster_id) {
  DoorSettings door;
  door.asks_for_login = config.ConsoleAsksForLogin();
  door.rights = MakeAuthorizerSettings(config);
  // A controller does not know whether the brokers ask for rights, and has all of the metadata.
  if (!config.is_broker && door.asks_for_login) door.rights.enabled = true;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (!SharesPasswordsWithConsole(config, listener)) continue;
    if (PlainAcceptsScramUsers(config, listener))
      std::ranges::copy(listener.mechanisms, std::back_inserter(door.logins.mechanisms));
    if (std::count(listener.mechanisms.begin(), listener.mechanisms.end(), "PLAIN") == 0) continue;
    door.logins.plain_users.insert(listener.plain_users.begin(), listener.plain_users.end());
  }
  door.logins.delay_of_refusal = Millis(config.Int("connection.failed.authentication.delay.ms"));
  door.principals =
      PrincipalRules::Parse(config.TextFor(kHttpListener, "ssl.principal.mapping.rules")).value();
  door.certificate_names_user = ConsoleMayUseCertificates(config);
  door.logins.plain_accepts_scram_users = ConsoleAcceptsScramUsers(config);
  door.starts_stale = true;
  door.needs_broker_consent = !config.is_broker && config.node_has_certificate();
  door.disguise = cluster_id;
  return door;
}

void WarnOfOpenListeners(const ServerConfig& config) {
  std::vector<ListenerConfig> listeners = config.client_listeners;
  if (config.controller_listener && !config.nodes_are_protected()) {
    listeners.push_back(*config.controller_listener);
  }
  std::string open;
  std::string in_the_clear;  // with a login
  for (const ListenerConfig& listener : listeners) {
    const bool asks = config.AsksWhoItIs(listener);
    if (!IsOpenHost(listener.bind.host)) continue;
    if (asks && listener.security_protocol.ends_with("SSL")) continue;
    std::string& list = asks ? in_the_clear : open;
    list += absl::StrFormat("%s%s://%s", list.empty() ? "" : ", ", listener.name,
                            listener.bind.ToString());
  }
  if (config.http_listener && IsOpenHost(config.http_listener->host) && !config.http_tls &&
      config.ConsoleAsksForLogin()) {
    in_the_clear +=
        (in_the_clear.empty() ? "http://" : ", http://") + config.http_listener->ToString();
  }
  if (config.registry_listener() && IsOpenHost(config.registry_listener()->host) &&
      !(config.registry_tls() && config.ConsoleAsksForLogin())) {
    std::string& list = config.ConsoleAsksForLogin() ? in_the_clear : open;
    list += absl::StrFormat("%sthe schema registry at %s", list.empty() ? "" : ", ",
                            config.registry_listener()->ToString());
  }
  if (!in_the_clear.empty()) {
    LOG(WARNING) << "open to other machines, without encryption: " << in_the_clear
                 << ". Anyone on the network can read this traffic";
  }
  if (open.empty()) return;
  LOG(WARNING) << "open to other machines, without authentication: " << open
               << ". Any client that reaches a port can read, write and delete everything: "
                  "restrict access to a trusted network";
}

void WarnOfNodeTlsSettings(const ServerConfig& config) {
  if (!config.nodes_are_protected()) return;
  const std::string listener = config.controller_listener ? config.controller_listener->name : "";
  const std::string& protocols = config.TextFor(listener, "ssl.enabled.protocols");
  if (!absl::StrContains(protocols, "TLSv1.2") || !absl::StrContains(protocols, "TLSv1.3")) {
    LOG(WARNING) << "ssl.enabled.protocols does not apply to the ports between nodes, which accept "
                    "TLS 1.2 and 1.3; nodes use 1.3 among themselves";
  }
  if (!config.TextFor(listener, "ssl.cipher.suites").empty())
    LOG(WARNING) << "ssl.cipher.suites does not apply to the ports between nodes";
}

void CloseDirectories(const ServerConfig& config) {
  const bool asks = std::any_of(config.client_listeners.begin(), config.client_listeners.end(),
                                [&](const ListenerConfig& one) { return config.AsksWhoItIs(one); });
  if (!asks && !config.node_has_certificate()) return;
  for (const std::string& directory : config.AllDirectories()) {
    struct stat now = {};
    if (stat(directory.c_str(), &now) != 0 || (now.st_mode & S_IRWXO) == 0) continue;
    if (chmod(directory.c_str(), now.st_mode & ALLPERMS & ~S_IRWXO) == 0) {
      LOG(INFO) << directory << " is closed to other users of this machine from now on";
    } else {
      PLOG(WARNING) << "other users of this machine can read " << directory
                    << ": chmod o-rwx fails";
    }
  }
}

}  // namespace quorate
