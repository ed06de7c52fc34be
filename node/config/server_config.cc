#include "node/config/server_config.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/config_text.h"
#include "node/config/config_builder.h"
#include "node/config/config_keys.h"
#include "node/config/environment.h"
#include "node/config/relative_paths.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

// Letters, digits and what else names and addresses are made of; "$HOST" is neither.
}  // namespace

int64_t ServerConfig::Int(std::string_view key) const {
  const std::optional<int64_t> value = ParseInteger(Text(key));
  QCHECK(value.has_value());
  return *value;
}

bool ServerConfig::Bool(std::string_view key) const { return Text(key) == "true"; }

const std::string& ServerConfig::Text(std::string_view key) const {
  static const std::string* empty = new std::string();
  QCHECK(table->Find(key) != nullptr);
  const auto it = values.find(key);
  return it == values.end() ? *empty : it->second.first;
}

const std::string& ServerConfig::TextFor(std::string_view listener, std::string_view key) const {
  QCHECK(IsOfListeners(key));
  const auto own = of_listeners.find(listener);
  if (own != of_listeners.end()) {
    if (const auto value = own->second.find(key); value != own->second.end()) return value->second;
  }
  // One of a single mechanism has no place but a listener.
  static const auto* const nothing = new std::string();
  return table->Find(key) == nullptr ? *nothing : Text(key);
}

std::string ServerConfig::KeyFor(std::string_view listener, std::string_view key) const {
  const auto own = of_listeners.find(listener);
  if (own == of_listeners.end() || !own->second.contains(key)) return std::string(key);
  return absl::StrFormat("listener.name.%s.%s",
                         absl::AsciiStrToLower(absl::string_view(listener.data(), listener.size())),
                         key);
}

std::optional<Endpoint> ServerConfig::registry_listener() const {
  const std::string& text = Text(kRegistryListenerKey);
  const size_t scheme = text.find("://");
  if (!is_broker || text.empty()) return std::nullopt;
  return ParseEndpoint(scheme == std::string::npos ? text : text.substr(scheme + 3));
}

bool ServerConfig::registry_tls() const {
  const std::string text = absl::AsciiStrToLower(Text(kRegistryListenerKey));
  return registry_listener() && (text.starts_with("https://") || text.starts_with("ssl://"));
}

std::vector<std::string> ServerConfig::EncryptedListeners() const {
  std::vector<std::string> names;
  for (const ListenerConfig& listener : client_listeners) {
    if (listener.security_protocol.ends_with("SSL")) names.push_back(listener.name);
  }
  if (http_tls || metrics_tls || registry_tls()) names.push_back(kHttpListener);
  return names;
}

std::string ServerConfig::ClientAuth(std::string_view listener) const {
  constexpr std::string_view kKey = "ssl.client.auth";
  const bool has_passwords =
      std::any_of(client_listeners.begin(), client_listeners.end(), [&](const ListenerConfig& one) {
        return one.name == listener && one.security_protocol.starts_with("SASL_");
      });
  const bool is_own = KeyFor(listener, kKey) != kKey;
  return has_passwords && !is_own ? "none" : absl::AsciiStrToLower(TextFor(listener, kKey));
}

bool ServerConfig::AsksWhoItIs(const ListenerConfig& listener) const {
  return listener.security_protocol.starts_with("SASL_") ||
         (listener.security_protocol == "SSL" && ClientAuth(listener.name) == "required");
}

bool ServerConfig::ConsoleAsksForLogin() const {
  if ((http_tls || registry_tls()) && ClientAuth(kHttpListener) == "required") return true;
  if (!is_broker) return node_has_certificate();
  return std::all_of(client_listeners.begin(), client_listeners.end(),
                     [this](const ListenerConfig& one) { return AsksWhoItIs(one); });
}

std::string ServerConfig::Where(std::string_view key) const {
  const auto it = origins.find(key);
  return it == origins.end() ? file : it->second;
}

absl::Status ServerConfig::ErrorAt(std::string_view key, const std::string& what) const {
  return absl::InvalidArgumentError(absl::StrFormat("%s: %s: %s", Where(key), key, what));
}

std::vector<std::string> ServerConfig::AllDirectories() const {
  std::vector<std::string> directories = log_dirs;
  if (std::find(log_dirs.begin(), log_dirs.end(), metadata_log_dir) == log_dirs.end()) {
    directories.push_back(metadata_log_dir);
  }
  return directories;
}

bool IsOpenHost(std::string_view host) {
  return host != "localhost" && host != "::1" && !host.starts_with("127.");
}

bool IsAnyHost(std::string_view host) { return host.empty() || host == "0.0.0.0" || host == "::"; }

void NameOwnHost(ServerConfig* config, absl::FunctionRef<OwnHost()> look_up,
                 std::vector<std::string>* warnings) {
  std::vector<ListenerConfig*> nameless;
  bool in_doubt = false;
  for (ListenerConfig& listener : config->client_listeners) {
    if (!IsAnyHost(listener.advertised.host)) continue;
    nameless.push_back(&listener);
    in_doubt |= !listener.advertised.host.empty() && !listener.advertises_connection_address;
  }
  if (config->controller_listener && IsAnyHost(config->controller_listener->advertised.host)) {
    nameless.push_back(&*config->controller_listener);
  }
  if (nameless.empty()) return;
  const OwnHost own = look_up();
  std::string line;
  for (ListenerConfig* listener : nameless) {
    listener->advertised.host = own.name;
    line += absl::StrFormat("%s%s://%s", line.empty() ? "" : ",", listener->name,
                            listener->advertised.ToString());
  }
  if (!in_doubt && own.doubt.empty()) return;
  warnings->push_back(absl::StrFormat(
      "%s: others are told to find this node at %s%s%s. If they cannot reach it there, put a "
      "better "
      "name into this line and add it: advertised.listeners=%s",
      config->Where("listeners"), own.name, own.doubt.empty() ? "" : ", as ", own.doubt, line));
}

absl::StatusOr<ServerConfig> ParseServerConfig(const ConfigTable& table, std::string_view text,
                                               const std::string& path,
                                               const std::vector<std::string>& overrides,
                                               std::vector<std::string>* warnings,
                                               const ProviderSources& sources) {
  Q_ASSIGN_OR_RETURN(std::vector<Property> properties, ParseProperties(text, path));
  for (const std::string& text_of_one : overrides) {
    Q_ASSIGN_OR_RETURN(Property property, ParseSetting("--override", text_of_one));
    properties.push_back(std::move(property));
  }
  return BuildServerConfig(table, properties, path, warnings, sources);
}

absl::StatusOr<Property> ParseSetting(const std::string& source, const std::string& text) {
  const size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0) {
    return absl::InvalidArgumentError(absl::StrFormat("%s %s: key=value expected", source,
                                                      IsSecretKey(text) ? "[hidden]" : text));
  }
  return Property{text.substr(0, equals), text.substr(equals + 1), 0, source};
}

absl::StatusOr<ServerConfig> BuildServerConfig(const ConfigTable& table,
                                               const std::vector<Property>& properties,
                                               const std::string& path,
                                               std::vector<std::string>* warnings,
                                               const ProviderSources& sources) {
  std::vector<Property> resolved = WithoutShell(properties);
  Q_ASSIGN_OR_RETURN(const ProvidedValues provided,
                     ResolveProviders(sources, path, UnusedProviders::kReject, &resolved));
  AnchorRelativePaths(path, &resolved);
  auto config = [&]() -> absl::StatusOr<ServerConfig> {
    ConfigBuilder builder(table, path, warnings);
    for (const Property& property : resolved) Q_RETURN_IF_ERROR(builder.Take(property));
    return builder.Finish();
  }();
  for (const Property& property : resolved) {
    const auto reference = provided.references.find(property.key);
    const bool is_provided = reference != provided.references.end();
    if (is_provided && TrimBlanks(property.value).empty())
      warnings->push_back(
          absl::StrFormat("%s: %s: %s is empty", path, property.key, reference->second));
    if (!is_provided && config.ok() && property.key.starts_with("delegation.token.") &&
        property.value.starts_with("${"))
      return config->ErrorAt(
          property.key,
          "config.providers does not list its provider, so the reference itself would be the key");
  }
  for (std::string& warning : *warnings) warning = provided.Redact(warning);
  if (!config.ok())
    return absl::Status(config.status().code(),
                        provided.Redact(std::string(config.status().message())));
  for (const auto& [key, reference] : provided.references)
    config->references[absl::AsciiStrToLower(key)] = reference;
  return config;
}

absl::StatusOr<ServerConfig> LoadServerConfig(const ConfigTable& table, FileSystem& files,
                                              const std::string& path,
                                              const std::vector<std::string>& overrides,
                                              std::vector<std::string>* warnings) {
  Q_ASSIGN_OR_RETURN(std::string text, files.ReadFile(path, 1 << 20));
  return ParseServerConfig(table, text, path, overrides, warnings, ProviderSources::Of(files));
}

Endpoint FollowersPlace(const ServerConfig& config) {
  if (config.internal_listener) return *config.internal_listener;
  constexpr int kGap = 10000;
  const int first = config.client_listeners.front().bind.port;
  const std::string& host = config.client_listeners[config.inter_broker_listener].bind.host;
  const auto is_own = [&config](int port) {
    const auto has_port = [port](const ListenerConfig& one) { return one.bind.port == port; };
    return std::ranges::any_of(config.client_listeners, has_port) ||
           (config.controller_listener && has_port(*config.controller_listener));
  };
  if (first == 0) return {host, 0};
  int port = first + kGap;
  // Only on loopback does any port do, because firewalls have to know it.
  if (!IsOpenHost(host)) return {host, port <= 65535 ? port : 0};
  if (port > 65535) port = first - kGap;
  while (is_own(port)) --port;
  return {host, port};
}

}  // namespace quorate
