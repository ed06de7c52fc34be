// broker/handlers/request_context.h
//
// What a handler gets beside the decoded request: where it came from, and where its answer goes.
//
// Values of the connection's loop.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"
#include "broker/auth/authorizer.h"
#include "broker/handlers/answer_errors.h"
#include "broker/handlers/api_meter.h"
#include "broker/handlers/refusal_teller.h"
#include "broker/net/frame_handler.h"
#include "broker/quota/quota_meter.h"
#include "proto/kafka/header.h"

namespace quorate {

struct RequestContext {
  std::shared_ptr<const ConnectionInfo> connection;
  kafka::RequestHeader header;
  MonoTime received;
  ApiMeter* meter = nullptr;               // lives as long as the connection
  const RefusalSink* refusals = nullptr;   // as long; null: nobody asks for them
  const Authorizer* authorizer = nullptr;  // as long; null: everybody may do all
  QuotaMeter* quota = nullptr;             // as long; null: no quota applies

  int16_t version() const { return header.api_version; }
  const std::string& listener() const { return connection->listener; }
  bool internal() const { return connection->internal; }
  const std::string& principal() const { return connection->principal; }
  std::string client_id() const { return header.client_id.value_or(""); }
};

// Where the answer of one request goes; answers once, now or later.
template <typename Response>
class Reply {
 public:
  Reply(Responder responder, const RequestContext& context)
      : responder_(std::move(responder)),
        correlation_id_(context.header.correlation_id),
        version_(context.version()),
        received_(context.received),
        meter_(context.meter),
        quota_(context.quota),
        access_(context.authorizer, context.connection, context.header.client_id, context.received),
        refusals_(context.refusals, context.connection, context.header) {}

  // What the request may do. Ask before doing it.
  Access& access() { return access_; }

  void Send(const Response& response) {
    if (!access_.asked()) {
      return responder_.Close(absl::InternalError("a response without an authorization check"));
    }
    if (wanted() && meter_->OnAnswer(response, received_)) refusals_.Tell(response);
    QuotaMeter* const meter = quota();
    if (meter != nullptr) {
      meter->BeginWork();
      if constexpr (requires { response.throttle_time_ms; })
        response.throttle_time_ms = std::max(response.throttle_time_ms, meter->ThrottleTimeMs());
    }
    auto frame = kafka::ResponseFrame(correlation_id_, version_, response);
    if (meter != nullptr) meter->EndWork();
    responder_.Reply(std::move(frame));
  }
  // Null if no quota applies.
  QuotaMeter* quota() const { return quota_ != nullptr && wanted() ? quota_ : nullptr; }
  // Applies the controller's throttle time to the connection and to `response`.
  void Throttle(int32_t time_ms, Response* response) {
    response->throttle_time_ms = time_ms;
    const auto sink = responder_.sink().lock();
    if (sink != nullptr && time_ms > 0) sink->Mute(received_ + Millis(time_ms));
  }
  // Sends an answer that has nothing but the error's code.
  void Refuse(kafka::KafkaError error) {
    Response response;
    response.error_code = Code(error);
    Send(response);
  }
  // The same with the message of `why`, for answers that have one.
  void Refuse(const absl::Status& why) { Send(ResponseWith<Response>(why)); }
  // See Responder.
  void Identify(std::shared_ptr<const ConnectionInfo> connection) {
    responder_.Identify(std::move(connection));
  }
  void EndConnection() { responder_.EndConnection(); }
  // For acks = 0.
  void SendNothing() {
    if (wanted()) meter_->OnDone(received_);
    responder_.NoReply();
  }
  // Ends the connection; `why` is logged.
  void CloseConnection(const absl::Status& why) { responder_.Close(why); }
  // The same for acks = 0, in place of `response`, which holds errors.
  void CloseInsteadOf(const Response& response, const absl::Status& why) {
    if (wanted()) refusals_.Tell(response);
    responder_.Close(why);
  }
  // See RefusalTeller.
  void SetGroup(std::string_view group) { refusals_.SetGroup(group); }
  // False if nobody waits for the answer any more.
  bool wanted() const { return responder_.wanted(); }

 private:
  Responder responder_;
  int32_t correlation_id_;
  int16_t version_;
  MonoTime received_;
  ApiMeter* meter_;    // may be used while the answer is wanted
  QuotaMeter* quota_;  // the same
  Access access_;
  RefusalTeller refusals_;
};

}  // namespace quorate
