#include "base/posix/first_byte_listener.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>

#include "base/event_loop.h"
#include "base/posix/posix_connection.h"
#include "base/posix/posix_listener.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr Millis kPatience{10'000};

}  // namespace

// One connection until its first byte.
class FirstByteListener::Guest final : private FdHandler {
 public:
  Guest(FirstByteListener* host, uint64_t id, int socket) : host_(host), id_(id), socket_(socket) {
    watched_ = host_->loop_->Watch(socket_, EPOLLIN, this) == 0;
    const Micros patience = watched_ ? Micros(kPatience) : Micros(0);
    timer_ = host_->loop_->RunAfter(patience, [this] { host_->guests_.erase(id_); });
  }
  ~Guest() {
    host_->loop_->Cancel(timer_);
    if (watched_) host_->loop_->Unwatch(socket_, this);
    if (socket_ >= 0) close(socket_);
  }

 private:
  void OnEvents(uint32_t) override {
    char first = 0;
    const ssize_t seen = recv(socket_, &first, 1, MSG_PEEK);
    if (seen < 0 && (errno == EAGAIN || errno == EINTR)) return;
    FirstByteListener* const host = host_;
    host->loop_->Unwatch(socket_, this);
    watched_ = false;
    const int socket = seen == 1 ? std::exchange(socket_, -1) : -1;
    host->guests_.erase(id_);  // *this is gone
    if (socket >= 0) host->take_(socket, first);
  }

  FirstByteListener* const host_;
  const uint64_t id_;
  int socket_;  // -1: handed over
  bool watched_ = false;
  TimerId timer_ = TimerId::kNone;
};

FirstByteListener::FirstByteListener(PosixEventLoop* loop, Take take)
    : loop_(loop), take_(std::move(take)) {}

FirstByteListener::~FirstByteListener() = default;

absl::StatusOr<std::unique_ptr<FirstByteListener>> FirstByteListener::Make(PosixEventLoop* loop,
                                                                           const Endpoint& at,
                                                                           Take take,
                                                                           DescriptorShare* share) {
  std::unique_ptr<FirstByteListener> made(new FirstByteListener(loop, std::move(take)));
  Q_ASSIGN_OR_RETURN(
      made->listener_,
      PosixListener::Make(loop, at, [host = made.get(), share](int socket, const auto&) {
        if (share == nullptr || share->Admit(socket, host->loop_->Now()))
          return host->Welcome(socket);
        close(socket);
      }));
  return made;
}

void FirstByteListener::Welcome(int socket) {
  const int on = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  const uint64_t id = ++last_guest_;
  guests_[id] = std::make_unique<Guest>(this, id, socket);
}

std::unique_ptr<Connection> AdoptSocket(PosixEventLoop* loop, int socket) {
  return std::make_unique<PosixConnection>(loop, socket, Endpoint(), Endpoint());
}

}  // namespace quorate
