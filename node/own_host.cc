#include "node/own_host.h"

#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <memory>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

OwnHost WithoutName(const std::string& why) {
  for (const std::string& address : InterfaceAddresses()) {
    if (address.find(':') == std::string::npos) return {address, why};
  }
  return {"localhost", why + " and there is no network: only this machine finds it"};
}

}  // namespace

std::vector<std::string> InterfaceAddresses() {
  std::vector<std::string> addresses;
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) return addresses;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  for (const ifaddrs* at = first; at != nullptr; at = at->ifa_next) {
    if (at->ifa_addr == nullptr || (at->ifa_flags & IFF_UP) == 0) continue;
    char text[NI_MAXHOST] = "";
    if ((at->ifa_flags & IFF_LOOPBACK) == 0 &&
        getnameinfo(at->ifa_addr, sizeof(sockaddr_in6), text, sizeof(text), nullptr, 0,
                    NI_NUMERICHOST) == 0 &&
        std::strchr(text, '%') == nullptr)  // not link-local
      addresses.emplace_back(text);
  }
  return addresses;
}

OwnHost LookUpOwnHost() {
  char name[HOST_NAME_MAX + 1] = "";
  if (gethostname(name, sizeof(name)) != 0 || name[0] == '\0') {
    return WithoutName("this machine has no name");
  }
  addrinfo hints{};
  hints.ai_flags = AI_CANONNAME;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(name, nullptr, &hints, &found); error != 0) {
    return WithoutName(absl::StrFormat("this machine's name, %s, does not resolve (%s)", name,
                                       gai_strerror(error)));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, freeaddrinfo);
  const std::string full = found->ai_canonname == nullptr ? name : found->ai_canonname;
  // Some machines are "localhost" to themselves; to others that is another machine.
  return {full.starts_with("localhost") ? std::string(name) : full, ""};
}

absl::StatusOr<ServerConfig> LoadNodeConfig(FileSystem& files, const std::string& path,
                                            const std::vector<std::string>& overrides,
                                            std::vector<std::string>* warnings) {
  Q_ASSIGN_OR_RETURN(ServerConfig config,
                     LoadServerConfig(NodeSettings(), files, path, overrides, warnings));
  NameOwnHost(&config, LookUpOwnHost, warnings);
  return config;
}

}  // namespace quorate
