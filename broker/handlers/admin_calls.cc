#include "broker/handlers/admin_calls.h"

namespace quorate {

using kafka::KafkaError;

absl::Status AdminCalls::Unanswered(const absl::Status& why) {
  if (absl::IsUnimplemented(why))
    return kafka::KafkaStatus(
        KafkaError::kUnsupportedVersion,
        "the active controller runs an older version: upgrade every node first");
  const KafkaError error = why.code() == absl::StatusCode::kDeadlineExceeded
                               ? KafkaError::kRequestTimedOut
                               : kafka::ErrorFor(why);
  return kafka::KafkaStatus(error, std::string(why.message()));
}

absl::Status AdminCalls::Refused(int32_t code, const std::string& message) {
  const KafkaError error = kafka::ErrorFromCode(static_cast<int16_t>(code));
  // That this broker is being registered anew is not the client's matter, which is to try again.
  const bool of_broker =
      error == KafkaError::kStaleBrokerEpoch || error == KafkaError::kBrokerIdNotRegistered;
  return kafka::KafkaStatus(of_broker ? KafkaError::kNotController : error, message);
}

}  // namespace quorate
