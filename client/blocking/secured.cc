#include "client/blocking/secured.h"

#include <optional>
#include <utility>
#include <vector>

#include "base/posix/posix_clock.h"
#include "base/posix/posix_event_loop.h"
#include "base/status_macros.h"
#include "security/tls/tls_connection.h"

namespace quorate {
namespace {

// TLS over a stream that its user's thread waits for. All that happens, happens within its Wait.
class TlsStream final : public Connection {
 public:
  // `tls` goes over what it was given, and runs on `loop`.
  TlsStream(std::shared_ptr<const TlsContext> context, std::unique_ptr<BlockingStream> stream,
            TlsConnection::Settled on_settled)
      : peer_(stream->peer()),
        tls_(&loop_, std::move(stream), {.context = std::move(context), .host = peer_.host},
             std::move(on_settled)) {}

  void Start(Handler* handler) override { tls_.Start(handler); }
  void Send(std::vector<OutPiece> pieces) override { tls_.Send(std::move(pieces)); }
  size_t unsent_bytes() const override { return tls_.unsent_bytes(); }
  void PauseReading() override { tls_.PauseReading(); }
  void ResumeReading() override { tls_.ResumeReading(); }
  void Close() override { tls_.Close(); }
  const Endpoint& peer() const override { return peer_; }
  const Endpoint& local() const override { return tls_.local(); }

 private:
  const Endpoint peer_;
  const PosixClock clock_;
  PosixEventLoop loop_{&clock_};  // never runs
  TlsConnection tls_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Connection>> Secured(std::unique_ptr<BlockingStream> stream,
                                                    const ClientSecurity& security) {
  if (!security.uses_tls()) return stream;
  Q_ASSIGN_OR_RETURN(auto context, TlsContext::Make(security.tls()));
  BlockingStream* const below = stream.get();
  std::optional<absl::Status> settled;
  auto connection =
      std::make_unique<TlsStream>(std::move(context), std::move(stream),
                                  [&settled](const absl::Status& status) { settled = status; });
  while (!settled) below->Wait();
  if (!settled->ok()) return *settled;
  return connection;
}

}  // namespace quorate
