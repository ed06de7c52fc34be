// client/check_code.h
#pragma once

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status_macros.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

// What an `error_code` field of an answer says, as kafka::KafkaStatus; OK for 0.
inline absl::Status CheckCode(int16_t code) {
  return kafka::KafkaStatus(kafka::ErrorFromCode(code));
}

// The same for a response or a part of one, with its `error_message` if it has that field.
template <typename Response>
absl::Status CheckAnswer(const Response& response) {
  std::string message;
  if constexpr (requires { response.error_message; }) message = response.error_message.value_or("");
  return kafka::KafkaStatus(kafka::ErrorFromCode(response.error_code), message);
}

// The first error among the results of a response.
template <typename Result>
absl::Status CheckEach(const std::vector<Result>& results) {
  for (const Result& result : results) Q_RETURN_IF_ERROR(CheckAnswer(result));
  return absl::OkStatus();
}

// The result of a request for one resource. ERRORS: its Kafka error; kDataLoss.
template <typename Result>
absl::StatusOr<Result> OnlyResult(std::vector<Result> results) {
  if (results.size() != 1) return absl::DataLossError("the response does not match the request");
  if constexpr (requires { results[0].error_code; }) Q_RETURN_IF_ERROR(CheckAnswer(results[0]));
  return std::move(results[0]);
}

}  // namespace quorate
