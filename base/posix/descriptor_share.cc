#include "base/posix/descriptor_share.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/check.h"
#include "base/posix/posix_listener.h"

namespace quorate {
namespace {

// A sweep of more sockets is followed by a pause, which leaves the loop most of its time.
constexpr int64_t kSocketsOfCheapSweep = 256;
constexpr Micros kPausePerSocket{10};

// 0 if `fd` is no socket. It may be a file on a hanging disk by now, so fstat comes second.
uint64_t SocketInode(int fd) {
  int type = 0;
  socklen_t length = sizeof(type);
  struct stat status = {};
  if (getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &length) != 0 || fstat(fd, &status) != 0) return 0;
  return status.st_ino;
}

// The time since bytes last arrived. A local socket counts as silent for its whole `age`.
Micros SilenceOf(int fd, Micros age) {
  tcp_info state{};
  socklen_t length = sizeof(state);
  if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &state, &length) != 0) return age;
  return std::min<Micros>(age, Millis(state.tcpi_last_data_recv));
}

}  // namespace

bool DescriptorShare::Admit(int socket, MonoTime now) {
  if (!policy_.max_sockets) return true;
  const size_t limit = policy_.max_sockets();
  sockets_.erase(socket);
  if (sockets_.size() >= limit && now >= next_sweep_) Sweep(now);
  if (sockets_.size() >= limit) {
    LOG_EVERY_T(WARNING, 10) << "the listener on " << LocalAddress(socket).ToEndpoint().ToString()
                             << " has used its share of the open files, " << limit
                             << " connections";
    // If the limit was lowered, several sockets have to go.
    size_t excess = sockets_.size() < limit + kMaxClosing ? 1 : sockets_.size() - limit;
    while (excess > 0 && ShutDownMostSilent(now)) --excess;
    if (excess > 0 || sockets_.size() >= limit + kMaxClosing) return false;
  }
  sockets_[socket] = {SocketInode(socket), now};
  QCHECK_LE(sockets_.size(), limit + kMaxClosing);
  return true;
}

void DescriptorShare::Sweep(MonoTime now) {
  std::erase_if(sockets_,
                [](const auto& one) { return SocketInode(one.first) != one.second.inode; });
  silent_.clear();
  for (const auto& [fd, socket] : sockets_) {
    if (socket.is_shut_down || now - socket.accepted < policy_.min_silence) continue;
    silent_.emplace_back(SilenceOf(fd, now - socket.accepted), fd);
  }
  std::ranges::sort(silent_);
  next_sweep_ =
      now + kPausePerSocket * std::max<int64_t>(std::ssize(sockets_) - kSocketsOfCheapSweep, 0);
}

bool DescriptorShare::ShutDownMostSilent(MonoTime now) {
  while (!silent_.empty() && silent_.back().first >= policy_.min_silence) {
    const auto found = sockets_.find(silent_.back().second);
    silent_.pop_back();
    if (found == sockets_.end() || SocketInode(found->first) != found->second.inode) continue;
    // The owner may close the descriptor at any time, but a duplicate keeps naming one socket.
    const int held = fcntl(found->first, F_DUPFD_CLOEXEC, 0);
    if (held < 0) continue;
    Socket& socket = found->second;
    socket.is_shut_down = SocketInode(held) == socket.inode &&
                          SilenceOf(held, now - socket.accepted) >= policy_.min_silence;
    if (socket.is_shut_down) shutdown(held, SHUT_RDWR);
    close(held);
    if (socket.is_shut_down) return true;
  }
  return false;
}

}  // namespace quorate
