#include "cli/records/client_config.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "cli/shared/property.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "client/blocking/client_security.h"
#include "client/blocking/listener_hint.h"
#include "client/blocking/oauth_tokens.h"
#include "client/rdkafka/java_properties.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

void NoteWithoutEffect(const std::string& source, const std::vector<std::string>& keys) {
  if (keys.empty()) return;
  SayOnStderr(Printable(absl::StrFormat("note: %s: for Java's clients, without effect here: %s",
                                        source, absl::StrJoin(keys, ", "))));
  if (std::ranges::count(keys, "group.protocol") == 0) return;
  SayOnStderr(
      "note: this tool cannot use group.protocol=consumer; as a group member it joins with the "
      "classic protocol, which groups of both types accept");
}

// Whether librdkafka cannot read this "key=value".
bool IsJavaSecurity(const std::string& text) {
  return text.starts_with("sasl.jaas.config=") || text.starts_with("ssl.truststore.") ||
         text.starts_with("ssl.keystore.") || text.starts_with("ssl.enabled.protocols=") ||
         text == "sasl.mechanism=AWS_MSK_IAM" || text == "ssl.endpoint.identification.algorithm=" ||
         IsOAuthClientKey(text.substr(0, text.find('=')));
}

// Whether `texts` turn on a protocol whose credentials or stores are in a file of Java's.
bool CompletesJavaSecurity(const std::vector<std::string>& texts, const ClientOptions& client) {
  const auto sets = [&texts](const char* prefix) {
    return std::ranges::any_of(
        texts, [prefix](const std::string& text) { return text.starts_with(prefix); });
  };
  if (!ClientJaasFile().empty() && (sets("security.protocol=") || sets("sasl.mechanism=")))
    return true;
  return sets("security.protocol=") && client.access.security().is_plaintext() &&
         std::ranges::any_of(client.settings.values, [](const auto& entry) {
           return IsJavaSecurity(entry.first + "=" + entry.second);
         });
}

}  // namespace

absl::Status ApplyClientSettings(const ClientOptions& client, const std::vector<std::string>& texts,
                                 ClientProperties* properties) {
  const bool logs_in = !client.access.security().is_plaintext();
  ClientProperties rest = client.settings.values;
  std::erase_if(rest, [logs_in](const auto& entry) {
    return entry.first == "bootstrap.servers" || entry.first == "metadata.broker.list" ||
           (logs_in && IsOfSecurity(entry.first));
  });
  std::vector<std::string> unknown = TranslateJavaProperties(&rest);
  for (std::string& key : DropUnknown(&rest)) unknown.push_back(std::move(key));
  // A word without a dot is more likely a line of a secret than a key.
  std::erase_if(unknown, [](const std::string& key) { return key.find('.') == std::string::npos; });
  NoteWithoutEffect(client.settings.file, unknown);
  ClientProperties given;
  Q_RETURN_IF_ERROR(ApplyClientProperties(texts, &given));
  NoteWithoutEffect("the client properties", TranslateJavaProperties(&given));
  given.merge(rest);
  for (auto& [key, value] : given) (*properties)[key] = std::move(value);
  return absl::OkStatus();
}

absl::Status AwaitConnection(const ClientOptions& client, const ClientProperties& properties,
                             absl::FunctionRef<absl::Status(int timeout_ms)> wait) {
  constexpr int kFirstWaitMs = 1000;
  Q_RETURN_IF_ERROR(CheckReachable(client.access.servers(), client.timeout_ms));
  absl::Status status = wait(std::min(client.timeout_ms, kFirstWaitMs));
  if (status.ok()) return status;
  ClientSettings settings = client.settings;
  for (const auto& [key, value] : properties) settings.values[key] = value;
  const absl::StatusOr<ClientSecurity> security = SecurityIn(settings);
  for (const std::string& item : SplitList(client.access.servers())) {
    const std::optional<Endpoint> server = ParseServer(item);
    if (!server || !security.ok()) continue;
    const std::string hint = ListenerHint(*server, *security, client.timeout_ms);
    if (!hint.empty()) return absl::Status(status.code(), item + ": cannot connect" + hint);
  }
  const bool has_time = absl::IsDeadlineExceeded(status) && client.timeout_ms > kFirstWaitMs;
  return has_time ? wait(client.timeout_ms) : status;
}

absl::Status TakeJavaSecurity(std::vector<std::string>* texts, ClientOptions* client) {
  if (std::ranges::none_of(*texts, IsJavaSecurity) && !CompletesJavaSecurity(*texts, *client))
    return absl::OkStatus();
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
