#include "client/blocking/testing/answering_broker.h"

#include "proto/kafka/messages/api_versions.h"

namespace quorate {

namespace {

ListenerOptions OnLoopback(int port) {
  ListenerOptions options;
  options.name = "PLAINTEXT";
  options.bind = {"127.0.0.1", port};
  return options;
}

}  // namespace

AnsweringBroker::AnsweringBroker(int port)
    : memory_(thread_.loop(), 64 << 20),
      listener_(thread_.loop(), thread_.network(), OnLoopback(port), &memory_, this) {
  Say<kafka::ApiVersionsRequest>({});
  QCHECK(listener_.Start().ok());
  listener_.Serve();
  thread_.Start();
}

AnsweringBroker::~AnsweringBroker() { thread_.StopAndJoin(); }

void AnsweringBroker::Set(int16_t key, Answer answer) {
  const MutexLock lock(&mu_);
  answers_[key] = std::move(answer);
}

void AnsweringBroker::HandleFrame(std::shared_ptr<const ConnectionInfo> /*connection*/,
                                  SharedBytes frame, Responder responder) {
  kafka::Reader in(std::move(frame));
  const absl::StatusOr<kafka::RequestHeader> header = kafka::DecodeRequestHeader(in);
  if (!header.ok()) return responder.Close(header.status());
  Answer answer;
  {
    const MutexLock lock(&mu_);
    asked_.emplace_back(*header, in.Rest());
    const auto found = answers_.find(header->api_key);
    if (found != answers_.end()) answer = found->second;
  }
  if (answer == nullptr) return responder.Close(absl::UnimplementedError("nothing to say"));
  answer(*header, in.Rest(), std::move(responder));
}

}  // namespace quorate
