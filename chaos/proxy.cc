#include "chaos/proxy.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/guard.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "broker/net/kafka_listener.h"
#include "chaos/client_login.h"
#include "chaos/director.h"
#include "chaos/message_parts.h"
#include "chaos/proxied_request.h"
#include "chaos/upstream.h"
#include "proto/kafka/header.h"
#include "proto/kafka/message_tree.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::Tree;

constexpr size_t kMemoryBytes = 512 << 20;
constexpr Micros kLookPatience = std::chrono::seconds(1);
constexpr Micros kLookPause = std::chrono::milliseconds(20);
// Clients that see a connection end do not read the refusal of their login that came before.
constexpr Micros kTimeToReadRefusal = std::chrono::milliseconds(500);
// An older address that was silent refuses connections.
constexpr size_t kMaxOldDoors = 100;
// Begins the principal of a connection whose client has shown a certificate.
constexpr char kByCertificate[] = "certificate ";

// A client that waits for its answer.
struct Waiter {
  Responder responder;
  uint64_t number = 0;  // ProxiedRequest::number
};

ListenerOptions OptionsOfDoor(int32_t broker, Endpoint bind) {
  return {.name = broker == kAllNodes ? "front" : absl::StrFormat("broker %d", broker),
          .bind = std::move(bind),
          .limits = {},
          .principal_of = [](const std::string& subject) { return kByCertificate + subject; }};
}

}  // namespace

// One address for clients, and the broker behind it.
class ChaosProxy::Door final : public FrameHandler {
 public:
  // The front door has kAllNodes as its `broker`.
  Door(ChaosProxy* proxy, int32_t broker, std::vector<Endpoint> brokers, int port)
      : proxy_(proxy),
        broker_(broker),
        brokers_(std::move(brokers)),
        listener_(proxy->loop_, proxy->network_,
                  OptionsOfDoor(broker, {proxy->options_.listen.host, port}), &proxy->memory_,
                  this) {}

  absl::Status Start() {
    Q_RETURN_IF_ERROR(listener_.Start());
    listener_.Serve();
    UpdateOpen();
    return absl::OkStatus();
  }
  const Endpoint& local() const { return listener_.local(); }
  // Where the broker is from now on.
  void MoveTo(const Endpoint& broker) { brokers_ = {broker}; }
  // The broker never serves new connections here again.
  void Retire(OldAddress fate) {
    fate_ = fate;
    UpdateOpen();
  }
  // Opens or shuts it, as the broker's port, an outage and its fate demand.
  void UpdateOpen();

  // FrameHandler
  uint64_t NewConnectionId() override { return ++proxy_->last_connection_; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override;
  void OnConnectionClosed(const ConnectionInfo& connection) override {
    sessions_.erase(connection.id);
    unanswered_.erase(connection.id);
    proxy_->witness_.OnConnectionEnd(connection.id);
  }

 private:
  // A client's connection.
  struct Session {
    uint64_t id = 0;
    std::unique_ptr<Upstream> upstream;
    ClientLogin login;
    std::optional<std::string> service;  // known from its first request on
    bool silent = false;                 // no answer leaves any more
    std::vector<Responder> held;         // of a silent one
  };
  using Finish = absl::AnyInvocable<void(SharedBytes answer, Waiter to)>;

  // The door is shut while the broker refuses connections, as a dead one's port is.
  void LookReframed();
  Micros Remaining(BrokerHolds::Kind kind) const {
    return proxy_->holds_.Remaining(broker_, kind, proxy_->loop_->Now());
  }
  // For how long the response to a write waits for a lingering follower.
  Micros ReplicationDelay(const ProxiedRequest& request) const;
  Session& SessionOf(uint64_t connection);
  void HandleUpstreamEnd(uint64_t connection, const absl::Status& why);
  // ERRORS: kPermissionDenied: the client relies on its certificate.
  absl::Status Admit(const ConnectionInfo& connection, Session& session, ProxiedRequest* request);
  std::optional<Rule> Judge(const ProxiedRequest& request, uint64_t connection,
                            std::optional<Tree>* body);
  // What a director's rule makes of the broker's answer.
  void BreakAnswer(const kafka::RequestHeader& header, const Rule& rule, const SharedBytes& answer,
                   Waiter to);
  void Pass(Session& session, const ProxiedRequest& request, std::vector<OutPiece> frame,
            Micros delay, Waiter to, Finish finish);
  void Break(Session& session, const ProxiedRequest& request, const Rule& rule, Tree body,
             Waiter to);
  void GiveError(Session& session, const ProxiedRequest& request, const Rule& rule, Tree body,
                 Waiter to);
  void FallSilent(uint64_t connection, Waiter to);

  void Answer(const SharedBytes& frame, Waiter to) {
    if (to.number != 0) proxy_->witness_.OnAnswer(to.number, frame);
    to.responder.Reply(Framed(frame));
  }
  // Answer, as what Pass does last.
  Finish Answering(Micros delay = Micros(0)) {
    return [this, delay](SharedBytes frame, Waiter to) {
      if (delay <= Micros(0)) return Answer(frame, std::move(to));
      proxy_->loop_->RunAfter(
          delay, guard_.Wrap([this, frame = std::move(frame), to = std::move(to)]() mutable {
            Answer(frame, std::move(to));
          }));
    };
  }

  ChaosProxy* const proxy_;
  const int32_t broker_;
  std::vector<Endpoint> brokers_;
  std::map<uint64_t, Session> sessions_;  // by connection
  // The requests on connections to a silent old address, which have no session.
  std::map<uint64_t, std::vector<Responder>> unanswered_;
  KafkaListener listener_;
  OldAddress fate_ = OldAddress::kKept;
  bool is_broker_up_ = true;
  bool open_ = true;
  bool looking_ = false;
  Guard guard_;
};

void ChaosProxy::Door::LookReframed() {
  // Behind the front door there are others.
  if (brokers_.size() != 1 || std::exchange(looking_, true)) return;
  proxy_->network_->Connect(
      brokers_[0], kLookPatience,
      guard_.Wrap([this](const absl::StatusOr<std::unique_ptr<Connection>>& stream) {
        looking_ = false;
        is_broker_up_ = !absl::IsUnavailable(stream.status());
        UpdateOpen();
        if (is_broker_up_ || fate_ != OldAddress::kKept) return;
        proxy_->loop_->RunAfter(kLookPause, guard_.Wrap([this] { LookReframed(); }));
      }));
}

void ChaosProxy::Door::UpdateOpen() {
  const Micros outage = Remaining(BrokerHolds::Kind::kUnreachable);
  const bool open = fate_ == OldAddress::kKept ? is_broker_up_ && outage == Micros(0)
                                               : fate_ == OldAddress::kSilent;
  const auto update_after = [this](Micros time) {
    proxy_->loop_->RunAfter(time, guard_.Wrap([this] { UpdateOpen(); }));
  };
  if (outage > Micros(0)) {
    std::vector<uint64_t> connections;
    for (const auto& [id, session] : sessions_) connections.push_back(id);
    for (const uint64_t id : connections)
      listener_.CloseConnection(id, absl::CancelledError("an outage"));
    update_after(outage);
  }
  if (std::exchange(open_, open) == open) return;
  if (!open) return listener_.StopAccepting();
  const absl::Status status = listener_.Start();
  if (status.ok()) return;
  LOG(ERROR) << "cannot reopen the proxy listener for a broker that is back: " << status;
  open_ = false;
  update_after(kLookPause);
}

Micros ChaosProxy::Door::ReplicationDelay(const ProxiedRequest& request) const {
  const MonoTime now = proxy_->loop_->Now();
  if (!request.awaits_replicas || !proxy_->lingering_.IsAnyLingering(now)) return Micros(0);
  kafka::Reader in(request.body);
  const absl::StatusOr<Tree> tree = DecodeRequest(in, request.api(), request.version());
  if (!tree.ok()) return Micros(0);
  const Call call =
      CallOf(request.api(), request.version(), *tree, proxy_->addresses_.topic_names());
  MonoTime time = now;
  for (const Call::Part& part : call.parts)
    time = std::max(time, proxy_->lingering_.AcknowledgementTime({part.topic, part.partition}));
  return time - now;
}

ChaosProxy::Door::Session& ChaosProxy::Door::SessionOf(uint64_t connection) {
  Session& session = sessions_[connection];
  if (session.upstream == nullptr) {
    session.id = connection;
    session.upstream = std::make_unique<Upstream>(
        proxy_->loop_, proxy_->network_, brokers_,
        [this, connection](const absl::Status& why) { HandleUpstreamEnd(connection, why); });
  }
  return session;
}

void ChaosProxy::Door::HandleUpstreamEnd(uint64_t connection, const absl::Status& why) {
  // A broker whose certificate is not trusted, or that asks for one: clients cannot see that.
  if (absl::IsInvalidArgument(why) || absl::IsDataLoss(why)) {
    proxy_->NoteRefusal("between proxy and broker: " + std::string(why.message()));
  }
  if (sessions_.at(connection).login.refused()) {
    proxy_->loop_->RunAfter(kTimeToReadRefusal, guard_.Wrap([this, connection, why] {
      listener_.CloseConnection(connection, why);
    }));
    return;
  }
  listener_.CloseConnection(connection, why);
  LookReframed();
}

absl::Status ChaosProxy::Door::Admit(const ConnectionInfo& connection, Session& session,
                                     ProxiedRequest* request) {
  // Clients try ApiVersions in versions that nobody can read yet.
  if (!request->readable()) return absl::OkStatus();
  session.login.OnRequest(request->header, request->body);
  const bool greets = request->api() == ApiKey::kApiVersions && !session.login.begun();
  request->of_login = IsLoginApi(request->api()) || (greets && proxy_->options_.asks_for_login);
  // After a login the user is that of the login, whatever certificate the client has besides.
  if (greets || session.login.begun() || !connection.principal.starts_with(kByCertificate)) {
    return absl::OkStatus();
  }
  const std::string why = absl::StrFormat("%s: %s", connection.principal, kCertificateEnds);
  proxy_->NoteRefusal(why);
  return absl::PermissionDeniedError(why);
}

void ChaosProxy::Door::HandleFrame(std::shared_ptr<const ConnectionInfo> connection,
                                   SharedBytes frame, Responder responder) {
  using enum BrokerHolds::Kind;
  if (fate_ == OldAddress::kSilent && !sessions_.contains(connection->id))
    return unanswered_[connection->id].push_back(std::move(responder));
  if (Remaining(kUnreachable) > Micros(0))
    return responder.Close(absl::CancelledError("an outage"));
  Session& session = SessionOf(connection->id);
  if (session.silent) return session.held.push_back(std::move(responder));
  if (proxy_->names_services_ && !session.service) {
    session.service = proxy_->options_.service_of(connection->peer.port, local().port);
    proxy_->witness_.OnService(connection->id, *session.service);
  }
  ProxiedRequest request =
      session.login.TakeBareToken()
          ? UnreadRequest(std::move(frame))
          : ReadRequest(std::move(frame), proxy_->options_.director != nullptr);
  if (const absl::Status admitted = Admit(*connection, session, &request); !admitted.ok()) {
    return responder.Close(admitted);
  }
  if (Remaining(kOnlyLookups) > Micros(0) && !IsLookup(request))
    return responder.Close(absl::CancelledError("an outage"));
  if (request.readable() && !IsLoginApi(request.api()) && proxy_->is_watching_) {
    request.number = ++proxy_->last_request_;
    proxy_->witness_.OnRequest(request.number, *connection, request.header, request.body);
  }
  Waiter to{std::move(responder), request.number};
  std::optional<Tree> body;
  const std::optional<Rule> rule = Judge(request, connection->id, &body);
  if (!rule.has_value()) {
    return Pass(session, request, Framed(request.frame), Micros(0), std::move(to),
                Answering(ReplicationDelay(request)));
  }
  proxy_->witness_.OnFailure(rule->text);
  Break(session, request, *rule, *std::move(body), std::move(to));
}

std::optional<Rule> ChaosProxy::Door::Judge(const ProxiedRequest& request, uint64_t connection,
                                            std::optional<Tree>* body) {
  if (!request.readable()) return std::nullopt;
  const MonoTime now = proxy_->loop_->Now();
  const std::string service = sessions_.at(connection).service.value_or("");
  std::optional<Rule> directed;
  if (Director* const director = proxy_->options_.director;
      director != nullptr && request.number != 0) {
    directed = director->OnRequest(
        {request.number, connection, request.header, request.body, request.answered, service},
        proxy_->addresses_.topic_names());
  }
  if (!directed && !proxy_->rules_.Watches(request.api(), now)) return std::nullopt;
  kafka::Reader in(request.body);
  absl::StatusOr<Tree> tree = DecodeRequest(in, request.api(), request.version());
  if (!tree.ok()) return std::nullopt;  // the broker says what is wrong with it
  *body = *std::move(tree);
  if (directed) return directed;
  Call call = CallOf(request.api(), request.version(), **body, proxy_->addresses_.topic_names());
  call.client = request.header.client_id.value_or("");
  call.of_login = request.of_login;
  call.service = service;
  return proxy_->rules_.Strike(call, now);
}

// Sends a request on; `finish` gets its answer, with the proxy's addresses.
void ChaosProxy::Door::Pass(Session& session, const ProxiedRequest& request,
                            std::vector<OutPiece> frame, Micros delay, Waiter to, Finish finish) {
  delay = std::max(delay, Remaining(BrokerHolds::Kind::kWarmUp));
  if (!request.answered) {
    session.upstream->Send(std::move(frame), delay, nullptr);
    return to.responder.NoReply();
  }
  session.upstream->Send(
      std::move(frame), delay,
      [this, connection = session.id, header = request.header, key = request.coordinator_key,
       to = std::move(to), finish = std::move(finish)](SharedBytes answer) mutable {
        const auto it = sessions_.find(connection);
        if (it == sessions_.end()) return;
        if (to.number != 0) proxy_->witness_.OnDone(to.number, answer);
        if (Director* const director = proxy_->options_.director;
            director != nullptr && to.number != 0) {
          const auto rule = director->OnAnswer(to.number, answer, proxy_->addresses_.topic_names());
          if (rule) return BreakAnswer(header, *rule, answer, std::move(to));
        }
        if (it->second.silent) return it->second.held.push_back(std::move(to.responder));
        if (header.api_version >= 0) {
          it->second.login.OnAnswer(header, answer);
          if (proxy_->options_.director != nullptr && header.key() == ApiKey::kMetadata) {
            answer = WithTwinOfBroker(header, answer);
          }
          auto passed = proxy_->addresses_.Pass(header.key(), header.api_version, answer, key);
          if (!passed.ok()) return to.responder.Close(passed.status());
          answer = *std::move(passed);
        }
        finish(std::move(answer), std::move(to));
      });
}

void ChaosProxy::Door::BreakAnswer(const kafka::RequestHeader& header, const Rule& rule,
                                   const SharedBytes& answer, Waiter to) {
  proxy_->witness_.OnFailure(rule.text);
  if (rule.effect.kind != Effect::Kind::kError) {
    return to.responder.Close(absl::CancelledError("closed by: " + rule.text));
  }
  ProxiedRequest request;
  request.header = header;
  const auto spoil = [&](Tree* tree) {
    Spoil(
        request.api(), request.version(), proxy_->addresses_.topic_names(),
        [](const Call::Part&) { return true; }, rule.effect.error, tree);
  };
  Answer(Edited(request, answer, spoil), std::move(to));
}

void ChaosProxy::Door::FallSilent(uint64_t connection, Waiter to) {
  Session& session = SessionOf(connection);
  session.silent = true;
  session.held.push_back(std::move(to.responder));
}

void ChaosProxy::Door::Break(Session& session, const ProxiedRequest& request, const Rule& rule,
                             Tree body, Waiter client) {
  using Kind = Effect::Kind;
  const Effect& effect = rule.effect;
  const auto pass = [&](Micros delay, Finish finish) {
    Pass(session, request, Framed(request.frame), delay, std::move(client), std::move(finish));
  };
  const absl::Status closed = absl::CancelledError("closed by rule: " + rule.text);
  switch (effect.kind) {
    case Kind::kError:
      return GiveError(session, request, rule, std::move(body), std::move(client));
    case Kind::kDelay:
      return pass(effect.time, Answering());
    case Kind::kSlow:
      return pass(Micros(0), Answering(effect.time));
    case Kind::kThrottle:
      return pass(
          Micros(0), [this, request, time = effect.time](const SharedBytes& answer, Waiter to) {
            const auto throttle = [&](Tree* tree) {
              Tree* const field = FieldOf(ResponseSchema(request.api()), *tree, "ThrottleTimeMs");
              if (field != nullptr)
                field->number = std::chrono::duration_cast<Millis>(time).count();
            };
            Answer(Edited(request, answer, throttle), std::move(to));
          });
    case Kind::kClose:
      if (!effect.after) return client.responder.Close(closed);
      return pass(Micros(0),
                  [closed](const SharedBytes&, Waiter to) { to.responder.Close(closed); });
    case Kind::kSilence:
      if (!effect.after) return FallSilent(session.id, std::move(client));
      return pass(Micros(0), [this, id = session.id](const SharedBytes&, Waiter to) {
        FallSilent(id, std::move(to));
      });
    case Kind::kHalf:
      return pass(Micros(0), [this, id = session.id](const SharedBytes& answer, Waiter to) {
        std::vector<OutPiece> pieces = Framed(answer);
        pieces.back() = answer.Slice(0, answer.size() / 2);
        SessionOf(id).silent = true;
        to.responder.Reply(std::move(pieces));
      });
  }
}

void ChaosProxy::Door::GiveError(Session& session, const ProxiedRequest& request, const Rule& rule,
                                 Tree body, Waiter client) {
  const ApiKey api = request.api();
  const int16_t version = request.version();
  const TopicNames& names = proxy_->addresses_.topic_names();
  // Parts without a topic, such as groups, are meant with the request.
  const PartFilter struck = [rule](const Call::Part& part) {
    return part.topic.empty() || rule.FitsPart(part);
  };
  const kafka::KafkaError error = rule.effect.error;
  const auto respond = [&](const Tree& response) {
    kafka::Writer out;
    EncodeResponseHeader(out, api, version, request.header.correlation_id);
    EncodeResponse(out, api, version, response);
    Answer(SharedBytes::FromString(out.ToString()), std::move(client));
  };
  if (!rule.effect.after && IsShareSessionError(api, error)) {
    // A broker that has lost a session has released its records too.
    if (error == kafka::KafkaError::kShareSessionNotFound)
      session.upstream->Send(ShareSessionEnd(request, body), Micros(0), [](const SharedBytes&) {});
    return respond(ErrorResponse(api, error));
  }
  if (rule.effect.after || !CanRefuse(api)) {
    const auto spoil = [this, request, struck, error, &names](const SharedBytes& answer,
                                                              Waiter to) {
      const auto edit = [&](Tree* tree) {
        Spoil(request.api(), request.version(), names, struck, error, tree);
      };
      Answer(Edited(request, answer, edit), std::move(to));
    };
    return Pass(session, request, Framed(request.frame), Micros(0), std::move(client), spoil);
  }
  Refusal refusal = Refuse(api, version, names, struck, error, &body);
  // A share session counts requests, so the broker must also get one that has nothing left.
  if (refusal.complete && api != ApiKey::kShareAcknowledge)
    return request.answered ? respond(refusal.answer) : client.responder.NoReply();
  if (api == ApiKey::kFetch) {
    // A broker answers errors at once, whatever else was asked.
    FieldOf(kafka::RequestSchema(api), body, "MaxWaitMs")->number = 0;
  }
  Pass(session, request, Reframed(request, body), Micros(0), std::move(client),
       [this, request, more = std::move(refusal.answer)](const SharedBytes& answer, Waiter to) {
         const auto join = [&](Tree* tree) { Join(request.api(), request.version(), more, tree); };
         Answer(Edited(request, answer, join), std::move(to));
       });
}

ChaosProxy::ChaosProxy(EventLoop* loop, Network* network, ProxyOptions options)
    : loop_(loop),
      network_(network),
      options_(std::move(options)),
      memory_(loop, kMemoryBytes),
      rules_(options_.seed),
      addresses_([this](int32_t broker, const Endpoint& real) { return DoorOf(broker, real); },
                 &loop->clock(), &lingering_),
      witness_(&loop->clock(), &addresses_.topic_names()) {}

ChaosProxy::~ChaosProxy() = default;

absl::StatusOr<std::unique_ptr<ChaosProxy::Door>> ChaosProxy::Open(int32_t broker,
                                                                   std::vector<Endpoint> brokers,
                                                                   int port) {
  auto door = std::make_unique<Door>(this, broker, std::move(brokers), port);
  Q_RETURN_IF_ERROR(door->Start());
  return door;
}

void ChaosProxy::NoteRefusal(const std::string& why) {
  if (refusals_.size() >= kMaxRefusals || !refusals_.insert(why).second) return;
  LOG(ERROR) << "a client is refused: " << Printable(why);
}

absl::Status ChaosProxy::Start() {
  Q_ASSIGN_OR_RETURN(front_, Open(kAllNodes, options_.brokers, options_.listen.port));
  return absl::OkStatus();
}

const Endpoint& ChaosProxy::local() const { return front_->local(); }

absl::StatusOr<Endpoint> ChaosProxy::DoorOf(int32_t broker, const Endpoint& real) {
  if (!doors_.contains(broker)) {
    Q_ASSIGN_OR_RETURN(std::unique_ptr<Door> opened, Open(broker, {real}, 0));
    doors_.emplace(broker, std::move(opened));
  }
  Door& door = *doors_.at(broker);
  door.MoveTo(real);
  return Endpoint{options_.listen.host, door.local().port};
}

absl::StatusOr<Endpoint> ChaosProxy::OpenBootstrapDoor(int32_t broker, const Endpoint& real) {
  Q_RETURN_IF_ERROR(DoorOf(broker, real).status());
  Q_ASSIGN_OR_RETURN(std::unique_ptr<Door> door, Open(broker, {real}, 0));
  return Endpoint{options_.listen.host,
                  bootstrap_doors_.emplace_back(std::move(door))->local().port};
}

// Responses name the old door until the broker returns, and DoorOf then opens a new one.
void ChaosProxy::RetireDoor(int32_t broker, const EventTiming& timing) {
  Door* const door = doors_.at(broker).get();
  door->Retire(timing.old_address);
  loop_->RunAfter(timing.duration, guard_.Wrap([this, broker, door] {
    const auto current = doors_.find(broker);
    if (current == doors_.end() || current->second.get() != door) return;
    old_doors_.push_back(std::move(doors_.extract(current).mapped()));
    if (old_doors_.size() > kMaxOldDoors) old_doors_.pop_front();
  }));
}

void ChaosProxy::OnDeparture(int32_t broker, const EventTiming& timing) {
  const MonoTime now = loop_->Now();
  if (timing.linger > Micros(0)) lingering_.Add(broker, now + timing.linger);
  if (timing.warm_up > Micros(0))
    holds_.Add(broker, BrokerHolds::Kind::kWarmUp, now, timing.duration, timing.warm_up);
  if (timing.old_address == OldAddress::kKept) return;
  for (const auto& [id, door] : doors_) {
    if (broker == kAllNodes || broker == id) RetireDoor(id, timing);
  }
}

absl::Status ChaosProxy::BeginOutage(int32_t broker, Micros duration) {
  using enum BrokerHolds::Kind;
  if (broker != kAllNodes && !doors_.contains(broker))
    return absl::NotFoundError(absl::StrFormat("no client knows a broker %d", broker));
  const bool keeps_lookups = broker == kAllNodes && !witness_.evidence().transactional_ids.empty();
  holds_.Add(broker, keeps_lookups ? kOnlyLookups : kUnreachable, loop_->Now(), Micros(0),
             duration);
  front_->UpdateOpen();
  for (const auto& door : bootstrap_doors_) door->UpdateOpen();
  for (const auto& [id, door] : doors_) door->UpdateOpen();
  return absl::OkStatus();
}

}  // namespace quorate::chaos
