#include "chaos/client_login.h"

#include "chaos/message_reading.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

template <typename Response>
bool IsRefusal(const SharedBytes& frame, int16_t version) {
  const auto answer = ReadAnswer<Response>(frame, version);
  return answer.has_value() && answer->error_code != 0;
}

}  // namespace

bool IsLoginApi(ApiKey api) {
  return api == ApiKey::kSaslHandshake || api == ApiKey::kSaslAuthenticate;
}

bool ClientLogin::TakeBareToken() {
  if (bare_tokens_ == 0) return false;
  --bare_tokens_;
  return true;
}

void ClientLogin::OnRequest(const kafka::RequestHeader& header, const SharedBytes& body) {
  if (header.key() != ApiKey::kSaslHandshake) return;
  begun_ = true;
  if (header.api_version != 0) return;
  const auto request = ReadBody<kafka::SaslHandshakeRequest>(body, header.api_version);
  // Further tokens of other mechanisms begin with bytes that are no API key, and pass unread.
  if (request) bare_tokens_ = request->mechanism.starts_with("SCRAM-") ? 2 : 1;
}

void ClientLogin::OnAnswer(const kafka::RequestHeader& header, const SharedBytes& frame) {
  if (!IsLoginApi(header.key())) return;
  refused_ = header.key() == ApiKey::kSaslHandshake
                 ? IsRefusal<kafka::SaslHandshakeResponse>(frame, header.api_version)
                 : IsRefusal<kafka::SaslAuthenticateResponse>(frame, header.api_version);
  if (refused_) bare_tokens_ = 0;
}

}  // namespace quorate::chaos
