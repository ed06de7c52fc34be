// client/blocking/testing/answering_broker.h
//
// AnsweringBroker: a server on 127.0.0.1 that speaks Kafka's protocol and says what a test has it
// say.
//
//   AnsweringBroker broker;
//   broker.On<kafka::MetadataRequest>([](const auto& request) { return kafka::MetadataResponse();
//   }); AdminClient::Connect(broker.access(), 1000); broker.Asked<kafka::MetadataRequest>();  //
//   all that came
//
// A request of which nothing was said ends its connection, but for ApiVersions.
//
// Thread-safe. Answers are made on the broker's thread, one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/mutex.h"
#include "broker/net/frame_handler.h"
#include "broker/net/kafka_listener.h"
#include "broker/net/request_memory.h"
#include "client/blocking/cluster_access.h"
#include "client/blocking/testing/server_thread.h"
#include "proto/kafka/header.h"
#include "proto/kafka/response_to.h"

namespace quorate {

class AnsweringBroker final : private FrameHandler {
 public:
  // Port 0: any.
  explicit AnsweringBroker(int port = 0);
  ~AnsweringBroker() override;

  const Endpoint& endpoint() const { return listener_.local(); }
  std::string address() const { return endpoint().ToString(); }
  ClusterAccess access() const { return ClusterAccess::WithoutLogin(address()); }

  // From now on `answer` makes the answers to this kind of request.
  template <typename Request>
  void On(std::function<kafka::ResponseTo<Request>(const Request&)> answer) {
    Set(Request::kApiKey, [answer = std::move(answer)](const kafka::RequestHeader& header,
                                                       SharedBytes body, Responder responder) {
      responder.Reply(kafka::ResponseFrame(header.correlation_id, header.api_version,
                                           answer(Decode<Request>(body, header.api_version))));
    });
  }
  // The same answer to each.
  template <typename Request>
  void Say(kafka::ResponseTo<Request> answer) {
    On<Request>([answer = std::move(answer)](const Request&) { return answer; });
  }
  // Requests of this kind are taken, and never answered.
  template <typename Request>
  void Ignore() {
    Set(Request::kApiKey, [this](const kafka::RequestHeader&, SharedBytes, Responder responder) {
      ignored_.push_back(std::move(responder));
    });
  }
  // They are answered with `bytes`, behind a right header.
  template <typename Request>
  void SayBytes(std::string bytes) {
    Set(Request::kApiKey, [bytes = std::move(bytes)](const kafka::RequestHeader& header,
                                                     SharedBytes, Responder responder) {
      kafka::Writer out;
      kafka::EncodeResponseHeader(out, header.key(), header.api_version, header.correlation_id);
      out.Raw(bytes);
      responder.Reply(out.FinishFrame());
    });
  }

  // The requests of this kind that came so far, in their order.
  template <typename Request>
  std::vector<Request> Asked() const {
    std::vector<Request> found;
    const MutexLock lock(&mu_);
    for (const auto& [header, body] : asked_) {
      if (header.api_key == Request::kApiKey) {
        found.push_back(Decode<Request>(body, header.api_version));
      }
    }
    return found;
  }

 private:
  using Answer = std::function<void(const kafka::RequestHeader&, SharedBytes body, Responder)>;

  template <typename Request>
  static Request Decode(const SharedBytes& body, int16_t version) {
    kafka::Reader in(body);
    absl::StatusOr<Request> request = kafka::DecodeMessage<Request>(in, version);
    QCHECK(request.ok());
    return *std::move(request);
  }

  void Set(int16_t key, Answer answer);

  // FrameHandler
  uint64_t NewConnectionId() override { return ++last_connection_; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override;

  ServerThread thread_;
  RequestMemory memory_;
  KafkaListener listener_;
  uint64_t last_connection_ = 0;
  std::vector<Responder> ignored_;  // the thread's
  mutable Mutex mu_;
  std::map<int16_t, Answer> answers_ ABSL_GUARDED_BY(mu_);
  std::vector<std::pair<kafka::RequestHeader, SharedBytes>> asked_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
