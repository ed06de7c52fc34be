#include "cli/config/client_config.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "client/blocking/client_security.h"

namespace quorate {

void ApplyClientSettings(const ClientOptions& client, ClientProperties* properties) {
  const bool logs_in = !client.access.security().is_plaintext();
  ClientProperties rest = client.settings.values;
  std::erase_if(rest, [logs_in](const auto& entry) {
    return entry.first == "bootstrap.servers" || entry.first == "metadata.broker.list" ||
           (logs_in && IsOfSecurity(entry.first));
  });
  std::vector<std::string> unknown = DropUnknown(&rest);
  // A word without a dot is more likely a line of a secret than a key.
  std::erase_if(unknown, [](const std::string& key) { return key.find('.') == std::string::npos; });
  if (!unknown.empty()) {
    SayOnStderr(Printable(absl::StrFormat("note: %s: for Java's clients, without effect here: %s",
                                          client.settings.file, absl::StrJoin(unknown, ", "))));
  }
  for (auto& [key, value] : rest) (*properties)[key] = std::move(value);
}

absl::Status TakeJavaSecurity(std::vector<std::string>* texts, ClientOptions* client) {
  const bool has_java_key = std::ranges::any_of(*texts, [](const std::string& text) {
    return text.starts_with("sasl.jaas.config=") || text.starts_with("ssl.truststore.") ||
           text.starts_with("ssl.keystore.");
  });
  if (!has_java_key) return absl::OkStatus();
  ClientSettings settings = client->settings;
  if (settings.file.empty()) settings.file = "the client properties";
  std::erase_if(*texts, [&settings](const std::string& text) {
    const std::string key = text.substr(0, text.find('='));
    if (key == text || !IsOfSecurity(key)) return false;
    settings.values[key] = text.substr(key.size() + 1);
    return true;
  });
  Q_ASSIGN_OR_RETURN(ClientSecurity security, SecurityIn(settings));
  for (const std::string& one : OverriddenIn(settings)) SayOnStderr("warning: " + one);
  client->access = ClusterAccess(client->access.servers(), std::move(security));
  return absl::OkStatus();
}

}  // namespace quorate
