// Where a node listens and where it is found. Part of ConfigBuilder (config_builder.h).
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/config_text.h"
#include "node/config/config_builder.h"
#include "node/config/environment.h"

namespace quorate {
namespace {

std::string Upper(std::string_view text) {
  return absl::AsciiStrToUpper(absl::string_view(text.data(), text.size()));
}

// Names of listeners: Kafka takes them in any letter case.
std::vector<std::string> UpperList(std::string_view text) {
  std::vector<std::string> items = SplitList(text);
  for (std::string& item : items) item = Upper(item);
  return items;
}

bool IsProtocol(std::string_view name) {
  return name == "PLAINTEXT" || name == "SSL" || name == "SASL_PLAINTEXT" || name == "SASL_SSL";
}

}  // namespace

bool ConfigBuilder::IsForControllers(const std::string& listener) const {
  const std::vector<std::string>& names = config_.controller_listener_names;
  return std::find(names.begin(), names.end(), listener) != names.end();
}

// nullopt for a name of its own that nothing maps to a protocol.
std::optional<std::string> ConfigBuilder::ProtocolOf(const std::string& listener) const {
  for (const std::string& item : UpperList(config_.Text("listener.security.protocol.map"))) {
    const size_t colon = item.find(':');
    if (TrimBlanks(std::string_view(item).substr(0, colon)) == listener) {
      return std::string(TrimBlanks(std::string_view(item).substr(colon + 1)));
    }
  }
  if (IsForControllers(listener)) return "PLAINTEXT";
  return IsProtocol(listener) ? std::optional(listener) : std::nullopt;
}

absl::StatusOr<std::vector<ListenerConfig>> ConfigBuilder::ParseListeners(std::string_view key) {
  std::vector<ListenerConfig> listeners;
  for (const std::string& item : SplitList(config_.Text(key))) {
    const size_t separator = item.find("://");
    const std::optional<Endpoint> endpoint =
        separator == std::string::npos
            ? std::nullopt
            : ParseEndpoint(std::string_view(item).substr(separator + 3));
    if (!endpoint || separator == 0) {
      return Bad(key, absl::StrFormat("'%s' is not NAME://host:port%s", item, ClueTo(item)));
    }
    ListenerConfig listener;
    listener.name = Upper(TrimBlanks(std::string_view(item).substr(0, separator)));
    const std::optional<std::string> protocol = ProtocolOf(listener.name);
    if (!protocol) {
      return Bad(key, absl::StrFormat("listener %s has no security protocol: add %s:PLAINTEXT to "
                                      "listener.security.protocol.map",
                                      listener.name, listener.name));
    }
    listener.security_protocol = *protocol;
    listener.bind = *endpoint;
    listener.advertised = *endpoint;
    for (const ListenerConfig& other : listeners) {
      if (other.name == listener.name) {
        return Bad(key, absl::StrFormat("listener %s appears twice", listener.name));
      }
    }
    listeners.push_back(std::move(listener));
  }
  return listeners;
}

absl::Status ConfigBuilder::FillListeners() {
  config_.controller_listener_names = UpperList(config_.Text("controller.listener.names"));
  for (const std::string& item : UpperList(config_.Text("listener.security.protocol.map"))) {
    const size_t colon = item.find(':');
    const std::string_view protocol =
        TrimBlanks(colon == std::string::npos ? "" : std::string_view(item).substr(colon + 1));
    if (!IsProtocol(protocol)) {
      return Bad("listener.security.protocol.map",
                 absl::StrFormat("'%s' is not NAME:PROTOCOL, with one of PLAINTEXT, SSL, "
                                 "SASL_PLAINTEXT, SASL_SSL",
                                 item));
    }
  }
  Q_ASSIGN_OR_RETURN(std::vector<ListenerConfig> listeners, ParseListeners("listeners"));
  for (ListenerConfig& listener : listeners) {
    if (!IsForControllers(listener.name)) {
      if (config_.is_broker) {
        config_.client_listeners.push_back(std::move(listener));
      } else {
        return Bad("listeners", absl::StrFormat("listener %s is not in controller.listener.names, "
                                                "but this node is no broker",
                                                listener.name));
      }
    } else if (!config_.is_controller) {
      return Bad("listeners", absl::StrFormat("listener %s is for controllers "
                                              "(controller.listener.names), but process.roles has "
                                              "no controller",
                                              listener.name));
    } else if (!config_.controller_listener) {
      config_.controller_listener = std::move(listener);
    }
  }
  if (config_.is_controller && !config_.controller_listener) {
    return Bad("listeners", absl::StrFormat("a controller needs the listener %s, e.g. %s://:9093",
                                            config_.Text("controller.listener.names"),
                                            config_.Text("controller.listener.names")));
  }
  if (config_.is_broker && config_.client_listeners.empty()) {
    return Bad("listeners", "a broker needs a listener for clients, e.g. PLAINTEXT://:9092");
  }
  if (IsSet("quorate.internal.listener")) {
    config_.internal_listener = ParseEndpoint(config_.Text("quorate.internal.listener"));
    if (!config_.internal_listener) return Bad("quorate.internal.listener", "host:port expected");
  }
  Q_RETURN_IF_ERROR(CheckPorts());
  Q_RETURN_IF_ERROR(FillHttp());
  Q_RETURN_IF_ERROR(FillInterBroker());
  return FillAdvertised();
}

// "https://host:port" is a place with TLS, "host:port" one without.
absl::StatusOr<std::optional<Endpoint>> ConfigBuilder::HttpPlace(std::string_view key,
                                                                 bool* tls) const {
  std::string_view value = config_.Text(key);
  *tls = false;
  if (const size_t scheme = value.find("://"); scheme != std::string_view::npos) {
    const std::string name = absl::AsciiStrToLower(std::string(value.substr(0, scheme)));
    *tls = name == "https" || name == "ssl";
    if (!*tls && name != "http" && name != "plaintext")
      return Bad(key, "http:// or https:// expected");
    value.remove_prefix(scheme + 3);
  }
  const std::optional<Endpoint> place = ParseEndpoint(value);
  if (!place && !value.empty()) {
    return Bad(key, "host:port or https://host:port expected, or nothing for none");
  }
  return place;
}

absl::Status ConfigBuilder::FillHttp() {
  constexpr std::string_view kConsole = "quorate.http.listener";
  Q_ASSIGN_OR_RETURN(config_.http_listener, HttpPlace(kConsole, &config_.http_tls));
  Q_ASSIGN_OR_RETURN(config_.metrics_listener,
                     HttpPlace("quorate.metrics.listener", &config_.metrics_tls));
  bool has_tls = false;
  Q_ASSIGN_OR_RETURN(const auto registry, HttpPlace(kRegistryListenerKey, &has_tls));
  if (registry && !config_.is_broker) {
    Warn(absl::StrFormat("%s: %s has no effect: only brokers serve the schema registry",
                         config_.Where(kRegistryListenerKey), kRegistryListenerKey));
  }
  for (const char* key : {"quorate.http.listener", "quorate.metrics.listener"}) {
    if (registry && IsSet(key) && HttpPlace(key, &has_tls).value_or(std::nullopt) == registry)
      return Bad(kRegistryListenerKey, absl::StrFormat("%s has the same address", key));
  }
  if (const std::string& url = config_.Text(kConsoleRegistryKey);
      !url.empty() && !url.starts_with("http://") && !url.starts_with("https://"))
    return Bad(kConsoleRegistryKey, "http:// or https:// expected");
  config_.http_port_is_default = !IsSet(kConsole);
  if (!config_.http_port_is_default) return absl::OkStatus();
  // A port that is given to something else is not for the default to take.
  std::vector<int> ports = {config_.metrics_listener ? config_.metrics_listener->port : 0,
                            registry ? registry->port : 0};
  for (const ListenerConfig& listener : config_.client_listeners) {
    ports.push_back(listener.bind.port);
  }
  if (config_.controller_listener) ports.push_back(config_.controller_listener->bind.port);
  if (std::find(ports.begin(), ports.end(), config_.http_listener->port) != ports.end()) {
    config_.http_listener.reset();
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::CheckPorts() const {
  std::vector<const ListenerConfig*> all;
  for (const ListenerConfig& listener : config_.client_listeners) all.push_back(&listener);
  if (config_.controller_listener) all.push_back(&*config_.controller_listener);
  for (size_t i = 0; i < all.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      const Endpoint& one = all[i]->bind;
      const Endpoint& other = all[j]->bind;
      const bool meet = one.host == other.host || IsAnyHost(one.host) || IsAnyHost(other.host);
      if (one.port == 0 || one.port != other.port || !meet) continue;
      return Bad("listeners",
                 absl::StrFormat("%s and %s have the same port", all[j]->name, all[i]->name));
    }
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::FillInterBroker() {
  constexpr std::string_view kKey = "inter.broker.listener.name";
  const std::string wanted = Upper(config_.Text(kKey));
  const std::string protocol = config_.Text("security.inter.broker.protocol");
  if (!config_.is_broker || wanted.empty()) return absl::OkStatus();
  if (IsSet("security.inter.broker.protocol")) {
    return Bad(kKey, absl::StrFormat("security.inter.broker.protocol=%s is set too; give one of "
                                     "the two",
                                     protocol));
  }
  std::string names;
  for (size_t i = 0; i < config_.client_listeners.size(); ++i) {
    const std::string& name = config_.client_listeners[i].name;
    names += (names.empty() ? "" : ", ") + name;
    if (name != wanted) continue;
    config_.inter_broker_listener = i;
    return absl::OkStatus();
  }
  return Bad(kKey, absl::StrFormat("no such listener for brokers; there is %s", names));
}

absl::Status ConfigBuilder::FillAdvertised() {
  if (!IsFilled("advertised.listeners")) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(std::vector<ListenerConfig> advertised,
                     ParseListeners("advertised.listeners"));
  for (const ListenerConfig& entry : advertised) {
    ListenerConfig* target = nullptr;
    for (ListenerConfig& listener : config_.client_listeners) {
      if (listener.name == entry.name) target = &listener;
    }
    if (config_.controller_listener && config_.controller_listener->name == entry.name) {
      target = &*config_.controller_listener;
    }
    if (target == nullptr) {
      // One file for all nodes names the listeners of both roles; the others' do not matter here.
      const bool of_other_role =
          IsForControllers(entry.name) ? !config_.is_controller : !config_.is_broker;
      if (of_other_role) continue;
      return Bad("advertised.listeners", absl::StrFormat("%s is not among listeners", entry.name));
    }
    if (!entry.bind.host.empty() && IsAnyHost(entry.bind.host)) {
      return Bad("advertised.listeners",
                 "an address that clients can reach is expected, not all interfaces; without a "
                 "host (NAME://:port) it is this machine's name");
    }
    target->advertised = entry.bind;
    target->has_configured_host =
        !entry.bind.host.empty() && config_.Where("advertised.listeners") != kCompletedSetting;
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::FillConnectionAddresses() {
  constexpr char kKey[] = "quorate.advertise.connection.address";
  const std::string& mode = config_.Text(kKey);
  if (mode == "false") return absl::OkStatus();
  bool applies = false;
  for (ListenerConfig& listener : config_.client_listeners) {
    // Certificates and Kerberos tickets are for host names.
    if (listener.security_protocol.ends_with("SSL") || listener.kerberos) continue;
    if (!config_.is_controller || config_.voters.size() > 1 || config_.bootstrap_servers.size() > 1)
      continue;
    if (mode == "auto" && (listener.has_configured_host || !IsAnyHost(listener.bind.host)))
      continue;
    if (listener.advertised.port != listener.bind.port) {
      if (mode == "auto") continue;
      return config_.ErrorAt(
          kKey, "true needs the same port in listeners and advertised.listeners, but " +
                    listener.name + " has two");
    }
    applies = listener.advertises_connection_address = true;
  }
  if (applies || mode == "auto") return absl::OkStatus();
  return config_.ErrorAt(
      kKey,
      "true needs a single-node cluster with a listener that uses neither TLS nor Kerberos; "
      "otherwise give each network its own listener (docs/containers.md)");
}

}  // namespace quorate
