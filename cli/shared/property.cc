#include "cli/shared/property.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/properties.h"
#include "security/login/hide_secrets.h"

namespace quorate {

absl::StatusOr<std::pair<std::string, std::string>> ParseProperty(const std::string& option,
                                                                  const std::string& text) {
  const size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0) {
    const std::string shown = IsSecretKey(text) ? "[hidden]" : text;
    return absl::InvalidArgumentError(absl::StrFormat("%s %s: key=value expected", option, shown));
  }
  return std::pair(text.substr(0, equals), text.substr(equals + 1));
}

absl::StatusOr<bool> ParseTruth(const std::string& property, const std::string& value) {
  if (absl::EqualsIgnoreCase(value, "true")) return true;
  if (absl::EqualsIgnoreCase(value, "false")) return false;
  return absl::InvalidArgumentError(absl::StrFormat("%s: true or false expected", property));
}

absl::Status PrependPropertiesFile(const std::string& file, std::vector<std::string>* texts) {
  if (file.empty()) return absl::OkStatus();
  // Not ReadClientSettings, which would trim a separator that is a tab.
  Q_ASSIGN_OR_RETURN(const std::string text, ReadWhole(file, size_t{1} << 20));
  Q_ASSIGN_OR_RETURN(const std::vector<Property> entries, ParseProperties(text, file));
  auto at = texts->begin();
  for (const Property& entry : entries) at = texts->insert(at, entry.key + "=" + entry.value) + 1;
  return absl::OkStatus();
}

absl::Status ApplyClientProperties(const std::vector<std::string>& texts,
                                   ClientProperties* properties) {
  for (const std::string& text : texts) {
    Q_ASSIGN_OR_RETURN(auto property, ParseProperty("-X", text));
    (*properties)[property.first] = property.second;
  }
  // The library has two names for the servers, and would take both.
  const auto other_name = properties->extract("metadata.broker.list");
  if (!other_name.empty()) (*properties)["bootstrap.servers"] = other_name.mapped();
  return absl::OkStatus();
}

ClusterAccess WithServersOf(const ClientProperties& properties, const ClusterAccess& access) {
  const auto servers = properties.find("bootstrap.servers");
  return servers == properties.end() ? access : access.At(servers->second);
}

std::optional<ClusterAccess> AdminAccess(const ClientProperties& properties,
                                         const ClusterAccess& access) {
  ClusterAccess there = WithServersOf(properties, access);
  const auto protocol = properties.find("security.protocol");
  if (protocol != properties.end()) {
    if (!absl::EqualsIgnoreCase(protocol->second, "plaintext")) return std::nullopt;
    return ClusterAccess::WithoutLogin(there.servers());
  }
  const ClientSecurity& security = access.security();
  if (security.is_plaintext()) return there;
  const bool has_own_words = std::any_of(properties.begin(), properties.end(), [](const auto& one) {
    return IsOfSecurity(one.first) || one.first.starts_with("sasl.kerberos.");
  });
  if (has_own_words || (security.uses_sasl() && !security.is_built_in())) return std::nullopt;
  return there;
}

}  // namespace quorate
