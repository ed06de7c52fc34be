// tests/bench/raw_socket.h
//
// RawSocket is a loopback connection of raw_load, with or without TLS. It verifies no certificate.
//
// Thread-compatible.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>
#include <string_view>

struct ssl_st;

namespace quorate::bench {

// Ends the program with `what` unless `ok`.
void Require(bool ok, const char* what);

// Every error ends the program. Copies share the connection, which lasts as long as the program.
class RawSocket {
 public:
  enum class Mode { kBlocking, kNonBlocking };

  RawSocket() = default;
  RawSocket(const std::string& port, bool uses_tls, Mode mode);

  // Both return the bytes moved: all of them in blocking mode, and otherwise possibly 0.
  size_t Send(std::string_view bytes) const;
  size_t Receive(std::span<char> buffer) const;

  int fd() const { return fd_; }

 private:
  int fd_ = -1;
  ssl_st* tls_ = nullptr;
};

}  // namespace quorate::bench
