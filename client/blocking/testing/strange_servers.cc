#include "client/blocking/testing/strange_servers.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>

#include "base/check.h"

namespace quorate {

Door::Door(Kind kind, int port) : descriptor_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  QCHECK_GE(descriptor_, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  auto* const at = reinterpret_cast<sockaddr*>(&address);
  QCHECK_EQ(bind(descriptor_, at, size), 0);
  QCHECK_EQ(getsockname(descriptor_, at, &size), 0);
  if (kind == Kind::kSilent) QCHECK_EQ(listen(descriptor_, 16), 0);
  endpoint_ = {"127.0.0.1", ntohs(address.sin_port)};
}

Door::~Door() { close(descriptor_); }

SayingServer::SayingServer(std::string words) : words_(std::move(words)) {
  thread_.Run([this] { Serve(); });
}

SayingServer::~SayingServer() { shutdown(door_.descriptor(), SHUT_RDWR); }

void SayingServer::Serve() {
  while (true) {
    const int visitor = accept(door_.descriptor(), nullptr, nullptr);
    if (visitor < 0) return;
    char heard[4096];
    if (recv(visitor, heard, sizeof(heard), 0) > 0) {
      QCHECK_EQ(send(visitor, words_.data(), words_.size(), MSG_NOSIGNAL),
                static_cast<ssize_t>(words_.size()));
      // A close before all was heard would take the words back.
      shutdown(visitor, SHUT_WR);
      while (recv(visitor, heard, sizeof(heard), 0) > 0) {
      }
    }
    close(visitor);
  }
}

}  // namespace quorate
