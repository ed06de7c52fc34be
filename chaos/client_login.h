// chaos/client_login.h
//
// ClientLogin: how far the login on one client's connection has come. The proxy passes a login on
// as it is, and only has to know which frames belong to it:
//
//   [ApiVersions]  SaslHandshake 1  SaslAuthenticate ...   and again, to renew a session
//   [ApiVersions]  SaslHandshake 0  token ...              tokens are frames without a header
//
// Pure. It reads no token.
// Source: KIP-43, KIP-152, KIP-368.
#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "proto/kafka/api.h"
#include "proto/kafka/header.h"

namespace quorate::chaos {

// SaslHandshake and SaslAuthenticate.
bool IsLoginApi(kafka::ApiKey api);

class ClientLogin {
 public:
  // Whether the frame that has just come is a token without a header. Once for each frame.
  bool TakeBareToken();
  // `body` is what follows `header`.
  void OnRequest(const kafka::RequestHeader& header, const SharedBytes& body);
  // `frame` is the broker's answer to the request with `header`, without its size.
  void OnAnswer(const kafka::RequestHeader& header, const SharedBytes& frame);

  bool begun() const { return begun_; }
  // The broker has refused the latest step.
  bool refused() const { return refused_; }

 private:
  bool begun_ = false;
  bool refused_ = false;
  int32_t bare_tokens_ = 0;  // that the client has yet to send, at least
};

}  // namespace quorate::chaos
