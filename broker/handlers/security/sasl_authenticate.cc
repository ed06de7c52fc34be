// SaslAuthenticate (36): the tokens of a login, there and back. After SaslHandshake 0 they come
// without any request around them.
#include "proto/kafka/messages/sasl_authenticate.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "broker/auth/logins.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/kafka/writer.h"
#include "security/kerberos/gssapi_exchange.h"

namespace quorate {
namespace {

using kafka::KafkaError;

int64_t LifetimeOf(const ConnectionInfo& connection, MonoTime now) {
  if (connection.session_end == MonoTime::Max()) return 0;
  // 0 would tell the client that the session never ends.
  return std::max(std::chrono::ceil<Millis>(connection.session_end - now), Millis(1)).count();
}

void SaslAuthenticate(const RequestContext& context, const kafka::SaslAuthenticateRequest& request,
                      Reply<kafka::SaslAuthenticateResponse> reply, EventLoop* loop,
                      Logins* logins) {
  auto answer = [loop, has_user = context.connection->logged_in,
                 reply = std::move(reply)](absl::StatusOr<Logins::Step> step) mutable {
    kafka::SaslAuthenticateResponse response;
    if (step.ok()) {
      response.auth_bytes = SharedBytes::FromString(std::move(step->answer));
      if (step->identified != nullptr) {
        response.session_lifetime_ms = LifetimeOf(*step->identified, loop->Now());
        reply.Identify(std::move(step->identified));
      }
      return reply.Send(response);
    }
    const bool out_of_turn = absl::IsFailedPrecondition(step.status());
    response.error_code =
        Code(out_of_turn ? KafkaError::kIllegalSaslState : KafkaError::kSaslAuthenticationFailed);
    response.error_message = std::string(step.status().message());
    // Nobody goes on as who he was before a login that failed.
    if (!out_of_turn || !has_user) reply.EndConnection();
    reply.Send(response);
  };
  logins->Take(context.connection, std::string(request.auth_bytes.view()), std::move(answer));
}

std::vector<OutPiece> BareFrame(const std::string& token) {
  kafka::Writer out;
  out.Raw(token);
  return out.FinishFrame();
}

void TakeBareToken(Logins* logins, std::shared_ptr<const ConnectionInfo> connection,
                   std::string token, Responder responder) {
  // Sarama sends its Kerberos ticket without a handshake, as all clients did before KIP-43.
  if (!connection->bare_tokens) {
    const absl::Status begun = logins->Begin(*connection, std::string(kGssapi));
    if (!begun.ok()) return responder.Close(begun);
    auto bare = std::make_shared<ConnectionInfo>(*connection);
    bare->bare_tokens = true;
    responder.Identify(std::move(bare));
  }
  logins->Take(std::move(connection), std::move(token),
               [responder = std::move(responder)](absl::StatusOr<Logins::Step> step) mutable {
                 // There is no place for an error here.
                 if (!step.ok()) return responder.Close(step.status());
                 if (step->identified != nullptr) {
                   auto with_headers = std::make_shared<ConnectionInfo>(*step->identified);
                   with_headers->bare_tokens = false;
                   responder.Identify(std::move(with_headers));
                 }
                 if (!step->has_answer) return responder.NoReply();
                 responder.Reply(BareFrame(step->answer));
               });
}

}  // namespace

void ServeSaslAuthenticate(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts, SaslAuthenticate);
  Logins* const logins = std::get<Logins*>(parts);
  registry.OnBareToken([logins](std::shared_ptr<const ConnectionInfo> connection, std::string token,
                                Responder responder) {
    TakeBareToken(logins, std::move(connection), std::move(token), std::move(responder));
  });
  registry.OnClosed([logins](uint64_t connection) {
    if (logins != nullptr) logins->Forget(connection);
  });
}

}  // namespace quorate
