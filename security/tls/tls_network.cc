#include "security/tls/tls_network.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {

TlsNetwork::TlsNetwork(EventLoop* loop, Network* under, Options options)
    : loop_(loop), under_(under), options_(std::move(options)) {}

TlsNetwork::~TlsNetwork() {
  guard_.Close();
  for (auto& [id, attempt] : attempts_) loop_->Cancel(attempt.timer);
}

absl::StatusOr<std::unique_ptr<Listener>> TlsNetwork::Listen(const Endpoint& at,
                                                             AcceptHandler on_accept) {
  QCHECK(options_.server != nullptr);
  return under_->Listen(at, [loop = loop_, options = options_, on_accept = std::move(on_accept)](
                                std::unique_ptr<Connection> stream) mutable {
    on_accept(std::make_unique<TlsConnection>(
        loop, std::move(stream),
        TlsConnection::Options{options.server->Get(), "", options.handshakes, options.or_plain,
                               options.reverifies ? options.server : nullptr}));
  });
}

void TlsNetwork::Connect(const Endpoint& to, Micros timeout, ConnectHandler done) {
  QCHECK(options_.client != nullptr);
  under_->Connect(to, timeout,
                  guard_.Wrap([this, to, until = loop_->Now() + timeout, done = std::move(done)](
                                  absl::StatusOr<std::unique_ptr<Connection>> stream) mutable {
                    if (!stream.ok()) return done(stream.status());
                    Shake(to, until, *std::move(stream), std::move(done));
                  }));
}

void TlsNetwork::Shake(const Endpoint& to, MonoTime until, std::unique_ptr<Connection> under,
                       ConnectHandler done) {
  const uint64_t id = ++last_attempt_;
  Attempt& attempt = attempts_[id];
  attempt.to = to;
  attempt.until = until;
  attempt.done = std::move(done);
  attempt.timer = loop_->RunAt(until, [this, id, to] {
    Finish(id, absl::DeadlineExceededError(
                   absl::StrFormat("connect to %s: TLS was not agreed on in time", to.ToString())));
  });
  attempt.connection = std::make_unique<TlsConnection>(
      loop_, std::move(under),
      TlsConnection::Options{options_.client->Get(), to.host, options_.handshakes, false},
      [this, id](const absl::Status& outcome) { Finish(id, outcome); });
}

void TlsNetwork::Finish(uint64_t id, const absl::Status& outcome) {
  const auto found = attempts_.find(id);
  QCHECK(found != attempts_.end());
  // The connection may be calling: it is given away or destroyed behind the caller's back.
  Attempt attempt = std::move(found->second);
  attempts_.erase(found);
  loop_->Cancel(attempt.timer);
  if (!outcome.ok()) {
    const Micros left = attempt.until - loop_->Now();
    if (!options_.or_plain || left <= Micros(0)) return attempt.done(outcome);
    return under_->Connect(attempt.to, left, guard_.Wrap(std::move(attempt.done)));
  }
  attempt.done(std::unique_ptr<Connection>(std::move(attempt.connection)));
}

}  // namespace quorate
