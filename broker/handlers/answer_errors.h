// broker/handlers/answer_errors.h
//
// How an error gets into an answer, or into a part of one: anything with the fields `error_code`
// and `error_message`.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

// The error_message field for a code: the text, or nothing.
inline std::optional<std::string> MessageFor(int32_t error, const std::string& text) {
  if (error == 0 || text.empty()) return std::nullopt;
  return text;
}

// An empty `message` becomes the error's usual one.
template <typename Out>
void SetError(Out* out, kafka::KafkaError error, std::string message = std::string()) {
  out->error_code = Code(error);
  out->error_message = message.empty() ? std::string(Message(error)) : std::move(message);
}

// OK gives no error and no message.
template <typename Out>
void SetError(Out* out, const absl::Status& status) {
  out->error_code = Code(kafka::ErrorFor(status));
  out->error_message = MessageFor(out->error_code, std::string(status.message()));
}

// `decided` is the controller's word on this part.
template <typename Out, typename Decided>
void CopyError(const Decided& decided, Out* out) {
  out->error_code = static_cast<int16_t>(decided.error());
  out->error_message = MessageFor(decided.error(), decided.error_message());
}

// An answer whose own error_code and error_message tell `status`.
template <typename Response>
Response ResponseWith(const absl::Status& status) {
  Response response;
  SetError(&response, status);
  return response;
}

inline absl::Status NoRightOnCluster() {
  return kafka::KafkaStatus(kafka::KafkaError::kClusterAuthorizationFailed);
}

// The error for a client that has named the topic by its name: an id that went away is a topic that
// is not there.
inline kafka::KafkaError ErrorByName(const absl::Status& status) {
  const kafka::KafkaError error = kafka::ErrorFor(status);
  return error == kafka::KafkaError::kUnknownTopicId ? kafka::KafkaError::kUnknownTopicOrPartition
                                                     : error;
}

}  // namespace quorate
