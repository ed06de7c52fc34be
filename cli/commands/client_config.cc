#include "cli/commands/client_config.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "cluster/client_security.h"

namespace quorate {

void ApplyClientSettings(const ClientOptions& client, ClientProperties* properties) {
  const bool logs_in = !client.access.security().is_plaintext();
  ClientProperties rest = client.settings.values;
  std::erase_if(rest, [logs_in](const auto& entry) {
    return entry.first == "bootstrap.servers" || entry.first == "metadata.broker.list" ||
           (logs_in && IsOfSecurity(entry.first));
  });
  const std::vector<std::string> unknown = DropUnknown(&rest);
  if (!unknown.empty()) {
    SayOnStderr(Printable(absl::StrFormat("note: %s: for Java's clients, without effect here: %s",
                                          client.settings.file, absl::StrJoin(unknown, ", "))));
  }
  for (auto& [key, value] : rest) (*properties)[key] = std::move(value);
}

}  // namespace quorate
