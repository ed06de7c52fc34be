#include "base/posix/private_socket.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>

#include "absl/cleanup/cleanup.h"
#include "base/check.h"
#include "base/posix/posix_error.h"

namespace quorate {
namespace {

constexpr size_t kPrivateMessageBytesMax = size_t{64} << 10;
constexpr int kPrivateRequestTimeoutMs = 1000;
constexpr int kPrivateBacklog = 16;

// Binds or connects, through a descriptor of the directory, because an address has room for only
// 107 characters. Returns errno, or 0.
int AttachToPath(int socket, const std::string& path,
                 int (*attach)(int, const sockaddr*, socklen_t)) {
  const size_t slash = path.rfind('/');
  QCHECK(slash != std::string::npos);
  const int directory = open(path.substr(0, slash + 1).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return errno;
  const absl::Cleanup close_directory = [directory] { close(directory); };
  const std::string name = "/proc/self/fd/" + std::to_string(directory) + path.substr(slash);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (name.size() >= sizeof(address.sun_path)) return ENAMETOOLONG;
  name.copy(address.sun_path, name.size());
  return attach(socket, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0 ? 0 : errno;
}

// Returns nothing after the timeout, or if the peer has closed the socket.
std::string ReceivePrivateMessage(int socket, int timeout_ms) {
  pollfd entry{socket, POLLIN, 0};
  if (poll(&entry, 1, timeout_ms) != 1) return "";
  std::string message(kPrivateMessageBytesMax, '\0');
  const ssize_t length = recv(socket, message.data(), message.size(), MSG_DONTWAIT);
  message.resize(length > 0 ? static_cast<size_t>(length) : 0);
  return message;
}

bool HasHungUp(int socket) {
  pollfd entry{socket, 0, 0};
  return poll(&entry, 1, 0) == 1;
}

}  // namespace

absl::StatusOr<std::unique_ptr<PrivateSocket>> PrivateSocket::Listen(const std::string& path) {
  const int descriptor = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return FileError(errno, "socket", path);
  std::unique_ptr<PrivateSocket> server(new PrivateSocket(descriptor, path));
  unlink(path.c_str());
  if (const int error = AttachToPath(descriptor, path, bind); error != 0) {
    return FileError(error, "bind", path);
  }
  // No client can connect before listen, so none gets in with the wider mode.
  if (chmod(path.c_str(), S_IRUSR | S_IWUSR) != 0) return FileError(errno, "chmod", path);
  if (listen(descriptor, kPrivateBacklog) != 0) return FileError(errno, "listen", path);
  return server;
}

PrivateSocket::~PrivateSocket() {
  unlink(path_.c_str());
  close(descriptor_);
}

void PrivateSocket::Serve(absl::FunctionRef<std::string(const std::string&)> respond) const {
  for (int i = 0; i < kPrivateBacklog; ++i) {
    const int client = accept4(descriptor_, nullptr, nullptr, SOCK_CLOEXEC);
    if (client < 0) return;
    const std::string request = ReceivePrivateMessage(client, kPrivateRequestTimeoutMs);
    if (!request.empty() && !HasHungUp(client)) {
      const std::string response = respond(request);
      send(client, response.data(), response.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    }
    close(client);
  }
}

absl::StatusOr<std::string> CallPrivateSocket(const std::string& path, const std::string& request,
                                              int timeout_ms) {
  QCHECK(!request.empty());
  const int descriptor = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return FileError(errno, "socket", path);
  const absl::Cleanup close_socket = [descriptor] { close(descriptor); };
  const int error = AttachToPath(descriptor, path, connect);
  if (error == ECONNREFUSED || error == ENOENT) {
    return absl::NotFoundError(path + ": no process listens");
  }
  if (error == EAGAIN) return absl::DeadlineExceededError(path + ": too many clients are waiting");
  if (error != 0) return FileError(error, "connect", path);
  if (send(descriptor, request.data(), request.size(), MSG_NOSIGNAL) < 0) {
    return FileError(errno, "send", path);
  }
  std::string response = ReceivePrivateMessage(descriptor, timeout_ms);
  if (response.empty()) return absl::DeadlineExceededError(path + ": no response");
  return response;
}

}  // namespace quorate
