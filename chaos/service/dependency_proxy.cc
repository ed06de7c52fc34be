#include "chaos/service/dependency_proxy.h"

#include <utility>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"

namespace quorate::chaos {
namespace {

constexpr size_t kRelayReadBytes = size_t{64} << 10;
constexpr size_t kRelayMaxUnsent = size_t{1} << 20;
constexpr Millis kRelayConnectTimeout{5000};
// Closing while the request still arrives would reset the connection, and the error would be lost.
constexpr Millis kCloseAfterError{200};

}  // namespace

// A client's connection and its counterpart. Each method may end by destroying the relay.
class DependencyProxy::Relay {
 public:
  Relay(DependencyProxy* proxy, uint64_t id, std::string service)
      : proxy_(*proxy), id_(id), service_(std::move(service)) {}

  void Start(std::unique_ptr<Connection> client, std::unique_ptr<Connection> server) {
    client_.connection = std::move(client);
    server_.connection = std::move(server);
    client_.connection->Start(&client_);
    server_.connection->Start(&server_);
  }

 private:
  // One of the two connections.
  struct End final : Connection::Handler {
    explicit End(Relay* relay) : relay(relay) {}
    std::span<char> ReadBuffer() override { return buffer; }
    void OnRead(size_t length) override { relay->OnRead(*this, {buffer.data(), length}); }
    void OnDrained() override { relay->OnDrained(*this); }
    void OnClosed(const absl::Status& /*why*/) override { relay->OnClosed(*this); }

    Relay* const relay;
    std::vector<char> buffer = std::vector<char>(kRelayReadBytes);
    std::unique_ptr<Connection> connection;  // null once it has closed
  };

  End& Other(const End& end) { return &end == &client_ ? server_ : client_; }
  void Destroy() { proxy_.relays_.erase(id_); }

  // Returns whether the bytes may pass.
  bool Admit(const End& from, std::string_view bytes) {
    DependencyDirector& director = *proxy_.env_.director;
    if (!director.IsReachable(proxy_.name_)) return false;
    if (&from == &server_) {
      is_calling_ = false;
      if (is_doomed_) director.OnDoomedResponse();
      return !is_doomed_;
    }
    if (std::exchange(is_calling_, true)) return true;
    const DependencyDirector::Fate fate = director.OnCall({proxy_.name_, service_, bytes});
    is_doomed_ = fate == DependencyDirector::Fate::kDoomed;
    if (fate == DependencyDirector::Fate::kHang) FailFor(director.HangTime());
    return fate != DependencyDirector::Fate::kClose;
  }

  // Returns whether the call has got an error.
  bool MaybeFail(std::string_view bytes) {
    std::string error = proxy_.env_.director->ErrorFor({proxy_.name_, service_, bytes});
    if (error.empty()) return false;
    client_.connection->Send({SharedBytes::FromString(std::move(error))});
    FailFor(kCloseAfterError);
    return true;
  }

  void FailFor(Micros time) {
    has_failed_ = true;
    proxy_.env_.loop->RunAfter(
        time, proxy_.guard_.Wrap([proxy = &proxy_, id = id_] { proxy->relays_.erase(id); }));
  }

  void OnRead(End& from, std::string_view bytes) {
    Connection* const to = Other(from).connection.get();
    if (to == nullptr) return;  // This end only waits until the last bytes for it have left.
    if (has_failed_ || (&from == &client_ && !is_calling_ && MaybeFail(bytes))) return;
    if (!Admit(from, bytes)) return Destroy();
    if (has_failed_) return;
    to->Send({SharedBytes::FromString(std::string(bytes))});
    if (to->unsent_bytes() > kRelayMaxUnsent) from.connection->PauseReading();
  }

  void OnDrained(const End& end) {
    if (Other(end).connection == nullptr) return Destroy();
    Other(end).connection->ResumeReading();
  }

  void OnClosed(End& end) {
    end.connection.reset();
    if (std::exchange(is_doomed_, false)) proxy_.env_.director->OnDoomedResponse();
    const Connection* const other = Other(end).connection.get();
    if (other == nullptr || other->unsent_bytes() == 0) Destroy();
  }

  DependencyProxy& proxy_;
  const uint64_t id_;
  const std::string service_;
  End client_{this};
  End server_{this};
  bool is_calling_ = false;  // the client has sent the last bytes
  bool is_doomed_ = false;
  bool has_failed_ = false;  // Nothing passes any more.
};

DependencyProxy::DependencyProxy(Env env, std::string name, Endpoint target)
    : env_(std::move(env)), name_(std::move(name)), target_(std::move(target)) {}

DependencyProxy::~DependencyProxy() = default;

absl::Status DependencyProxy::Start() {
  QCHECK(listener_ == nullptr);
  Q_ASSIGN_OR_RETURN(
      listener_, env_.network->Listen({"127.0.0.1", 0}, [this](std::unique_ptr<Connection> one) {
        Accept(std::move(one));
      }));
  return absl::OkStatus();
}

void DependencyProxy::Accept(std::unique_ptr<Connection> client) {
  env_.loop->AssertOnLoop();
  if (!env_.director->IsReachable(name_)) return;
  std::string service = env_.service_of ? env_.service_of(client->peer().port, local().port) : "";
  env_.network->Connect(
      target_, kRelayConnectTimeout,
      guard_.Wrap([this, client = std::move(client), service = std::move(service)](
                      absl::StatusOr<std::unique_ptr<Connection>> server) mutable {
        connect_error_ = server.status();
        if (!server.ok()) return;
        const uint64_t id = ++last_relay_;
        relays_[id] = std::make_unique<Relay>(this, id, std::move(service));
        relays_[id]->Start(std::move(client), *std::move(server));
      }));
}

}  // namespace quorate::chaos
