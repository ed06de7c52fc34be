#include "tests/bench/raw_socket.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>

namespace quorate::bench {
namespace {

int ConnectTo(const std::string& port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<uint16_t>(std::stoi(port)));
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  // Where BBR is the default it paces the packets on loopback too, and the server waits for them.
  constexpr std::string_view kUnpaced = "reno";
  setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, kUnpaced.data(), kUnpaced.size());
  Require(connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0, "no leader");
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  return fd;
}

size_t Moved(ssize_t result) {
  Require(result > 0 || (result < 0 && errno == EAGAIN), "a leader has closed its connection");
  return result > 0 ? static_cast<size_t>(result) : 0;
}

}  // namespace

void Require(bool ok, const char* what) {
  if (ok) return;
  std::fprintf(stderr, "raw_load: %s\n", what);
  std::exit(1);
}

RawSocket::RawSocket(const std::string& port, bool uses_tls, Mode mode) : fd_(ConnectTo(port)) {
  if (uses_tls) {
    tls_ = SSL_new(SSL_CTX_new(TLS_client_method()));
    SSL_set_fd(tls_, fd_);
    Require(SSL_connect(tls_) == 1, "the TLS handshake failed");
    if (mode == Mode::kNonBlocking) SSL_set_mode(tls_, SSL_MODE_ENABLE_PARTIAL_WRITE);
  }
  if (mode == Mode::kNonBlocking) fcntl(fd_, F_SETFL, O_NONBLOCK);
}

size_t RawSocket::Send(std::string_view bytes) const {
  if (tls_ == nullptr) return Moved(send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL));
  return Moved(SSL_write(tls_, bytes.data(), static_cast<int>(bytes.size())));
}

size_t RawSocket::Receive(std::span<char> buffer) const {
  if (tls_ == nullptr) return Moved(recv(fd_, buffer.data(), buffer.size(), MSG_WAITALL));
  size_t filled = 0;
  for (size_t got = 1; got > 0 && filled < buffer.size(); filled += got)
    got = Moved(SSL_read(tls_, &buffer[filled], static_cast<int>(buffer.size() - filled)));
  return filled;
}

}  // namespace quorate::bench
