// chaos/proxied_request.h
//
// The requests that pass the proxy, and the changes that it makes to them and to their responses.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/bytes.h"
#include "proto/kafka/header.h"
#include "proto/kafka/message_tree.h"

namespace quorate::chaos {

// A frame that a client sent, as far as it can be read.
struct ProxiedRequest {
  SharedBytes frame;            // without its size
  kafka::RequestHeader header;  // with api_version -1 if it cannot be read
  SharedBytes body;
  uint64_t number = 0;   // for the witness; 0: it is not told
  bool answered = true;  // the client waits for an answer
  bool of_login = false;
  bool awaits_replicas = false;      // a write with acks=all
  std::string coordinator_key = {};  // of a FindCoordinator request with a single one

  bool readable() const { return header.api_version >= 0; }
  kafka::ApiKey api() const { return header.key(); }
  int16_t version() const { return header.api_version; }
};

// A fetch loses its session, and with `is_directed` waits only for a short time.
ProxiedRequest ReadRequest(SharedBytes frame, bool is_directed);
// For a frame that is no request, such as a bare token of a login.
ProxiedRequest UnreadRequest(SharedBytes frame);

// Whether a client needs it to learn where the brokers are.
bool IsLookup(const ProxiedRequest& request);

// A frame with its size.
std::vector<OutPiece> Framed(const SharedBytes& frame);
// A request with another body, for the broker.
std::vector<OutPiece> Reframed(const ProxiedRequest& request, const kafka::Tree& body);
// Turns a ShareFetch or a ShareAcknowledge into the one that only closes its session.
std::vector<OutPiece> ShareSessionEnd(const ProxiedRequest& request, kafka::Tree body);

// A response whose message `edit` has changed.
SharedBytes Edited(const ProxiedRequest& request, const SharedBytes& frame,
                   absl::FunctionRef<void(kafka::Tree*)> edit);
// Names a cluster's only broker a second time, under another id. A client that loses its connection
// to the only broker takes the whole cluster for gone, which it never would in production:
// librdkafka starts anew then, and its next transaction with offsets hangs.
SharedBytes WithTwinOfBroker(const kafka::RequestHeader& header, const SharedBytes& metadata);

}  // namespace quorate::chaos
