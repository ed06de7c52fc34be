#include "node/protection.h"

#include <glog/logging.h>
#include <sys/stat.h>

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "node/node_config.h"

namespace quorate {

DoorSettings MakeDoorSettings(const ServerConfig& config, const std::string& cluster_id) {
  DoorSettings door;
  door.asks_for_login = config.ConsoleAsksForLogin();
  door.rights = MakeAuthorizerSettings(config);
  // A controller does not know whether the brokers ask for rights, and has all of the metadata.
  if (!config.is_broker && door.asks_for_login) door.rights.enabled = true;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (std::count(listener.mechanisms.begin(), listener.mechanisms.end(), "PLAIN") == 0) continue;
    door.logins.plain_users.insert(listener.plain_users.begin(), listener.plain_users.end());
  }
  door.logins.delay_of_refusal = Millis(config.Int("connection.failed.authentication.delay.ms"));
  door.principals =
      PrincipalRules::Parse(config.TextFor(kHttpListener, "ssl.principal.mapping.rules")).value();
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
  if (!in_the_clear.empty()) {
    LOG(WARNING) << "open to other machines, without encryption: " << in_the_clear
                 << ". Whoever hears the network can read what is said there";
  }
  if (open.empty()) return;
  LOG(WARNING) << "open to other machines, without a login: " << open
               << ". Whoever reaches a port can read, write and delete everything: let only a "
                  "network that you trust reach it";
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
