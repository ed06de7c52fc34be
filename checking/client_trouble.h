// checking/client_trouble.h
#pragma once

#include <string>

#include "absl/status/status.h"
#include "proto/kafka/error.h"

namespace quorate::sim {

// What has kept a request from succeeding. A value.
struct ClientTrouble {
  static ClientTrouble OfFailure(const absl::Status& status);
  static ClientTrouble OfError(kafka::KafkaError error);

  std::string text;  // a few words, or an error's name; empty: it has succeeded
  // The cluster lacks the API, or denies it to this user, so that waiting does not help.
  bool is_refusal = false;
  bool is_rejection = false;     // A broker has rejected it for another reason than a failover.
  bool may_take_effect = false;  // at any later time
};

}  // namespace quorate::sim
