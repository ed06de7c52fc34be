// base/network.h
//
// Network: byte streams between nodes and clients. The real one (base/posix) is epoll over TCP,
// the simulated one delays, cuts and resets.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

class EventLoop;
class File;

// Host (name or address literal without brackets) and TCP port (0..65535).
struct Endpoint {
  std::string host;
  int port = 0;
  auto operator<=>(const Endpoint&) const = default;
  std::string ToString() const;  // "host:port", IPv6 hosts in brackets
};

// `length` bytes of `file` from `offset`; sent by sendfile where possible. Whoever truncates
// them away before they are sent has to set `revoked` first (appending behind them is fine).
struct FileSlice {
  std::shared_ptr<const File> file;
  int64_t offset = 0;
  size_t length = 0;
  // May be null. Once it is true, a connection that has yet to send these bytes breaks instead.
  std::shared_ptr<const std::atomic<bool>> revoked = nullptr;

  bool is_revoked() const { return revoked != nullptr && revoked->load(); }
};

using OutPiece = std::variant<SharedBytes, FileSlice>;

// In bytes.
inline size_t SizeOf(const OutPiece& piece) {
  if (const auto* bytes = std::get_if<SharedBytes>(&piece)) return bytes->size();
  return std::get<FileSlice>(piece).length;
}

// What the peer of a connection has proven about itself by a certificate that this end trusts.
struct PeerProof {
  // Subject of the certificate as Java writes it, "CN=alice,O=Acme"; it may be empty.
  std::string subject;
  // Which node of this cluster it is, by a certificate of the cluster's own authority; else
  // kNoNode.
  NodeId node = kNoNode;
  bool has_certificate = false;
};

// A read buffer that another thread may fill.
struct BufferLoan {
  std::shared_ptr<const void> owner;  // keeps `space` alive
  std::span<char> space;              // may be empty
  bool needs_all = false;             // the handler can do nothing before it is full
};

// One end of a stream. Owned by its user and by one loop: every call and callback happens there.
// Destroying it closes the stream at once (unsent bytes are lost) and ends the callbacks; that is
// allowed inside a callback too.
class Connection {
 public:
  // Receives what happens to a connection.
  class Handler {
   public:
    virtual ~Handler() = default;
    // Where the next bytes shall be put; not empty. Must stay valid until OnRead or OnClosed.
    virtual std::span<char> ReadBuffer() = 0;
    // The space that ReadBuffer would return. The handler does not touch it before the next OnRead.
    // Without a loan, bytes that another thread has read are copied.
    virtual BufferLoan LendBuffer() { return {}; }
    // Whether bytes that arrive while a large read is handled should follow in the same turn of the
    // loop. This hint costs a system call, and pays off if each turn wakes another thread.
    virtual bool BatchesReads() const { return false; }
    // `length` (> 0) bytes were put at the start of the last ReadBuffer.
    virtual void OnRead(size_t length) = 0;
    // All bytes given to Send so far have been handed to the kernel.
    virtual void OnDrained() {}
    // The peer has closed its sending side, and all its bytes were read. Returning true keeps the
    // stream open for sending until Close or an error; after false, OnClosed follows with OK.
    virtual bool OnInputEnded() { return false; }
    // The stream ended: OK = orderly end by the peer, else why. Last callback; never called after
    // Close or destruction.
    virtual void OnClosed(const absl::Status& why) = 0;
  };

  virtual ~Connection() = default;

  // Starts delivering to `handler`, which outlives the connection. Call once.
  virtual void Start(Handler* handler) = 0;

  // Queues the pieces behind all earlier ones. Never fails here: a broken stream shows as OnClosed.
  virtual void Send(std::vector<OutPiece> pieces) = 0;

  // Bytes queued and not yet handed to the kernel.
  virtual size_t unsent_bytes() const = 0;

  // Stops and resumes reading (back pressure, throttling). Starts resumed.
  virtual void PauseReading() = 0;
  virtual void ResumeReading() = 0;

  // Closes now; unsent bytes are lost. No callback follows.
  virtual void Close() = 0;
  // The same, but says goodbye: `last` goes out if nothing is unsent and it can be had at once.
  virtual void CloseWith(SharedBytes last) {
    (void)last;
    Close();
  }

  virtual const Endpoint& peer() const = 0;
  virtual const Endpoint& local() const = 0;
  // Known once the handler got its first bytes; until then, and on a stream without certificates,
  // nothing is proven.
  virtual PeerProof proof() const { return {}; }

  // Leaves its loop and its handler; any thread may then pause, attach or destroy it. Returns
  // false, and changes nothing, if that is not possible now. REQUIRES: started, and not inside a
  // callback.
  virtual bool Detach() { return false; }
  // Continues on `loop`, which is of the same kind as the last one. REQUIRES: detached; on `loop`.
  virtual void Attach(EventLoop* /*loop*/, Handler* /*handler*/) {}
};

// Accepts until destroyed.
class Listener {
 public:
  virtual ~Listener() = default;
  // The bound endpoint (with the chosen port when 0 was asked for).
  virtual const Endpoint& local() const = 0;
};

// One per loop.
class Network {
 public:
  virtual ~Network() = default;

  using AcceptHandler = absl::AnyInvocable<void(std::unique_ptr<Connection>)>;
  using ConnectHandler = absl::AnyInvocable<void(absl::StatusOr<std::unique_ptr<Connection>>)>;

  // Listens on `at` (empty host = all interfaces, port 0 = any free one).
  // ERRORS: kAlreadyExists (in use), kInvalidArgument (no such address), kPermissionDenied.
  virtual absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                           AcceptHandler on_accept) = 0;

  // Connects and calls `done` once, later, on the loop.
  // ERRORS to `done`: kUnavailable (refused, unreachable, unknown host), kDeadlineExceeded.
  virtual void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) = 0;
};

}  // namespace quorate
