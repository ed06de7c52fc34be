// client/check_code.h
#pragma once

#include <cstdint>

#include "proto/kafka/status_to_error.h"

namespace quorate {

// What an `error_code` field of an answer says, as kafka::KafkaStatus; OK for 0.
inline absl::Status CheckCode(int16_t code) {
  return kafka::KafkaStatus(kafka::ErrorFromCode(code));
}

}  // namespace quorate
