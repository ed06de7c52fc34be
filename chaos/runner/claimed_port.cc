#include "chaos/runner/claimed_port.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <string>

#include "absl/status/status.h"
#include "base/posix/posix_random.h"

namespace quorate {
namespace {

constexpr int kFirstClaimedPort = 14'000;
constexpr int kClaimedPorts = 5'000;
constexpr int kMaxClaimAttempts = 1000;

// Returns the socket, or -1.
template <typename Address>
int BindTo(int family, const Address& address) {
  const int descriptor = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return -1;
  if (bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0)
    return descriptor;
  close(descriptor);
  return -1;
}

bool IsPortFree(int port) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  const int descriptor = BindTo(AF_INET, address);
  return descriptor >= 0 && close(descriptor) == 0;
}

}  // namespace

absl::StatusOr<std::unique_ptr<ClaimedPort>> ClaimedPort::Claim() {
  PosixRandom random;
  for (int attempt = 0; attempt < kMaxClaimAttempts; ++attempt) {
    const int port = kFirstClaimedPort + static_cast<int>(random.Below(kClaimedPorts));
    sockaddr_un name = {};
    name.sun_family = AF_UNIX;
    ("quorate-chaos-port-" + std::to_string(port))
        .copy(&name.sun_path[1], sizeof(name.sun_path) - 1);
    const int claim = BindTo(AF_UNIX, name);
    if (claim < 0) continue;
    std::unique_ptr<ClaimedPort> claimed(new ClaimedPort(port, claim));
    if (IsPortFree(port)) return claimed;
  }
  return absl::ResourceExhaustedError("no free port was found for {port}");
}

ClaimedPort::~ClaimedPort() { close(claim_); }

}  // namespace quorate
