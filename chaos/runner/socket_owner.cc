#include "chaos/runner/socket_owner.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"

namespace quorate {
namespace {

using std::filesystem::directory_iterator;

// As a descriptor's link reads; empty if the connection is gone. Java reaches IPv4 addresses
// through IPv6 sockets.
std::string SocketOf(int client_port, int proxy_port) {
  constexpr size_t kInodeColumn = 9;
  const std::string local = absl::StrFormat(":%04X", client_port);
  const std::string remote = absl::StrFormat(":%04X", proxy_port);
  for (const char* const table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      if (!absl::StrContains(line, local)) continue;
      const std::vector<std::string> columns = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (columns.size() > kInodeColumn && columns[1].ends_with(local) &&
          columns[2].ends_with(remote) && columns[kInodeColumn] != "0")
        return "socket:[" + columns[kInodeColumn] + "]";
    }
  }
  return "";
}

std::string ServiceOfProcess(pid_t process) {
  const std::string prefix = std::string(kServiceVariable) + "=";
  std::ifstream file(absl::StrFormat("/proc/%d/environ", process), std::ios::binary);
  for (std::string variable; std::getline(file, variable, '\0');) {
    if (variable.starts_with(prefix)) return variable.substr(prefix.size());
  }
  return "";
}

bool HasSocket(const std::filesystem::path& process, const std::string& socket) {
  std::error_code error;
  for (directory_iterator one(process / "fd", error); !error && one != directory_iterator();
       one.increment(error)) {
    std::error_code closed;
    if (std::filesystem::read_symlink(one->path(), closed) == socket) return true;
  }
  return false;
}

}  // namespace

std::string ServiceOfConnection(int client_port, int proxy_port) {
  const std::string socket = SocketOf(client_port, proxy_port);
  if (socket.empty()) return "";
  std::error_code error;
  for (directory_iterator one("/proc", error); !error && one != directory_iterator();
       one.increment(error)) {
    pid_t process = 0;
    if (!absl::SimpleAtoi(one->path().filename().string(), &process)) continue;
    std::string service = ServiceOfProcess(process);
    // A process that sets its title overwrites its environment.
    if (const pid_t leader = getpgid(process); service.empty() && leader > 0 && leader != process)
      service = ServiceOfProcess(leader);
    if (!service.empty() && HasSocket(one->path(), socket)) return service;
  }
  return "";
}

}  // namespace quorate
