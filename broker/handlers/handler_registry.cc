#include "broker/handlers/handler_registry.h"

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/control/broker_links.h"
#include "broker/handlers/cluster/api_versions.h"

namespace quorate {
namespace {

// What a client may send before it has logged in.
bool BelongsToLogin(kafka::ApiKey key) {
  return key == kafka::ApiKey::kApiVersions || key == kafka::ApiKey::kSaslHandshake ||
         key == kafka::ApiKey::kSaslAuthenticate;
}

}  // namespace

HandlerRegistry::HandlerRegistry(EventLoop* loop)
    : loop_(loop), followers_fetches_(&loop->clock()) {}

void HandlerRegistry::Add(int16_t key, Listeners where, Run run) {
  QCHECK(kafka::FindApi(key) != nullptr);
  const bool fresh =
      entries_.emplace(key, Entry{where, std::move(run), ApiMeter(&loop_->clock())}).second;
  QCHECK(fresh);
}

void HandlerRegistry::OnRefusal(RefusalSink sink) {
  refusals_ = [sink = std::move(sink)](Refusal refusal) {
    // It was told to log in, where nobody has to.
    if (refusal.api_key == static_cast<int16_t>(kafka::ApiKey::kSaslHandshake) &&
        refusal.error == kafka::KafkaError::kIllegalSaslState) {
      const std::string host = refusal.client_host;
      refusal = Refusal();
      refusal.client_host = host;
      refusal.fault = ConnectionFault::kAuthenticate;
    }
    sink(std::move(refusal));
  };
}

std::vector<kafka::ApiVersionRange> HandlerRegistry::Served(bool internal) const {
  std::vector<kafka::ApiVersionRange> served;
  for (const auto& [key, entry] : entries_) {
    if (internal && entry.where != Listeners::kBoth) continue;
    if (key >= kafka::kFirstOwnKey) continue;
    served.push_back(*kafka::FindApi(key));
  }
  return served;
}

std::vector<ApiReading> HandlerRegistry::Read() const {
  std::vector<ApiReading> readings;
  const auto add = [&readings](const ApiMeter& meter, std::string_view name) {
    if (meter.requests() > 0) readings.push_back(meter.Read(name));
  };
  for (const auto& [key, entry] : entries_) {
    const kafka::ApiVersionRange& api = *kafka::FindApi(key);
    add(entry.meter, api.key == kafka::ApiKey::kFetch ? "FetchConsumer" : api.name);
  }
  add(followers_fetches_, "FetchFollower");
  return readings;
}

void HandlerRegistry::HandleFrame(std::shared_ptr<const ConnectionInfo> connection,
                                  SharedBytes frame, Responder responder) {
  // A Kerberos ticket may come without a handshake. No API key begins with its ASN.1 tag.
  const bool is_ticket = !connection->logged_in && frame.view().starts_with('\x60');
  if ((connection->bare_tokens || is_ticket) && on_bare_token_) {
    return on_bare_token_(std::move(connection), std::string(frame.view()), std::move(responder));
  }
  const size_t bytes = frame.size();
  kafka::Reader in(std::move(frame));
  auto header = kafka::DecodeRequestHeader(in);
  if (!header.ok()) {
    OnConnectionFault(*connection, ConnectionFault::kNotKafka);
    responder.Close(header.status());
    return;
  }
  RequestContext context;
  context.connection = std::move(connection);
  context.header = std::move(header).value();
  context.received = loop_->Now();
  context.authorizer = authorizer_;
  const bool own = context.header.api_key >= kafka::kFirstOwnKey;
  if (refusals_ && !context.internal() && !own) context.refusals = &refusals_;
  const bool is_over = context.received >= context.connection->session_end;
  if ((!context.connection->logged_in || is_over) && !BelongsToLogin(context.header.key())) {
    // A client without re-authentication (KIP-368) reconnects after each session, which is normal.
    if (!is_over) Refuse(context, kafka::KafkaError::kIllegalSaslState);
    responder.Close(absl::PermissionDeniedError(
        absl::StrFormat("API key %d was asked for %s", context.header.api_key,
                        is_over ? "after the session expired, without re-authentication"
                                : "before authentication")));
    return;
  }
  auto found = entries_.find(context.header.api_key);
  const bool served =
      found != entries_.end() && (!context.internal() || found->second.where == Listeners::kBoth);
  const kafka::ApiVersionRange* range = kafka::FindApi(context.header.api_key);
  if (!served || range == nullptr) {
    Refuse(context, kafka::KafkaError::kUnsupportedVersion);
    responder.Close(absl::UnimplementedError(absl::StrFormat(
        "API key %d is not served on listener %s", context.header.api_key, context.listener())));
    return;
  }
  if (context.header.key() == kafka::ApiKey::kMetadata && !context.internal()) {
    clients_seen_.Note(*context.connection, context.client_id(), context.received);
  }
  if (!context.internal() && context.connection->node == kNoNode) {
    connected_.OnRequest(*context.connection, context.header, bytes, context.received);
  }
  const bool follower = context.internal() && context.header.key() == kafka::ApiKey::kFetch;
  if (context.internal() && context.client_id() == kAnyOrderClientId) responder.RespondInAnyOrder();
  context.meter = follower ? &followers_fetches_ : &found->second.meter;
  context.meter->OnRequest();
  if (!range->Decodes(context.version())) {
    if (context.header.key() == kafka::ApiKey::kApiVersions) {
      AnswerUnknownApiVersionsVersion(context, std::move(responder));
      return;
    }
    Refuse(context, kafka::KafkaError::kUnsupportedVersion);
    responder.Close(absl::UnimplementedError(
        absl::StrFormat("version %d of %s is not served (%d..%d are)", context.version(),
                        std::string(range->name), range->codec_min_version, range->max_version)));
    return;
  }
  if (quotas_ == nullptr || !quotas_->any())
    return found->second.run(context, in, std::move(responder));
  RunMetered(found->second.run, context, bytes, in, std::move(responder));
}

void HandlerRegistry::RunMetered(const Run& run, RequestContext& context, size_t bytes,
                                 kafka::Reader& in, Responder responder) {
  const ConnectionInfo& connection = *context.connection;
  const bool is_node = connection.internal || connection.node != kNoNode;
  if (connection.logged_in && (!is_node || MUTANT("throttle-followers"))) {
    const auto& client_id = context.header.client_id;
    context.quota =
        QuotaMeter::Of(quotas_, connection, client_id ? *client_id : std::string_view(), responder);
  }
  if (context.quota == nullptr) return run(context, in, std::move(responder));
  // On arrival, because the requests behind this one do not wait for its response.
  if (context.header.key() == kafka::ApiKey::kProduce)
    context.quota->Charge(kProduceQuota, static_cast<double>(bytes), context.received);
  context.quota->BeginWork();
  run(context, in, std::move(responder));
  context.quota->EndWork();
}

void HandlerRegistry::OnConnectionFault(const ConnectionInfo& connection, ConnectionFault fault) {
  if (!refusals_ || connection.internal) return;
  Refusal refusal;
  refusal.client_host = connection.peer.host;
  refusal.fault = fault;
  refusals_(std::move(refusal));
}

void HandlerRegistry::OnConnectionClosed(const ConnectionInfo& connection) {
  connected_.OnClosed(connection.id);
  for (const auto& observer : closed_observers_) observer(connection.id);
}

}  // namespace quorate
