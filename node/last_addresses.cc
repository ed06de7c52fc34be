#include "node/last_addresses.h"

#include <arpa/inet.h>

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

bool IsIpAddress(const std::string& host) {
  in6_addr parsed = {};
  return inet_pton(AF_INET, host.c_str(), &parsed) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &parsed) == 1;
}

}  // namespace

bool UpdateLastAddresses(FileSystem& files, const ServerConfig& config,
                         const std::vector<std::string>& interfaces) {
  std::set<std::string> now;
  for (const ListenerConfig& listener : config.client_listeners) {
    if (IsIpAddress(listener.advertised.host) || !IsOpenHost(listener.advertised.host)) continue;
    if (IsAnyHost(listener.bind.host) || !IsIpAddress(listener.bind.host)) {
      now.insert(interfaces.begin(), interfaces.end());
    } else {
      now.insert(listener.bind.host);
    }
  }
  if (now.empty()) return false;
  const std::string path = config.metadata_log_dir + "/.addresses";
  const std::string stored = files.ReadFile(path).value_or("");
  const std::set<std::string> before = absl::StrSplit(stored, '\n', absl::SkipEmpty());
  if (before != now) {
    IgnoreError(files.WriteFileAtomically(path, absl::StrJoin(now, "\n") + "\n"),
                "the next start only gets its leaderships back later");
  }
  return before.empty() || !std::ranges::includes(now, before);
}

}  // namespace quorate
