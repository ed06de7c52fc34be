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
#include "chaos/upstream.h"
#include "proto/kafka/header.h"
#include "proto/kafka/message_tree.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/share_fetch.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::Tree;

constexpr size_t kMemoryBytes = 512 << 20;
constexpr Micros kLookPatience = std::chrono::seconds(1);
constexpr Micros kLookPause = std::chrono::milliseconds(20);
// Clients that see a connection end do not read the refusal of their login that came before.
constexpr Micros kTimeToReadRefusal = std::chrono::milliseconds(500);
// Begins the principal of a connection whose client has shown a certificate.
constexpr char kByCertificate[] = "certificate ";

// A frame that a client sent, as far as it can be read.
struct Request {
  SharedBytes frame;            // without its size
  kafka::RequestHeader header;  // with api_version -1 if it cannot be read
  SharedBytes body;
  uint64_t number = 0;   // for the witness; 0: it is not told
  bool answered = true;  // the client waits for an answer
  bool of_login = false;

  bool readable() const { return header.api_version >= 0; }
  ApiKey api() const { return header.key(); }
  int16_t version() const { return header.api_version; }
};

std::vector<OutPiece> Framed(const SharedBytes& frame) {
  kafka::Writer size;
  size.Int32(static_cast<int32_t>(frame.size()));
  std::vector<OutPiece> pieces = size.Finish();
  if (frame.size() > 0) pieces.emplace_back(frame);
  return pieces;
}

template <typename Message>
void ReplaceBody(const Message& message, Request* request) {
  kafka::Writer out;
  EncodeRequestHeader(out, request->header);
  const size_t body = out.size();
  message.Encode(out, request->version());
  request->frame = SharedBytes::FromString(out.ToString());
  request->body = request->frame.Slice(body, request->frame.size() - body);
}

// Makes a fetch one without a session, and with a director a short one.
void DeclineSession(bool is_directed, Request* request) {
  kafka::Reader in(request->body);
  auto fetch = kafka::DecodeMessage<kafka::FetchRequest>(in, request->version());
  if (!fetch.ok()) return;
  fetch->session_id = 0;
  fetch->session_epoch = -1;
  if (is_directed) {
    fetch->max_wait_ms = std::min<int32_t>(fetch->max_wait_ms, Director::kLongestFetch.count());
  }
  ReplaceBody(*fetch, request);
}

void ShortenShareFetch(Request* request) {
  kafka::Reader in(request->body);
  auto fetch = kafka::DecodeMessage<kafka::ShareFetchRequest>(in, request->version());
  if (!fetch.ok()) return;
  fetch->max_wait_ms = std::min<int32_t>(fetch->max_wait_ms, Director::kLongestFetch.count());
  ReplaceBody(*fetch, request);
}

Request Unread(SharedBytes frame) {
  Request request;
  request.frame = std::move(frame);
  request.header.api_version = -1;
  return request;
}

Request Read(SharedBytes frame, bool is_directed) {
  Request request = Unread(std::move(frame));
  kafka::Reader in(request.frame);
  absl::StatusOr<kafka::RequestHeader> header = DecodeRequestHeader(in);
  // Other APIs than the codec's, and versions that it lacks, go to the broker as they are.
  if (!header.ok() || !kafka::ApiFor(header->key()).Decodes(header->api_version)) return request;
  request.header = *std::move(header);
  request.body = in.Rest();
  if (request.api() == ApiKey::kProduce) {
    const auto produce = kafka::DecodeMessage<kafka::ProduceRequest>(in, request.version());
    request.answered = !produce.ok() || produce->acks != 0;
  } else if (request.api() == ApiKey::kFetch) {
    DeclineSession(is_directed, &request);
  } else if (request.api() == ApiKey::kShareFetch && is_directed) {
    ShortenShareFetch(&request);
  }
  return request;
}

// A client that waits for its answer.
struct Waiter {
  Responder responder;
  uint64_t number = 0;  // Request::number
};

// A request with another body, for the broker.
std::vector<OutPiece> Reframed(const Request& request, const Tree& body) {
  kafka::Writer out;
  EncodeRequestHeader(out, request.header);
  EncodeRequest(out, request.api(), request.version(), body);
  return out.FinishFrame();
}

// Turns a ShareFetch or a ShareAcknowledge into the one that only closes its session.
std::vector<OutPiece> ShareSessionEnd(const Request& request, Tree body) {
  const auto& schema = kafka::RequestSchema(request.api());
  FieldOf(schema, body, "ShareSessionEpoch")->number = -1;
  FieldOf(schema, body, "Topics")->parts.clear();
  return Reframed(request, body);
}

// An answer whose message `edit` changed.
template <typename Edit>
SharedBytes Edited(const Request& request, const SharedBytes& frame, Edit edit) {
  kafka::Reader in(frame);
  const auto correlation = DecodeResponseHeader(in, request.api(), request.version());
  absl::StatusOr<Tree> answer = DecodeResponse(in, request.api(), request.version());
  if (!correlation.ok() || !answer.ok()) return frame;  // an error in another version
  edit(&*answer);
  kafka::Writer out;
  EncodeResponseHeader(out, request.api(), request.version(), *correlation);
  EncodeResponse(out, request.api(), request.version(), *answer);
  return SharedBytes::FromString(out.ToString());
}

// Names a cluster's only broker a second time, under another id. A client that loses its connection
// to the only broker takes the whole cluster for gone, which it never would in production:
// librdkafka starts anew then, and its next transaction with offsets hangs.
SharedBytes WithTwinOfBroker(const kafka::RequestHeader& header, const SharedBytes& metadata) {
  Request request;
  request.header = header;
  return Edited(request, metadata, [](Tree* answer) {
    const auto& schema = ResponseSchema(ApiKey::kMetadata);
    std::vector<Tree>& brokers = FieldOf(schema, *answer, "Brokers")->parts;
    if (brokers.size() != 1) return;
    Tree twin = brokers.front();
    ++twin.parts.front().number;  // NodeId
    brokers.push_back(std::move(twin));
  });
}

ListenerOptions OptionsOfDoor(std::string name, Endpoint bind) {
  return {.name = std::move(name),
          .bind = std::move(bind),
          .limits = {},
          .principal_of = [](const std::string& subject) { return kByCertificate + subject; }};
}

}  // namespace

// One address for clients, and the broker behind it.
class ChaosProxy::Door final : public FrameHandler {
 public:
  Door(ChaosProxy* proxy, std::string name, std::vector<Endpoint> brokers, int port)
      : proxy_(proxy),
        brokers_(std::move(brokers)),
        listener_(proxy->loop_, proxy->network_,
                  OptionsOfDoor(std::move(name), {proxy->options_.listen.host, port}),
                  &proxy->memory_, this) {}

  absl::Status Start() {
    Q_RETURN_IF_ERROR(listener_.Start());
    listener_.Serve();
    return absl::OkStatus();
  }
  const Endpoint& local() const { return listener_.local(); }
  // Where the broker is from now on.
  void MoveTo(const Endpoint& broker) { brokers_ = {broker}; }

  // FrameHandler
  uint64_t NewConnectionId() override { return ++proxy_->last_connection_; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override;
  void OnConnectionClosed(const ConnectionInfo& connection) override {
    sessions_.erase(connection.id);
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
  void SetOpen(bool open);
  Session& SessionOf(uint64_t connection);
  void HandleUpstreamEnd(uint64_t connection, const absl::Status& why);
  // ERRORS: kPermissionDenied: the client relies on its certificate.
  absl::Status Admit(const ConnectionInfo& connection, Session& session, Request* request);
  std::optional<Rule> Judge(const Request& request, uint64_t connection, std::optional<Tree>* body);
  // What a director's rule makes of the broker's answer.
  void BreakAnswer(const kafka::RequestHeader& header, const Rule& rule, const SharedBytes& answer,
                   Waiter to);
  void Pass(Session& session, const Request& request, std::vector<OutPiece> frame, Micros delay,
            Waiter to, Finish finish);
  void Break(Session& session, const Request& request, const Rule& rule, Tree body, Waiter to);
  void GiveError(Session& session, const Request& request, const Rule& rule, Tree body, Waiter to);
  void FallSilent(uint64_t connection, Waiter to);

  void Answer(const SharedBytes& frame, Waiter to) {
    if (to.number != 0) proxy_->witness_.OnAnswer(to.number, frame);
    to.responder.Reply(Framed(frame));
  }
  // Answer, as what Pass does last.
  Finish Answering() {
    return [this](const SharedBytes& frame, Waiter to) { Answer(frame, std::move(to)); };
  }

  ChaosProxy* const proxy_;
  std::vector<Endpoint> brokers_;
  std::map<uint64_t, Session> sessions_;  // by connection
  KafkaListener listener_;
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
        SetOpen(!absl::IsUnavailable(stream.status()));
        if (open_) return;
        proxy_->loop_->RunAfter(kLookPause, guard_.Wrap([this] { LookReframed(); }));
      }));
}

void ChaosProxy::Door::SetOpen(bool open) {
  if (open == open_) return;
  open_ = open;
  if (!open) return listener_.StopAccepting();
  const absl::Status status = listener_.Start();
  if (status.ok()) return;
  LOG(ERROR) << "cannot reopen the proxy listener for a broker that is back: " << status;
  open_ = false;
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
                                     Request* request) {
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
  Session& session = SessionOf(connection->id);
  if (session.silent) return session.held.push_back(std::move(responder));
  if (proxy_->names_services_ && !session.service) {
    session.service = proxy_->options_.service_of(connection->peer.port, local().port);
    proxy_->witness_.OnService(connection->id, *session.service);
  }
  Request request = session.login.TakeBareToken()
                        ? Unread(std::move(frame))
                        : Read(std::move(frame), proxy_->options_.director != nullptr);
  if (const absl::Status admitted = Admit(*connection, session, &request); !admitted.ok()) {
    return responder.Close(admitted);
  }
  if (request.readable() && !IsLoginApi(request.api())) {
    request.number = ++proxy_->last_request_;
    proxy_->witness_.OnRequest(request.number, *connection, request.header, request.body);
  }
  Waiter to{std::move(responder), request.number};
  std::optional<Tree> body;
  const std::optional<Rule> rule = Judge(request, connection->id, &body);
  if (!rule.has_value()) {
    return Pass(session, request, Framed(request.frame), Micros(0), std::move(to), Answering());
  }
  proxy_->witness_.OnFailure(rule->text);
  Break(session, request, *rule, *std::move(body), std::move(to));
}

std::optional<Rule> ChaosProxy::Door::Judge(const Request& request, uint64_t connection,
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
void ChaosProxy::Door::Pass(Session& session, const Request& request, std::vector<OutPiece> frame,
                            Micros delay, Waiter to, Finish finish) {
  if (!request.answered) {
    session.upstream->Send(std::move(frame), delay, nullptr);
    return to.responder.NoReply();
  }
  session.upstream->Send(
      std::move(frame), delay,
      [this, connection = session.id, header = request.header, to = std::move(to),
       finish = std::move(finish)](SharedBytes answer) mutable {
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
          auto passed = proxy_->addresses_.Pass(header.key(), header.api_version, answer);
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
  Request request;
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

void ChaosProxy::Door::Break(Session& session, const Request& request, const Rule& rule, Tree body,
                             Waiter client) {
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
      return pass(Micros(0), [this, time = effect.time](SharedBytes answer, Waiter to) {
        proxy_->loop_->RunAfter(
            time, guard_.Wrap([this, answer = std::move(answer), to = std::move(to)]() mutable {
              Answer(answer, std::move(to));
            }));
      });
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

void ChaosProxy::Door::GiveError(Session& session, const Request& request, const Rule& rule,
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
      addresses_([this](int32_t broker, const Endpoint& real) { return DoorOf(broker, real); }),
      witness_(&loop->clock(), &addresses_.topic_names()) {}

ChaosProxy::~ChaosProxy() = default;

absl::StatusOr<std::unique_ptr<ChaosProxy::Door>> ChaosProxy::Open(std::string name,
                                                                   std::vector<Endpoint> brokers,
                                                                   int port) {
  auto door = std::make_unique<Door>(this, std::move(name), std::move(brokers), port);
  Q_RETURN_IF_ERROR(door->Start());
  return door;
}

void ChaosProxy::NoteRefusal(const std::string& why) {
  if (refusals_.size() >= kMaxRefusals || !refusals_.insert(why).second) return;
  LOG(ERROR) << "a client is refused: " << Printable(why);
}

absl::Status ChaosProxy::Start() {
  Q_ASSIGN_OR_RETURN(front_, Open("front", options_.brokers, options_.listen.port));
  return absl::OkStatus();
}

const Endpoint& ChaosProxy::local() const { return front_->local(); }

absl::StatusOr<Endpoint> ChaosProxy::DoorOf(int32_t broker, const Endpoint& real) {
  std::unique_ptr<Door>& door = doors_[broker];
  if (door == nullptr) {
    Q_ASSIGN_OR_RETURN(door, Open(absl::StrFormat("broker %d", broker), {real}, 0));
  } else {
    door->MoveTo(real);
  }
  return Endpoint{options_.listen.host, door->local().port};
}

}  // namespace quorate::chaos
