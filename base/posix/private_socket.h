// base/posix/private_socket.h
//
// One request and one response over a Unix socket that only its owner can open. Each is a single
// message of at most 64 KB. The path may be longer than a socket address.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace quorate {

// The server's side, for a thread that polls between other work. Thread-compatible.
class PrivateSocket {
 public:
  // Replaces a file at `path`. REQUIRES: other users cannot write to its directory.
  // ERRORS: as FileError.
  static absl::StatusOr<std::unique_ptr<PrivateSocket>> Listen(const std::string& path);
  // Removes the file.
  ~PrivateSocket();
  PrivateSocket(const PrivateSocket&) = delete;
  PrivateSocket& operator=(const PrivateSocket&) = delete;

  // Responds to the clients that are waiting. A request whose client has gone is dropped.
  // BLOCKS: at most a second for each client that connects and sends nothing.
  void Serve(absl::FunctionRef<std::string(const std::string& request)> respond) const;

 private:
  PrivateSocket(int descriptor, std::string path)
      : descriptor_(descriptor), path_(std::move(path)) {}

  const int descriptor_;
  const std::string path_;
};

// Returns the response. REQUIRES: `request` is not empty. BLOCKS.
// ERRORS: kNotFound if no process listens; kDeadlineExceeded; as FileError.
absl::StatusOr<std::string> CallPrivateSocket(const std::string& path, const std::string& request,
                                              int timeout_ms);

}  // namespace quorate
